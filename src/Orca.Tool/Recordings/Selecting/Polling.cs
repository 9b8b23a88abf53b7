using System.Text.RegularExpressions;
using Orca.Tool.Recordings.Reading;

namespace Orca.Tool.Recordings.Selecting;

/// <summary>Finds polling: calls that only read, and were already sent since the last page or change.</summary>
internal static partial class Polling
{
    /// <summary>Returns the calls to leave out. A changed response replaces earlier ones, unless a new call came between.</summary>
    public static HashSet<VisitStep> FindRepeats(List<VisitStep> steps)
    {
        HashSet<VisitStep> repeats = [];
        Dictionary<string, VisitStep> kept = [];

        // A new call can have used the responses before it.
        HashSet<VisitStep> unused = [];
        foreach (var step in steps)
        {
            if (step.IsPage || step.Request.Writes)
            {
                kept.Clear();
                continue;
            }

            var key = KeyOf(step.Request);
            if (!kept.TryGetValue(key, out var earlier))
            {
                unused.Clear();
            }
            else if (step.Response.Status == 304 || step.Response.Content is null || IsSame(earlier.Response, step.Response))
            {
                repeats.Add(step);
                continue;
            }
            else
            {
                step.Polls.AddRange([.. earlier.Polls, earlier.Response]);
                if (unused.Contains(earlier))
                {
                    repeats.Add(earlier);
                }
            }

            kept[key] = step;
            unused.Add(step);
        }

        return repeats;
    }

    private static bool IsSame(Exchange earlier, Exchange later) => earlier.Status == later.Status && earlier.Content == later.Content;

    private static string KeyOf(Exchange request) => CacheBuster().Replace(
        $"{request.Method} {request.Address} {request.Headers.ValueOf("Accept")} {request.Body?.Text}",
        number => number.Groups["time"].Success && !request.IsItsTimestamp(number.Value) ? number.Value : "");

    [GeneratedRegex(@"(?<=[?&]_=)\d+|(?<=[=?&])((?<time>\d{10,13})|0\.\d{10,})\b")]
    private static partial Regex CacheBuster();
}
