using Orca.Diagnostics.Model;

namespace Orca.Diagnostics.Claims;

/// <summary>The time that slow requests took beyond the usual. Each rule claims what it explains, and later rules get the rest.</summary>
/// <param name="Requests">All requests that count, also the fast ones.</param>
/// <param name="Pieces">What no rule has claimed so far.</param>
/// <param name="Matters">The excess that breaks a threshold by itself.</param>
/// <param name="OrcaDelay">The p99 of how long Orca's own work waited.</param>
internal sealed record Excess(List<RequestPath> Requests, List<Piece> Pieces, double Matters, double OrcaDelay)
{
    public const int MinRequests = 3;
    public const double SmallShare = 0.1, NotableShare = 0.25;

    private const int Neighbors = 12, FewWithSpans = 10;
    private const double UsualAt = 0.15, AmbientAt = 0.75, TailAt = 0.99, NearLimit = 0.8, LeastSeconds = 0.01;

    /// <summary>Gets all requests in order, also those of the cold start.</summary>
    public List<RequestPath> WithCold { get; init; } = Requests;

    public List<RequestPath> Slow { get; } = [.. Pieces.Select(piece => piece.Request).Distinct()];

    /// <summary>Gets the pieces as they were before any claim.</summary>
    public List<Piece> Whole { get; } = [.. Pieces];

    public double Total { get; } = Pieces.Size();

    public double From { get; } = Pieces.Min(piece => piece.Request.Start);

    public double To { get; } = Pieces.Max(piece => piece.Request.End);

    /// <summary>Leaves out the requests before a time, and those before their endpoint's first response.</summary>
    public static List<RequestPath> WithoutCold(IEnumerable<RequestPath> all, double from) =>
        [.. all.GroupBy(request => request.Endpoint).SelectMany(same => SkipCold([.. same], from)).OrderBy(request => request.Start)];

    /// <summary>Returns null if too few of the requests, which are in order, are slow enough to explain the trouble.</summary>
    public static Excess? Find(List<RequestPath> requests, Trouble trouble)
    {
        // 1. Find what is usual for each endpoint.
        var usual = requests.GroupBy(request => request.Endpoint).ToDictionary(endpoint => endpoint.Key, Usual.Of);
        var judged = requests.FindAll(request => usual[request.Endpoint].Time <= trouble.Measured && trouble.IsAbout(request.Endpoint));
        if (judged.Count < MinRequests)
        {
            return null;
        }

        // 2. What is too slow even at its best has no usual time. All of it counts.
        var (near, count) = (NearLimit * trouble.Limit, trouble.RequestsPerLimit);
        var iteration = count * judged.Sum(one => one.Weight * usual[one.Endpoint].Time) / judged.Sum(one => one.Weight);
        var isAlwaysSlow = trouble.Limit is null ? trouble.IsRateBound : iteration > near && iteration <= trouble.Measured;
        usual = usual.ToDictionary(one => one.Key, one => isAlwaysSlow || one.Value.Time > near ? new(0, []) : one.Value);

        // 3. Choose the requests whose excess matters.
        double Over(RequestPath request) => request.Time - usual[request.Endpoint].Time;
        double OverAt(double share) => Over(judged.AtShare(share, Over, request => request.Weight));

        var (tail, room) = (NotableShare * OverAt(TailAt), trouble.Limit - (iteration <= near ? iteration : 0) ?? double.PositiveInfinity);
        var breaksLimit = judged.Count(request => Over(request) >= room / 2) >= MinRequests || count * OverAt(1 - SmallShare) >= room / 2;
        var least = breaksLimit ? Math.Clamp(tail, room / Math.Max(2, count), room / 2) : Math.Max(tail, isAlwaysSlow ? 0 : LeastSeconds);
        var slow = requests.Index().Where(request => Over(request.Item) >= least).IntersectBy(judged, request => request.Item).ToList();

        // 4. Split the excess of each.
        List<Piece> pieces = [.. slow.SelectMany(request => Split(requests, request.Index, usual[request.Item.Endpoint]))];
        var isEnough = (breaksLimit || trouble.HasOtherSigns) && slow.Count >= MinRequests && pieces is not [];
        return isEnough ? new(requests, pieces, breaksLimit ? room : 2 * least, trouble.OrcaDelay) : null;
    }

    public bool Overlaps(RequestPath request) => request.End > From && request.Start < To;

    public bool Has(StepKind kind) => Requests.Exists(request => request.Steps.Any(step => step.Place.Kind == kind));

    /// <summary>Returns whether steps are known to be short: beside the limit too, as a short one can cause a long queue.</summary>
    public bool IsShort(Func<PathStep, bool> counts)
    {
        var times = Slow.ConvertAll(request => request.Steps.Where(counts).Sum(step => step.Time));
        return 2 * Slow.Count(request => request.HasSpans) >= Slow.Count && times.Sum() < SmallShare * Slow.Sum(request => request.Time)
            && times.Count(time => time >= NotableShare * Matters) < MinRequests;
    }

    /// <summary>Moves to each claim what its rule explains. Instances share a piece of which nobody knows where it was.</summary>
    public List<Claim> Divide(List<Claim> claims)
    {
        foreach (var (index, piece) in Pieces.Index().Where(one => one.Item.Time > 0).ToList())
        {
            var parts = claims.Select(one => (one.Pieces, Time: Math.Min(piece.Time, one.Rule.Explain(piece))))
                .Where(one => one.Time > 0).ToList();
            var all = parts.Sum(part => part.Time);
            parts.ForEach(part => part.Pieces.Add(piece with { Time = part.Time * Math.Min(1, piece.Time / all) }));
            Pieces[index] = piece with { Time = Math.Max(0, piece.Time - all) };
        }

        return claims;
    }

    private static List<RequestPath> SkipCold(List<RequestPath> requests, double from)
    {
        // A first response that takes most of the run is more than a cold start.
        var (counted, first) = (requests.FindAll(request => request.Start >= from), requests.Min(request => request.End));
        var later = counted.FindAll(request => request.Start >= first);
        later = later.Count < Math.Max(MinRequests, counted.Count / 2) ? counted : later;

        // Far beyond capacity, only the first requests end at all. They are then all that shows where the others wait.
        var isStuck = later.Count(request => request.HasSpans) < Math.Min(FewWithSpans, later.Count / 2);
        return isStuck && requests.Exists(request => request.HasSpans && request.End > from + Instance.Tick) ? requests : later;
    }

    private static IEnumerable<Piece> Split(List<RequestPath> requests, int index, Usual usual)
    {
        var request = requests[index];
        var around = requests[Math.Max(0, index - Neighbors)..Math.Min(requests.Count, index + Neighbors + 1)];
        var ambient = request.Steps.Select(step => step.Place.Service).Distinct().ToDictionary(service => service, FindAmbient);
        return from step in request.Steps
               let best = usual.Steps.GetValueOrDefault(step.Place with { Service = "" })
               where step.Time > best.Time
               select new Piece(request, step, step.Time - best.Time, usual.Time > 0 ? best.Count : null, ambient[step.Place.Service]);

        // Only requests with spans tell how long they waited before the server.
        double FindAmbient(string service) => around
            .Where(other => other.HasSpans && other.Steps.Any(step => step.Place.Service == service)).DefaultIfEmpty(request)
            .Select(other => other.Steps.Where(one => one.Place.Kind == StepKind.BeforeServer && one.Place.Service == service))
            .Select(steps => steps.Sum(step => step.Time)).AtShare(AmbientAt, time => time, _ => 1);
    }

    /// <summary>The mean of an endpoint's fastest requests, on whichever instance.</summary>
    private sealed record Usual(double Time, Dictionary<Place, (double Time, double Count)> Steps)
    {
        public static Usual Of(IEnumerable<RequestPath> requests)
        {
            var bound = requests.AtShare(UsualAt, request => request.Time, request => request.Weight).Time;
            var fast = requests.Where(request => request.Time <= bound).ToList();
            var steps = fast.SelectMany(request => request.Steps).GroupBy(step => step.Place with { Service = "" });
            return new(fast.Average(request => request.Time), steps.ToDictionary(
                same => same.Key, same => (same.Sum(step => step.Time) / fast.Count, (double)same.Sum(step => step.Count) / fast.Count)));
        }
    }
}

/// <summary>The seconds that a slow request spent in one step beyond the usual.</summary>
/// <remarks>The ambient time is what requests then waited before the server. What delays everything delays them too.</remarks>
internal sealed record Piece(RequestPath Request, PathStep Step, double Time, double? UsualCount, double Ambient)
{
    public Place Place => Step.Place;

    public StepKind Kind => Step.Place.Kind;

    /// <summary>Gets the seconds of all requests that it stands for.</summary>
    public double Size => Time * Request.Weight;
}
