using Orca.Diagnostics.Claims;
using Orca.Diagnostics.Model;
using static Orca.Diagnostics.Claims.Words;

namespace Orca.Diagnostics.Rules;

/// <summary>Claims the one place that has most of the rest, and looks for the limiter that queues or the method that awaits.</summary>
internal sealed class WaitRule(Instance at) : IRule
{
    private const double LeastQueuedShare = 0.4, LeastAwaitedShare = 0.5, MostAwaitedShare = 1.25, ClockSlack = 0.05;
    private const double LeastOpeningShare = 0.35, OpenedBeyondPool = 3;

    private readonly Place? _place =
        at.Excess.Pieces.Where(piece => CanWait(at, piece)).GroupBy(piece => piece.Place).MaxBy(place => place.Size())?.Key;

    public double Explain(Piece piece) => piece.Place == _place && CanWait(at, piece) ? piece.Time : 0;

    // Opening a connection for each request can fill the machine. A pool that grows opens connections too, but then it has them.
    public bool Causes(string kind) => kind == Kinds.Machine
        && at.Excess.Whole.FindAll(piece => at.Has(piece) && piece.Place is { Kind: StepKind.Query, IsQuery: false }) is var opening
        && opening.Size() >= LeastOpeningShare * at.Excess.Total && opening.Count >= OpenedBeyondPool * at.Max(Signal.DatabaseUsed);

    public IFigures Measure(Claim claim)
    {
        var endpoint = claim.WithEffects.Largest(piece => piece.Place).Largest(piece => piece.Request.Endpoint);
        var step = endpoint.Median(piece => piece.Step.Time, piece => piece.Request.Weight).Step;
        var opens = step.Place.Kind == StepKind.Query
            || (step.Place.Kind == StepKind.Connection && 2 * at.Total(Signal.DatabaseOpened) >= claim.Pieces.Count);
        var isLimited = at.Total(Signal.LimiterQueue) > LeastQueuedShare * claim.Pieces.Size();
        var limiter = isLimited ? at.View.Reasons.GetValueOrDefault(Signal.LimiterQueue, "") : null;

        // Awaits have no trace ID, so each slow request votes for one. In a long queue, those that began during a capture never end.
        var unfinished = at.Excess.Whole.Where(piece => piece.Kind == StepKind.Unknown && piece.Request.Endpoint == endpoint.Key);
        var votes = endpoint.Concat(unfinished).SelectMany(_ => at.View.Awaits, Match).OfType<Awaited>();
        var awaiter = votes.GroupBy(wait => (wait.Method, wait.Call)).MaxBy(same => same.Sum(wait => wait.Time))?.First();
        return new Figures(endpoint.Key, step, opens, limiter, awaiter);
    }

    private static bool CanWait(Instance at, Piece piece) => piece.Kind != StepKind.Unknown && at.StandsOut(piece)
        && (piece.Kind != StepKind.BeforeServer || (!at.IsFull(piece) && at.Excess.OrcaDelay <= Excess.NotableShare * piece.Time));

    // Returns the wait that began with a request, and that is as long as its own.
    private static Awaited? Match(Piece piece, AwaitCapture capture)
    {
        var (sent, end) = (piece.Request.Start - capture.From, piece.Request.End - capture.From);
        var (began, left) = (sent + piece.Request.BeforeServer, capture.To - piece.Request.Start);
        return began < -ClockSlack || left < 0 ? null : capture.Waits
            .Where(wait => wait.Began >= sent - ClockSlack && wait.Began + wait.Time <= end + ClockSlack)
            .Where(wait => wait.Time >= LeastAwaitedShare * Math.Min(piece.Time, wait.IsOpen ? left : piece.Time))
            .Where(wait => wait.Time <= MostAwaitedShare * piece.Request.OwnTime)
            .MinBy(wait => (Math.Abs(wait.Began - began), -wait.Time));
    }

    private sealed record Figures(string Endpoint, PathStep Step, bool Opens, string? Limiter, Awaited? Awaiter) : IFigures
    {
        private const string Unseen = "No span covers that time, and Orca didn't see which method waits. "
            + "It samples a .NET service's awaits only now and then, so a longer run may show the method.";

        public Wording Word(string service)
        {
            var (where, evidence) = this switch
            {
                { Opens: true } =>
                    ("in opening a connection to the database", "Check that pooling is on, and that requests share a data source."),
                { Step.Place.Kind: StepKind.BeforeServer } =>
                    (Where(Step.Place), "That time is in the network, in a proxy, or in a queue for connections."),
                { Step.Place.IsOwn: false } => (Where(Step.Place), null),
                { Limiter: { } name } => ($"in the queue of {(name is [] ? "a limiter" : $"the limiter \"{name}\"")}", null),
                { Awaiter: { } wait } => ($"at an await in {wait.Method}{(wait.Call is [] ? "" : $", which calls {wait.Call}")}", null),
                _ => (Where(Step.Place), Unseen),
            };
            return new([$"Slow requests to {Endpoint} spent {Time(Step.Time)} {where}."], [evidence]);
        }
    }
}
