using Orca.Tool.Recordings.Reading;

namespace Orca.Tool.Recordings.Selecting;

/// <summary>Finds the pages that a browser or a script fetched in case the person would open them.</summary>
internal static class Prefetches
{
    private static readonly string[] Marks = ["Sec-Purpose", "X-Sec-Purpose", "Purpose", "X-Purpose", "X-Moz"];

    /// <summary>Returns those that nobody opened. Opening one sends no request, but later ones name it as their referrer.</summary>
    public static HashSet<VisitStep> FindUnopened(List<VisitStep> steps, Recording recording)
    {
        var referrers = recording.Exchanges.ToLookup(exchange => exchange.Headers.ValueOf("Referer"), exchange => exchange.Began);
        return [.. steps.Where(step => IsPrefetch(step.Request) && !WasOpened(step))];

        bool WasOpened(VisitStep step)
        {
            var (address, began) = (step.Response.Address, step.Request.Began);
            var again = steps.Find(other => other.Request.Began > began && !other.Request.Writes && other.Response.Address == address);
            var text = address.GetLeftPart(UriPartial.Query);
            return step.Request.Headers.ValueOf("Referer") != text
                && referrers[text].Any(time => time > began && (again is null || time < again.Request.Began));
        }
    }

    private static bool IsPrefetch(Exchange request) => !request.Writes
        && Marks.Any(mark => request.Headers.ValueOf(mark).Contains("prefetch", StringComparison.OrdinalIgnoreCase));
}
