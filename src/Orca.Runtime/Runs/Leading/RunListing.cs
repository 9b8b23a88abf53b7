using Orca.Plans;
using Orca.Results;
using Orca.Swarm;

namespace Orca.Runs.Leading;

/// <summary>Shows a leader's run to the rest of the swarm, in the list of runs and in the line, and reads what the others show.</summary>
internal sealed class RunListing(LeaderOptions options, SwarmClock clock)
{
    // How long the line keeps a run whose drones are gone, so that a leader that was away still learns of its load.
    private static readonly TimeSpan KeptFor = TimeSpan.FromMinutes(1);

    // Runs far back in a long line read it less often.
    private const int PlacesPerPoll = 10;

    private readonly ISwarmStore? _shared = options.LocalDrones is null ? options.Store : options.SharedStore;
    private readonly AsyncSignal _changed = new(options.Clock);
    private volatile Register[] _entry = [];
    private volatile Known? _known;
    private volatile Standing _standing = Standing.Unknown;
    private long _writes;

    /// <summary>Gets what the line last said about this run.</summary>
    public Standing Standing => _standing;

    /// <summary>Takes what the leader knows now. Returns whether the run document has changed.</summary>
    public bool Update(LeaderView view, RunPlan plan)
    {
        var document = view.Document!;
        var declined = document.Phase == RunPhase.Announcing
            ? view.GetMembers().Values.Where(member => member.Record is { State: MemberState.Declined, MovesTo: null })
            : [];
        _known = new(document, view.Version, plan, [.. declined.Select(member => member.Name)]);
        if (_entry is [var listed] && listed.Version == view.Version)
        {
            return false;
        }

        string?[] vacancies = [.. document.Vacancies.Select(vacancy => vacancy.Location).Distinct()];
        RunEntry entry = new(options.RunId, plan.Name, document.Leader, document.Phase, document.Announced, clock.Now, document.Verdict)
        {
            Vacancies = vacancies is [] ? null : vacancies,
            Target = TargetLoad.NameOf(plan),
            StartedBy = document.Terms?.StartedBy,
            Team = document.Terms?.Team,
            Package = document.Lock.Root.Id,
            StoppedBy = document.StoppedBy,
            HandsOver = document.Terms is { HandsOver: true },
            ExitCode = document.ExitCode,
        };
        _entry = [new(options.RunId, view.Version, SwarmJson.Write(entry))];
        _changed.Set();
        return true;
    }

    /// <summary>Writes the run into the list of runs. Returns whether the store has answered.</summary>
    public async Task<bool> ListAsync(bool wakesDrones, CancellationToken ct)
    {
        var channel = wakesDrones ? options.Names.DronesChannel : null;
        return (await options.Store.PutAsync(options.Names.Runs, _entry, [], channel, ct)).TryGet(out _, out _);
    }

    /// <summary>Writes the run into the line, and renews its key.</summary>
    public async Task ShowAsync(CancellationToken ct)
    {
        if (_shared is null)
        {
            return;
        }

        var known = _known!;
        var version = RunVersion.Count(known.Version, Interlocked.Increment(ref _writes));
        await _shared.PutAsync(options.Names.Line, [new(options.RunId, version, SwarmJson.Write(Describe(known)))], [], null, ct);
        if (known.Document.Terms?.Key is { } key)
        {
            await key.RenewAsync(_shared, options.Names, ct);
        }
    }

    public async Task KeepShowingAsync(CancellationToken ct)
    {
        while (_shared is not null)
        {
            await _changed.WaitAsync(RunTimings.Poll, ct);
            await ShowAsync(ct);
        }
    }

    public async Task KeepReadingAsync(CancellationToken ct)
    {
        while (_shared is not null)
        {
            await Task.Delay(RunTimings.Poll * (1 + ((Standing.Place?.Number ?? 0) / PlacesPerPoll)), options.Clock, ct);
            await ReadAsync(ct);
        }
    }

    /// <summary>Updates <see cref="Standing"/>, unless the store doesn't answer.</summary>
    public async Task ReadAsync(CancellationToken ct)
    {
        if (_shared is null || !(await _shared.ReadAsync(options.Names.Line, null, ct)).TryGet(out var stored, out _))
        {
            return;
        }

        // A drone that works on another run, or has another protocol version, doesn't even decline this run.
        var isWaiting = options.LocalDrones is null && _known!.Document.Phase == RunPhase.Announcing;
        ListedDrone[]? drones = [];
        if (isWaiting && !(await new SwarmOverview(_shared, options.Names).GetDronesAsync(options.Clock, ct)).TryGet(out drones, out _))
        {
            return;
        }

        var runs = stored.Values.Select(register => (Register: register, Demand: SwarmJson.Read<RunDemand>(register))).ToList();
        var own = Describe(_known!);
        var line = new WaitingLine([own, .. SwarmJson.ReadOwn<RunDemand>(stored.Values)], drones, clock.Now);
        _standing = new(
            isWaiting ? line.PlaceOf(own.Run) : null,
            Array.FindAll(drones, drone => drone.Mismatch is not null),
            Array.FindAll(drones, drone => drone.Run is not null && drone.Run != own.Run && own.Accepts(drone)),
            [.. line.FindOverlaps(own.Run).Select(other => DescribeOverlap(own, other))]);

        Register[] old = [.. runs.Where(run => IsOld(run.Demand)).Select(run => OldEntries.Empty(run.Register))];
        if (old.Length > 0)
        {
            await _shared.PutAsync(options.Names.Line, old, [], null, ct);
        }
    }

    private static RunEvent DescribeOverlap(RunDemand own, RunDemand other)
    {
        var name = other.IsHiddenFrom(own) ? "Another team's run" : $"Run {other.Run} ({other.Name})";
        return RunEvents.Create(RunEventKind.Warning, "target-shared",
            $"{name} loaded {other.Load!.Target} at the same time, so the target had more load than this run sent.");
    }

    private RunDemand Describe(Known known) =>
        RunDemand.Of(known.Document, known.Plan, clock.Now) with { Declined = known.Declined.Count > 0 ? known.Declined : null };

    private bool IsOld(RunDemand? run) => run is null || clock.Now - run.Expires > (run.Load is null ? TimeSpan.Zero : KeptFor);

    private sealed record Known(RunDocument Document, long Version, RunPlan Plan, HashSet<string> Declined);
}

/// <summary>How a run stands among the others of its swarm.</summary>
/// <param name="Place">Its place in line, or null.</param>
/// <param name="Mismatched">The drones that have another protocol version.</param>
/// <param name="Busy">The drones that could serve it, but work on other runs.</param>
/// <param name="Overlaps">An event for each run that has loaded its target at the same time.</param>
internal sealed record Standing(LinePlace? Place, ListedDrone[] Mismatched, ListedDrone[] Busy, RunEvent[] Overlaps)
{
    public static Standing Unknown { get; } = new(null, [], [], []);
}
