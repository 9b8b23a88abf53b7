using Orca.Plans;
using Orca.Results;
using Orca.Results.Merging;
using Orca.Swarm;

namespace Orca.Runs.Leading;

/// <summary>Describes the start and the end of a run for its report. A leader and a follower do so alike.</summary>
internal static class RunOutline
{
    public static RunStarted Start(LeaderOptions options, RunPlan plan, RunDocument document, DateTimeOffset startTime) => new()
    {
        RunId = options.RunId,
        Swarm = options.Names.Swarm,
        Plan = plan,
        RequestsHash = document.Spec.RequestsHash,
        Rows = document.Spec.Rows,
        Packages = [.. document.Lock.Packages.Select(package => new ReportedPackage(package.Id, package.Version, package.Sha512))],
        Drones = [.. document.FirstEntries.Where(entry => entry.State != RosterState.Dropped)
            .Select((entry, rank) => Describe(entry, rank) with { Slots = FindSlots(document, entry) })],
        Unreachable = [.. document.Roster.Where(entry => entry is { State: RosterState.Dropped, Check.Failure: not null }).Select(Describe)],
        Shares = document.Locations,
        Announced = document.Announced,
        StartTime = startTime,
        StartedBy = document.Terms?.StartedBy,
        Team = document.Terms?.Team,
        Request = document.Terms?.Request,
        IsLocal = options.LocalDrones is not null,
    };

    /// <summary>Describes the members of a run in which a spare has replaced one.</summary>
    public static IEnumerable<MemberStanding> ListStandings(RunDocument document)
    {
        var late = document.LateEntries.ToHashSet();
        return
            from entry in document.Roster
            where late.Count > 0 && entry.State != RosterState.Dropped
            select new MemberStanding(Describe(entry, entry.Index), entry is { State: RosterState.Lost, HasHandedOver: false })
            {
                HasHandedOver = entry.HasHandedOver,
                Replaces = late.Contains(entry) ? document.PredecessorOf(entry).Drone : null,
                From = late.Contains(entry) ? TimeSpan.FromMilliseconds(document.FirstShareOf(entry).FromMs) : TimeSpan.Zero,
            };
    }

    /// <summary>Describes the end of a run whose load began <paramref name="elapsed"/> ago.</summary>
    public static RunEnding End(LeaderOptions options, RunPlan plan, RunDocument last, LeaderView view, TimeSpan elapsed)
    {
        var members = view.GetMembers();
        return new()
        {
            EndTime = options.Clock.GetUtcNow(),
            RunTime = last.Ended is { } ended ? TimeSpan.FromMilliseconds(ended.AtMs) : plan.Duration,
            IsDone = last.Ended is { IsDone: true },
            Aborted = last.Ended is { ByThreshold: false, IsDone: false, Limit: null } early ? new Problem(early.Reason) : null,
            StoppedBy = last.StoppedBy,
            Limit = last.Ended?.Limit,
            Interrupted = last.Ended is { Interrupted: true },
            AbortedByThreshold = last.Ended is { ByThreshold: true },
            Unfinished = [.. last.Active.Where(entry => !members[entry.Member].IsFinal).Select(entry => new MemberKey(entry.Drone, entry.Life))],
            WithoutPredecessors = FindWithoutPredecessors(last, members),
            GaveUp =
            [
                .. from entry in last.Active
                   let at = members[entry.Member].Record.GaveUpAtMs
                   where at is not null
                   select (entry.Drone, TimeSpan.FromMilliseconds(Math.Clamp(at.Value, 0, uint.MaxValue))),
            ],
            LeftUnnoticed = [.. last.Active.Where(entry => members[entry.Member].Leaves).Select(entry => entry.Drone)],
            Failures = [.. PartFailures.GetAll(last, members)],
            Outages = options.LocalDrones is null ? [.. view.GetOutages(elapsed)] : [],
        };
    }

    // Without the history, the store can still have the final snapshots of the retired members.
    private static List<string> FindWithoutPredecessors(RunDocument document, Dictionary<string, MemberView> members)
    {
        var successors = document.FirstEntries.Where(entry => document.CountRetiredOf(entry.Index) > 0).ToList();
        var retired = successors.Sum(entry => document.CountRetiredOf(entry.Index));
        var measured = members.Count(member => member.Value.IsFinal && document.Find(member.Key) is null);
        return measured >= retired ? [] : successors.ConvertAll(entry => entry.Drone);
    }

    private static string? FindSlots(RunDocument document, RosterEntry entry) =>
        document.Locations is null ? null : document.Shares.FirstOrDefault(share => share.Member == entry.Member)?.Slots.ToString();

    private static ReportedDrone Describe(RosterEntry entry, int rank) =>
        new(entry.Drone, entry.Life, rank, entry.Host) { Location = entry.Location, Check = entry.Check };
}
