using Orca.Diagnostics.Model;
using static Orca.Diagnostics.Rules.Words;

namespace Orca.Diagnostics.Rules;

/// <summary>Words a wait that has no span, by the queue of a limiter or by the method that awaits.</summary>
internal static class Waits
{
    // The clocks of a drone and of the target's events differ a little.
    private const double Slack = 0.05;

    public static Wording Describe(Claim claim, Excess excess, ServiceView? service)
    {
        var endpoint = claim.Pieces.Largest(piece => piece.Request.Endpoint, piece => piece.Size);
        var typical = endpoint.AtShare(0.5, piece => piece.Step.Time, piece => piece.Request.Weight);
        var (spent, where) = ($"Slow requests to {endpoint.Key} spent {Time(typical.Step.Time)}", SpanRules.Where(typical.Place));
        if (typical.Kind == StepKind.Query || (typical.Kind == StepKind.Connection && service?.Has(Signal.DatabaseOpened) == true
            && claim.Mean(service, Signal.DatabaseOpened) * (claim.To - claim.From) >= claim.Pieces.Count / 2.0))
        {
            return new(
                $"{spent} in opening a connection to the database.", ["Check that pooling is on, and that requests share a data source."]);
        }

        if (typical.Kind == StepKind.BeforeServer)
        {
            return new($"{spent} {where}.", ["That time is in the network, in a proxy, or in a queue for connections."]);
        }

        if (service is null || !typical.Place.IsOwn)
        {
            return new($"{spent} {where}.", []);
        }

        if (service.Total(Signal.LimiterQueue, claim.From, claim.To + 1) >= 0.4 * claim.Pieces.Sum(piece => piece.Size))
        {
            var limiter = service.Reasons.GetValueOrDefault(Signal.LimiterQueue) is [_, ..] name ? $"the limiter \"{name}\"" : "a limiter";
            var most = claim.Max(service, Signal.LimiterQueue);
            return new($"{spent} in the queue of {limiter}.", [$"Up to {Count(most, "request")} waited."]);
        }

        // In a long queue, the requests that began during a capture never end.
        var unfinished = excess.Whole.Where(piece => piece.Kind == StepKind.Unknown && piece.Request.Endpoint == endpoint.Key);
        if (FindAwaiter(endpoint.Concat(unfinished), service) is { } awaiter)
        {
            return new($"{spent} at an await in {awaiter.Method}{(awaiter.Call is [] ? "" : $", which calls {awaiter.Call}")}.", []);
        }

        return new($"{spent} {where}.", ["No span covers that time, and Orca didn't see which method waits."]);
    }

    // Awaits have no trace ID. Each slow request votes for the wait that began with it, and that is as long as its own.
    private static Awaited? FindAwaiter(IEnumerable<Piece> pieces, ServiceView service)
    {
        var votes = pieces.SelectMany(_ => service.Awaits, Match).OfType<Awaited>().ToList();
        return votes is [] ? null : votes.Largest(wait => (wait.Method, wait.Call), wait => wait.Time).First();
    }

    private static Awaited? Match(Piece piece, AwaitCapture capture)
    {
        var before = piece.Request.BeforeServer;
        var (sent, end) = (piece.Request.Start - capture.From, piece.Request.End - capture.From);
        var left = capture.To - capture.From - sent;
        if (sent + before < -Slack || left < 0)
        {
            return null;
        }

        return capture.Waits.Where(wait => wait.Began >= sent - Slack && wait.Began + wait.Time <= end + Slack
                && wait.Time <= 1.25 * piece.Request.OwnTime && wait.Time >= 0.5 * Math.Min(piece.Time, wait.IsOpen ? left : piece.Time))
            .MinBy(wait => (Math.Abs(wait.Began - sent - before), -wait.Time));
    }
}
