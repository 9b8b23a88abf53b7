using Orca.Diagnostics.Model;

namespace Orca.Diagnostics.Rules;

/// <summary>
/// The time that slow requests took beyond the usual, in pieces. Each rule claims what it explains, and later rules get the rest.
/// </summary>
internal sealed class Excess(List<RequestPath> requests, List<Piece> pieces, double matters, Trouble trouble)
{
    /// <summary>The fewest slow requests that show a cause.</summary>
    public const int MinRequests = 3;

    /// <summary>The share of the time below which a resource is innocent.</summary>
    public const double Small = 0.1;

    // The fastest share of an endpoint's requests is usual, unless it takes nearly the limit.
    private const double UsualShare = 0.15, NearLimit = 0.8;

    // A request is slow from a share of the excess at the 99th percentile, and from so many seconds.
    private const double Tail = 0.99, ShareOfTail = 0.25, LeastExcess = 0.01;

    // So many requests before and after one show, at this percentile, what all suffered.
    private const int Neighbors = 12;
    private const double AmbientAt = 0.75;

    // An endpoint is stuck if most requests got no span within a second, and fewer than so many later ones have any.
    private const int FewWithSpans = 10;

    /// <summary>Gets all requests that count, also the fast ones.</summary>
    public List<RequestPath> Requests => requests;

    public List<RequestPath> Slow { get; } = [.. pieces.Select(piece => piece.Request).Distinct()];

    /// <summary>Gets what no rule has claimed so far.</summary>
    public List<Piece> Pieces => pieces;

    /// <summary>Gets the pieces as they were before any claim.</summary>
    public List<Piece> Whole { get; } = [.. pieces];

    /// <summary>Gets the excess that breaks a threshold by itself.</summary>
    public double Matters => matters;

    public double Total { get; } = pieces.Size();

    public double From { get; } = pieces.Min(piece => piece.Request.Start);

    public double To { get; } = pieces.Max(piece => piece.Request.End);

    /// <summary>Gets whether any request got its response, and so tells how long it waited before the server.</summary>
    public bool KnowsAmbient { get; } = requests.Exists(request => request.BeforeServer > 0);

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
        usual = usual.ToDictionary(one => one.Key, one => isAlwaysSlow || one.Value.Time > near ? Usual.None : one.Value);

        // 3. Choose the requests whose excess matters.
        double Over(RequestPath request) => request.Time - usual[request.Endpoint].Time;

        var tail = ShareOfTail * Over(judged.AtShare(Tail, Over, request => request.Weight));
        var room = trouble.Limit - (iteration <= near ? iteration : 0) ?? double.PositiveInfinity;
        var breaksLimit = judged.Count(request => Over(request) >= room / 2) >= MinRequests
            || count * Over(judged.AtShare(1 - Small, Over, request => request.Weight)) >= room / 2;
        if (!breaksLimit && !trouble.HasOtherSigns)
        {
            return null;
        }

        // 4. Split the excess of each.
        var least = breaksLimit ? Math.Clamp(tail, room / Math.Max(2, count), room / 2) : Math.Max(tail, isAlwaysSlow ? 0 : LeastExcess);
        var slow = requests.Index().Where(request => Over(request.Item) >= least).IntersectBy(judged, request => request.Item).ToList();
        List<Piece> pieces = [.. slow.SelectMany(request => Split(requests, request.Index, usual[request.Item.Endpoint]))];
        return slow.Count < MinRequests || pieces is [] ? null : new(requests, pieces, breaksLimit ? room : 2 * least, trouble);
    }

    public bool Overlaps(RequestPath request) => request.End > From && request.Start < To;

    public bool Has(StepKind kind) => requests.Exists(request => request.Steps.Any(step => step.Place.Kind == kind));

    /// <summary>Returns whether Orca's own delay can be a notable part of a piece.</summary>
    public bool CanBeOrca(Piece piece) => trouble.OrcaDelay > ShareOfTail * piece.Time;

    /// <summary>Returns the seconds that are left in some pieces, for all requests that they stand for.</summary>
    public double Left(Func<Piece, bool> counts) => pieces.Where(counts).Size();

    /// <summary>Returns whether steps are known to be short: beside the limit too, as a short one can cause a long queue.</summary>
    public bool IsShort(Func<PathStep, bool> counts)
    {
        var times = Slow.ConvertAll(request => request.Steps.Where(counts).Sum(step => step.Time));
        return 2 * Slow.Count(request => request.HasSpans) >= Slow.Count && times.Sum() < Small * Slow.Sum(request => request.Time)
            && times.Count(time => time >= ShareOfTail * matters) < MinRequests;
    }

    /// <summary>Moves to each claim what its rule explains. Instances share a piece of which nobody knows where it was.</summary>
    public void Divide(List<Claim> claims)
    {
        foreach (var (index, piece) in pieces.Index().Where(one => one.Item.Time > 0).ToList())
        {
            var parts = claims.Select(claim => (claim.Pieces, Time: Math.Min(piece.Time, claim.Rule.Explain(piece))))
                .Where(part => part.Time > 0).ToList();
            var all = parts.Sum(part => part.Time);
            parts.ForEach(part => part.Pieces.Add(piece with { Time = part.Time * Math.Min(1, piece.Time / all) }));
            pieces[index] = piece with { Time = Math.Max(0, piece.Time - all) };
        }
    }

    private static List<RequestPath> SkipCold(List<RequestPath> requests, double from)
    {
        // A first response that takes most of the run is more than a cold start.
        var (counted, first) = (requests.FindAll(request => request.Start >= from), requests.Min(request => request.End));
        var later = counted.FindAll(request => request.Start >= first);
        later = later.Count < Math.Max(MinRequests, counted.Count / 2) ? counted : later;

        // Far beyond capacity, only the first requests end at all. They are then all that shows where the others wait.
        var isStuck = requests.Count(request => !request.HasSpans && request.Time >= 1) > requests.Count / 2
            && later.Count(request => request.HasSpans) < FewWithSpans;
        isStuck |= later is not [] && !later.Exists(request => request.HasSpans)
            && requests.Exists(request => request.HasSpans && request.End > from + 1);
        return isStuck ? requests : later;
    }

    private static IEnumerable<Piece> Split(List<RequestPath> requests, int index, Usual usual)
    {
        var request = requests[index];
        var around = requests[Math.Max(0, index - Neighbors)..Math.Min(requests.Count, index + Neighbors + 1)];
        var longer = request.Steps.Select(step => (Step: step, Usual: usual.Steps.GetValueOrDefault(step.Place with { Service = "" })))
            .Where(one => one.Step.Time > one.Usual.Time).ToList();

        // Steps that were shorter than usual make up for a part of the longer ones.
        var scale = Math.Min(1, (request.Time - usual.Time) / longer.Sum(one => one.Step.Time - one.Usual.Time));
        var ambient = request.Steps.Select(step => step.Place.Service).Distinct().ToDictionary(service => service, FindAmbient);
        return longer.Select(one => new Piece(request, one.Step, (one.Step.Time - one.Usual.Time) * scale)
        {
            UsualCount = usual.Steps.Keys.All(place => place.Kind is StepKind.Unknown or StepKind.BeforeServer) ? null : one.Usual.Count,
            Ambient = ambient[one.Step.Place.Service],
        });

        // Only requests with spans tell how long they waited before the server.
        double FindAmbient(string service) => around
            .Where(other => other.HasSpans && other.Steps.Any(step => step.Place.Service == service)).DefaultIfEmpty(request)
            .Select(other => (other.Weight, Time: other.Steps
                .Where(step => step.Place.Kind == StepKind.BeforeServer && step.Place.Service == service).Sum(step => step.Time)))
            .AtShare(AmbientAt, other => other.Time, other => other.Weight).Time;
    }

    /// <summary>The mean of an endpoint's fastest requests, on whichever instance.</summary>
    private sealed record Usual(double Time, Dictionary<Place, (double Time, double Count)> Steps)
    {
        public static readonly Usual None = new(0, []);

        public static Usual Of(IEnumerable<RequestPath> requests)
        {
            var bound = requests.AtShare(UsualShare, request => request.Time, request => request.Weight).Time;
            var fast = requests.Where(request => request.Time <= bound).ToList();
            fast = fast.Exists(request => request.HasSpans) ? fast.FindAll(request => request.HasSpans) : fast;
            var steps = fast.SelectMany(request => request.Steps).GroupBy(step => step.Place with { Service = "" });
            return new(fast.Average(request => request.Time), steps.ToDictionary(
                same => same.Key, same => (same.Sum(step => step.Time) / fast.Count, (double)same.Sum(step => step.Count) / fast.Count)));
        }
    }
}

/// <summary>Seconds that a slow request spent in one step beyond the usual.</summary>
internal sealed record Piece(RequestPath Request, PathStep Step, double Time)
{
    /// <summary>Gets how often a fast request takes this step, or null if the endpoint has no fast requests.</summary>
    public double? UsualCount { get; init; }

    /// <summary>Gets how long requests waited before the server at that time. What delays everything delays them too.</summary>
    public double Ambient { get; init; }

    public Place Place => Step.Place;

    public StepKind Kind => Step.Place.Kind;

    /// <summary>Gets the seconds of all requests that it stands for.</summary>
    public double Size => Time * Request.Weight;
}
