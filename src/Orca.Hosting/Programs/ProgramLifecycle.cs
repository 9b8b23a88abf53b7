using System.Runtime.InteropServices;
using Orca.Execution.Engine;
using Orca.Execution.Http;
using Orca.Execution.Users;
using Orca.Hosting.Leaders;
using Orca.Swarm;

namespace Orca.Hosting.Programs;

/// <summary>Runs the <c>SetUp</c> and the <c>TearDown</c> of a program. Until disposed, it takes the signals that no host takes.</summary>
internal sealed class ProgramLifecycle : IDisposable
{
    private static readonly TimeSpan TellAfter = TimeSpan.FromSeconds(60);

    // How long canceled code has for its finally blocks.
    private static readonly TimeSpan UnwindTime = TimeSpan.FromSeconds(3);

    private readonly OrcaRun _run = new("setup");
    private readonly SetUpContext _context;
    private readonly TimeProvider _clock;
    private readonly StopSignals _signals;
    private readonly PosixSignalRegistration _terminations;
    private Func<SetUpContext, CancellationToken, Task>? _tearDown;
    private CancellationTokenSource? _setUpEnd;

    public ProgramLifecycle(SetUpContext context, Func<SetUpContext, CancellationToken, Task>? tearDown, TimeProvider clock)
    {
        (_context, _tearDown, _clock, _signals) = (context, tearDown, clock, new(_run, clock));
        _terminations = PosixSignalRegistration.Create(PosixSignal.SIGTERM, signal => signal.Cancel = true);
    }

    /// <summary>Gets why the load must not start, or null.</summary>
    public StopRequest? Stop => _run.StopRequest;

    /// <summary>Runs the setup until it ends, or until there is a <see cref="Stop"/>. An exception becomes one.</summary>
    public async Task SetUpAsync(Func<SetUpContext, CancellationToken, Task>? setUp, TextWriter console, CancellationToken ct)
    {
        if (setUp is null)
        {
            return;
        }

        // What the setup starts may keep its token, so the source lasts as long as the run.
        var end = _setUpEnd = CancellationTokenSource.CreateLinkedTokenSource(ct);
        using var strays = new StrayExceptions(stray => _run.Stop(_context.Mask.Hide(stray.ToString())));
        using var canceled = ct.Register(() => _run.Stop("its token was canceled"));
        using var timer = _context.Plan.GivenSetUpTimeout is { } limit
            ? After(limit, () => _run.Stop($"SetUp was not done within {DurationText.Format(limit)} (setUpTimeout)."))
            : After(TellAfter, () => console.WriteLine("Still waiting for the program's SetUp. To limit its time, set setUpTimeout."));
        foreach (var part in Delegate.EnumerateInvocationList(setUp))
        {
            using var watch = new SetUpWatch();
            Task Watched(SetUpContext context, CancellationToken token) => watch.RunAsync(() => part(context, token));
            if (Stop is null && await CallAsync(Watched, end, _run.Stopping).ConfigureAwait(false) is { } e && Stop is null)
            {
                var line = ErrorKind.Locate(e) is { } place ? $"at {place}, " : "";
                var request = watch.Show(_context.Mask, withDetail: _context.Plan.IsOnce);
                using var secrets = watch.HideSecrets();
                _run.Stop(
                    new StopRequest($"{line}the setup threw {e.GetType().Name}: {_context.Mask.Hide(e.Message)}") { Request = request });
            }
        }
    }

    /// <summary>Runs each part of the teardown, also after one has failed, and says what failed. Later calls do nothing.</summary>
    public async Task<Problem?> TearDownAsync()
    {
        List<Problem> failures = [];
        var time = _context.Plan.CleanUpTime;
        foreach (var part in Delegate.EnumerateInvocationList(Interlocked.Exchange(ref _tearDown, null)))
        {
            using var limit = new CancellationTokenSource(time, _clock);
            using var over = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, _run.Abandoned);
            using var end = new CancellationTokenSource();
            if (!over.IsCancellationRequested && await CallAsync(part, end, over.Token).ConfigureAwait(false) is { } e)
            {
                failures.Add(limit.IsCancellationRequested
                    ? new($"TearDown was not done within {DurationText.Format(time)}.") { Advice = "Make it faster, or raise grace." }
                    : new($"TearDown {ErrorKind.SayFailed(e)}: {_context.Mask.Hide(ErrorKind.GetMessage(e)).TrimEnd('.')}."));
            }
        }

        await _context.CloseHttpAsync().ConfigureAwait(false);
        var all = string.Join(' ', failures.Select(failure => failure.What).Distinct());
        return failures is [var first, ..] ? first with { What = all, Code = ProblemCode.FailedTearDown } : null;
    }

    public void Dispose()
    {
        _terminations.Dispose();
        _signals.Dispose();
        _setUpEnd?.Dispose();
    }

    private ITimer After(TimeSpan time, Action action) => _clock.CreateTimer(_ => action(), null, time, Timeout.InfiniteTimeSpan);

    // A part may block its thread, or ignore its token.
    private async Task<Exception?> CallAsync(
        Func<SetUpContext, CancellationToken, Task> part, CancellationTokenSource end, CancellationToken over)
    {
        var token = end.Token;
        var running = Task.Run(() => part(_context, token), CancellationToken.None);
        try
        {
            await running.WaitAsync(over).ConfigureAwait(false);
            return null;
        }
        catch (Exception e)
        {
            if (over.IsCancellationRequested)
            {
                await Task.WhenAll(end.CancelAsync(), running).WaitAsync(UnwindTime, _clock, _run.Abandoned)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }

            return e;
        }
    }
}
