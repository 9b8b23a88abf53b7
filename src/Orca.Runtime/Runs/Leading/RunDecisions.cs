using System.Collections.Immutable;
using Orca.Plans;
using Orca.Plans.Schedule;
using Orca.Results.Text;
using Orca.Swarm;

namespace Orca.Runs.Leading;

/// <summary>Decides what happens next in a run: from the state of the run and the time, the next run document follows.</summary>
internal static class RunDecisions
{
    /// <summary>Returns the next step, or null while there is something to wait for.</summary>
    public static Decision? Decide(RunStatus run) => run.Document.Phase switch
    {
        RunPhase.Announcing or RunPhase.Starting when run.Stop is { } stop => StopBeforeStart(run, stop),

        // A new leader can't tell yet which of the members are still there.
        RunPhase.Announcing when run.IsTakenOver && run.InTouchFor <= RunTimings.SeenWithin => null,
        RunPhase.Announcing => CloseRoster(run) ?? LeaveLine(run),
        RunPhase.Starting when run.Document.SwarmSetUp is null => SetUpSwarm(run),
        RunPhase.Starting => StartLoad(run),
        RunPhase.Running or RunPhase.Draining =>
            ReassignSlots(run) ?? EndLoad(run) ?? ReplacementRules.Decide(run) ?? IterationRules.EndStage(run)
            ?? IterationRules.StartFollower(run) ?? LoadChangeRules.Decide(run) ?? Complete(run),
        _ => null,
    };

    private static Decision StopBeforeStart(RunStatus run, StopRequest stop) => Abort(
        run with { Document = run.Document with { StoppedBy = stop.By } }, new($"The run was stopped before it started{stop.Explain()}"));

    private static Decision? LeaveLine(RunStatus run)
    {
        if (run is not { Place: { IsHeldUp: true } place, Document.Terms.QueueTimeout: { } most }
            || run.Time - run.Document.Announced < most)
        {
            return null;
        }

        return Abort(run, new($"The run got no turn within {most.TotalSeconds:0} s (QueueTimeout). It was still behind {place.Behind}.")
        {
            Code = ProblemCode.NoQuorum,
            Advice = "Start it later, start more drones, or raise Orca:QueueTimeout of the host.",
        });
    }

    // The quorum's minimum must join in time. Then the run waits a little longer for others, up to the maximum.
    private static Decision? CloseRoster(RunStatus run)
    {
        var quorum = run.Plan.Quorum;
        var joined = run.Members.Values.Where(member => member.State == MemberState.Joined && member.Silence <= RunTimings.SeenWithin).ToList();
        var declined = run.Members.Values.Where(member => member.Record is { State: MemberState.Declined, MovesTo: null }).ToList();
        var haveAllAnswered = joined.Count + declined.Count >= run.LocalDrones;
        joined.RemoveAll(member => !run.Plan.AcceptsDroneIn(member.Record.Location));
        declined.RemoveAll(member => !run.Plan.AcceptsDroneIn(member.Record.Location));
        if (!LocationRules.HasQuorum(run.Plan, joined.Select(member => member.Record.Location)))
        {
            return haveAllAnswered ? NoQuorum(", and there are no others")
                : LacksOnlyMismatched(run) ? Abort(run, DescribeQuorum(""))
                : run.WaitedForQuorum < run.Plan.JoinTimeout ? null
                : run.Transfer?.Unfinished is { } transfer ? Stalled(transfer)
                : NoQuorum($" within {run.Plan.JoinTimeout.TotalSeconds:0} s");
        }

        if (joined.Count < quorum.Max && !haveAllAnswered && LocationRules.GetQuorumTime(run.Plan, joined) < quorum.Wait)
        {
            return null;
        }

        var roster = LocationRules.Choose(run.Plan, joined).Select(member => member.Record)
            .Select((own, index) => new RosterEntry(own.Drone, own.Life, own.Host, index, RosterState.Active) { Location = own.Location })
            .ToImmutableArray();
        var next = run.Document with
        {
            Phase = RunPhase.Starting,
            Roster = roster,
            SwarmSetUpBy = roster[0].Member,
            ChecksConnections = run.LocalDrones is null && roster.Length > 1,
        };
        return new(next)
        {
            Guards = [.. roster.Select(entry => (MemberRecord.MovePrefix + entry.Member, run.Members[entry.Member].MoveVersion))],
        };

        Decision Stalled(string transfer) => Abort(run, new(
            $"The test didn't reach the drones through Redis. {transfer}, and then nothing moved for "
            + $"{run.Plan.JoinTimeout.TotalSeconds:0} s (joinTimeout). {joined.Count} of {Figures.Count(quorum.Min, "drone")} joined"
            + string.Concat(declined.Select(member => $"; {member.Record.Drone} declined: {member.Record.Reason?.TrimEnd('.')}")) + ".")
        {
            Code = ProblemCode.NoQuorum,
            Advice = "Check that machine and its link to Redis, raise the plan's joinTimeout, or put the test on a feed with --push FEED.",
        });

        Decision NoQuorum(string when) => Abort(run, LocationRules.FindNotJoined(run, joined) ?? DescribeQuorum(when));

        Problem DescribeQuorum(string when) => new(
            $"{joined.Count} of {Figures.Count(quorum.Min, "drone")} joined{when}"
            + (joined.Count > 0 ? $" ({string.Join(", ", joined.Select(member => member.Record.Drone).Order(StringComparer.Ordinal))})" : "")
            + (declined.Count == 0 ? "; none declined." : "; declined: " + string.Join("; ", declined.Select(member => $"{member.Record.Drone}: {member.Record.Reason}")))
            + DescribeBusy(run)
            + (run.Mismatched is [var first, ..] ? $" {first.Mismatch}" : "")
            + (run.Mismatched.Count > 1 ? $" In all, {run.Mismatched.Count} drones have another protocol version." : ""))
        {
            Code = ProblemCode.NoQuorum,
            Advice = AdviseOnQuorum(run),
        };
    }

    // A swarm that has enough drones, but of another protocol, won't get more by itself.
    private static bool LacksOnlyMismatched(RunStatus run) =>
        run.Place is { LacksOnlyMismatched: true } && run.WaitedForQuorum >= RunTimings.MismatchWait;

    // Other runs aren't to blame if their drones wouldn't be enough either.
    private static string DescribeBusy(RunStatus run) => run is { Busy.Count: > 0, Place: { CanBeServed: false } place }
        ? $" Even with its busy drones, the swarm needs {place.Lacking} more that can run this test."
        : string.Concat(run.Busy.CountBy(drone => drone.Run!)
            .Select(other => $" Run {other.Key} holds {Figures.Count(other.Value, "drone")}."));

    private static string AdviseOnQuorum(RunStatus run) => run switch
    {
        { Mismatched.Count: > 0 } => SwarmJson.VersionAdvice,
        { Busy.Count: > 0, Place: null or { CanBeServed: true } } =>
            $"Wait until the drones are idle, raise {run.Plan.NameSetting("joinTimeout")}, or start more drones.",
        _ => "Start more drones in this swarm, allow them to load the package, or lower the quorum.",
    };

    // One member runs the setup for the swarm. If it fails, the next one does.
    private static Decision? SetUpSwarm(RunStatus run)
    {
        var document = run.Document;
        if (run.Find(document.SwarmSetUpBy!) is { State: MemberState.SwarmSetUp, Record.SwarmSetUp: { } setUp })
        {
            var placements = Placement.Choose(run.Plan, [.. document.Active.Select(entry => entry.Location)], setUp.HasUniqueRows);
            return new(document with { SwarmSetUp = setUp, Placements = placements });
        }

        var isOverdue = run.SinceLastStep >= run.Plan.SetUpTimeout + RunTimings.LostAfter;
        return DropMembers(run, member => isOverdue && member.Name == document.SwarmSetUpBy);
    }

    // All members set up. Those that are ready in time start the load together.
    private static Decision? StartLoad(RunStatus run)
    {
        var checking = run.Document.ChecksConnections ? ConnectionCheck.TimeLimit : TimeSpan.Zero;
        var isOverdue = run.SinceLastStep >= run.Plan.SetUpTimeout + checking + RunTimings.LostAfter;
        if (DropMembers(run, member => isOverdue && member.State != MemberState.Armed) is { } dropped)
        {
            return dropped;
        }

        var active = run.Document.Active.ToList();
        var armed = active.Select(entry => run.Find(entry.Member)?.Record).Where(record => record?.State == MemberState.Armed).ToList();
        if (armed.Count < active.Count)
        {
            return null;
        }

        // If no member can connect, the target is down, and the load will show that.
        var reachable = armed.FindAll(record => record!.Check?.Failure is null);
        if (reachable.Count < armed.Count && reachable.Exists(record => record!.Check is not null) && IsQuorum(reachable))
        {
            var roster = run.Document.Roster.Select(entry => WithCheck(run, entry) is { Check.Failure: { } failure } cut
                ? cut with { State = RosterState.Dropped, Reason = $"it can't connect to the target: {failure}." }
                : entry);
            return new(run.Document with { Roster = [.. roster] });
        }

        // A member whose users couldn't start may be broken, or just have the wrong accounts. It stays if others can't run without it.
        var withUsers = armed.FindAll(record => record!.Reason is null);
        if (withUsers.Count < armed.Count && (withUsers.Count == 0 || IsQuorum(withUsers)))
        {
            return DropMembers(run, member => member.Record.Reason is not null);
        }

        var slots = SlotDeal.GetSlots(run.Plan, [.. active.Select(entry => entry.Location)]);
        return new(LocationRules.AddShares(run.Plan, ReplacementRules.Open(run.Document, run), slots[0].Total) with
        {
            Phase = RunPhase.Running,
            Roster = [.. run.Document.Roster.Select(entry => WithCheck(run, entry))],
            StartTime = run.Time + GetStartAhead(run),
            Shares = [.. active.Select((entry, rank) => new ShareEntry(entry.Member, 0, 0, slots[rank]))],
        });

        bool IsQuorum(List<MemberRecord?> records) => LocationRules.HasQuorum(run.Plan, records.Select(record => record!.Location));
    }

    // The start takes a few more round trips than the step that the members have just followed.
    // A member that misses the signal needs a heartbeat more.
    private static TimeSpan GetStartAhead(RunStatus run)
    {
        if (run.LocalDrones is not null)
        {
            // The leader must be ready for results by then. How long the run has taken so far shows how fast this process is.
            var quarter = (run.Time - run.Document.Announced).Ticks / 4;
            return TimeSpan.FromTicks(Math.Clamp(quarter, RunTimings.LeastStartAhead.Ticks, RunTimings.StartAheadInProcess.Ticks));
        }

        var needed = (2 * run.SinceLastStep) + RunTimings.HeartbeatPeriod;
        return run.IsTakenOver || needed > RunTimings.StartAhead ? RunTimings.StartAhead : needed;
    }

    private static RosterEntry WithCheck(RunStatus run, RosterEntry entry) =>
        entry.State == RosterState.Active ? entry with { Check = run.Find(entry.Member)!.Record.Check } : entry;

    private static Decision? DropMembers(RunStatus run, Func<MemberView, bool> isUnfit)
    {
        var roster = run.Document.Roster
            .Select(entry => entry.State == RosterState.Active && run.Find(entry.Member) is { } member && (member.State == MemberState.Failed || member.IsLost || isUnfit(member))
                ? entry with { State = RosterState.Dropped, Reason = member.Record.Reason ?? "it was not ready in time" }
                : entry)
            .ToImmutableArray();
        if (roster.SequenceEqual(run.Document.Roster))
        {
            return null;
        }

        var left = roster.Where(entry => entry.State == RosterState.Active).ToList();
        if (left.Count > 0 && LocationRules.FindEmptied(run.Plan, roster) is { } emptied)
        {
            return Abort(run, emptied, roster);
        }

        if (left.Count < run.Plan.Quorum.Min)
        {
            var dropped = roster.Where(entry => entry.State == RosterState.Dropped).Select(entry => $"{entry.Drone}: {entry.Reason}");
            var what = $"{left.Count} of {Figures.Count(run.Plan.Quorum.Min, "drone")} {(run.Plan.Quorum.Min == 1 ? "is" : "are")} ready; "
                + $"left out: {string.Join("; ", dropped)}";
            return Abort(run, new(what) { Code = ProblemCode.NoQuorum }, roster);
        }

        var needsAnother = run.Document.SwarmSetUp is null && !left.Exists(entry => entry.Member == run.Document.SwarmSetUpBy);
        return new(run.Document with { Roster = roster, SwarmSetUpBy = needsAnother ? left[0].Member : run.Document.SwarmSetUpBy });
    }

    // A member that is silent for longer than its lease lasts is lost, and the others take over its slots. It counts only if the member hasn't
    // sent a heartbeat until the store takes this decision. A member that leaves says when.
    private static Decision? ReassignSlots(RunStatus run)
    {
        var document = run.Document;
        var isLoading = document.Ended is null && run.RunTime < run.Plan.Duration;
        var lost = document.Active.Select(entry => run.Find(entry.Member)).OfType<MemberView>()
            .Where(member => (member.Leaves && isLoading) || (!member.IsFinal && (member.IsLost || member.State == MemberState.Failed)))
            .GroupBy(member => member.Record.LeavesAtMs ?? 0).MinBy(members => members.Key)?.ToDictionary(member => member.Name, StringComparer.Ordinal);
        if (lost is null)
        {
            return null;
        }

        var next = document with
        {
            Roster = [.. document.Roster.Select(entry => lost.TryGetValue(entry.Member, out var member) ? entry with { State = RosterState.Lost, Reason = ReasonFor(member) } : entry)],
        };
        var from = Math.Max((run.RunTime + RunTimings.ReassignDelay).TotalMilliseconds, lost.Values.First().Record.LeavesAtMs ?? 0);
        next = isLoading ? ReplacementRules.HandOver(next, run, lost.Values, from) : next;
        if (isLoading && !next.Active.Any() && ReplacementRules.WaitsForSpare(next, run))
        {
            next = next with { EmptyFromMs = Math.Max(0, run.RunTime.TotalMilliseconds) };
        }
        else if (isLoading && !next.Active.Any())
        {
            next = End(next, run, new(0, $"Every drone is lost: {SayWhyAllAreGone(next, run)}."));
        }
        else if (isLoading && run.Plan.OnDroneLost == LostDronePolicy.Abort)
        {
            next = End(next, run, new(0, $"{lost.Values.First().Record.Drone} {ReasonFor(lost.Values.First())}, and the plan says onDroneLost: abort."));
        }
        else if (isLoading && run.Plan.OnDroneLost == LostDronePolicy.Redistribute)
        {
            var replaced = next.LateEntries.Skip(document.LateEntries.Count()).Select(entry => next.PredecessorOf(entry).Member);
            var shares = Reassign(run.Plan, next, [.. lost.Keys.Except(replaced)], from);
            next = shares.IsEmpty ? next : next with { Shares = IterationRules.HandOver([.. next.Shares, .. shares], lost.Values) };
        }

        return new(next) { Guards = [.. lost.Values.Where(member => member.IsSilent).Select(member => (member.Name, member.Version))] };
    }

    // Names the last member of each place, also if they didn't go at the same time.
    private static string SayWhyAllAreGone(RunDocument document, RunStatus run)
    {
        var causes =
            from entry in document.LatestEntries
            where entry.State == RosterState.Lost
            let member = run.Find(entry.Member)
            group entry.Drone by member switch
            {
                { Leaves: true } => (Before: "someone stopped ", After: ""),
                { State: MemberState.Failed } => (Before: "", After: $" {ReasonFor(member)}"),
                _ => (Before: "Orca lost contact with ", After: ""),
            };
        return string.Join("; ", causes.Select(cause => $"{cause.Key.Before}{Phrases.Names([.. cause])}{cause.Key.After}"));
    }

    private static string ReasonFor(MemberView member) =>
        member.Leaves ? "leaves: it was asked to stop"
        : member.State == MemberState.Failed ? $"failed: {member.Record.Reason?.TrimEnd('.')}"
        : "is lost";

    // Only the slots of lost members move, so all other users stay where they are. The new shares include those of the last assignment, so they
    // can't apply earlier.
    private static ImmutableArray<ShareEntry> Reassign(RunPlan plan, RunDocument document, IReadOnlyCollection<string> lost, double fromMs)
    {
        var newest = document.Shares.GroupBy(share => share.Member).ToDictionary(shares => shares.Key, shares => shares.Last().Slots);
        var gains = LocationRules.Split(plan, lost.Select(member => (document.Find(member)!, newest[member])), [.. document.Active]);
        var (epoch, from) = (document.Shares[^1].Epoch + 1, Math.Max(document.Shares[^1].FromMs, fromMs));
        return [.. gains.Select(gain => new ShareEntry(gain.Member, epoch, from, newest[gain.Member].Union(gain.Slots)))];
    }

    private static Decision? EndLoad(RunStatus run)
    {
        var document = run.Document;
        if (document.Ended is null && run.Stop is { } stop)
        {
            var end = new EarlyEnd(0, $"The run was stopped{stop.Explain()}", Interrupted: stop.Interrupted) { Limit = stop.Limit };
            return new(End(document, run, end) with { StoppedBy = stop.By });
        }

        if (document.Ended is null && run.ServiceExit is { } exit)
        {
            return new(End(document, run, new(0, exit.What, ByThreshold: true)));
        }

        if (document.Ended is null && run.IsTargetUnreachable)
        {
            return new(End(document, run, new(0, "Every connection failed, which ends the load.", ByThreshold: true)));
        }

        if (document.Ended is null && run.FailedThreshold is { } threshold)
        {
            return new(End(document, run, new(0, $"{threshold} failed, which ends the load.", ByThreshold: true)));
        }

        if (document.Ended is null && run.Follower is { Failed: { } failed } follower)
        {
            var why = $"'{failed}' has failed, so '{follower.Name}' doesn't start.";
            return new(End(document, run, new(0, why, ByThreshold: true)));
        }

        if (document.Phase != RunPhase.Running)
        {
            return null;
        }

        if (run.RunTime >= run.Plan.Duration)
        {
            return new(document with { Phase = RunPhase.Draining });
        }

        if (!document.Active.Any())
        {
            return ReplacementRules.WaitsForSpare(document, run)
                ? null
                : new(End(document, run, new(0, "Every drone is lost, and no spare one got ready to replace them.")));
        }

        // Iterations can be done early. All members must have said so about the latest shares.
        var isDone = document.Ended is null && document.Active.All(entry => run.Find(entry.Member) is { } member && (member.IsFinal || member.Record.DoneAt == run.Version));
        if (!isDone)
        {
            return null;
        }

        var isWhole = !document.Roster.Any(entry => entry is { State: RosterState.Lost, HasHandedOver: false });
        var reason = isWhole ? "All iterations are done." : "The remaining drones are done with their iterations.";
        return new(End(document, run, new(0, reason, IsDone: true)));
    }

    private static RunDocument End(RunDocument document, RunStatus run, EarlyEnd end) => document with
    {
        Phase = RunPhase.Draining,
        Ended = end with
        {
            AtMs = Math.Clamp(run.RunTime.TotalMilliseconds, 0, document.Shorten(run.Plan).Duration.TotalMilliseconds),
        },
    };

    // Running iterations have their grace period, and so has the teardown of the tests. Time in which the leader was disconnected doesn't count.
    private static Decision? Complete(RunStatus run)
    {
        var document = run.Document;
        if (document.Phase != RunPhase.Draining)
        {
            return null;
        }

        var sinceEnd = run.RunTime - (document.Ended is { } ended ? TimeSpan.FromMilliseconds(ended.AtMs) : run.Plan.Duration);
        var waited = sinceEnd < run.InTouchFor ? sinceEnd : run.InTouchFor;
        if (waited < run.Plan.EndingTime + RunTimings.FinalWait
            && document.Roster.Any(entry => entry.State != RosterState.Dropped && run.Find(entry.Member) is { HasEnded: false }))
        {
            return null;
        }

        var by = run.Find(document.SwarmSetUpBy!);
        if (document is { SwarmTearsDown: false, SwarmSetUp.HasTearDown: true } && by is not null)
        {
            // If the member that has set up the swarm is gone, any other can tear it down.
            var present = document.Active.Where(entry => run.Find(entry.Member) is { IsLost: false }).Select(entry => entry.Member).ToList();
            return new(document with { SwarmTearsDown = true, SwarmSetUpBy = present.Contains(by.Name) ? by.Name : present.FirstOrDefault(by.Name) });
        }

        return document.SwarmTearsDown && by is { IsLost: false, State: not MemberState.SwarmTornDown } && run.SinceLastStep < run.Plan.CleanUpTime + RunTimings.LostAfter
            ? null
            : new(document with { Phase = RunPhase.Completed });
    }

    private static Decision Abort(RunStatus run, Problem problem, ImmutableArray<RosterEntry>? roster = null) =>
        new(run.Document with { Phase = RunPhase.Aborted, Reason = problem.What, Roster = roster ?? run.Document.Roster }) { Problem = problem };
}

/// <summary>The next step of a run.</summary>
/// <param name="Next">The next run document.</param>
internal sealed record Decision(RunDocument Next)
{
    /// <summary>The last heartbeats of lost members, or the last moves of a new roster. If one changes, the decision is void.</summary>
    public ImmutableArray<(string Name, long Version)> Guards { get; init; } = [];

    /// <summary>Why the run is aborted, or null.</summary>
    public Problem? Problem { get; init; }
}
