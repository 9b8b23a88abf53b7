using System.Collections.Immutable;
using Orca.Plans;
using Orca.Plans.Schedule;
using Orca.Swarm;

namespace Orca.Runs.Leading;

/// <summary>Decides how spare drones replace members that are lost or stopped during the load.</summary>
/// <remarks>
/// An idle drone fetches the package, gets a vacant place, and sets up (see <see cref="DroneState"/>). Only with its first slots does it
/// enter the roster:
/// <code>
/// the member still loads        it leaves at a run time, and the spare has its slots from then on
/// others have taken its slots   they release the place's slots and confirm that; then the spare gets them
/// no one has taken them         the spare gets them at once
/// </code>
/// No slot is given away before its last member has confirmed the release, has left, or has lost its lease.
/// </remarks>
internal static class ReplacementRules
{
    /// <summary>Notes in the document that starts the load whether the run takes spares, or why it doesn't.</summary>
    public static RunDocument Open(RunDocument next, RunStatus run)
    {
        if (run.LocalDrones is not null || run.Plan.OnDroneLost != LostDronePolicy.Redistribute)
        {
            return next;
        }

        var obstacle = next.SwarmSetUp!.NoSpares;
        return next with { TakesSpares = obstacle is null, NoSpares = obstacle };
    }

    /// <summary>Returns whether a decision may depend on the swarm's idle drones.</summary>
    public static bool NeedsIdleDrones(RunStatus run) => run.Document.WantsSpares && run.Document.Roster.Any(entry =>
        entry.State == RosterState.Active
            ? run.Find(entry.Member) is { Record.IsStopping: true } or { Leaves: true } or { IsLost: true } or { State: MemberState.Failed }
            : !run.Document.Active.Any());

    /// <summary>Returns the next step, or null while there is something to wait for.</summary>
    public static Decision? Decide(RunStatus run)
    {
        if (!run.Document.WantsSpares || run.RunTime >= run.Plan.Duration)
        {
            return null;
        }

        var next = NoteStops(run) // Active → Stopping
            ?? DropSpares(run) // An Unfit spare gives its place back.
            ?? ChooseSpare(run) // Offering → Preparing
            ?? GiveFreeSlots(run) // Ready → Active
            ?? LetLeave(run) // Stopping → Leaving
            ?? ReleaseSlots(run); // Members free the slots for a Ready spare.
        return next is null ? null : new(next);
    }

    /// <summary>Gives all slots of each lost member to its spare, if that is ready.</summary>
    public static RunDocument HandOver(RunDocument next, RunStatus run, IEnumerable<MemberView> lost, double fromMs)
    {
        foreach (var member in lost)
        {
            var entry = next.Find(member.Name)!;
            if (run.In(DroneState.Ready).FirstOrDefault(spare => spare.Index == entry.Index) is { } spare)
            {
                next = next with { Roster = next.Roster.Replace(entry, entry with { HasHandedOver = member.Leaves }) };
                next = Admit(next, run, spare, [new(entry, NewestShare(next, entry).Slots)], fromMs);
            }
        }

        return next;
    }

    /// <summary>Returns whether a run without members waits for a spare.</summary>
    public static bool WaitsForSpare(RunDocument document, RunStatus run) => document.WantsSpares
        && run.RunTime.TotalMilliseconds - (document.EmptyFromMs ?? double.MaxValue) < run.Plan.JoinTimeout.TotalMilliseconds
        && (document.Spares is [_, ..] || document.Vacancies.Any(vacancy => HasIdleDrone(run, vacancy)));

    private static RunDocument? NoteStops(RunStatus run) => SetDeparture(
        run.Document,
        [.. run.In(DroneState.Active).Where(entry => run.Find(entry.Member) is { Record.IsStopping: true })],
        Departure.Asked);

    private static RunDocument? DropSpares(RunStatus run) => run.In(DroneState.Unfit).ToList() is [_, ..] unfit
        ? run.Document with { Spares = run.Document.Spares!.Value.RemoveRange(unfit) }
        : null;

    private static RunDocument? ChooseSpare(RunStatus run)
    {
        var document = run.Document;
        var spares =
            from vacancy in document.Vacancies
            from member in run.Members.Values
            where member.Record.Location == vacancy.Location && run.StateOf(member.Name) == DroneState.Offering
            orderby vacancy.State, member.Name
            select new RosterEntry(member.Record.Drone, member.Record.Life, member.Record.Host, vacancy.Index, RosterState.Active)
            {
                Location = vacancy.Location,
            };
        return spares.FirstOrDefault() is { } spare ? document with { Spares = [.. document.Spares ?? [], spare] } : null;
    }

    private static RunDocument? GiveFreeSlots(RunStatus run)
    {
        var document = run.Document;
        foreach (var free in FindFreeSlots(document).GroupBy(part => AreaOf(run, part.Entry)))
        {
            var times = free.Select(part => GetReleaseTime(run, part.Entry)).ToList();
            if (times.Contains(null))
            {
                continue;
            }

            var from = Math.Max(times.Max()!.Value, (run.RunTime + RunTimings.ReassignDelay).TotalMilliseconds);
            var all = free.Select(part => part.Slots).Aggregate((some, more) => some.Union(more));
            var takers = GetWaiting(run).Where(spare => AreaOf(run, spare) == free.Key)
                .Where(spare => document.SlotsOfPlace(spare.Index).Except(all).Count == 0).ToList();
            if (takers is [var first, .. var others])
            {
                SlotSet Without(SlotSet slots) =>
                    others.Aggregate(slots, (left, other) => left.Except(document.SlotsOfPlace(other.Index)));
                return Admit(document, run, first, [.. free.Select(part => part with { Slots = Without(part.Slots) })], from);
            }

            // The spare for which they were released is gone.
            if (document.Active.Where(entry => AreaOf(run, entry) == free.Key).ToList() is [_, ..] members)
            {
                var parts = all.Split(members.Count);
                var shares = members.Select((entry, i) => new SlotsOfMember(entry, NewestShare(document, entry).Slots.Union(parts[i])));
                return Assign(document, shares, from);
            }
        }

        return null;
    }

    // Shares begin in the order of their epochs. So no one leaves while a later share is still to begin, or its slots would be unused.
    private static RunDocument? LetLeave(RunStatus run)
    {
        var document = run.Document;
        var stopping = run.In(DroneState.Stopping).ToList();
        var leavingAt = run.RunTime + RunTimings.HandoverDelay;
        if (stopping.Count == 0 || IsReleasing(run) || document.Shares[^1].FromMs > leavingAt.TotalMilliseconds)
        {
            return null;
        }

        var ready = run.In(DroneState.Ready).ToList();
        var replaced = stopping.Where(entry => ready.Exists(spare => spare.Index == entry.Index)).Take(IsAnyLeaving(run) ? 0 : 1);
        return SetDeparture(document, [.. replaced, .. stopping.Where(entry => !HasReasonToStay(entry))], Departure.Allowed);

        bool HasReasonToStay(RosterEntry entry)
        {
            var isLast = run.In(DroneState.Active).All(other => AreaOf(run, other) != AreaOf(run, entry));
            return HasIdleDrone(run, entry) || (document.Spares ?? []).Any(spare =>
                spare.Index == entry.Index || (isLast && AreaOf(run, spare) == AreaOf(run, entry) && !ready.Contains(spare)));
        }
    }

    // A member can't release single slots of an iterations stage. Until the last is over, the spare only stands by.
    private static RunDocument? ReleaseSlots(RunStatus run)
    {
        var (document, from) = (run.Document, run.RunTime + RunTimings.ReleaseAhead);
        var wanted = GetWaiting(run).Select(spare => document.SlotsOfPlace(spare.Index)).ToList();
        if (wanted.Count == 0 || from >= run.Plan.Duration || IsAnyLeaving(run) || IsReleasing(run)
            || document.Shorten(run.Plan).Scenarios.SelectMany(scenario => ScenarioSchedule.GetIterationBlocks(scenario))
                .Any(block => block.To > run.RunTime))
        {
            return null;
        }

        var smaller = (
            from entry in document.Active
            let slots = NewestShare(document, entry).Slots
            let kept = wanted.Aggregate(slots, (left, place) => left.Except(place))
            where kept.Count < slots.Count
            select new SlotsOfMember(entry, kept)).ToList();
        return smaller.Count == 0 ? null : Assign(document, smaller, from.TotalMilliseconds);
    }

    private static RunDocument Admit(RunDocument document, RunStatus run, RosterEntry spare, List<SlotsOfMember> parts, double fromMs)
    {
        var slots = parts.Select(part => part.Slots).Aggregate((some, more) => some.Union(more));
        ImmutableArray<Leftover> leftovers =
        [
            .. from part in parts
               let own = run.Find(part.Entry.Member)?.Record.Leftovers
               where own is not null
               let inherited = document.Shares.Where(share => share.Member == part.Entry.Member).SelectMany(share => share.Leftovers ?? [])
               from leftover in Leftover.PartOf(own.Value.Concat(inherited), part.Slots)
               select leftover,
        ];
        var next = Assign(document, [new(spare, slots)], fromMs);
        return next with
        {
            Roster = next.Roster.Add(spare with { Check = run.Find(spare.Member)!.Record.Check }),
            Spares = next.Spares!.Value.Remove(spare),
            Shares = next.Shares.SetItem(next.Shares.Length - 1, next.Shares[^1] with { Leftovers = leftovers.IsEmpty ? null : leftovers }),
            EmptyFromMs = null,
        };
    }

    private static RunDocument Assign(RunDocument document, IEnumerable<SlotsOfMember> shares, double fromMs)
    {
        var (epoch, from) = (document.Shares[^1].Epoch + 1, Math.Max(document.Shares[^1].FromMs, fromMs));
        var added = shares.Select(share => new ShareEntry(share.Entry.Member, epoch, from, share.Slots) { IsForSpare = true });
        return document with { Shares = [.. document.Shares, .. added] };
    }

    private static RunDocument? SetDeparture(RunDocument document, List<RosterEntry> entries, Departure departure) => entries.Count == 0
        ? null
        : document with { Roster = [.. document.Roster.Select(one => entries.Contains(one) ? one with { Departure = departure } : one)] };

    /// <summary>Returns the slots that no member has in its newest share, by the member that had them last.</summary>
    private static IEnumerable<SlotsOfMember> FindFreeSlots(RunDocument document)
    {
        if (!document.Roster.Any(entry => entry.State == RosterState.Lost))
        {
            yield break;
        }

        var newest = document.Shares.GroupBy(share => share.Member).ToDictionary(shares => shares.Key, shares => shares.Last().Slots);
        var total = document.Shares[0].Slots.Total;
        var held = document.Active.SelectMany(entry => newest[entry.Member].Slots);
        var free = SlotSet.Create(total, Enumerable.Range(0, total).Except(held));
        foreach (var share in document.Shares.Reverse().TakeWhile(_ => free.Count > 0))
        {
            var rest = free.Except(share.Slots);
            if (rest.Count < free.Count)
            {
                yield return new(document.Find(share.Member)!, free.Except(rest));
                free = rest;
            }
        }
    }

    // Null while an active member may not know its newest share yet.
    private static double? GetReleaseTime(RunStatus run, RosterEntry entry)
    {
        var record = run.Find(entry.Member)?.Record;
        if (entry.State != RosterState.Active)
        {
            return record?.LeavesAtMs ?? 0;
        }

        return record?.Taken is { } taken && taken.Epoch >= NewestShare(run.Document, entry).Epoch ? taken.AtMs : null;
    }

    private static bool IsReleasing(RunStatus run) => FindFreeSlots(run.Document).Any(part => part.Entry.State == RosterState.Active);

    private static bool IsAnyLeaving(RunStatus run) => run.In(DroneState.Leaving).Any();

    // The spares that are ready for a place whose member is gone.
    private static IEnumerable<RosterEntry> GetWaiting(RunStatus run) =>
        run.In(DroneState.Ready).Where(spare => run.Document.PredecessorOf(spare).State == RosterState.Lost);

    // While the store doesn't list the drones, there may be one.
    private static bool HasIdleDrone(RunStatus run, RosterEntry vacancy) =>
        run.Drones is null || run.Drones.Any(drone => drone.Location == vacancy.Location && CanBecomeSpare(run, drone));

    private static bool CanBecomeSpare(RunStatus run, ListedDrone drone)
    {
        if (drone is not { Mismatch: null, Life: { } life })
        {
            return false;
        }

        var isBusyElsewhere = drone.Run is not null && drone.Run != run.Document.Run;
        return !isBusyElsewhere && run.StateOf(MemberRecord.NameOf(drone.Drone, life)) is DroneState.Idle or DroneState.Offering;
    }

    private static string? AreaOf(RunStatus run, RosterEntry entry) => LocationRules.AreaOf(run.Plan, entry);

    private static ShareEntry NewestShare(RunDocument document, RosterEntry entry) =>
        document.Shares.Last(share => share.Member == entry.Member);

    private sealed record SlotsOfMember(RosterEntry Entry, SlotSet Slots);
}
