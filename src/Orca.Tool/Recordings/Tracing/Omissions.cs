using Orca.Pages.Html;
using Orca.Pages.Values;
using Orca.Tool.Recordings.Explaining;
using Orca.Tool.Recordings.Reading;
using Orca.Tool.Recordings.Selecting;
using Orca.Tool.Recordings.Words;

namespace Orca.Tool.Recordings.Tracing;

/// <summary>Finds what the visit changed in a way that the test can't repeat. Such a test must not pass.</summary>
internal static class Omissions
{
    public static IEnumerable<string> Find(Recording recording, Journey journey)
    {
        var typed = (recording.Typed ?? []).Where(text => text.Name is "text" or "textarea" or "editor")
            .Select(text => ShownText.Collapse(text.Value)).Where(text => !Shapes.IsRandom(text)).ToList();
        var sent = typed is [] ? "" : TextsOf(recording, journey);

        // An editor can put markup between the words.
        var unsent = typed.FindAll(text =>
            !Shapes.LettersOf(text).Split(' ').All(word => word.Count(char.IsLetter) < 3 || sent.Contains(word)));
        if (unsent is not [])
        {
            yield return $"The visit typed {Sentences.List(unsent.Select(text => Quotes.Of(text)))}, which no request of the test sends.";
        }

        if (Gaps.LacksFrames(recording))
        {
            yield return $"{Gaps.NoFrames} So the test doesn't repeat its clicks.";
        }

        foreach (var step in journey.Steps.Where(step => step.Request is { Writes: true, Body.IsMissing: true }))
        {
            yield return $"The recording lacks the body of {step}.";
        }
    }

    // A text that the application refused, and that the person then corrected, has changed nothing.
    private static string TextsOf(Recording recording, Journey journey)
    {
        var requests = journey.Steps.SelectMany(step => step.Hops).Concat(journey.Account?.Mistakes.Select(step => step.Request) ?? [])
            .Concat(recording.Exchanges.Where(exchange => exchange.Status is 0 or >= 400 || !exchange.Writes))
            .Where(exchange => !Gaps.IsOfStream(exchange));
        var texts = requests.SelectMany(request => request.Values.Select(field => field.Value).Append(request.Address.AbsolutePath));
        return Shapes.LettersOf(Escapes.Decode(string.Join(' ', texts.Append(journey.Account?.Name.Value))));
    }
}
