namespace Orca.Execution.Connections;

/// <summary>When an HTTP/1.1 request was first written, and when its response arrived. It serves one request after another.</summary>
/// <remarks>
/// .NET doesn't tell which connection a request gets. So the handler runs in an execution context that has this object, and the
/// connection finds it there when it writes the request. That context is made once, so a request allocates nothing for it.
/// </remarks>
internal sealed class WireTimes
{
    private static readonly AsyncLocal<WireTimes?> Flow = new();

    private ExecutionContext? _context;
    private int _number;
    private int _startingThread;
    private bool _hasStarted;

    /// <summary>Gets the times of the request that the caller's flow sends, or null.</summary>
    public static WireTimes? Current => Flow.Value;

    /// <summary>Gets the timestamp of the first write if a kept connection was free at once, and otherwise 0.</summary>
    /// <remarks>Any wait for a connection can be the target's, even if the request got a kept one in the end.</remarks>
    public long Written { get; private set; }

    /// <summary>Gets the timestamp by which all that was read of the response had arrived, or 0 if that is unknown.</summary>
    public long Arrived { get; private set; }

    /// <summary>Begins the next request. The connections of earlier ones no longer count.</summary>
    public void Reset()
    {
        _number++;
        _hasStarted = false;
        Written = 0;
        Arrived = 0;
    }

    /// <summary>Runs what gives the request to the handler. Its flow is a copy of <paramref name="basis"/>, not the caller's.</summary>
    public void Send(ExecutionContext basis, ContextCallback send, object state)
    {
        if (_context is null)
        {
            ExecutionContext.Run(basis, static times => ((WireTimes)times!).CreateContext(), this);
        }

        // A request that is sent again, or that answers a challenge, keeps its start.
        _startingThread = _hasStarted ? 0 : Environment.CurrentManagedThreadId;
        _hasStarted = true;
        try
        {
            ExecutionContext.Run(_context!, send, state);
        }
        finally
        {
            _startingThread = 0;
        }
    }

    /// <summary>Called by a connection before it writes the request. Returns the number for <see cref="Received"/>.</summary>
    public int Writing(long now, bool isKept)
    {
        if (isKept && _startingThread == Environment.CurrentManagedThreadId)
        {
            Written = now;
        }

        _startingThread = 0;
        return _number;
    }

    /// <summary>Called by that connection after each read.</summary>
    public void Received(int number, long arrived)
    {
        if (number == _number && arrived > Arrived)
        {
            Arrived = arrived;
        }
    }

    private void CreateContext()
    {
        Flow.Value = this;
        _context = ExecutionContext.Capture();
    }
}
