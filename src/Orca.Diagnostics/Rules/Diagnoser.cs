using System.Collections.Immutable;
using Orca.Diagnostics.Model;
using Orca.Results;
using Orca.Results.Text;

namespace Orca.Diagnostics.Rules;

/// <summary>Turns what was observed into the report's diagnosis. It is a pure function.</summary>
internal static class Diagnoser
{
    public static Diagnosis Diagnose(Observations seen, RunFigures run)
    {
        var requests = RowLoops.Separate([.. WeighRequests(seen, run)], seen.Services);
        var diagnosis = new Diagnosis
        {
            Watched = [.. seen.Services.Select(service => $"{service.Name}: {service.How}")],
            Unseen = [.. FindUnseen(seen)],
            Gaps = seen.Gaps,
            Traces = seen.Traces,
            Endpoints = Split(requests, run.WarmUp),
            Slowest = seen.Slowest,
        };
        if (Trouble.Of(run) is not { } trouble)
        {
            return diagnosis with { Note = "Orca looked for no cause, because it saw no pattern, and no time or rate failed." };
        }

        if (Excess.Find(requests, trouble) is not { } excess)
        {
            return FindEarlyStarvation(requests, seen, trouble with { From = run.WarmUp }) is { } starved
                ? diagnosis with { Causes = [starved] }
                : diagnosis with { Note = "Orca found no cause: after the first seconds, too few traced requests were slow enough." };
        }

        var causes = Causes.Find(excess, seen.Services, trouble);
        var others = new Innocence(excess, seen.Services).Check().ExceptBy(causes.Select(cause => cause.Kind), check => check.Kind)
            .ToLookup(check => check.IsInnocent, check => check.Kind);
        if (others[false].Any())
        {
            var open = $"Orca couldn't rule out {string.Join(", ", others[false])}: the figures are missing, or aren't small.";
            diagnosis = diagnosis with { Unseen = diagnosis.Unseen.Add(open) };
        }

        ImmutableArray<string> ruledOut = [.. others[true]];
        var note = "Orca found no cause that explains enough of the slow requests' time."
            + (ruledOut.IsEmpty ? "" : $" It ruled out {string.Join(", ", ruledOut)}.");
        return diagnosis with { Causes = [.. causes], RuledOut = ruledOut, Note = causes is [] ? note : null };
    }

    /// <summary>Adds up the steps of a request. The time before the server takes the rounding.</summary>
    public static TimeSplit Split(RequestPath request)
    {
        TimeSpan Of(TimePart part) => Round(request.Steps.Where(step => SpanTree.PartOf(step.Place) == part).Sum(step => step.Time));

        var split = new TimeSplit
        {
            TraceId = request.TraceId,
            OwnCode = Of(TimePart.OwnCode),
            Database = Of(TimePart.Database),
            Services = Of(TimePart.Services),
        };
        return split with { BeforeServer = Round(request.Time) - split.Time };

        static TimeSpan Round(double seconds) => TimeSpan.FromTicks((long)Math.Round(seconds * TimeSpan.TicksPerSecond));
    }

    private static ImmutableArray<EndpointSplit> Split(IEnumerable<RequestPath> requests, double from) =>
    [
        .. Excess.WithoutCold(requests, from).Where(request => request.HasSpans && request.Start >= from)
            .GroupBy(request => request.Endpoint).OrderBy(endpoint => endpoint.Key, StringComparer.Ordinal)
            .Select(endpoint => new EndpointSplit(endpoint.Key, SplitAt(endpoint, 0.5), SplitAt(endpoint, 0.99))),
    ];

    private static TimeSplit SplitAt(IEnumerable<RequestPath> requests, double share) =>
        Split(requests.AtShare(share, request => request.Time, request => request.Weight));

    // A traced request stands for those without a trace.
    // A test without HTTP has only its iterations: a typical and a slow one of each interval.
    private static IEnumerable<RequestPath> WeighRequests(Observations seen, RunFigures run)
    {
        if (!seen.Requests.IsEmpty)
        {
            var first = seen.Requests.Min(request => request.End);
            var watched = run.Intervals.Where(interval => interval.To > first);
            var requests = watched.Sum(interval => interval.Requests);
            var scale = Math.Max(1, requests / seen.Requests.Sum(request => request.Weight));
            return seen.Requests.Select(request => request with { Weight = request.Weight * scale });
        }

        return from interval in run.Intervals
               from part in new[] { (Time: interval.P50, Share: 0.95), (Time: interval.P99, Share: 0.05) }
               where part.Time > 0
               let start = ((interval.From + interval.To) / 2) - part.Time
               orderby start
               let step = new PathStep(new(StepKind.Unknown, ""), part.Time)
               select new RequestPath("", "", start, part.Time, [step]) { Weight = part.Share * interval.Finished };
    }

    // A starved pool grows until it has a thread for each request. That looks like a cold start, but comes again with each rise of load.
    private static DiagnosisFinding? FindEarlyStarvation(List<RequestPath> requests, Observations seen, Trouble trouble)
    {
        var threads = seen.Services.SelectMany(service => service.Captures.TakeLast(1)).SelectMany(capture => capture.Threads);
        return threads.Any(busy => busy is { Activity: ThreadActivity.Blocked, Count: >= 4 })
            && Excess.Find(requests, trouble, hasColdOnes: true) is { } excess
            ? Array.Find(Causes.Find(excess, seen.Services, trouble), cause => cause.Kind == Kinds.Threads)
            : null;
    }

    private static bool HasStep(Observations seen, StepKind kind) =>
        seen.Requests.Any(request => request.Steps.Any(step => step.Place.Kind == kind));

    private static IEnumerable<string> FindUnseen(Observations seen)
    {
        foreach (var service in seen.Services)
        {
            if (service.SharesProcess)
            {
                yield return $"{service.Name} shares Orca's process and its meters, so causes come from spans and stacks only.";
            }
            else if (service.Series.IsEmpty)
            {
                yield return $"No metrics arrived from {service.Name}, so its processors, garbage collection, and pools are unknown.";
            }
            else if (!service.Has(Signal.MachineBusy))
            {
                yield return $"Orca can't see whether other processes took the machine of {service.Name}.";
            }
        }

        if (seen.Traces.Sent == 0)
        {
            yield return "No request carried a sampled traceparent, so queries and calls are unknown. "
                + "Only HTTP requests to the target get one, and only if the test doesn't set that header.";
        }
        else if (seen.Traces.Arrived < 0.9 * seen.Traces.Sent)
        {
            var arrived = $"Only {Figures.Count(seen.Traces.Arrived)} of {Figures.Count(seen.Traces.Sent, "trace")} arrived.";
            yield return seen.HasLoss
                ? arrived
                : $"{arrived} A proxy can drop the header, a service can sample, and a request that never ends has no span. "
                    + "A second watcher, such as dotnet-monitor or another Orca, can take the spans of a .NET process.";
        }
        else if (!HasStep(seen, StepKind.Query))
        {
            yield return "Orca saw no query. If the service has a database, its time counts as own code.";
        }
    }
}
