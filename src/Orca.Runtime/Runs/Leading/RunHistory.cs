using Orca.Swarm;

namespace Orca.Runs.Leading;

/// <summary>Keeps the run document small while drones come and go, because each drone reads all of it at each change.</summary>
/// <remarks>
/// Shares that no one needs any more are dropped. Replaced members <i>retire</i> to the register <c>history</c>, which only leaders and
/// followers read. What remains is a valid document, in which a later member seems to have had its place from the start:
/// <code>
/// the leader decides on   roster  a  b  a'  a"     shares  a:0   b:0  a':1  b:2  b:3  a":4
/// the store has           roster  a" b             shares  a":0  b:0             b:3  a":4     history  a → a':1, a' → a":4
/// </code>
/// </remarks>
internal static class RunHistory
{
    public const string RegisterName = "history";

    /// <summary>Returns what the store gets of a whole document.</summary>
    /// <param name="whole">The document with all members.</param>
    /// <param name="members">What the members say about themselves.</param>
    /// <param name="earlier">The history so far.</param>
    public static (RunDocument Document, RetiredMember[] History) Split(
        RunDocument whole, IReadOnlyDictionary<string, MemberView> members, RetiredMember[] earlier)
    {
        // Without spares, members only become fewer.
        if (!whole.TakesSpares)
        {
            return (whole, []);
        }

        var needed = FindNeededShares(whole, members);
        var withShares = needed.Select(share => share.Member).ToHashSet(StringComparer.Ordinal);
        var wereRetired = earlier.Select(retired => retired.Entry.Member).ToHashSet(StringComparer.Ordinal);
        var first = whole.Shares.DistinctBy(share => share.Member).ToDictionary(share => share.Member, StringComparer.Ordinal);
        List<RetiredMember> history = [];
        List<RosterEntry> fronts = [];
        foreach (var place in whole.Roster.GroupBy(entry => entry.Index, (_, entries) => entries.ToList()))
        {
            var count = place.SkipLast(1).TakeWhile(CanRetire).Count();
            history.AddRange(place.Take(count).Select((entry, i) => new RetiredMember(entry, first[place[i + 1].Member])));
            fronts.Add(place[count]);
        }

        var late = whole.Roster.Except(history.Select(retired => retired.Entry)).Except(fronts).ToList();
        needed.UnionWith(late.Select(entry => first[entry.Member]).Concat(whole.Shares.Where(share => share.Epoch == 0)));
        var document = whole with { Roster = [.. fronts, .. late], Shares = [.. Keep(whole, needed)] };
        return (PassFirstShares(whole.FirstEntries, document).AddRetired(history.Select(retired => retired.Entry.Index), 1), [.. history]);

        // If the store loses the history, a leader waits only for the members on the roster, and judges only their teardowns.
        bool CanRetire(RosterEntry entry) => !withShares.Contains(entry.Member) && (wereRetired.Contains(entry.Member)
            || members.GetValueOrDefault(entry.Member) is { HasEnded: true, Record.Failures: null or [] });
    }

    /// <summary>Returns the document with all members that the history knows. After a loss of data, it may be of another time.</summary>
    public static RunDocument Join(RunDocument stored, RetiredMember[] history)
    {
        var bySuccessor = history.Where(retired => stored.Find(retired.Entry.Member) is null).DistinctBy(retired => retired.Next.Member)
            .ToDictionary(retired => retired.Next.Member, StringComparer.Ordinal);
        List<RetiredMember> restored = [];
        List<RosterEntry> firsts = [], late = [.. stored.LateEntries];
        foreach (var front in stored.FirstEntries)
        {
            var entry = front;
            while (bySuccessor.Remove(entry.Member, out var retired) && retired.Entry.Index == entry.Index)
            {
                late.Add(entry);
                restored.Add(retired);
                entry = retired.Entry;
            }

            firsts.Add(entry);
        }

        if (restored.Count == 0)
        {
            return stored;
        }

        var shares = stored.Shares.Concat(restored.Select(retired => retired.Next)).DistinctBy(share => (share.Member, share.Epoch));
        var whole = stored with { Roster = [.. firsts], Shares = [.. shares.OrderBy(share => share.Epoch)] };
        whole = PassFirstShares(stored.FirstEntries, whole);
        whole = whole with { Roster = [.. firsts, .. late.OrderBy(entry => whole.FirstShareOf(entry).Epoch)] };
        return whole.AddRetired(restored.Select(retired => retired.Entry.Index), -1);
    }

    private static HashSet<ShareEntry> FindNeededShares(RunDocument document, IReadOnlyDictionary<string, MemberView> members)
    {
        var active = document.Active.Select(entry => entry.Member).ToHashSet(StringComparer.Ordinal);
        HashSet<string> withLaterShare = new(StringComparer.Ordinal);
        HashSet<int> inLaterShare = [];
        HashSet<ShareEntry> needed = new(ReferenceEqualityComparer.Instance) { document.Shares[^1] };
        foreach (var share in document.Shares.Reverse())
        {
            var before = inLaterShare.Count;
            inLaterShare.UnionWith(share.Slots.Slots);
            var isLastOfASlot = inLaterShare.Count > before;
            var isNewest = !withLaterShare.Contains(share.Member);
            var isTaken = share.Epoch <= (members.GetValueOrDefault(share.Member)?.Record.Taken?.Epoch ?? 0);
            var hasLeftovers = share.Leftovers is [_, ..];
            if (isLastOfASlot || (active.Contains(share.Member) && (isNewest || !isTaken)) || (hasLeftovers && !isNewest))
            {
                needed.Add(share);
                withLaterShare.Add(share.Member);
            }
        }

        return needed;
    }

    // The event of a reassignment counts its shares, so the rest of one must not have another.
    private static IEnumerable<ShareEntry> Keep(RunDocument document, HashSet<ShareEntry> needed)
    {
        var thinned = document.Shares.Where(share => !needed.Contains(share)).Select(share => share.Epoch).ToHashSet();
        return document.Shares.Where(needed.Contains)
            .Select(share => thinned.Contains(share.Epoch) ? share with { IsForSpare = true } : share);
    }

    // The shares of epoch 0 say which slots the places have. They pass to the entries with which the roster now begins.
    private static RunDocument PassFirstShares(IEnumerable<RosterEntry> earlierFirsts, RunDocument document)
    {
        var heirs = earlierFirsts.Zip(document.Roster)
            .ToDictionary(pair => pair.First.Member, pair => pair.Second.Member, StringComparer.Ordinal);
        return document with
        {
            Shares = [.. document.Shares.Select(share => share.Epoch == 0 ? share with { Member = heirs[share.Member] } : share)],
        };
    }
}
