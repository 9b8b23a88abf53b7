using Orca.Diagnostics.Model;

namespace Orca.Diagnostics.Counting;

/// <summary>Notes which outgoing calls of an endpoint were answered by a watched process. Work behind the others is unseen.</summary>
internal sealed class CallCoverage
{
    private const int MostRoutes = 100;

    private readonly Dictionary<string, (bool Watched, bool Unwatched)> _routes = [];

    public bool HasUnwatched { get; private set; }

    /// <summary>Gets a route that a watched process answered for some requests and not for others, or null.</summary>
    public string? PartlyWatched => _routes.FirstOrDefault(route => route.Value is (true, true)).Key;

    /// <summary>Adds the calls of one request. One that failed may have reached nobody.</summary>
    public void Add(IEnumerable<TargetSpan> calls, IReadOnlyList<TargetSpan> spans)
    {
        var answered = spans.Where(span => span.Kind == SpanKind.Server).Select(span => span.ParentId).ToHashSet(StringComparer.Ordinal);
        foreach (var route in calls.Where(call => call.Failure is []).GroupBy(RouteOf, call => answered.Contains(call.Id)))
        {
            HasUnwatched |= route.Contains(false);
            if (_routes.TryGetValue(route.Key, out var known) || _routes.Count < MostRoutes)
            {
                _routes[route.Key] = route.Contains(true) ? known with { Watched = true } : known with { Unwatched = true };
            }
        }
    }

    // Replicas differ in their host or port.
    private static string RouteOf(TargetSpan call) => call.Name[Math.Max(0, call.Name.IndexOf('/', StringComparison.Ordinal))..];
}
