using Orca.Pages.Html;
using Orca.Tool.Recordings.Explaining;
using Orca.Tool.Recordings.Tracing;
using Orca.Tool.Recordings.Words;
using Orca.Tool.Scripts;
using Choice = Orca.Tool.Recordings.Tracing.Choice;

namespace Orca.Tool.Recordings.Rehearsing;

/// <summary>Finds the values with which a script could write to somebody else's record. A replay ends before it sends one.</summary>
/// <remarks>
/// A write may have the value that the person sent, the ID of what the replay has created, or a value that the application gave this
/// account under that name. The same holds for each read that gives a write a value or its page.
/// </remarks>
internal sealed class Ownership
{
    private readonly TracedVisit _visit;
    private readonly HashSet<int> _changing = [];

    public Ownership(TracedVisit visit)
    {
        _visit = visit;
        foreach (var step in visit.Script.Steps.Reverse().Where(step => Changes(step.Number) || LeadsToChange(step.Number)))
        {
            _changing.Add(step.Number);
            _changing.UnionWith(ChoicesOf(step).Select(choice => choice.Taken?.Read.Step).OfType<int>());
            if (step is ClickStep)
            {
                _changing.Add(Journey.Steps.FindLastIndex(step.Number - 1, earlier => earlier.IsPage));
            }
        }
    }

    public int LastChange => _changing.DefaultIfEmpty(-1).Max();

    private Journey Journey => _visit.Journey;

    public bool LeadsToChange(int step) => _changing.Contains(step);

    /// <summary>Returns a value of a step that may be somebody else's, by what the places had in a replay, or null.</summary>
    public Hazard? FindHazard(ScriptStep step, Learned evidence)
    {
        var choices = LeadsToChange(step.Number) ? ChoicesOf(step).Where(choice => !evidence.Allowed.Contains(Hazard.KeyOf(choice))) : [];
        foreach (var choice in choices)
        {
            if (FindSuspect(choice, evidence) is { } place)
            {
                var source = $"{place.JsonPath ?? (place.Name is "" ? "a value" : place.Name)} from {Journey.Steps[place.Read.Step]}";
                var (hint, live) = (choice.Wanted.Hint, Quotes.Of(evidence.Seen[place.Key]!));
                var message = choice.Taken == place
                    ? $"{Journey.Steps[step.Number]} would send {live} as {hint}, which is {source}, and may be somebody else's."
                    : $"{Journey.Steps[step.Number]} would send the recorded {hint}, although {source} is {live} now.";
                return new(choice, message, MayDelete: _changing.Any(later => later >= step.Number && Deletes(later)));
            }
        }

        return null;
    }

    /// <summary>Lists the IDs in changes that name nothing which the visit creates.</summary>
    public IEnumerable<string> ListOlder() =>
        from step in _visit.Script.Steps
        where LeadsToChange(step.Number) && step.Number >= Journey.StartCount
        from choice in ChoicesOf(step)
        where choice is { Wanted: { IsKey: true, IsWord: false, IsPlain: false }, Taken: null or { Creator: null } }
        let kept = step.Sent.OfType<Computed>().Where(value => value.Function == Function.Recorded)
        where choice.Taken is not null || kept.Any(value => value.Arguments[1].Key == choice.Wanted.Text)
        let shown = choice.Taken is null && !choice.Wanted.IsDistinct ? $" {choice.Wanted.Text}" : ""
        select $"{choice.Wanted.Hint.Trim()}{shown} in {Journey.Steps[step.Number]}";

    /// <summary>Returns whether a text says where a change goes. As it was typed, it could lead to an older thing of that name.</summary>
    public bool FindsRecord(StoredText text)
    {
        var (own, value) = (Journey.Steps.IndexOf(text.Step), _visit.Texts.Find(each => each.Typed == text.Text).Value);
        return text.Field == StoredText.InPath
            || _visit.Script.Steps.Any(step => step.Number > own && LeadsToChange(step.Number) && step.Sent.Contains(value));
    }

    private bool Changes(int step) => Journey.Steps[step] != Journey.Account?.Login
        && (Journey.Steps[step] is { Request.Writes: true, Reopens: false } || Deletes(step));

    private bool Deletes(int step) => step >= 0 && Deletions.IsOne(Journey, Journey.Steps[step]);

    // A value that can't occur by chance is chosen once, for all steps that send it. A token names no record.
    private IEnumerable<Choice> ChoicesOf(ScriptStep step)
    {
        var reads = step.Sent.OfType<Extraction>().Select(read => read.Key).ToHashSet();
        return _visit.Choices.Where(choice => !Shapes.IsToken(choice.Wanted.Name, choice.Wanted.Text)
            && (choice.Step == step.Number || (choice is { Wanted.IsDistinct: true, Taken: { } taken } && reads.Contains(taken.Key))));
    }

    private Place? FindSuspect(Choice choice, Learned evidence)
    {
        var (wanted, places) = (choice.Wanted, choice.Candidates.FindAll(evidence.Has));
        if (choice.Taken is { } taken && evidence.HasChanged(taken))
        {
            return !evidence.Refutes(taken, wanted, places) && IsAccountedFor(choice, taken, places, evidence) ? null : taken;
        }

        // The recorded value is that of the recorded account, if this account has got another one under its name.
        var named = places.FindAll(place => place is { LooksLikeId: true, IsEcho: false, IsByPosition: false })
            .FindAll(place => IsNamed(place, wanted));
        return wanted.IsPlain || named.Exists(evidence.HasStayed) ? null : named.FirstOrDefault();
    }

    private bool IsAccountedFor(Choice choice, Place taken, List<Place> places, Learned evidence)
    {
        // An item is also known if its label leads to the same one as its position.
        var wanted = choice.Wanted;
        var same = places.Where(place => place.Read.Step == taken.Read.Step && Agrees(place) && !place.IsByPosition);
        return same.Any(place => wanted.IsDistinct || IsNamed(place, wanted) || IsOnlyNewId(place) || IsRareId(place));

        bool Agrees(Place place) => evidence.Seen[place.Key] == evidence.Seen[taken.Key];

        bool IsRareId(Place place) => wanted.IsRare && Wanted.IsId(place.Name) && !places.Exists(IsRival);

        // The ID of a new job is also that of somebody's order.
        bool IsOnlyNewId(Place place) => place is { Creator: not null, LooksLikeId: true, IsAmount: false } && !places.Exists(IsRival);

        bool IsRival(Place place) => place is { LooksLikeId: true, IsEcho: false, IsAmount: false } && !Agrees(place)
            && (place.Fits(wanted) || (NamesAThing(place, choice) && !IsClaimed(place, choice) && (wanted.IsKey || evidence.HasChanged(place))));
    }

    private bool IsClaimed(Place place, Choice choice) => place.Creator is not null
        && _visit.Choices.Exists(other => other != choice && other.Step == choice.Step && other.Taken?.Creator == place.Creator);

    private bool NamesAThing(Place place, Choice choice) =>
        place.Creator is not null || (!AsksForResult(choice) && (place.IsInList || Wanted.IsId(place.Name)));

    // A call right after a change, such as a poll, is about what that has created.
    private bool AsksForResult(Choice choice) =>
        choice.Taken!.Creator == choice.Step - 1 && !Journey.Steps[choice.Step].IsPage && !Changes(choice.Step);

    private static bool IsNamed(Place place, Wanted wanted) => place.Fits(wanted) && !(wanted.IsKey && place.IsAmount);
}

/// <summary>A value that may name somebody else's record, a sentence about it, and whether a deletion follows.</summary>
internal sealed record Hazard(Choice Choice, string Message, bool MayDelete)
{
    public string Key => KeyOf(Choice);

    /// <summary>Gets whether it is an ID that may well be the account's: that of a list's item, or an <c>inboxId</c>.</summary>
    public bool IsLikelyOwn => !MayDelete && Choice.Taken is { } place
        && (place.IsByPosition || (place.Creator is null && Wanted.IsId(place.Name)));

    public static string KeyOf(Choice choice) => $"{choice.Key} {choice.Taken?.Key}";
}
