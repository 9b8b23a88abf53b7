using System.Collections.Immutable;
using Orca.Plans;
using Orca.Plans.Schedule;
using Orca.Swarm;

namespace Orca.Runs.Leading;

/// <summary>Decides when an iterations stage ends, when a follower starts, and who runs what a stopped drone has left.</summary>
internal static class IterationRules
{
    /// <summary>Ends a stage whose iterations all members have done, so that the next one begins. Returns null if none is.</summary>
    public static Decision? EndStage(RunStatus run)
    {
        var document = run.Document;
        if (document is not { Phase: RunPhase.Running, Ended: null, EmptyFromMs: null })
        {
            return null;
        }

        // The warm-up keeps its time, or it would hide later stages. A drone that doesn't hear of the end must have lost its lease by
        // the planned one.
        var (isLocal, soon) = (run.LocalDrones is not null, GetSoon(run));
        var heardBy = run.RunTime + (isLocal ? RunTimings.ChangeAheadInProcess : RunTimings.ChangeAhead);
        foreach (var (index, scenario) in document.Shorten(run.Plan).Scenarios.Index())
        {
            var blocks = ScenarioSchedule.GetIterationBlocks(scenario);
            var begun = blocks.Count(block => block.From <= run.RunTime);
            var at = TimeSpan.Max(soon, scenario.WarmUpEnd(run.Plan.WarmUp) + TimeSpan.FromTicks(1));
            if (begun > 0 && blocks[begun - 1].To is var end && end > at && end > heardBy && (end < scenario.End || scenario.IsFollowed)
                && document.Active.All(entry => HasDone(entry, index, begun)))
            {
                LoadChange change = new("", scenario.Name, LoadChange.NextStage, at, document.Leader);
                return new(document with { StageEnds = [.. document.StageEnds, change] });
            }
        }

        return null;

        bool HasDone(RosterEntry entry, int scenario, int blocks) => run.Find(entry.Member)?.Record is { BlocksDone: { } done } record
            && record.BlocksDoneAt == run.Version && done.ElementAtOrDefault(scenario) >= blocks;
    }

    /// <summary>Starts a follower whose predecessor has ended, at a whole second so that its stages fit the intervals. Or null.</summary>
    public static Decision? StartFollower(RunStatus run)
    {
        if (run.Document is not { Phase: RunPhase.Running, Ended: null, EmptyFromMs: null } document
            || run.Follower is not { Failed: null } ready)
        {
            return null;
        }

        var follower = run.Plan.Loads.First(one => one.Name == ready.Name);
        var at = TimeSpan.FromSeconds(Math.Ceiling(GetSoon(run).TotalSeconds));
        LoadChange start = new("", follower.Name, LoadChange.NextStage, at, document.Leader);
        return follower.IsWaiting(document.StageEnds) && at < follower.StartAfter
            ? new(document with { StageEnds = [.. document.StageEnds, start] })
            : null;
    }

    /// <summary>Adds to the newest shares the iterations that their slots have left with members that leave.</summary>
    public static ImmutableArray<ShareEntry> HandOver(ImmutableArray<ShareEntry> shares, IEnumerable<MemberView> lost)
    {
        // A member may have left before it took what an earlier one had left to it.
        var leaving = lost.Where(member => member.Record.Leftovers is not null).ToList();
        List<Leftover> leftovers =
        [
            .. leaving.SelectMany(member => member.Record.Leftovers!.Value),
            .. shares.Where(share => leaving.Exists(member => member.Name == share.Member)).SelectMany(share => share.Leftovers ?? []),
        ];
        return leftovers.Count == 0 ? shares : [.. shares.Select(share => share.Epoch == shares[^1].Epoch ? WithPart(share) : share)];

        ShareEntry WithPart(ShareEntry share)
        {
            var before = shares.Last(earlier => earlier.Member == share.Member && earlier.Epoch < share.Epoch);
            return share with { Leftovers = [.. Leftover.PartOf(leftovers, share.Slots.Except(before.Slots))] };
        }
    }

    private static TimeSpan GetSoon(RunStatus run) =>
        run.RunTime + (run.LocalDrones is null ? RunTimings.NextStageAhead : RunTimings.StartAheadInProcess);
}
