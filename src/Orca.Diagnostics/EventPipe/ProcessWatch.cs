using System.Net.Sockets;
using Microsoft.Diagnostics.NETCore.Client;
using Orca.Diagnostics.Model;
using Orca.Diagnostics.Processes;
using Orca.Diagnostics.Profiling;
using Orca.Diagnostics.Symbols;
using Orca.Results;

namespace Orca.Diagnostics.EventPipe;

/// <summary>Watches one .NET process. If Orca is killed, the runtime ends each session as soon as it fails to write to it.</summary>
internal sealed class ProcessWatch
{
    // The runtime keeps one filter for all listeners, and doesn't reveal the one that it replaces. So Orca can't restore that.
    private const string EndsListeners = "which ends any other listener for its traces until that is enabled again";

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(15);

    private readonly LocalProcess _process;
    private readonly DiagnosticsClient _client;
    private readonly EventPipeSession _session;
    private readonly ObservationSink _model;
    private readonly Feed _feed;
    private readonly TimeProvider _clock;
    private readonly StackTrigger _trigger = new();
    private readonly AwaitTrigger _awaitTrigger = new();
    private readonly RoutineTrigger _routine = new();
    private readonly ListenerSchedule _schedule = new();
    private readonly HeapReader _heap;
    private readonly CountEvents? _counts;
    private readonly Moments _stacks;
    private readonly Moments _awaits;
    private readonly bool _isOld;
    private readonly CancellationTokenSource _ending = new();
    private readonly Task _reading;
    private readonly Task _probing;
    private bool _isReadWhole;
    private Task _capturing = Task.CompletedTask;
    private Task _switching = Task.CompletedTask;
    private (EventPipeSession Session, Task Draining)? _switch;

    private ProcessWatch(LocalProcess process, Opened opened, ObservationSink model, Feed feed, TimeProvider clock)
    {
        (_client, _session, _isOld) = opened;
        (_process, _model, _feed, _clock, _heap) = (process, model, feed, clock, new(feed));
        _stacks = new(Providers.Stacks(), maxBytes: 2 << 20, clock) { ProcessId = process.Id };
        _awaits = new(Providers.Awaits(), maxBytes: 4 << 20, clock);
        _counts = model.Goal == WatchGoal.Diagnosis ? null : new(feed);
        _reading = OnOwnThread(Read);
        _probing = ProbeAsync();
    }

    public static async Task<Outcome<ProcessWatch>> StartAsync(
        LocalProcess process, string name, ObservationSink model, TimeProvider clock, CancellationToken ct)
    {
        if (OperatingSystem.IsWindows() && ProcessSearch.CheckOnWindows(process, ProcessSearch.FindDotnet()) is { } problem)
        {
            return problem;
        }

        using var timeout = new CancellationTokenSource(Timeout * model.Patience, clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(ct, timeout.Token);
        try
        {
            var opened = await OpenAsync(process, model.Goal, either.Token).ConfigureAwait(false);
            var what = process.IsOrca ? "traces and samples of stacks" : "metrics, traces, and samples of stacks";
            var whose = process.HiddenSocket is null ? $"process {process.Id}" : "a process that shares only its socket";
            if (model.Watch(name, $"{what} of {whose}, {EndsListeners}", process.IsOrca, process.Name) is { } feed)
            {
                return new ProcessWatch(process, opened, model, feed, clock);
            }

            opened.Session.Dispose();
            return new Problem($"{process} isn't watched, because there are too many services.");
        }
        catch (OperationCanceledException) when (!ct.IsCancellationRequested)
        {
            return new Problem($"{process} doesn't respond on its diagnostics socket.") { Advice = "Check whether it is paused." };
        }
        catch (Exception e) when (IsLost(e) && !ct.IsCancellationRequested)
        {
            return Unreachable.Explain(process, e, OperatingSystem.IsWindows());
        }
    }

    /// <summary>Waits until all work of the next request counts.</summary>
    public Task PrepareCountingAsync(CancellationToken ct) => _counts is null ? Task.CompletedTask : Task.WhenAll(
        TryAsync(timeout => ReadOnceAsync(Providers.ActivityIds(), "activities", stream => stream.CopyTo(Stream.Null), timeout)),
        WaitForBytesAsync(after: default, ct),
        Task.Delay(TimeSpan.FromSeconds(ListenerSchedule.Unnoticed), _clock, ct));

    /// <summary>Reads the last events, and switches everything off.</summary>
    /// <param name="needsStacks">Whether to look up the methods of the captured stacks, which takes the target about a second.</param>
    /// <param name="ct">Cancels the waiting.</param>
    public async Task CompleteAsync(bool needsStacks, CancellationToken ct)
    {
        await _ending.CancelAsync().ConfigureAwait(false);
        using var timeout = new CancellationTokenSource(Timeout * 2 * _model.Patience, _clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(ct, timeout.Token);
        try
        {
            await _probing.ConfigureAwait(false);
            await Task.WhenAll(_capturing, _switching).WaitAsync(either.Token).ConfigureAwait(false);
            if (!_reading.IsCompleted)
            {
                // The next count of circuits shows how many are left.
                var weighsCircuits = _heap.HasCircuits && !_process.IsOrca && !_model.IsTentative;
                await Task.Delay(TimeSpan.FromSeconds(weighsCircuits ? 1.1 : 0), _clock, either.Token).ConfigureAwait(false);
                await WaitForBytesAsync(_clock.GetUtcNow() - IDiagnosisSource.MeterDelay, either.Token).ConfigureAwait(false);
                await _session.StopAsync(either.Token).ConfigureAwait(false);
                await _reading.WaitAsync(either.Token).ConfigureAwait(false);
                await EndSwitchAsync(either.Token).ConfigureAwait(false);
                await CompleteCountsAsync(either.Token).ConfigureAwait(false);
                await (weighsCircuits ? CollectAsync(either.Token) : Task.CompletedTask).ConfigureAwait(false);
                await (needsStacks && _stacks.Captures.Count > 0 ? AddStacksAsync(either.Token) : Task.CompletedTask).ConfigureAwait(false);
            }
        }
        catch (Exception e) when (IsLost(e) || e is OperationCanceledException)
        {
            _model.NoteLoss($"{_process} didn't respond at the end, so its last events and its stacks may be missing.");
        }
        finally
        {
            _session.Dispose();
            _switch?.Session.Dispose();
        }
    }

    private static async Task<Opened> OpenAsync(LocalProcess process, WatchGoal goal, CancellationToken ct)
    {
        var client = process.PrivateSocket is { } socket
            ? (await DiagnosticsClientConnector.FromDiagnosticPort($"{socket},connect", ct).ConfigureAwait(false)).Instance
            : new(process.Id);
        try
        {
            if (goal != WatchGoal.Diagnosis)
            {
                // The session for counts has stacks, so any runtime would accept it.
                using var trial = await client.StartEventPipeSessionAsync(Providers.WithoutStacks(), ct).ConfigureAwait(false);
                await trial.StopAsync(ct).ConfigureAwait(false);
            }

            return await StartAsync(isOld: false).ConfigureAwait(false);
        }
        catch (UnsupportedCommandException)
        {
            // Only .NET 9 and later know a session without stacks.
            return await StartAsync(isOld: true).ConfigureAwait(false);
        }

        async Task<Opened> StartAsync(bool isOld)
        {
            var events = Providers.Steady(isOld, isHidden: process.HiddenSocket is not null, goal);
            return new(client, await client.StartEventPipeSessionAsync(events, ct).ConfigureAwait(false), isOld);
        }
    }

    private static bool IsLost(Exception error) => error is DiagnosticsClientException or IOException or UnauthorizedAccessException
        or TimeoutException or ObjectDisposedException or SocketException;

    // TraceEvent blocks, and users can need the threads of the pool.
    private static Task OnOwnThread(Action work) =>
        Task.Factory.StartNew(work, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    private void Read()
    {
        var what = "exited or restarted, and isn't watched after that.";
        try
        {
            new EventReader(_model, _feed, _trigger, _schedule, new(_awaitTrigger, _stacks, _awaits), _heap) { Counts = _counts }
                .Read(_session.EventStream);
            _isReadWhole = true;
        }
        catch (Exception e)
        {
            // TraceEvent throws several types, also for a stream that only breaks off.
            what = HasEnded() ? what : $"sent events that Orca can't read, and isn't watched after that: {TargetText.Name(e.Message)}";
            _session.Dispose();
        }

        if (!_ending.IsCancellationRequested)
        {
            // Only the process knows the names of its methods, and Orca asks for them at the end.
            var profile = _model.Goal == WatchGoal.Counts ? "" : " It has no profile.";
            _model.NoteLoss($"{_process} {what}{profile}", _clock.GetUtcNow());
        }
    }

    private bool HasEnded()
    {
        try
        {
            return _session.EventStream.ReadByte() < 0;
        }
        catch (Exception e) when (IsLost(e))
        {
            return true;
        }
    }

    private async Task ProbeAsync()
    {
        var probe = new ProcessorProbe(_process, _feed);
        for (var tick = 0; !_ending.IsCancellationRequested && !_reading.IsCompleted; tick++)
        {
            var now = _clock.GetUtcNow();
            if (tick % 4 == 0)
            {
                _trigger.Notice(Signal.Cpu, probe.Sample(now));
            }

            LookCloser(TargetModel.Seconds(now), _model.Signs);
            await Task.Delay(TimeSpan.FromSeconds(0.25), _clock, _ending.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        probe.Sample(_clock.GetUtcNow());
    }

    private void LookCloser(double now, SlowSigns signs)
    {
        if (_counts is null && _switching.IsCompleted && _schedule.Next(now, signs) is { } isOn)
        {
            _switching = TryAsync(ct => SwitchListenersAsync(isOn, ct));
        }

        if (!_capturing.IsCompleted || _model.IsTentative || _model.Goal == WatchGoal.Counts)
        {
            return;
        }

        var followsSigns = signs.Sampling != Sampling.Fixed;
        if (followsSigns && _trigger.IsDue(now))
        {
            _capturing = TryAsync(ct => _stacks.CaptureAsync(_client, seconds: 0.3, _ending.Token, ct));
        }
        else if (followsSigns && _awaitTrigger.IsDue(now, signs))
        {
            // Such requests compute, block, or await. At a low rate, it takes longer to meet one.
            _capturing = CaptureBothAsync(stacks: 0.5, awaits: 1.5);
        }
        else if (_routine.Next(now, signs.Sampling) is { } seconds)
        {
            _capturing = CaptureBothAsync(seconds.Stacks, seconds.Awaits);
        }
    }

    private Task CaptureBothAsync(double stacks, double awaits) => TryAsync(async ct =>
    {
        await _stacks.CaptureAsync(_client, stacks, _ending.Token, ct).ConfigureAwait(false);
        await _awaits.CaptureAsync(_client, awaits, _ending.Token, ct).ConfigureAwait(false);
    });

    private async Task TryAsync(Func<CancellationToken, Task> work)
    {
        using var timeout = new CancellationTokenSource(Timeout * _model.Patience, _clock);
        try
        {
            await work(timeout.Token).ConfigureAwait(false);
        }
        catch (Exception e) when (IsLost(e) || e is OperationCanceledException)
        {
            // The steady session tells if the process is gone.
        }
    }

    // The end of a session clears the filter, so it has to come first.
    private async Task SwitchListenersAsync(bool isOn, CancellationToken ct)
    {
        await EndSwitchAsync(ct).ConfigureAwait(false);
        var session = await _client.StartEventPipeSessionAsync(Providers.Switch(_isOld, isOn), ct).ConfigureAwait(false);
        _switch = (session, TryAsync(_ => session.EventStream.CopyToAsync(Stream.Null, CancellationToken.None)));
        _schedule.Switched(TargetModel.Seconds(_clock.GetUtcNow()));
    }

    private async Task EndSwitchAsync(CancellationToken ct)
    {
        if (_switch is { } last)
        {
            _switch = null;
            using var session = last.Session;
            await session.StopAsync(ct).ConfigureAwait(false);
            await last.Draining.WaitAsync(ct).ConfigureAwait(false);
        }
    }

    // The counter of bytes must be read before the load, and after it. A runtime without one leaves them unknown.
    private async Task WaitForBytesAsync(DateTimeOffset after, CancellationToken ct)
    {
        if (_counts is not null && !_process.IsOrca)
        {
            using var timeout = new CancellationTokenSource(Timeout, _clock);
            using var either = CancellationTokenSource.CreateLinkedTokenSource(ct, timeout.Token);
            await _counts.WaitForReadingAsync(after, either.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private Task CompleteCountsAsync(CancellationToken ct) => _counts is { HasTraces: true } && _isReadWhole
        ? ReadOnceAsync(
            Providers.Methods(), "methods", stream => _counts.Complete(MethodTable.Read(stream, ProcessFiles.Find(_process))), ct)
        : Task.CompletedTask;

    private Task CollectAsync(CancellationToken ct) => ReadOnceAsync(Providers.Collection(), "heap", _heap.ReadEnd, ct);

    private Task AddStacksAsync(CancellationToken ct) => ReadOnceAsync(Providers.Methods(), "stacks", AddStacks, ct);

    private void AddStacks(Stream methods)
    {
        var reader = new StackReader(MethodTable.Read(methods, ProcessFiles.Find(_process)));
        reader.ReadStacks(_stacks.Captures).ForEach(_feed.Add);
        _awaits.Captures.ForEach(moment => _feed.Add(reader.ReadAwaits(moment)));
        reader.Callers.ToList().ForEach(caller => _feed.AddCaller(caller.Name, caller.Method));
    }

    private async Task ReadOnceAsync(EventPipeSessionConfiguration events, string what, Action<Stream> read, CancellationToken ct)
    {
        using var session = await _client.StartEventPipeSessionAsync(events, ct).ConfigureAwait(false);
        var reading = OnOwnThread(() =>
        {
            try
            {
                read(session.EventStream);
            }
            catch (Exception e)
            {
                _model.NoteGap($"The {what} of {_process} couldn't be read: {TargetText.Name(e.Message)}");
            }
        });
        await session.StopAsync(ct).ConfigureAwait(false);
        await reading.WaitAsync(ct).ConfigureAwait(false);
    }

    private sealed record Opened(DiagnosticsClient Client, EventPipeSession Session, bool IsOld);
}
