using Orca.Diagnostics.Model;
using static Orca.Diagnostics.Claims.Words;

namespace Orca.Diagnostics.Claims;

/// <summary>Shows that a full pool's connections outlive their requests, and which requests had them.</summary>
/// <param name="Used">The connections in use at a moment.</param>
/// <param name="InProgress">The requests in progress at that moment.</param>
/// <param name="Suspects">The sentence that says where to look, or null.</param>
internal sealed record UnreturnedConnections(double Used, double InProgress, string? Suspects)
{
    private const int FewestConnections = 3, MostNamed = 3;
    private const double Half = 0.5;

    public string Text =>
        $"Connections aren't returned: {Number(Used)} were already in use with {Count(InProgress, "request")} in progress.";

    /// <summary>Returns null unless the pool filled up with far fewer requests than connections, and served no query after that.</summary>
    public static UnreturnedConnections? Find(Instance at)
    {
        var samples = at.View.Series.GetValueOrDefault(Signal.DatabaseUsed, []);
        var most = samples.Max(sample => (double?)sample.Max) ?? 0;
        if (most < FewestConnections || samples[^1].Max < most)
        {
            return null;
        }

        var full = samples.First(sample => sample.Max >= most).To;
        var requests = at.Excess.WithCold.FindAll(request => request.IsIn(at.View));
        var served = requests.FindAll(request => request.Steps.Any(step => IsQuery(step, at.View)));
        var isWaitedFor = at.Excess.Whole.Exists(at.WaitsForDatabase);
        if (!isWaitedFor || served.Exists(request => request.Start > full + Instance.Tick))
        {
            return null;
        }

        var moment = samples.Where(sample => sample.To > 0 && sample.To <= full + Instance.Tick)
            .Select(sample => new UnreturnedConnections(sample.Max, CountInProgress(requests, sample.To), Suspects: null))
            .MaxBy(seen => seen.Used - seen.InProgress);
        return moment?.Used - moment?.InProgress > Half * most ? moment! with { Suspects = NameSuspects(served, at.View) } : null;
    }

    private static bool IsQuery(PathStep step, ServiceView service) => step.Place.IsQuery && step.Place.IsIn(service);

    // The service may still work on a request that its client gave up. The mean of a second evens out the sampling of traces.
    private static double CountInProgress(List<RequestPath> requests, double at)
    {
        var second = new Sample(at - Instance.Tick, at, 0, 0);
        var now = requests.Where(request => request.Start <= at && (request.End >= at || request.IsUnanswered));
        var mean = requests.Sum(request => request.Weight * second.Overlap(request.Start, request.End)) / second.Length;
        return Math.Ceiling(Math.Max(now.Sum(request => request.Weight), mean));
    }

    private static string? NameSuspects(List<RequestPath> served, ServiceView service)
    {
        // After a request that keeps its connection, the next one finds none in the pool.
        var followers = served.Zip(served.Skip(1)).ToLookup(
            pair => pair.First.Endpoint, pair => pair.Second.Steps.Any(step => step.Place.Name == TargetSpan.Connecting));
        var draining = followers.Where(next => next.Count(opens => opens) >= Math.Max(FewestConnections, Half * next.Count())).ToList();
        if (draining is [var only])
        {
            return $"They are probably opened by {Name(only.Key)}: after {Number(only.Count(opens => opens))} of its "
                + $"{Count(only.Count(), "request")}, the next one needed a new connection.";
        }

        // EF Core reports the connections that it opens, and closes them by itself. So the other endpoints come first.
        var users = served.GroupBy(request => request.Endpoint)
            .OrderBy(same => same.SelectMany(request => request.Steps).Any(step => step.Place.Kind == StepKind.Connection)).ToList();
        var more = users.Count > MostNamed ? $"; and {users.Count - MostNamed} more" : "";
        var names = string.Join("; ", users.Take(MostNamed).Select(same => Name(same.Key)));
        return users is [] ? null : $"These endpoints acquired connections earlier: {names}{more}.";

        string Name(string endpoint)
        {
            var methods = served.Where(request => request.Endpoint == endpoint).SelectMany(request => request.Steps)
                .Where(step => IsQuery(step, service)).Select(step => service.Callers.GetValueOrDefault(step.Place.Name))
                .OfType<string>().Distinct().Take(MostNamed).ToList();
            return methods is [] ? endpoint : $"{endpoint}, which queries in {string.Join(" and ", methods)}";
        }
    }
}
