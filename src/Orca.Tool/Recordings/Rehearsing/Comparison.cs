using System.Text.Json;
using Orca.Pages.Html;
using Orca.Pages.Values;
using Orca.Tool.Recordings.Reading;
using Orca.Tool.Recordings.Tracing;
using Orca.Tool.Recordings.Words;
using Orca.Tool.Scripts;

namespace Orca.Tool.Recordings.Rehearsing;

/// <summary>Compares the responses of a replay with the recorded ones, for what no check of the test sees.</summary>
internal sealed class Comparison(Replay replay)
{
    // The IDs as they were and as they are.
    private readonly HashSet<(string Old, string? New)> _renamed =
    [
        .. replay.Visit.Choices.SelectMany(choice => choice.Candidates.Where(place => place.LooksLikeId || place == choice.Taken))
            .Select(place => (place.Text, replay.Seen.GetValueOrDefault(place.Key))),
    ];

    private string? _misplaced;

    /// <summary>Sets the replay's distances, and its difference if it has passed although it stored something in the wrong place.</summary>
    public void Judge()
    {
        foreach (var (number, content) in replay.Contents)
        {
            var step = replay.Visit.Journey.Steps[number];
            replay.Distances[number] = LooseJson.Parse(step.Content) is { } recorded && LooseJson.Parse(content) is { } live
                ? Distance(recorded, live)
                : replay.Texts.Count(text => Escapes.Contains(step.Content, text.Key) && !Escapes.Contains(content, text.Value));
            if (_misplaced is not null)
            {
                Differ(number, $"{step} doesn't have {Quotes.Of(_misplaced)} where the recording has it.");
            }
        }

        var stale = replay.Visit.Choices.Select(choice => choice.Taken).OfType<Place>().FirstOrDefault(
            place => place is { IsByPosition: true, Creator: not null } && replay.Seen.GetValueOrDefault(place.Key) == place.Text);
        if (stale is not null)
        {
            Differ(stale.Read.Step, $"The test finds the recorded thing in {replay.Visit.Journey.Steps[stale.Read.Step]}, not its own.");
        }
    }

    private void Differ(int step, string message) => replay.Difference ??= new(new(step, StepPart.Checks), message) { IsSilent = true };

    private int Distance(JsonElement recorded, JsonElement live)
    {
        if (recorded.ValueKind is JsonValueKind.Object or JsonValueKind.Array && recorded.ValueKind != live.ValueKind)
        {
            return 1;
        }

        return recorded.ValueKind switch
        {
            JsonValueKind.Object => recorded.EnumerateObject().Sum(member => Distance(member.Value, live.Member(member.Name))),
            JsonValueKind.Array => Distance([.. recorded.EnumerateArray()], [.. live.EnumerateArray()]),
            _ => Distance(JsonPath.TextOf(recorded) ?? "", JsonPath.TextOf(live) ?? ""),
        };
    }

    /// <summary>Compares the items that have the visit's texts. Texts that were in one item must be in one item again.</summary>
    private int Distance(List<JsonElement> recorded, List<JsonElement> live)
    {
        var own = recorded.Select(item => (Item: item, Texts: replay.Texts.Where(text => Has(item, text.Key)).ToList()))
            .Where(each => each.Texts is not []).ToList();
        if (own is [])
        {
            return recorded.Count == live.Count ? recorded.Zip(live, Distance).Sum() : 1;
        }

        var distance = 0;
        foreach (var (item, texts) in own)
        {
            var matches = live.FindAll(each => texts.Exists(text => Has(each, text.Value)));
            var whole = matches.FindAll(each => texts.TrueForAll(text => Has(each, text.Value)));
            if (whole is [] && (texts.TrueForAll(text => matches.Exists(each => Has(each, text.Value))) || matches.Exists(HasOld)))
            {
                _misplaced ??= texts[^1].Value;
            }

            distance += whole is [var same, ..] ? Distance(item, same) : texts.Count;

            bool HasOld(JsonElement match) => texts.Exists(text => !Has(match, text.Value) && match.Leaves(text.Key) is not []);
        }

        return distance;
    }

    private int Distance(string recorded, string live)
    {
        if (replay.Texts.TryGetValue(recorded, out var sent))
        {
            return live == sent ? 0 : 1;
        }

        var isNoise = Shapes.IsRandom(recorded) || (recorded.Length >= 8 && recorded.Any(char.IsAsciiDigit));
        var isSame = live == recorded || _renamed.Contains((recorded, live)) || replay.Texts.Values.Any(live.Contains);
        return isNoise || isSame ? 0 : 1;
    }

    private static bool Has(JsonElement item, string text) => item.Leaves().Exists(leaf => leaf.Value.HasWord(text));
}
