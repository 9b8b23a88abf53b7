using System.Diagnostics.CodeAnalysis;
using System.Net.WebSockets;
using Orca.Execution.Http;
using Orca.Execution.Queues;
using Orca.Execution.Scenarios;
using Orca.Execution.Streams;
using Orca.Measurement;
using Orca.Plans;

namespace Orca.Execution.Users;

/// <summary>What a test can do with its virtual user: steps, requests, checks, metrics, and waits.</summary>
internal abstract class SimulatedUser(ScenarioLoad load) : UserLoop(load)
{
    private UserHttp? _http;
    private ThinkTime? _think;
    private bool _isStarting;

    public OpenSteps Steps => Extras?.Steps ?? AddSteps();

    // An interrupted iteration that is still running must not begin another step while the tests are torn down.
    private CancellationToken StepToken => IsInterrupted ? Cut : Extras?.StopToken ?? Cut;

    private UserRandom OwnRandom => OwnExtras.Random ?? Interlocked.CompareExchange(ref OwnExtras.Random, new UserRandom(this), null) ?? OwnExtras.Random;

    public override Random Random => OwnRandom.ForTest;

    public override HttpClient Http => OwnHttp.Client;

    public UserHttp OwnHttp => _http ?? Interlocked.CompareExchange(ref _http, new UserHttp(this), null) ?? _http;

    public override HttpMessageHandler HttpHandler => OwnHttp.Handler;

    public override HttpMessageHandler StreamHandler => OwnHttp.StreamHandler;

    public UserStreams Streams =>
        Extras?.Streams ?? Interlocked.CompareExchange(ref OwnExtras.Streams, new(this), null) ?? OwnExtras.Streams;

    /// <summary>Gets the user's part in the plan's queues, or null if there are none.</summary>
    public UserQueues? Queues => Load.Run.Queues is { } log
        ? Extras?.Queues ?? Interlocked.CompareExchange(ref OwnExtras.Queues, new(this, log), null) ?? OwnExtras.Queues
        : null;

    public bool IsListening => Extras?.Streams?.IsListening == true;

    public sealed override object? State
    {
        get => Extras?.State;
        set
        {
            IsKnown |= value is not null;
            (value is null ? Extras : OwnExtras)?.State = value;
        }
    }

    public sealed override long Id
    {
        get
        {
            IsKnown = true;
            return Number;
        }
    }

    public sealed override long IdInRun => Load.Ids.InRun(Id);

    /// <summary>Gets or sets whether the test has told this user from the others: by its ID, its state, or its cookies.</summary>
    protected bool IsKnown { get; set; }

    public override UserCookies Cookies
    {
        get
        {
            IsKnown = true;
            return OwnHttp.Cookies;
        }
    }

    /// <summary>Gets whether the cookies of one iteration reach the next.</summary>
    public virtual bool KeepsCookies => Load.Scenario.Http.Cookies == CookieMode.PerUser;

    public override PageMeter PageMeter => OwnHttp.Pages;

    /// <summary>Gets the step in whose flow the caller runs, or null.</summary>
    public UserStep? CurrentStep => Extras is null ? null : UserStep.FindCurrent(this);

    public override RecentRequests? Requests => _http?.Recent ?? Extras?.RequestsOfStop;

    public override void Expect(params int[] statuses) => OwnHttp.Outcomes.Expect(StatusSet.Of(statuses));

    public override void Expect(params string[] statuses) => OwnHttp.Outcomes.Expect(StatusSet.Of(statuses));

    public override void UseAccount(string name, string password) => OwnHttp.UseAccount(name, password);

    public override ValueTask UseTokenAsync(TokenFunction getToken, CancellationToken ct) => OwnHttp.UseTokenAsync(getToken, ct);

    public override void NameNextRequest(string endpoint) => OwnHttp.NameNextRequest(endpoint);

    public override ValueTask StepAsync(string name, Func<CancellationToken, ValueTask> action) =>
        StepAsync(name, action, static (action, _, ct) => action(ct));

    public override ValueTask StepAsync(string name, Func<Step, CancellationToken, ValueTask> action) =>
        StepAsync(name, action, static (action, step, ct) => action(step, ct));

    public override ValueTask<T> StepAsync<T>(string name, Func<CancellationToken, ValueTask<T>> action) =>
        StepAsync(name, action, static (action, _, ct) => action(ct));

    public override ValueTask<T> StepAsync<T>(string name, Func<Step, CancellationToken, ValueTask<T>> action) =>
        StepAsync(name, action, static (action, step, ct) => action(step, ct));

    [SuppressMessage("Usage", "VSTHRD002", Justification = "The task has completed.")]
    public override ValueTask StepAsync<TState>(string name, TState state, Func<TState, Step, CancellationToken, ValueTask> action)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        var step = Steps.BeginAction(name);
        try
        {
            var running = Run(step, state, action);
            if (!running.IsCompleted)
            {
                return step.Await(running);
            }

            running.GetAwaiter().GetResult();
        }
        catch (Exception e)
        {
            step.End(e);
            Steps.Return(step);
            return ValueTask.FromException(e);
        }

        step.End(null);
        Steps.Return(step);
        return default;
    }

    [SuppressMessage("Usage", "VSTHRD002", Justification = "The task has completed.")]
    public override ValueTask<T> StepAsync<TState, T>(string name, TState state, Func<TState, Step, CancellationToken, ValueTask<T>> action)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        var step = Steps.BeginFunction<T>(name);
        T result;
        try
        {
            var running = Run(step, state, action);
            if (!running.IsCompleted)
            {
                return step.Await(running);
            }

            result = running.GetAwaiter().GetResult();
        }
        catch (Exception e)
        {
            step.End(e);
            Steps.Return(step);
            return ValueTask.FromException<T>(e);
        }

        step.End(null);
        Steps.Return(step);
        return new ValueTask<T>(result);
    }

    public override async ValueTask PollAsync(
        string name, Func<CancellationToken, ValueTask<bool>> isDone, TimeSpan every, TimeSpan timeout)
    {
        ArgumentNullException.ThrowIfNull(isDone);
        var poll = new UserPoll(this, name, isDone);
        await poll.MeasureAsync(() => base.PollAsync(name, poll.AskAsync, every, timeout));
    }

    public override bool Check(string name, bool passed)
    {
        if (!IsMuted)
        {
            var now = Load.Run.Clock.Now;
            Activity.EndWait(CurrentStep, now);
            using var secrets = passed ? default : HideSecrets();
            Load.Recorder.Check(PartAt(now), name, passed);
        }

        return passed;
    }

    public override void Count(string metric, long amount = 1)
    {
        if (BeginMetric(metric, amount) is { } part)
        {
            Load.Recorder.Count(part, metric, amount);
        }
    }

    public override void Gauge(string metric, double value)
    {
        if (BeginMetric(metric) is { } part)
        {
            Load.Recorder.Gauge(part, metric, value);
        }
    }

    public override void Record(string metric, long value)
    {
        if (BeginMetric(metric) is { } part)
        {
            Load.Recorder.Record(part, metric, value);
        }
    }

    public override void Record(string metric, double value)
    {
        if (BeginMetric(metric) is { } part)
        {
            Load.Recorder.Record(part, metric, value);
        }
    }

    public override void Record(string metric, TimeSpan value)
    {
        if (BeginMetric(metric) is { } part)
        {
            Load.Recorder.Record(part, metric, value);
        }
    }

    public override ValueTask ThinkAsync(TimeSpan duration)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(duration, TimeSpan.Zero);
        var now = Load.Run.Clock.Now;
        if (duration >= TimeSpan.FromSeconds(1))
        {
            _http?.BeforeLongThinking?.Invoke();
        }

        return WaitUntil(now + Load.Run.Clock.Units(duration), now);
    }

    public override ValueTask ThinkAsync(TimeSpan min, TimeSpan max)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(min, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfLessThan(max, min);
        return ThinkAsync(min + ((max - min) * OwnRandom.NextForThinking()));
    }

    public override ValueTask PaceAsync(TimeSpan period)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(period, TimeSpan.Zero);
        Load.Recorder.AskedForPace(period);
        return WaitUntil(Began + Load.Run.Clock.Units(period), Load.Run.Clock.Now);
    }

    public override Task<UserSocket> ConnectWebSocketAsync(
        string address, Action<ClientWebSocketOptions>? configure, CancellationToken ct) =>
        ConnectedSocket.ConnectAsync(this, address, configure, ct);

    public override StreamMeter OpenStream(string name, IAsyncDisposable? connection = null)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        var level = connection is null ? StreamMeasurement.Named : StreamMeasurement.Connection;
        var number = Load.Recorder.Streams.NumberOf(name);
        return new MeasuredStream(this, number, level, Load.Run.Clock.Now) { Connection = connection }.Open();
    }

    public override ValueTask ListenAsync(CancellationToken ct)
    {
        _http?.ConfirmStreams();
        return Streams.ListenAsync(ct);
    }

    public override string Stamp(string channel) => Streams.Stamps.Make(channel);

    public override void Withdraw(string stamp) => Streams.Stamps.Withdraw(stamp);

    public override void Received(string? message) => Streams.Stamps.Receive(message);

    /// <summary>Cancels the user's work and its waits. Called by the dispatcher.</summary>
    public void CutShort()
    {
        _ = CancelAsync(Context.Logger);
        if (Volatile.Read(ref _think) is { } think)
        {
            Load.Run.Wheel.CancelUserOf(think);
        }
    }

    /// <summary>Closes the user's connections after it has stopped.</summary>
    public void Release() => Load.Run.LateRequests.CloseAfter(_http, Context.Clock);

    public override async ValueTask StopAsync(CancellationToken ct)
    {
        IsStarted = false;
        _http?.IsStopping = true;
        var stopping = Task.CompletedTask;
        try
        {
            if (Load.StopsUsers)
            {
                BeginStop(ct);
                stopping = StepAsync(StepMeasurement.StopUser, ct, (token, _, _) => CallStopAsync(token)).AsTask();
                await stopping.WaitAsync(ct);
            }
        }
        finally
        {
            if (!stopping.IsCompleted)
            {
                await TestLifecycle.LetUnwindAsync(stopping);
            }

            if (Extras?.Streams?.CloseAsync() is { IsCompleted: false } closing)
            {
                await Task.WhenAny(closing.WaitAsync(ct));
            }

            Extras?.RequestsOfStop = stopping.IsCompletedSuccessfully ? null : _http?.Recent;
            Extras?.Queues?.EndSending(hasFailed: !stopping.IsCompletedSuccessfully);
            Load.Recorder.UsersStopped();
            Reset();
        }
    }

    protected override void Reset()
    {
        State = null;
        IterationEnded(null);
        CloseUserScope();

        // Spare steps have clients with the old cookies and connections.
        Extras?.Steps = null;

        // A user that was given up may still be running, and must not get a new client.
        Load.Run.LateRequests.CloseAfter(IsInterrupted ? _http : Interlocked.Exchange(ref _http, null), Context.Clock);
    }

    public override ValueTask CallStartAsync(CancellationToken ct)
    {
        Extras?.StopToken = null;
        BeginStartStep();
        using var flow = EnterFlow(isStart: Load.StartsUsers);
        return Extras?.Steps?.Start is { } step
            ? Run(step, (User: this, ct), static (start, _, _) => start.User.StartAsync(start.ct))
            : Load.Test.StartUserAsync(this, ct);
    }

    public override void EndStartStep(Exception? failure)
    {
        _isStarting = false;
        Extras?.Steps?.Start?.End(failure);
        FailByStatus(_http?.StartEnded(), failure);
        RecordStart(failure);
        EndStartWatch(hasFailed: failure is not null || Extras?.FailKind is not null);
        Queues?.StartEnded(hasFailed: failure is not null || Extras?.FailKind is not null, Load.Run.Clock.Now);
        Extras?.NotedRows = null;
        Extras?.Streams?.StartEnded(failure);
        Extras?.Random?.Reset();
        if (failure is not null)
        {
            CloseUserScope();
        }

        // Many users wait after their start without any step. Those that need the list create it again.
        Extras?.Steps = null;
    }

    /// <summary>Gives the report the request of a start that has failed, if that was watched.</summary>
    public void EndStartWatch(bool hasFailed)
    {
        if (Load.StartsUsers && Load.StartWatch.End(this, hasFailed && !IsCut) is { } request)
        {
            Load.Recorder.Rare.ShowFailedStart(request);
        }
    }

    protected override void IterationEnded(Exception? failure)
    {
        Extras?.Random?.Reset();
        Extras?.Streams?.IterationEnded(failure);
        var isCounted = IsIterating && Part == MeasuredPart.Measured && (failure is null || !IsCut);
        FailByStatus(_http?.IterationEnded(hasPassed: isCounted ? failure is null && Extras?.FailKind is null : null), failure);
    }

    protected override void ForgetRequests() => _http?.IterationEnded();

    protected override bool TryRelyOnThink(ValueTask task) => Volatile.Read(ref _think)?.TryRelyOn(task) ?? false;

    protected override int TakeRow(object feed, Func<VirtualUser, int> takeNew)
    {
        Load.Rows.CountUnique(feed);
        return _isStarting
            ? LazyInitializer.EnsureInitialized(ref OwnExtras.StartRows, static () => new()).Take(feed, takeNew, this)
            : takeNew(this);
    }

    public void NoteRecorded(string value) => OwnExtras.RecordedValues = [.. (OwnExtras.RecordedValues ?? []).Union([value]).TakeLast(3)];

    protected override void NoteRow(int row, string? file)
    {
        const int most = 3;
        if (_isStarting && (OwnExtras.NotedRows ?? []) is { Length: < most } noted && !noted.Contains((row, file)))
        {
            OwnExtras.NotedRows = [.. noted, (row, file)];
        }
    }

    private ValueTask CallStopAsync(CancellationToken ct)
    {
        using var flow = EnterFlow();
        return Load.Test.StopUserAsync(this, ct);
    }

    private ValueTask StartAsync(CancellationToken ct) =>
        Load.Scenario.Http.Auth is { HasTokensOfAccounts: true } ? StartWithTokenAsync(ct) : Load.Test.StartUserAsync(this, ct);

    private async ValueTask StartWithTokenAsync(CancellationToken ct)
    {
        await OwnHttp.WaitForTokenAsync(ct);
        await Load.Test.StartUserAsync(this, ct);
    }

    private void BeginStartStep()
    {
        _isStarting = true;
        Extras?.StartRows?.Begin(IsReturning);
        Extras?.Random?.Reset();
        if (Load.StartsUsers)
        {
            OwnExtras.FailKind = null;
            Load.StartWatch.Begin(this);
            Steps.Start = Steps.BeginAction(StepMeasurement.StartUser);
        }
    }

    private TResult Run<TState, TResult>(UserStep step, TState state, Func<TState, Step, CancellationToken, TResult> action)
    {
        step.Enter();
        try
        {
            return action(state, step, StepToken);
        }
        finally
        {
            step.Exit();
        }
    }

    /// <summary>Returns the part that a metric's value counts in, or null if nothing is recorded anymore.</summary>
    private MeasuredPart? BeginMetric(string name, long amount = 1)
    {
        if (IsMuted)
        {
            return null;
        }

        var now = Load.Run.Clock.Now;
        Ended(Counted.Metric, Load.Recorder.MetricOf(name), PartAt(now), CurrentStep, now, isGivenUp: false, amount);
        return PartAt(now);
    }

    private void FailByStatus(StatusFailure? status, Exception? failure)
    {
        if (status is not null && failure is null)
        {
            KeepFirstFailure(status.Kind, status.Message);
        }
    }

    private ValueTask WaitUntil(long due, long now)
    {
        if (Cut.IsCancellationRequested)
        {
            return ValueTask.FromCanceled(Cut);
        }

        if (due <= now)
        {
            return default;
        }

        // A user can wait in several places at once. Only then is another object needed.
        var (think, scope) = (Volatile.Read(ref _think), new StepUse(CurrentStep));
        if (think is null || !think.TryBegin(scope, out var wait))
        {
            think = new ThinkTime(this);
            think.TryBegin(scope, out wait);
            Volatile.Write(ref _think, think);
        }

        scope.Step?.NoteThinking();
        Load.Run.Wheel.Add(think, due);
        return wait;
    }

    private OpenSteps AddSteps() => Interlocked.CompareExchange(ref OwnExtras.Steps, new OpenSteps(this), null) ?? OwnExtras.Steps;
}
