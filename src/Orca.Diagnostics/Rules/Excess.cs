using Orca.Diagnostics.Model;

namespace Orca.Diagnostics.Rules;

/// <summary>
/// The time that slow requests took beyond the usual, in pieces. Each rule claims what it explains, and later rules get the rest.
/// </summary>
internal sealed class Excess
{
    /// <summary>The fewest slow requests that show a cause.</summary>
    public const int MinRequests = 3;

    private Excess(IReadOnlyList<RequestPath> requests, List<Piece> pieces, double matters)
    {
        (Requests, Pieces, Matters) = (requests, pieces, matters);
        Whole = [.. pieces];
        Total = pieces.Sum(piece => piece.Size);
        (From, To) = (pieces.Min(piece => piece.Request.Start), pieces.Max(piece => piece.Request.End));
    }

    /// <summary>Gets all requests that count, also the fast ones.</summary>
    public IReadOnlyList<RequestPath> Requests { get; }

    public List<Piece> Pieces { get; }

    /// <summary>Gets the pieces as they were before any claim.</summary>
    public List<Piece> Whole { get; }

    /// <summary>Gets the excess that breaks a threshold by itself.</summary>
    public double Matters { get; }

    public double Total { get; }

    /// <summary>Gets the start of the slow period.</summary>
    public double From { get; }

    public double To { get; }

    /// <summary>Leaves out the requests before a time, and those before their endpoint's first response.</summary>
    public static IEnumerable<RequestPath> WithoutCold(IEnumerable<RequestPath> all, double from, bool hasColdOnes = false) =>
        all.GroupBy(request => request.Endpoint).SelectMany(same => SkipCold([.. same], from, hasColdOnes));

    /// <summary>Returns null if too few requests are slow enough to explain the trouble.</summary>
    /// <param name="all">The requests, by their start.</param>
    /// <param name="trouble">What is wrong.</param>
    /// <param name="hasColdOnes">Whether the requests before an endpoint's first response count.</param>
    public static Excess? Find(IReadOnlyList<RequestPath> all, Trouble trouble, bool hasColdOnes = false)
    {
        // 1. Find what is usual for each endpoint. Until its first response, it was still cold.
        var requests = WithoutCold(all, trouble.From, hasColdOnes).OrderBy(request => request.Start).ToList();
        var usual = requests.GroupBy(request => request.Endpoint).ToDictionary(endpoint => endpoint.Key, Usual.Of);
        var suspects = requests.FindAll(request => usual[request.Endpoint].Time <= trouble.Measured
            && (trouble.Endpoints.IsEmpty || trouble.Endpoints.Contains(request.Endpoint)));
        if (suspects.Count < MinRequests)
        {
            return null;
        }

        // 2. What is too slow even at its best has no usual time. All of it counts.
        var perIteration = trouble.Endpoints.IsEmpty ? trouble.RequestsPerIteration : 1;
        var iteration = perIteration * suspects.Sum(request => request.Weight * usual[request.Endpoint].Time)
            / suspects.Sum(request => request.Weight);
        var isAlwaysSlow = trouble.Limit is null ? trouble.IsRateBound : iteration > 0.8 * trouble.Limit && iteration <= trouble.Measured;
        foreach (var endpoint in usual.Keys.Where(endpoint => isAlwaysSlow || usual[endpoint].Time > 0.8 * trouble.Limit))
        {
            usual[endpoint] = Usual.None;
        }

        // 3. Choose the requests whose excess matters.
        double Over(RequestPath request) => request.Time - usual[request.Endpoint].Time;
        double OverAt(double share) => Over(suspects.AtShare(share, Over, request => request.Weight));

        var least = Math.Max(OverAt(0.99) / 4, isAlwaysSlow ? 0 : 0.01);
        var matters = 2 * least;
        if (trouble.Limit is { } limit)
        {
            var room = iteration <= 0.8 * limit ? limit - iteration : limit;
            if (suspects.Count(request => Over(request) >= room / 2) >= MinRequests || OverAt(0.9) * perIteration >= room / 2)
            {
                (least, matters) = (Math.Clamp(OverAt(0.99) / 4, room / Math.Max(2, perIteration), room / 2), room);
            }
            else if (!trouble.HasOtherSigns)
            {
                return null;
            }
        }

        // 4. Split the excess of each.
        var slow = requests.Index().Where(request => Over(request.Item) >= least).IntersectBy(suspects, request => request.Item).ToList();
        List<Piece> pieces =
            [.. slow.SelectMany(request => Split(request.Item, usual[request.Item.Endpoint], Around(requests, request.Index)))];
        return slow.Count < MinRequests || pieces is [] ? null : new(requests, pieces, matters);
    }

    public bool Overlaps(RequestPath request) => request.End > From && request.Start < To;

    /// <summary>Takes time out of the pieces.</summary>
    /// <param name="explained">Returns the seconds of a piece that the rule explains.</param>
    public List<Piece> Claim(Func<Piece, double> explained)
    {
        List<Piece> claimed = [];
        for (var index = 0; index < Pieces.Count; index++)
        {
            var piece = Pieces[index];
            if (piece.Time > 0 && Math.Min(piece.Time, explained(piece)) is > 0 and var time)
            {
                claimed.Add(piece with { Time = time });
                Pieces[index] = piece with { Time = piece.Time - time };
            }
        }

        return claimed;
    }

    /// <summary>Returns the seconds that are left in some pieces, for all requests that they stand for.</summary>
    public double Left(Func<Piece, bool> counts) => Pieces.Where(counts).Sum(piece => piece.Size);

    // Far beyond capacity, only the first requests end at all. They are then all that shows where the others wait.
    private static List<RequestPath> SkipCold(List<RequestPath> requests, double from, bool hasColdOnes)
    {
        var warm = hasColdOnes ? from : Math.Max(from, requests.Min(request => request.End));
        var later = requests.FindAll(request => request.Start >= warm);
        if (later.Count < Math.Max(MinRequests, requests.Count(request => request.Start >= from) / 2))
        {
            // A first response that takes most of the run is more than a cold start.
            later = requests.FindAll(request => request.Start >= from);
        }

        var isStuck = requests.Count(request => !request.HasSpans && request.Time >= 1) > requests.Count / 2
            && later.Count(request => request.HasSpans) < 10;
        isStuck |= later is not [] && !later.Exists(request => request.HasSpans)
            && requests.Exists(request => request.HasSpans && request.End > from + 1);
        return isStuck ? requests : later;
    }

    private static IEnumerable<Piece> Split(RequestPath request, Usual usual, RequestPath[] around)
    {
        var steps = request.Steps.Select(step => (Step: step, Usual: usual.Steps.GetValueOrDefault(step.Place))).ToList();
        var over = steps.Sum(step => Math.Max(0, step.Step.Time - step.Usual.Time));

        // Steps that were shorter than usual make up for a part of the longer ones.
        var scale = Math.Min(1, (request.Time - usual.Time) / over);
        var ambient = request.Steps.Select(step => step.Place.Service).Distinct().ToDictionary(service => service, FindAmbient);
        var longer = steps.Where(step => step.Step.Time > step.Usual.Time);
        return longer.Select(step => new Piece(request, step.Step, (step.Step.Time - step.Usual.Time) * scale)
        {
            UsualCount = usual.Steps.Keys.All(place => place.Kind is StepKind.Unknown or StepKind.BeforeServer) ? null : step.Usual.Count,
            Ambient = ambient[step.Step.Place.Service],
        });

        double FindAmbient(string service) =>
            Before(around.AtShare(0.75, other => Before(other, service), other => other.Weight), service);

        static double Before(RequestPath other, string service) =>
            other.Steps.Where(step => step.Place.Kind == StepKind.BeforeServer && step.Place.Service == service).Sum(step => step.Time);
    }

    // Only requests with spans tell how long they waited before the server.
    private static RequestPath[] Around(List<RequestPath> requests, int index)
    {
        var near = requests[Math.Max(0, index - 12)..Math.Min(requests.Count, index + 13)];
        return [.. near.Where(request => request.HasSpans).DefaultIfEmpty(requests[index])];
    }

    /// <summary>The mean of an endpoint's fastest requests.</summary>
    private sealed record Usual(double Time, Dictionary<Place, (double Time, double Count)> Steps)
    {
        public static readonly Usual None = new(0, []);

        public static Usual Of(IEnumerable<RequestPath> requests)
        {
            var bound = requests.AtShare(0.15, request => request.Time, request => request.Weight).Time;
            var fast = requests.Where(request => request.Time <= bound).ToList();
            fast = fast.Exists(request => request.HasSpans) ? fast.FindAll(request => request.HasSpans) : fast;
            var steps = fast.SelectMany(request => request.Steps).GroupBy(step => step.Place);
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

    public bool IsIn(ServiceView service) => Place.IsIn(service);

    public double? Mean(ServiceView service, Signal signal) => service.Mean(signal, Request.Start, Request.End);

    /// <summary>Returns a signal's highest value during the request, or just before or after it. Meters only look once a second.</summary>
    public double Near(ServiceView service, Signal signal) => service.Max(signal, Request.Start - 1, Request.End + 1) ?? 0;
}
