using System.Runtime.ExceptionServices;
using Orca.Execution.Platform;
using Orca.Execution.Users;

namespace Orca.Execution.Engine;

/// <summary>Catches, until disposed, what .NET would end the process for: exceptions of timers and of async lambdas without a task.</summary>
/// <remarks>It changes the whole process, so it is off in a host. An exception names no run, so all runs of the process get it.</remarks>
internal sealed class StrayExceptions : IDisposable
{
    private static readonly TimeSpan ThrowTime = TimeSpan.FromMilliseconds(100);

    private static bool _isAllowed;
    private static bool _isInstalled;
    private static bool _hasToldLate;

    private readonly Action<Problem> _found;
    private Exception? _first;

    /// <param name="found">Gets the first exception, on any thread.</param>
    public StrayExceptions(Action<Problem> found)
    {
        _found = found;
        if (_isAllowed)
        {
            Thrown += Take;
            Install();
        }
    }

    private static event Action<Exception>? Thrown;

    /// <summary>Turns it on. Only call this if the process belongs to Orca.</summary>
    public static void Allow() => _isAllowed = true;

    /// <summary>Cancels what still runs, gives it a moment to throw, and stops catching. Returns the first exception, or null.</summary>
    public async Task<Problem?> EndAsync(Func<Task> cancel)
    {
        if (_isAllowed)
        {
            await Task.WhenAny(cancel(), Task.Delay(10 * ThrowTime, TimeProvider.System));
            await Task.Delay(ThrowTime, TimeProvider.System);
        }

        Dispose();
        return Volatile.Read(ref _first) is { } exception ? Describe(exception) : null;
    }

    public void Dispose() => Thrown -= Take;

    private static void Install()
    {
        try
        {
            if (!Interlocked.Exchange(ref _isInstalled, true))
            {
                ExceptionHandling.SetUnhandledExceptionHandler(Handle);
            }
        }
        catch (InvalidOperationException)
        {
            // A process has one handler, and the program has set its own.
        }
    }

    private static bool Handle(Exception exception)
    {
        // Any other thread would be gone, and something may wait for it forever.
        if (!Thread.CurrentThread.IsThreadPoolThread || exception is OutOfMemoryException)
        {
            return false;
        }

        if (Headroom.IsSurvivable(exception))
        {
            return true;
        }

        if (Thrown is { } watchers)
        {
            watchers(exception);
        }
        else if (!Interlocked.Exchange(ref _hasToldLate, true))
        {
            // The measurements are final, and their report must still be written. The message may have secrets of the run.
            Console.Error.WriteLine($"After the load, code that nothing awaits {ErrorKind.SayFailed(exception)}.");
            Environment.ExitCode = Environment.ExitCode == ExitCode.Passed ? ExitCode.Failed : Environment.ExitCode;
        }

        return true;
    }

    private static Problem Describe(Exception exception) =>
        new($"Code that nothing awaits {ErrorKind.SayFailed(exception)}: {ErrorKind.GetMessage(exception).TrimEnd('.')}.")
        {
            Advice = "Return a task from it, and await that. In place of ForEach(async …), use foreach or Task.WhenAll.",
            Code = ProblemCode.Unhandled,
        };

    private void Take(Exception exception)
    {
        if (Interlocked.CompareExchange(ref _first, exception, null) is null)
        {
            _found(Describe(exception));
        }
    }
}
