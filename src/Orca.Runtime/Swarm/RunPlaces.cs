using Orca.Plans.Schedule;

namespace Orca.Swarm;

/// <summary>Reads from a run document which member has each place. A place is an index with the slots that it had at the start.</summary>
/// <remarks>The roster begins with one entry for each place. Each replacement is added at its end, with the same index.</remarks>
internal static class RunPlaces
{
    extension(RunDocument document)
    {
        public int Places => document.Roster.Max(entry => (int?)entry.Index) + 1 ?? 0;

        public IEnumerable<RosterEntry> FirstEntries => document.Roster.Take(document.Places);

        public IEnumerable<RosterEntry> LateEntries => document.Roster.Skip(document.Places);

        /// <summary>Gets the last member of each place.</summary>
        public IEnumerable<RosterEntry> LatestEntries => document.Roster.GroupBy(entry => entry.Index, (_, members) => members.Last());

        /// <summary>Gets whether a spare drone can still get load.</summary>
        public bool WantsSpares => document is { TakesSpares: true, Phase: RunPhase.Running, Ended: null };

        /// <summary>Gets the members that no spare prepares to replace yet. Those that wait to stop come first.</summary>
        public IEnumerable<RosterEntry> Vacancies =>
            (document.WantsSpares ? document.LatestEntries : [])
                .Where(entry => entry.State == RosterState.Lost || entry.Departure is not null)
                .ExceptBy((document.Spares ?? []).Select(spare => spare.Index), entry => entry.Index)
                .OrderBy(entry => entry.State);

        /// <summary>Gets whether drones may need the run's packages now.</summary>
        public bool NeedsDrones => document.Phase == RunPhase.Announcing || document.Vacancies.Any();

        public RosterEntry? FindSpare(string member) => document.Spares?.FirstOrDefault(spare => spare.Member == member);

        /// <summary>Returns the member that a spare or a late member replaces.</summary>
        public RosterEntry PredecessorOf(RosterEntry late) =>
            document.Roster.TakeWhile(entry => entry.Member != late.Member).Last(entry => entry.Index == late.Index);

        public ShareEntry FirstShareOf(RosterEntry entry) => document.Shares.First(share => share.Member == entry.Member);

        public SlotSet SlotsOfPlace(int index) => document.FirstShareOf(document.Roster.First(entry => entry.Index == index)).Slots;

        /// <summary>Returns how many members of a place the roster lacks.</summary>
        public int CountRetiredOf(int index) => document.Retired?.ElementAtOrDefault(index) ?? 0;

        /// <summary>Returns how many members a place has had, including those that have retired from the roster.</summary>
        public int CountMembersOf(int index) => document.CountRetiredOf(index) + document.Roster.Count(entry => entry.Index == index);

        /// <summary>Changes the number of retired members by a step for each of these indexes.</summary>
        public RunDocument AddRetired(IEnumerable<int> indexes, int step)
        {
            var counts = Enumerable.Range(0, document.Places).Select(index => document.CountRetiredOf(index)).ToArray();
            foreach (var index in indexes)
            {
                counts[index] = Math.Max(0, counts[index] + step);
            }

            return document with { Retired = counts.Any(count => count > 0) ? [.. counts] : null };
        }
    }
}
