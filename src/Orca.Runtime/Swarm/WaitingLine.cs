namespace Orca.Swarm;

/// <summary>The runs and the drones of a swarm at one moment. Drones, leaders, and hosts all derive the order of runs from it.</summary>
/// <remarks>
/// 1. A run <i>can be served</i> if the drones that haven't declined it would make its quorum, whether they are busy or not.
/// 2. Of those runs, the oldest gets each free drone that brings it closer to its quorum, and keeps it. So a large run doesn't starve.
/// 3. Any other drone waits with a run only until another run needs it.
/// </remarks>
internal sealed class WaitingLine
{
    private readonly Dictionary<string, RunDemand> _runs;
    private readonly DateTimeOffset _now;

    public WaitingLine(IEnumerable<RunDemand> runs, ListedDrone[] drones, DateTimeOffset now)
    {
        _runs = runs.DistinctBy(run => run.Run).ToDictionary(run => run.Run, StringComparer.Ordinal);
        (Drones, _now) = (drones, now);
    }

    public ListedDrone[] Drones { get; }

    public int WaitingRuns => Waiting.Count;

    /// <summary>Gets how many drones would let all running and waiting runs go on at once.</summary>
    public int WantedDrones => Unfinished.Sum(run => run.Drones);

    /// <summary>Gets the part of <see cref="WantedDrones"/> that must be in certain locations.</summary>
    public Dictionary<string, int> WantedByLocation => Unfinished.SelectMany(run => run.Locations ?? [])
        .GroupBy(location => location.Key, location => location.Value)
        .ToDictionary(location => location.Key, location => location.Sum(), StringComparer.Ordinal);

    private IEnumerable<RunDemand> Unfinished => _runs.Values.Where(run => run.Phase < RunPhase.Completed && _now < run.Expires);

    private List<RunDemand> Waiting => field ??=
    [
        .. _runs.Values.Where(run => run.Phase == RunPhase.Announcing && _now - run.Seen <= RunTimings.PlaceKept)
            .OrderByDescending(CanBeServed).ThenBy(run => run.Announced).ThenBy(run => run.Run, StringComparer.Ordinal),
    ];

    /// <summary>Returns whether a run that isn't over seems to have no leader. An adopter makes sure of that.</summary>
    public bool NeedsLeader(string id) =>
        !_runs.TryGetValue(id, out var run) || run.IsHandedOver || _now - run.Seen > RunTimings.LeaderLostAfter;

    public bool IsHandedOver(string id) => _runs.GetValueOrDefault(id) is { IsHandedOver: true };

    /// <summary>Returns the place of a waiting run, or null for any other.</summary>
    public LinePlace? PlaceOf(string id)
    {
        if (FindWaiting(id) is not { } run)
        {
            return null;
        }

        var ahead = Waiting.TakeWhile(other => other.Run != id).Where(run.CompetesWith).ToList();
        var isBusy = Drones.Where(run.Accepts).ToLookup(drone => drone.Run is not null && drone.Run != id);
        var isHeldUp = CanBeServed(run) && run.CountMissing(isBusy[false]) > 0;
        var behind = ahead.LastOrDefault()?.Run ?? (isHeldUp ? isBusy[true].First().Run : null);
        return new(ahead.Count + 1, run.CountMissing(Drones))
        {
            LacksOnlyMismatched = !CanBeServed(run) && run.CountMissing(Drones.Select(AsOwn)) == 0,
            IsHeldUp = isHeldUp,
            MinutesLeft = isHeldUp && ahead.Count == 0 ? EstimateMinutes(run, isBusy[false], isBusy[true]) : null,
            BehindRun = behind,
            Behind = behind is null ? null
                : _runs.GetValueOrDefault(behind) is not { } other ? $"run {behind}"
                : other.IsHiddenFrom(run) ? RunDemand.HiddenName
                : other.Name,
        };

        static ListedDrone AsOwn(ListedDrone drone) => drone with { V = RunDocument.ProtocolVersion };
    }

    /// <summary>Returns whether a waiting run can be served, and comes closer to its quorum with a drone.</summary>
    public bool Needs(string id, ListedDrone drone)
    {
        if (FindWaiting(id) is not { } run || !CanBeServed(run))
        {
            return false;
        }

        // If a run has more drones than help it, those with the first names stay.
        var others = Drones.Where(other => other.Run == id && other.Drone != drone.Drone)
            .Where(other => drone.Run != id || string.CompareOrdinal(other.Drone, drone.Drone) < 0).ToList();
        return run.CountMissing([.. others, drone]) < run.CountMissing(others);
    }

    /// <summary>Returns whether a waiting run needs a drone, or is about to start and may use it.</summary>
    public bool Wants(string id, ListedDrone drone) => Needs(id, drone)
        || (FindWaiting(id) is { } run && run.Accepts(drone) && run.CountMissing(Drones.Where(other => other.Run == id)) == 0);

    /// <summary>Lists the other runs that have loaded a run's target at the same time.</summary>
    public IEnumerable<RunDemand> FindOverlaps(string id) => _runs.GetValueOrDefault(id)?.Load is { } load
        ? _runs.Values.Where(other => other.Run != id && other.Load?.HasOverlapped(load, _now) == true)
        : [];

    private int? EstimateMinutes(RunDemand run, IEnumerable<ListedDrone> free, IEnumerable<ListedDrone> busy)
    {
        var ends = busy.Select(drone => (Drone: drone, At: _runs.GetValueOrDefault(drone.Run!)?.Ends)).ToList();
        var turn = ends.Select(end => end.At).Where(at => at is not null).Distinct().Order()
            .FirstOrDefault(at => run.CountMissing(free.Concat(ends.Where(end => end.At <= at).Select(end => end.Drone))) == 0);
        return turn - _now is { } left ? Math.Max(1, (int)Math.Ceiling(left.TotalMinutes)) : null;
    }

    private RunDemand? FindWaiting(string id) => Waiting.Find(run => run.Run == id);

    private bool CanBeServed(RunDemand run) => run.CountMissing(Drones) == 0;
}

/// <summary>Where a waiting run stands.</summary>
/// <param name="Number">Its place, from 1.</param>
/// <param name="Lacking">How many more drones the swarm must get to serve it.</param>
internal sealed record LinePlace(int Number, int Lacking)
{
    public bool CanBeServed => Lacking == 0;

    /// <summary>Whether the swarm can't serve it, but could if all drones had this protocol.</summary>
    public bool LacksOnlyMismatched { get; init; }

    /// <summary>Whether it would have its quorum if other runs didn't have the drones.</summary>
    public bool IsHeldUp { get; init; }

    /// <summary>For the first in line: in how many minutes the plans of other runs free its drones, or null.</summary>
    public int? MinutesLeft { get; init; }

    /// <summary>The ID of the run just ahead of it, or else of one that has its drones; or null.</summary>
    public string? BehindRun { get; init; }

    /// <summary>The name of that run.</summary>
    public string? Behind { get; init; }

    private string Suffix => (Number / 10 % 10, Number % 10) switch
    {
        (not 1, 1) => "st",
        (not 1, 2) => "nd",
        (not 1, 3) => "rd",
        _ => "th",
    };

    public override string ToString() => CanBeServed
        ? $"Waiting for drones: {Number}{Suffix} in the queue{(Behind is null ? "" : $", behind {Behind}")}."
        : $"Waiting for drones: the swarm needs {Lacking} more that can run this test. Other runs may go first.";
}
