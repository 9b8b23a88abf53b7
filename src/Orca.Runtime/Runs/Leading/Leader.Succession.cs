using Orca.Results;
using Orca.Results.Text;
using Orca.Swarm;

namespace Orca.Runs.Leading;

/// <summary>How a leader gets its run, and how it leaves the run to another one.</summary>
internal sealed partial class Leader
{
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(10);

    private volatile bool _handsOver;

    // The next leader wouldn't know of a stop that is only in this process.
    private bool MayLeave => _handsOver && (_stop is null || Document.Ended is not null);

    /// <summary>Leaves the run to the next leader while its load goes on, unless the run is already ending. Thread-safe.</summary>
    public void HandOver()
    {
        _handsOver = true;
        _changed.Set();
    }

    private static Problem ExplainTaken(RunDocument other) => other.IsOver
        ? new($"Run {other.Run} exists already: it's {Name(other.Phase)}.") { Advice = "Start the new run with another ID." }
        : new($"Run {other.Run} has another leader.") { Advice = "Wait until it is gone, or start a new run." };

    private static RunResult LedElsewhere(Problem problem) => new(ExitCode.Aborted, null, [problem]) { IsLedElsewhere = true };

    private async Task<RunResult?> AnnounceAsync(PreparedRun prepared, CancellationToken ct)
    {
        var document = new RunDocument
        {
            Run = _options.RunId,
            Announced = default,
            Leader = _options.Leader,
            Terms = prepared.Terms,
            Phase = RunPhase.Announcing,
            Spec = EncodedSpec.Of(prepared.Spec),
            Lock = prepared.Lock,
            LeaderSendsPackages = prepared.LeaderSendsPackages,
        };
        _version = RunVersion.NextTerm(0, _options.Random);
        var (tried, failingFor) = (_options.Clock.GetTimestamp(), TimeSpan.Zero);
        while (!await TryAnnounceAsync())
        {
            await _view.ReadAsync(ct);
            if (_view.Mismatch is { } mismatch)
            {
                var taken = new Problem($"Run {_options.RunId} already exists. {mismatch.What}") { Advice = "Choose another run ID." };
                return new(ExitCode.BadInput, null, [taken]);
            }

            if (!Leads && _view.Document is { } other)
            {
                // The first leader with this key may have died just before it listed the run.
                if (other is { IsOver: false, Terms.Key: not null })
                {
                    await ListAsync(ct);
                    await _listing.ShowAsync(ct);
                }

                return LedElsewhere(ExplainTaken(other));
            }

            // One try never uses up the time, because this process may have stood still in it.
            failingFor += TimeSpan.FromTicks(Math.Min(_options.Clock.GetElapsedTime(tried).Ticks, ConnectTimeout.Ticks / 2));
            tried = _options.Clock.GetTimestamp();
            if ((_view.Problem ?? _view.WriteProblem) is { } problem
                && (_stop is not null || failingFor >= ConnectTimeout || problem.Code == ProblemCode.FullStore))
            {
                return new(ExitCode.Aborted, null, [problem]);
            }

            await Task.Delay(RunTimings.HeartbeatPeriod, _options.Clock, ct);
        }

        LeaderLog.Announced(_options.Logger, _options.RunId, Figures.Count(prepared.Plan.Quorum.Min, "drone"));
        await OldEntries.RemoveAsync(_options.Store, _options.Names, _clock.Now, ct);
        return null;

        // The first answer tells the time of the store. This machine's clock could give the run a wrong place in line.
        async Task<bool> TryAnnounceAsync()
        {
            if (!_clock.IsKnown && await PutAsync([], [], null, ct) is not null)
            {
                document = document with { Announced = _clock.Now };
            }

            return _clock.IsKnown && await WriteAsync(document, [], ct);
        }
    }

    // Whoever has seen a run's leader silent for long enough begins the next term. If several do, the store accepts one.
    private async Task<RunResult?> TakeOverAsync(CancellationToken ct)
    {
        var began = _options.Clock.GetTimestamp();
        long? firstBeat = null;
        while (true)
        {
            if (_stop is { } stop)
            {
                var code = stop.Interrupted ? ExitCode.Interrupted : ExitCode.Aborted;
                return new(code, null, [new($"The run was stopped before it started: {stop.Reason}")]) { IsLedElsewhere = _options.Adopts };
            }

            var hasAnswered = await _view.ReadAsync(ct) is not null;
            firstBeat ??= hasAnswered ? _view.LeaderBeat.Version : null;
            if (await FindNothingToLeadAsync(firstBeat, ct) is { } nothing)
            {
                return nothing;
            }

            if (_view.Document is { } document && (Leads || (hasAnswered && !_view.HasLeader)))
            {
                if (!document.Spec.Decode().TryGet(out _spec, out var problems))
                {
                    return new(ExitCode.BadInput, null, problems);
                }

                if (await BeginTermAsync(document, ct))
                {
                    return null;
                }
            }
            else if (hasAnswered && IsUnknownSince(began))
            {
                var unknown = new Problem($"Run {_options.RunId} is not known in swarm {_options.Names.Swarm}.");
                return new(ExitCode.BadInput, null, [unknown with { Advice = "Check the ID; a run is kept for 24 hours." }]);
            }

            await _view.KeepLastSnapshotsAsync(ct);
            await _changed.WaitAsync(RunTimings.HeartbeatPeriod, ct);
        }
    }

    private bool IsUnknownSince(long began) =>
        _view.Document is null && !_options.StandsBy && _options.Clock.GetElapsedTime(began) > RunTimings.LeaderLostAfter;

    private async Task<RunResult?> FindNothingToLeadAsync(long? firstBeat, CancellationToken ct)
    {
        if (_view.Mismatch is { } mismatch)
        {
            return new(ExitCode.BadInput, null, [mismatch with { Advice = "Let the Orca that began the run finish it." }]);
        }

        if (_view.Document is { IsOver: true } over)
        {
            // Its leader may have died just before it listed the end.
            if (_options.Adopts && over.Spec.Decode().TryGet(out _spec, out _))
            {
                await ListAsync(ct);
            }

            var problem = new Problem($"Run {_options.RunId} is {Name(over.Phase)}: there is nothing to lead.");
            return LedElsewhere(problem) with { ExitCode = ExitCode.BadInput };
        }

        var hasLiveLeader = !Leads && _view.HasLeader && _view.LeaderBeat.Version > firstBeat;
        return _handsOver || (_options.Adopts && hasLiveLeader) ? LeftToAnother() : null;
    }

    // The answer also tells the time of the store, so if it gets lost, the leader writes again.
    private async Task<bool> BeginTermAsync(RunDocument document, CancellationToken ct)
    {
        _version = Leads ? Math.Max(_version, _view.Version) : RunVersion.NextTerm(_view.Version, _options.Random);
        if (!await WriteAsync(document with { Leader = _options.Leader, IsHandedOver = false }, [], ct))
        {
            if (_view.WriteProblem is not null)
            {
                _view.ForgetSilence(_options.Clock.GetTimestamp());
            }

            return false;
        }

        if (_options.Adopts && IsStale(document))
        {
            RequestStop("its leader was lost before the load began", interrupted: false);
        }

        return true;
    }

    // No one expects the load of a run that was left long ago to begin now.
    private bool IsStale(RunDocument document) => document.StartTime is null
        && _clock.Now - (LeaderHeartbeat.ReadTime(_view.LeaderBeat) ?? document.Announced) > Plan.LeaderTimeout
        && _clock.Now - document.Announced - Plan.JoinTimeout > (document.Terms?.QueueTimeout ?? TimeSpan.Zero);

    // If the store misses this, the next leader takes over a few seconds later, as after a crash.
    private async Task<RunResult> LeaveAsync(CancellationToken ct)
    {
        if (await WriteAsync(Document with { IsHandedOver = true }, [], ct))
        {
            _listing.Update(_view, Plan);
            await _listing.ShowAsync(ct);
        }

        LeaderLog.HandedOver(_options.Logger, _options.RunId);
        return LeftToAnother();
    }

    // Other hosts find a run only in the list, so it must be there before a caller gets its ID.
    private async Task ListAsync(CancellationToken ct)
    {
        _listing.Update(_view, Plan);
        var began = _options.Clock.GetTimestamp();
        while (!await _listing.ListAsync(wakesDrones: false, ct) && _options.Clock.GetElapsedTime(began) < ConnectTimeout)
        {
            await Task.Delay(RunTimings.HeartbeatPeriod, _options.Clock, ct);
        }
    }

    private RunResult LeftToAnother() => LedElsewhere(new($"Run {_options.RunId} is left to another leader."));

    private RunResult Replaced() => LedElsewhere(new($"Another leader has taken over run {_options.RunId}; this one stops.")
    {
        Advice = $"The report comes from the other one. If that one is lost too, run 'orca resume {_options.RunId}'.",
    });
}
