using Orca.Execution.Http;
using Orca.Execution.Platform;
using Orca.Execution.Users;
using Orca.Measurement;

namespace Orca.Execution.Scenarios;

/// <summary>Calls the setup and teardown methods of a scenario's test, and stops waiting for them when their time is over.</summary>
internal sealed class TestLifecycle(ScenarioLoad load, LoadEngineOptions options)
{
    private const int MaxConcurrency = 64;

    // Not the method's name, because a test of lambdas has no such method.
    private const string Starting = "Starting a user";

    private readonly Queue<TaskCompletionSource> _waitingStops = [];
    private readonly CancellationTokenSource _over = new();
    private readonly TaskCompletionSource _dismissedStopped = new();
    private Problem? _stopProblem;
    private int _stopSlots = MaxConcurrency;

    // The teardown counts as one, so that the number reaches zero only once.
    private int _stopping = 1;

    private ScenarioTest Test => options.Tests[load.Index];

    public async Task<Problem?> StartHostedAsync(CancellationToken ct) => Test.StartHosted is { } start
        ? await CallAsync("Starting the hosted services", () => start(Test.Services!, load.Context, ct), ct)
        : null;

    public async Task<Problem?> StopHostedAsync(CancellationToken ct) =>
        Test.StopHosted is { } stop ? await CallAsync("Stopping the hosted services", () => stop(ct), ct) : null;

    public async Task<Problem?> CloseScopesAsync(CancellationToken ct)
    {
        var problem = load.Scopes.AreClosed ? null : await CallAsync("Disposing user.Services", load.Scopes.CloseAllAsync, ct);
        if (problem is { Advice: not null })
        {
            problem = problem with { Advice = "Make sure that Dispose returns, or raise the plan's grace." };
        }

        if (problem is null || load.Scopes.OfIterations is not (var all, > 0 and var failed))
        {
            return problem;
        }

        var where = options.Drone.Count > 1 ? " on one drone" : "";
        var count = FormattableString.Invariant($"It failed after {failed:N0} of {all:N0} iterations{where}.");
        return problem with { What = $"{problem.What} {count}", Code = ProblemCode.FailedTearDown };
    }

    public async Task<Problem?> SetUpAsync(CancellationToken ct)
    {
        using var watch = new SetUpWatch();
        try
        {
            await RunAsideAsync(() => watch.RunAsync(() => load.Test.SetUpAsync(load.Context, ct).AsTask()), ct);
            return null;
        }
        catch (Exception e)
        {
            var request = watch.Show(options.Mask, withDetail: load.Recorder.HasTranscript);
            using var secrets = watch.HideSecrets();
            return Failed(nameof(ILoadTest.SetUpAsync), e, ct, request);
        }
    }

    public Task<Problem?> TearDownAsync(CancellationToken ct) =>
        CallAsync(nameof(ILoadTest.TearDownAsync), () => load.Test.TearDownAsync(load.Context, ct).AsTask(), ct);

    /// <summary>Starts users. If only some of them fail, this is no problem: they start again with the load.</summary>
    public async Task<Problem?> StartUsersAsync(IReadOnlyList<SimulatedUser> users, int inSwarm, CancellationToken ct)
    {
        var problem = await ForEachAsync(Starting, users, StartUserAsync, ct);
        if (problem is null || ct.IsCancellationRequested)
        {
            return problem;
        }

        var hasEachDroneUsers = options.Drone.Count > 1 && inSwarm >= options.Drone.Count;
        return load.Recorder.Users > 0 ? null : problem with { Code = hasEachDroneUsers ? ProblemCode.FailedStarts : problem.Code };
    }

    /// <summary>Stops all users that were started, and returns the first problem.</summary>
    public Task<Problem?> StopUsersAsync(IReadOnlyList<SimulatedUser> users, CancellationToken ct) =>
        ForEachAsync(nameof(ILoadTest.StopUserAsync), users, StopUserAsync, ct);

    /// <summary>Stops a user that the plan has dismissed, within the plan's grace. Never throws: the teardown reports a problem.</summary>
    public async Task StopDismissedAsync(UserLoop user)
    {
        if (!load.StopsUsers)
        {
            await StopStartedAsync(user, CancellationToken.None);
            return;
        }

        Interlocked.Increment(ref _stopping);
        user.IsStarted = false;
        await TakeStopSlotAsync();
        using (var grace = new CancellationTokenSource(options.Plan.Grace, options.Clock))
        using (var either = CancellationTokenSource.CreateLinkedTokenSource(grace.Token, _over.Token))
        {
            Interlocked.CompareExchange(ref _stopProblem, await StopStartedAsync(user, either.Token), null);
        }

        FreeStopSlot();
        EndOneStop();
    }

    /// <summary>Keeps the failed stop of a canceled user for the teardown to report.</summary>
    public void StopFailed(Exception failure) =>
        Interlocked.CompareExchange(ref _stopProblem, Failed(nameof(ILoadTest.StopUserAsync), failure, load.Run.Cut), null);

    /// <summary>Waits for the stops of dismissed users, and returns their first problem.</summary>
    public async Task<Problem?> WaitForDismissedAsync(CancellationToken ct)
    {
        try
        {
            EndOneStop();
            await _dismissedStopped.Task.WaitAsync(ct);
            return _stopProblem;
        }
        catch (OperationCanceledException e)
        {
            await CancelDismissedAsync();
            await LetUnwindAsync(_dismissedStopped.Task);
            return _stopProblem ?? Failed(nameof(ILoadTest.StopUserAsync), e, ct);
        }
    }

    public async Task CancelDismissedAsync()
    {
        try
        {
            await load.Run.Dispatcher.CancelAsync(_over);
        }
        catch (AggregateException e)
        {
            ExecutionLog.CallbackFailed(options.Logger, e);
        }
    }

    /// <summary>Gives canceled code a moment, so that its requests are recorded before the last snapshot.</summary>
    public static Task LetUnwindAsync(Task canceled) =>
        Task.WhenAny(canceled, Task.Delay(TimeSpan.FromMilliseconds(250), TimeProvider.System));

    // A semaphore would continue on the thread pool, and so leave the one thread of a simulated run.
    private Task TakeStopSlotAsync()
    {
        lock (_waitingStops)
        {
            if (--_stopSlots >= 0)
            {
                return Task.CompletedTask;
            }

            var turn = new TaskCompletionSource();
            _waitingStops.Enqueue(turn);
            return turn.Task;
        }
    }

    private void FreeStopSlot()
    {
        TaskCompletionSource? next;
        lock (_waitingStops)
        {
            _stopSlots++;
            _waitingStops.TryDequeue(out next);
        }

        if (next is not null)
        {
            _ = load.Run.Dispatcher.RunAsideAsync(() => Task.FromResult(next.TrySetResult()));
        }
    }

    private void EndOneStop()
    {
        if (Interlocked.Decrement(ref _stopping) == 0)
        {
            _dismissedStopped.TrySetResult();
        }
    }

    private async Task<Problem?> StartUserAsync(SimulatedUser user, CancellationToken ct)
    {
        Headroom.Check(load.Run.Clock.Now);
        if (load.Run.IsStopped || ct.IsCancellationRequested)
        {
            return null;
        }

        user.BeginStart(load.Run.Clock.Now);
        try
        {
            await WaitAsync(user.CallStartAsync(ct), ct);
            user.EndStartStep(null);
            user.Activity.End(load.Run.Clock.Now, isGivenUp: false);
            user.IsStarted = true;
            load.Recorder.UsersStarted();
            return null;
        }
        catch (Exception e)
        {
            user.EndStartStep(e);
            user.Activity.End(load.Run.Clock.Now, isGivenUp: false);

            // The user starts again with the load. If the target still doesn't answer then, the run fails, and the report says why.
            var kind = ErrorKind.From(e);
            var triesAgain = LimitKind.Contains(kind) || (e is HttpRequestException && HttpMeasurement.IsUnreachable(kind));
            using var secrets = user.HideSecrets();
            return triesAgain ? null : Failed(Starting, e, ct, load.StartWatch.User == user ? load.StartWatch.Request : null);
        }
    }

    private async Task<Problem?> StopUserAsync(SimulatedUser user, CancellationToken ct)
    {
        user.Activity.Leave();
        var problem = user.IsStarted ? await StopStartedAsync(user, ct) : null;
        user.Release();
        return problem;
    }

    private async Task<Problem?> StopStartedAsync(UserLoop user, CancellationToken ct)
    {
        try
        {
            user.Activity.Leave();
            await user.StopAsync(ct);
            return null;
        }
        catch (Exception e)
        {
            using var secrets = user.HideSecrets();
            return Failed(nameof(ILoadTest.StopUserAsync), e, ct);
        }
    }

    private async Task<Problem?> CallAsync(string name, Func<Task> hook, CancellationToken ct)
    {
        try
        {
            await RunAsideAsync(hook, ct);
            return null;
        }
        catch (Exception e)
        {
            return Failed(name, e, ct);
        }
    }

    // A hook may block its thread, so it runs on another than the one that stops waiting for it.
    private Task RunAsideAsync(Func<Task> hook, CancellationToken ct) => load.Run.Dispatcher.RunAsideAsync(hook).WaitAsync(ct);

    private async Task<Problem?> ForEachAsync(string hook, IReadOnlyList<SimulatedUser> users, Func<SimulatedUser, CancellationToken, Task<Problem?>> call, CancellationToken ct)
    {
        if (users.Count == 0)
        {
            return null;
        }

        Problem? first = null;
        var next = -1;
        async Task WorkAsync()
        {
            for (int i; (i = Interlocked.Increment(ref next)) < users.Count;)
            {
                if (await call(users[i], ct) is { } problem)
                {
                    // At most one has a request.
                    _ = problem.Request is null
                        ? Interlocked.CompareExchange(ref first, problem, null)
                        : Interlocked.Exchange(ref first, problem);
                }
            }
        }

        try
        {
            var workers = Enumerable.Range(0, Math.Min(MaxConcurrency, users.Count))
                .Select(_ => load.Run.Dispatcher.RunAsideAsync(WorkAsync));
            await Task.WhenAll(workers).WaitAsync(ct);
        }
        catch (OperationCanceledException e)
        {
            Interlocked.CompareExchange(ref first, Failed(hook, e, ct), null);
        }

        return first;
    }

    private static ValueTask WaitAsync(ValueTask hook, CancellationToken ct) =>
        hook.IsCompleted ? hook : new ValueTask(hook.AsTask().WaitAsync(ct));

    private Problem Failed(string hook, Exception exception, CancellationToken ct, SeenRequest? request = null)
    {
        if (load.ForLog(exception, isShown: request is not null && exception is HttpRequestException) is { } logged)
        {
            ExecutionLog.HookFailed(options.Logger, logged, hook, load.Scenario.Name);
        }

        var test = load.Scenario.Test == load.Scenario.Name ? "" : $" (test '{load.Scenario.Test}')";
        var what = !load.HasCode && hook == Starting ? "The login" : $"{hook} of scenario '{load.Scenario.Name}'{test}";
        var message = options.Mask.Hide(ErrorKind.GetMessage(exception)).TrimEnd('.');
        return exception is OperationCanceledException && ct.IsCancellationRequested
            ? new Problem($"{what} had not ended when its time was over or the run was stopped.")
            {
                Advice = load.HasCode
                    ? "Make it observe its cancellation token, or raise the plan's setUpTimeout or grace."
                    : "Check the target's log, or allow more time with --set setUpTimeout=TIME.",
            }
            : new Problem($"{what} {(load.HasCode ? ErrorKind.SayFailed(exception) : "failed")}: {message}.") { Request = request };
    }
}
