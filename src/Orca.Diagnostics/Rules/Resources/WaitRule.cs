using Orca.Diagnostics.Model;
using static Orca.Diagnostics.Rules.Words;

namespace Orca.Diagnostics.Rules.Resources;

/// <summary>Claims the one place that has most of the rest, and looks for the limiter that queues or the method that awaits.</summary>
internal sealed class WaitRule(Instance at) : IRule
{
    // The share of the time that a limiter's queue has to cover.
    private const double LeastQueued = 0.4;

    // The clocks of a drone and of the target's events differ by some seconds. An await takes this share of its request's time.
    private const double Slack = 0.05, LeastAwaited = 0.5, MostAwaited = 1.25;

    private readonly Place? _place =
        at.Excess.Pieces.Where(piece => CanWait(at, piece)).GroupBy(piece => piece.Place).MaxBy(place => place.Size())?.Key;

    public string Kind => Kinds.Wait;

    public double Explain(Piece piece) => piece.Place == _place && CanWait(at, piece) ? piece.Time : 0;

    public IFigures Measure(Claim claim)
    {
        var endpoint = claim.Pieces.Largest(piece => piece.Request.Endpoint);
        var typical = endpoint.Median(piece => piece.Step.Time, piece => piece.Request.Weight).Step;
        var opened = claim.Mean(Signal.DatabaseOpened) * (claim.To - claim.From);
        var isLimited = at.View.Total(Signal.LimiterQueue, claim.From, claim.To + Instance.Tick) >= LeastQueued * claim.Pieces.Size();

        // Awaits have no trace ID, so each slow request votes for one. In a long queue, those that began during a capture never end.
        var unfinished = at.Excess.Whole.Where(piece => piece.Kind == StepKind.Unknown && piece.Request.Endpoint == endpoint.Key);
        var votes = endpoint.Concat(unfinished).SelectMany(_ => at.View.Awaits, Match).OfType<Awaited>();
        return new Figures(
            endpoint.Key,
            typical,
            typical.Place.Kind == StepKind.Query || (typical.Place.Kind == StepKind.Connection && opened >= claim.Pieces.Count / 2.0),
            isLimited ? at.View.Reasons.GetValueOrDefault(Signal.LimiterQueue, "") : null,
            claim.Max(Signal.LimiterQueue),
            votes.GroupBy(wait => (wait.Method, wait.Call)).MaxBy(same => same.Sum(wait => wait.Time))?.First());
    }

    private static bool CanWait(Instance at, Piece piece) => piece.Time > 0 && at.StandsOut(piece) && piece.Kind switch
    {
        StepKind.BeforeServer => !at.IsFull(piece) && !at.Excess.CanBeOrca(piece),
        var kind => kind != StepKind.Unknown,
    };

    // Returns the wait that began with a request, and that is as long as its own.
    private static Awaited? Match(Piece piece, AwaitCapture capture)
    {
        var (sent, end) = (piece.Request.Start - capture.From, piece.Request.End - capture.From);
        var (began, left) = (sent + piece.Request.BeforeServer, capture.To - piece.Request.Start);
        return began < -Slack || left < 0 ? null : capture.Waits
            .Where(wait => wait.Began >= sent - Slack && wait.Began + wait.Time <= end + Slack)
            .Where(wait => wait.Time >= LeastAwaited * Math.Min(piece.Time, wait.IsOpen ? left : piece.Time))
            .Where(wait => wait.Time <= MostAwaited * piece.Request.OwnTime)
            .MinBy(wait => (Math.Abs(wait.Began - began), -wait.Time));
    }

    private sealed record Figures(string Endpoint, PathStep Step, bool Opens, string? Limiter, double Queued, Awaited? Awaiter) : IFigures
    {
        public Wording Word(string service)
        {
            var (where, evidence) = this switch
            {
                { Opens: true } => ("in opening a connection to the database", "Check that pooling is on, and that requests share a data source."),
                { Step.Place.Kind: StepKind.BeforeServer } =>
                    (Where(Step.Place), "That time is in the network, in a proxy, or in a queue for connections."),
                { Step.Place.IsOwn: false } => (Where(Step.Place), null),
                { Limiter: { } name } =>
                    ($"in the queue of {(name is [] ? "a limiter" : $"the limiter \"{name}\"")}", $"Up to {Count(Queued, "request")} waited."),
                { Awaiter: { } wait } => ($"at an await in {wait.Method}{(wait.Call is [] ? "" : $", which calls {wait.Call}")}", null),
                _ => (Where(Step.Place), "No span covers that time, and Orca didn't see which method waits."),
            };
            return new([$"Slow requests to {Endpoint} spent {Time(Step.Time)} {where}."], [evidence]);
        }
    }
}

/// <summary>Requests open connections that no pool keeps. That is a fault of the service on any machine.</summary>
internal sealed class UnpooledRule(Instance at) : IRule
{
    // A pool that grows opens connections too, but then it has them. Here, nearly all requests open one, and far more than it has.
    private const double NearlyAll = 0.8, BeyondPool = 3;

    private readonly HashSet<string> _endpoints =
    [
        .. from request in at.Excess.Requests
           where request.IsIn(at.View)
           group request by request.Endpoint into endpoint
           let opening = endpoint.Where(request => request.Steps.Any(Opens)).Sum(request => request.Weight)
           where opening >= NearlyAll * endpoint.Sum(request => request.Weight)
           where opening >= BeyondPool * at.View.Max(Signal.DatabaseUsed, 0, at.Excess.To + Instance.Tick)
           select endpoint.Key,
    ];

    public string Kind => Kinds.Wait;

    public double Explain(Piece piece) => Opens(piece.Step) && at.Has(piece) && _endpoints.Contains(piece.Request.Endpoint) ? piece.Time : 0;

    public IFigures Measure(Claim claim) => new WaitRule(at).Measure(claim);

    private static bool Opens(PathStep step) => step.Place is { Kind: StepKind.Query, Name: TargetSpan.Connecting };
}
