using Orca.Tool.Recordings.Explaining;
using Orca.Tool.Recordings.Selecting;
using Orca.Tool.Recordings.Words;
using Orca.Tool.Scripts;

namespace Orca.Tool.Recordings.Tracing;

/// <summary>Ranks the places that have a sent value, and takes the best one, or none. It keeps each choice for a rehearsal.</summary>
internal sealed class Choices(Journey journey, Sources sources, Learned evidence)
{
    private readonly Dictionary<string, Variable> _variables = [];

    public List<Choice> All { get; } = [];

    public Variable? VariableOf(Choice choice) => choice.Taken is { } place ? _variables[place.Key] : null;

    public Choice Choose(VisitStep step, Wanted wanted)
    {
        var number = journey.Steps.IndexOf(step);
        var earlier = All.FindLast(choice => choice.IsAbout(wanted) && (choice.Step < journey.StartCount) == journey.IsInStart(step));
        if (earlier is not null && (earlier.Step == number || (wanted.IsDistinct && earlier.Taken is not null)))
        {
            return earlier;
        }

        var candidates = sources.Find(step, wanted).Union(earlier?.Taken is { } used ? [used] : []).DistinctBy(place => place.Key).ToList();
        var claimed = FindClaimed(step, wanted, candidates);
        var ranked = Rank(wanted, candidates, claimed, earlier?.Taken);
        var made = new Choice(number, wanted, candidates, ranked);
        made = made with { Taken = Take(made, step, claimed, earlier) };
        if (made.Taken is { } taken)
        {
            _variables.TryAdd(taken.Key, new(HintFor(taken, wanted), taken.Read) { JsonPath = taken.JsonPath });
        }

        All.Add(made);
        return made;
    }

    /// <summary>Returns whether a value that stays could be one that a response has given.</summary>
    public bool MayDiffer(Choice choice)
    {
        var wanted = choice.Wanted;
        var places = choice.Candidates.FindAll(place => !place.IsEcho && !(place.IsInCode && evidence.HasStayed(place)));
        if (wanted.IsWord)
        {
            return wanted.IsKey && places.Exists(place => Wanted.IsId(place.Name) || evidence.HasChanged(place));
        }

        // A 1 is mostly a switch.
        if (wanted is { Text: "1", IsKey: false })
        {
            return journey.Steps[choice.Step].Request.Writes && places.Exists(place => place.LooksLikeId && !evidence.HasStayed(place));
        }

        return places is not [];
    }

    /// <summary>Finds the places of things that another value of the request names: in <c>/carts/7?article=7</c>, the cart.</summary>
    private HashSet<Place> FindClaimed(VisitStep step, Wanted wanted, List<Place> candidates)
    {
        var number = journey.Steps.IndexOf(step);
        var taken = All.Where(choice => choice.Step == number && choice.Wanted.Text == wanted.Text).Select(choice => choice.Taken);
        var rivals = step.Request.Values.Where(field => field.Value == wanted.Text && field.Name != wanted.Name)
            .Select(field => new Wanted(field.Name, field.Value, wanted.Topic, IsDistinct: false)).Where(rival => !rival.IsPlain).ToList();
        var things = candidates.Where(place => rivals.Exists(place.Fits)).Concat(taken.OfType<Place>())
            .Select(place => place.Thing).ToHashSet();
        return [.. candidates.Where(place => things.Contains(place.Thing) && !place.Fits(wanted))];
    }

    private string HintFor(Place place, Wanted wanted)
    {
        var isToken = Shapes.IsToken(wanted.Name, wanted.Text) || (wanted.IsDistinct && !Guid.TryParse(wanted.Text, out _));
        var hint = place.Hint ?? (isToken && place.Name is not "" && !Wanted.IsId(place.Name) ? place.Name : wanted.Hint);
        if (wanted.Hint != wanted.Name && place.Creator is { } creator
            && Shapes.TopicOf(journey.Steps[creator].Request.Route.Split('/')) is [.., 's'] things)
        {
            hint = $"{Shapes.Singular(things)} {wanted.Name}";
        }

        hint = place.LooksLikeId && !wanted.IsKey && !isToken ? $"{hint} id" : hint;
        return place.Creator is not null && !isToken && _variables.Values.Any(other => other.Hint == hint) ? $"new {hint}" : hint;
    }

    private List<Place> Rank(Wanted wanted, List<Place> candidates, HashSet<Place> claimed, Place? used)
    {
        var usable = candidates.FindAll(place => place.NeedsReplay ? evidence.Has(place) : !evidence.Lacks(place));

        // If a replay lacks what the visit has created, an older thing must not stand in for it.
        if (candidates.Find(place => place.IsSurelyNew(wanted)) is { } created && !usable.Exists(place => place.Creator is not null))
        {
            return [created];
        }

        if (usable is [])
        {
            return [.. candidates.Where(place => !place.NeedsReplay && (wanted.IsDistinct || place.Fits(wanted))).Take(1)];
        }

        // Of equal ones, the latest stays first.
        return wanted.IsDistinct
            ? [.. usable.OrderBy(place => (place.IsEcho, place.IsByPosition, HasStayed(place), place.IsInList))]
            : [.. usable.OrderBy(place => evidence.Refutes(place, wanted, candidates))
                .ThenBy(place => (!place.Fits(wanted), claimed.Contains(place), place.Key != used?.Key))
                .ThenBy(place => (place.IsInList || !wanted.Fits(place.Name, ""), place.IsEcho))
                .ThenBy(place => place.Creator is null)
                .ThenBy(HasStayed)
                .ThenBy(place => (place.IsByPosition, !place.LooksLikeId, !_variables.ContainsKey(place.Key), place.IsInList))];

        // An item that is found by its label is the right one also if its ID has stayed.
        bool HasStayed(Place place) => evidence.HasStayed(place) && !place.NeedsReplay;
    }

    private Place? Take(Choice choice, VisitStep step, HashSet<Place> claimed, Choice? earlier)
    {
        var pick = evidence.Picks.GetValueOrDefault(choice.Key);
        if (pick is not null && choice.Candidates.Find(place => place.Key == pick) is { } picked)
        {
            return picked;
        }

        // A decision holds for the later requests with the same value too.
        if (pick is Learned.AsRecorded || (earlier is { Taken: null } && evidence.Picks.ContainsKey(earlier.Key)))
        {
            return null;
        }

        return choice.Ranked.Find(place => place.Key == earlier?.Taken?.Key || IsBelieved(place, choice.Wanted, step, claimed));
    }

    // A total can equal the latest ID. And a script's address is fixed, unless a replay has another one.
    private bool IsCoincidence(Place place, Wanted wanted) => wanted.IsPlain || (place.IsInList && !place.LooksLikeId && !wanted.IsKey)
        || (wanted.IsKey && Wanted.IsPlainName(place.Name)) || (place.IsInCode && !evidence.HasChanged(place));

    private bool IsBelieved(Place place, Wanted wanted, VisitStep step, HashSet<Place> claimed)
    {
        if (wanted.IsDistinct)
        {
            return true;
        }

        if (IsCoincidence(place, wanted))
        {
            return false;
        }

        // A new thing can get the recorded ID again, if IDs are counted for each user.
        var (differs, isNew) = (evidence.HasChanged(place), place.Creator is not null);
        if (place.Fits(wanted))
        {
            return !wanted.IsWord || differs || (wanted.IsKey && (isNew || Wanted.IsId(place.Name)));
        }

        if (wanted.IsRare)
        {
            return place.LooksLikeId || wanted.IsKey || differs;
        }

        return place.LooksLikeId && !claimed.Contains(place) && MayRefer(wanted, step, isNew) && (differs || (isNew && !wanted.IsWord));
    }

    // A digit in a read is mostly a setting. And nothing is sent as often as 1, which is also an ID in nearly every table.
    private static bool MayRefer(Wanted wanted, VisitStep step, bool isNew) =>
        wanted.IsKey || wanted.Text.Length > 1 || (step.Request.Writes && (isNew || wanted.Text is not "1"));
}

/// <summary>The places that have a value of a step, those that can serve by their rank, and the one that the test reads.</summary>
internal sealed record Choice(int Step, Wanted Wanted, List<Place> Candidates, List<Place> Ranked)
{
    /// <summary>Gets the place, or null if the value is sent as recorded.</summary>
    public Place? Taken { get; init; }

    public string Key => $"{Step} {Wanted.Hint}={Wanted.Text}";

    /// <summary>Gets whether the value may as well be a constant, or the ID of something else.</summary>
    public bool IsGuess => Taken is { } taken && !Wanted.IsDistinct
        && ((!taken.Fits(Wanted) && !Wanted.IsRare) || Ranked.Exists(place => IsRival(place, taken)));

    public bool IsAbout(Wanted other) => other.Text == Wanted.Text
        && (Wanted.IsDistinct || Shapes.WordsOf(other.Hint).SequenceEqual(Shapes.WordsOf(Wanted.Hint)));

    // A response after the one that created a thing mostly shows that same thing.
    private bool IsRival(Place place, Place taken) => place is { LooksLikeId: true, IsEcho: false } && place.Creator != taken.Creator
        && place.Fits(Wanted) == taken.Fits(Wanted) && (place.Creator is not null || !(place.Read.Step > taken.Creator));
}
