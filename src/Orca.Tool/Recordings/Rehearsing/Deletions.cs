using System.Text.RegularExpressions;
using Orca.Tool.Recordings.Explaining;
using Orca.Tool.Recordings.Reading;
using Orca.Tool.Recordings.Selecting;
using Orca.Tool.Recordings.Words;

namespace Orca.Tool.Recordings.Rehearsing;

/// <summary>Recognizes the steps that seem to delete something. No replay can tell, so it goes by words.</summary>
internal static partial class Deletions
{
    public static bool IsOne(Journey journey, VisitStep step)
    {
        var request = step.Request;
        var values = request.Values.Where(field => field.Value is not ("" or "false" or "0"))
            .Where(field => !field.Value.Contains(' ') || !journey.Texts.Exists(text => text.Text == field.Value))
            .Select(field => $"{field.Name} {field.Value[..Math.Min(field.Value.Length, Shapes.IsRandom(field.Value) ? 0 : 100)]}");
        string?[] places =
        [
            request.Method, request.Address.AbsolutePath, request.Headers.Find(IsOverride)?.Value,
            journey.Actions.GetValueOrDefault(step)?.Click,
        ];

        // A link can delete too, but a call that reads doesn't.
        return (request.Writes || step.IsPage) && !step.Reopens
            && places.Concat(values).Any(text => Word().IsMatch(string.Join(' ', Shapes.WordsOf(text?.Replace("ö", "oe") ?? ""))));

        static bool IsOverride(Field header) => header.Name.Contains("Method", StringComparison.OrdinalIgnoreCase);
    }

    [GeneratedRegex(@"\b(delete|del|remove|destroy|erase|purge|trash|drop|discard|loesch\w*|entfern\w*|supprim\w*|elimin\w*|borrar"
        + @"|verwijder\w*|excluir)\b")]
    private static partial Regex Word();
}
