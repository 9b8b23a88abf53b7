using System.Collections.Immutable;
using Orca.Plans;

namespace Orca.Results;

/// <summary>Receives the results of a run. A host can add custom sinks, and a slow one doesn't slow down the load.</summary>
/// <remarks>
/// Orca calls a sink's methods in order, one at a time, except for <see cref="StoreAsync"/>. If <see cref="BeginAsync"/>,
/// <see cref="IntervalAsync"/>, or <see cref="EventAsync"/> throws, Orca switches the sink off. It disposes the sink after the run.
/// </remarks>
public interface IRunSink
{
    /// <summary>Gets the sink's name, which appears in messages about the sink.</summary>
    string Name { get; }

    /// <summary>Checks whether the sink is usable. If this throws or returns a problem, the run doesn't start.</summary>
    /// <param name="ct">Canceled when the run is stopped.</param>
    ValueTask<Problem?> CheckAsync(CancellationToken ct) => new((Problem?)null);

    /// <summary>Called before the load begins, unless the run ends before that.</summary>
    /// <param name="started">The run.</param>
    /// <param name="ct">Canceled when the sink takes too long.</param>
    ValueTask BeginAsync(RunStarted started, CancellationToken ct) => default;

    /// <summary>Called for each interval, in order, before <see cref="EndAsync"/>. A sink that is 256 intervals behind misses some.</summary>
    /// <remarks>An interval comes once the swarm has stored it. So if the leader is lost, the next one gives its sinks the same intervals, and continues after them.</remarks>
    /// <param name="interval">The interval.</param>
    /// <param name="ct">Canceled when the sink takes too long.</param>
    ValueTask IntervalAsync(RunInterval interval, CancellationToken ct) => default;

    /// <summary>Called for each event. The first events come before <see cref="BeginAsync"/>.</summary>
    /// <param name="happened">The event.</param>
    /// <param name="ct">Canceled when the sink takes too long.</param>
    ValueTask EventAsync(RunEvent happened, CancellationToken ct) => default;

    /// <summary>Stores the report, so that it survives if this process ends from here on. The run counts as completed only afterwards.</summary>
    /// <remarks>It can overlap with a slow call for an interval or an event, and also reaches a sink that is switched off.</remarks>
    /// <param name="report">The complete report.</param>
    /// <param name="ct">The leader's token. Orca sets no timeout, so the run doesn't end until this returns.</param>
    /// <returns>The report, with the folder or a link to the results if the sink has one; or why it can't be stored.</returns>
    ValueTask<Outcome<RunReport>> StoreAsync(RunReport report, CancellationToken ct) => new(report);

    /// <summary>Called when the run is over.</summary>
    /// <param name="report">The complete report.</param>
    /// <param name="ct">Canceled when the sink takes too long.</param>
    ValueTask EndAsync(RunReport report, CancellationToken ct) => default;

    /// <summary>Gets what to show after the run, such as results that couldn't be stored. It doesn't change the verdict. Read after <see cref="EndAsync"/>.</summary>
    IReadOnlyList<Problem> Problems => [];
}

/// <summary>A run at the start of its load.</summary>
public sealed record RunStarted
{
    /// <summary>Gets the run ID.</summary>
    public required string RunId { get; init; }

    /// <summary>Gets the swarm's name.</summary>
    public required string Swarm { get; init; }

    /// <summary>Gets the plan, including the seed if Orca chose one. Sinks get it without credentials.</summary>
    public required RunPlan Plan { get; init; }

    /// <summary>Gets the packages that all drones load, the test package first.</summary>
    public required ImmutableArray<ReportedPackage> Packages { get; init; }

    /// <summary>Gets the drones of the run, by rank.</summary>
    public required ImmutableArray<ReportedDrone> Drones { get; init; }

    /// <summary>Gets the wall-clock time at which the load begins.</summary>
    public required DateTimeOffset StartTime { get; init; }

    /// <inheritdoc cref="RunReport.StartedBy"/>
    public string? StartedBy { get; init; }

    /// <inheritdoc cref="RunReport.Team"/>
    public string? Team { get; init; }

    /// <summary>Gets whether the run is a <c>--once</c>, which tries one iteration. A sink that notifies people should skip it.</summary>
    public bool IsOnce => Plan.ThresholdsBeforeOnce is not null;

    internal StartRequest? Request { get; init; }

    /// <inheritdoc cref="RunSpec.RequestsHash"/>
    internal string? RequestsHash { get; init; }

    /// <inheritdoc cref="RunSpec.Rows"/>
    internal FeedPositions? Rows { get; init; }

    /// <summary>Gets the tags to store: those of the plan without credentials, and one that marks a run of an experiment.</summary>
    internal ImmutableSortedDictionary<string, string> StoredTags
    {
        get
        {
            var tags = Redaction.HideCredentials(Plan).Tags;
            return Rows is null ? tags : tags.SetItem(FeedPositions.Name, Rows.ToString());
        }
    }

    /// <inheritdoc cref="RunReport.Announced"/>
    internal DateTimeOffset? Announced { get; init; }

    /// <summary>Gets whether this leader took over the run. Its sinks get the earlier intervals again, which the sinks of the lost leader may have stored.</summary>
    public bool TakenOver { get; init; }

    /// <summary>Gets how many of the first intervals an earlier leader has given to its sinks.</summary>
    internal int EarlierIntervals { get; init; }

    /// <summary>Gets whether the leader and all drones share this process, without Redis.</summary>
    internal bool IsLocal { get; init; }

    /// <summary>Gets the drones that were left out because they couldn't connect to the target.</summary>
    internal ImmutableArray<ReportedDrone> Unreachable { get; init; } = [];

    /// <summary>Gets the shares of the plan's locations as they were rounded, or null.</summary>
    internal ImmutableArray<LocationShare>? Shares { get; init; }

    /// <summary>Gets the length of an interval: the plan's, but at least one second for every 100 drones.</summary>
    public TimeSpan Interval =>
        TimeSpan.FromTicks(Math.Max(Plan.Interval.Ticks, Drones.Length * TimeSpan.TicksPerSecond / 100));

    /// <summary>Gets the share of the load that a location has at the start.</summary>
    internal double ShareOf(string location) => (Shares ?? Plan.Locations).FirstOrDefault(one => one.Name == location)?.Share
        ?? (double)Drones.Count(drone => drone.Location == location) / Math.Max(1, Drones.Length);
}

/// <summary>A drone that took part in a run.</summary>
/// <param name="Id">The drone's ID.</param>
/// <param name="Life">The ID of the drone's life, which changes with each restart.</param>
/// <param name="Rank">The drone's rank, from 0.</param>
/// <param name="Host">The name of the drone's machine.</param>
public sealed record ReportedDrone(string Id, string Life, int Rank, string Host)
{
    /// <summary>Gets the drone's location, or <see langword="null"/> if it has none.</summary>
    public string? Location { get; init; }

    /// <summary>Gets its slots at the start if the plan has locations. Otherwise null, because its rank says which they are.</summary>
    internal string? Slots { get; init; }

    /// <summary>Gets what it found when it connected to the target before the load; null if it didn't try.</summary>
    internal ConnectionCheck? Check { get; init; }
}

/// <summary>A package that every drone of a run loaded.</summary>
/// <param name="Id">The package ID.</param>
/// <param name="Version">The version.</param>
/// <param name="Sha512">The content hash of NuGet, in base64.</param>
public sealed record ReportedPackage(string Id, string Version, string Sha512);
