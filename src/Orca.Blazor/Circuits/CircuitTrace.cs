namespace Orca.Blazor.Circuits;

/// <summary>Traces the part of a step that the circuit serves, for a diagnosis. Requests have their own traces. Thread-safe.</summary>
internal sealed class CircuitTrace(VirtualUser user, Uri address)
{
    private readonly Lock _lock = new();
    private ActionTrace? _trace;
    private bool _isExpected;
    private long _began;

    public IDictionary<string, string>? Headers => _trace?.Headers;

    /// <summary>Lets the next message begin a trace. A click on a link may send none.</summary>
    public void Expect()
    {
        End(null);
        _isExpected = true;
    }

    public void Sending()
    {
        lock (_lock)
        {
            if (_isExpected)
            {
                (_isExpected, _began, _trace) = (false, user.Context.Clock.GetTimestamp(), user.PageMeter.TraceAction(address));
            }
        }
    }

    /// <summary>Ends the trace, unless it has ended.</summary>
    /// <param name="end">The timestamp of the action's end, or null if it broke off.</param>
    public void End(long? end)
    {
        lock (_lock)
        {
            _trace?.End(end is { } at ? user.Context.Clock.GetElapsedTime(_began, Math.Max(_began, at)) : null);
            (_isExpected, _trace) = (false, null);
        }
    }
}
