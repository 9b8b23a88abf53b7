using System.Collections.Immutable;
using Orca.Diagnostics.Model;
using Orca.Results;
using Orca.Results.Text;

namespace Orca.Diagnostics.Rules;

/// <summary>Turns what was observed into the report's diagnosis. It is a pure function.</summary>
internal static class Diagnoser
{
    // A slow request is the one at this percentile. Without traces, it stands for this share of an interval's iterations.
    private const double SlowAt = 0.99, SlowShare = 0.05;

    // If fewer of the traces arrive, the report says so.
    private const double MostTraces = 0.9;

    // So many threads that are still blocked at the end show that slow first requests weren't only cold.
    private const double StillBlocked = 4;

    public static Diagnosis Diagnose(Observations seen, RunFigures run)
    {
        var requests = RowLoops.Separate([.. WeighRequests(seen, run)], seen.Services);
        var trouble = new Trouble(run);

        // Without other trouble, only a timeout counts: the end of a run also breaks off what is meant to last.
        var hang = Hang.Find(requests.FindAll(one => trouble.Exists || one.End < run.RunTime - Instance.Tick), seen.Services, run.WarmUp);
        var diagnosis = new Diagnosis
        {
            Watched = [.. seen.Services.Select(service => $"{service.Name}: {service.How}")],
            Unseen = [.. FindUnseen(seen)],
            Gaps = seen.Gaps,
            Traces = seen.Traces,
            Endpoints = Split(Excess.WithoutCold(requests, run.WarmUp).Where(one => one.Start >= run.WarmUp).Union(hang?.Placed ?? [])),
            Slowest = seen.Slowest,
        };
        if (!trouble.Exists)
        {
            var why = run.Limits is [] ? "it saw no pattern, and no time or rate failed" : "the test's own pauses break the threshold";
            return Conclude(diagnosis, [], $"Orca looked for no cause, because {why}.");
        }

        if (Excess.Find(Excess.WithoutCold(requests, trouble.From), trouble) is not { } excess)
        {
            var starved = FindEarlyStarvation(requests.FindAll(request => request.Start >= run.WarmUp), seen, trouble);
            return Conclude(diagnosis, starved, "Orca found no cause: after the first seconds, too few traced requests were slow enough.");
        }

        var causes = new Causes(excess, seen.Services);
        var named = causes.Choose();
        var kinds = named.ConvertAll(suspect => suspect.Kind);
        var (open, ruledOut) = (causes.Innocence[false].Except(kinds).ToList(), causes.Innocence[true].Except(kinds).ToImmutableArray());
        var doubt = $"Orca couldn't rule out {string.Join(", ", open)}: the figures are missing, or aren't small.";
        var innocent = ruledOut is [] ? null : $"It ruled out {string.Join(", ", ruledOut)}.";
        return Conclude(
            diagnosis with { RuledOut = ruledOut, Unseen = open is [] ? diagnosis.Unseen : diagnosis.Unseen.Add(doubt) },
            named,
            Words.Join("Orca found no cause that explains enough of the slow requests' time.", innocent));

        Diagnosis Conclude(Diagnosis known, List<Suspect> suspects, string note)
        {
            var found = suspects.ConvertAll(suspect => (suspect.Size, Finding: suspect.ToFinding()));
            if (hang is not null && !suspects.Exists(suspect => suspect.Explains(hang)))
            {
                found.Insert(found.TakeWhile(cause => cause.Size > hang.Size && cause.Finding.Kind != Kinds.Machine).Count(), (0, hang.ToFinding()));
            }

            var limits = seen.Services.Select(service => Container.Measure(service, trouble.From, run.RunTime).Word());
            return known with { Causes = [.. found.Select(one => one.Finding)], Note = found is [] ? Words.Join([note, .. limits]) : null };
        }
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

    private static ImmutableArray<EndpointSplit> Split(IEnumerable<RequestPath> requests) =>
    [
        .. requests.Where(request => request.HasSpans).GroupBy(request => request.Endpoint).OrderBy(same => same.Key, StringComparer.Ordinal)
            .Select(same => new EndpointSplit(
                same.Key, Split(same.Median(one => one.Time, one => one.Weight)), Split(same.AtShare(SlowAt, one => one.Time, one => one.Weight)))),
    ];

    // A traced request stands for those without a trace.
    // A test without HTTP has only its iterations: a typical and a slow one of each interval.
    private static IEnumerable<RequestPath> WeighRequests(Observations seen, RunFigures run)
    {
        if (!seen.Requests.IsEmpty)
        {
            var first = seen.Requests.Min(request => request.End);
            var requests = run.Intervals.Where(interval => interval.To > first).Sum(interval => interval.Requests);
            var scale = Math.Max(1, requests / seen.Requests.Sum(request => request.Weight));
            return seen.Requests.Select(request => request with { Weight = request.Weight * scale });
        }

        return from interval in run.Intervals
               from part in new[] { (Time: interval.P50, Share: 1 - SlowShare), (Time: interval.P99, Share: SlowShare) }
               where part.Time > 0
               let start = ((interval.From + interval.To) / 2) - part.Time
               orderby start
               let step = new PathStep(new(StepKind.Unknown, ""), part.Time)
               select new RequestPath("", "", start, part.Time, [step]) { Weight = part.Share * interval.Finished };
    }

    // A starved pool grows until it has a thread for each request. That looks like a cold start, but comes again with each rise of load.
    private static List<Suspect> FindEarlyStarvation(List<RequestPath> requests, Observations seen, Trouble trouble)
    {
        var threads = seen.Services.SelectMany(service => service.Captures.TakeLast(1)).SelectMany(capture => capture.Threads);
        var isBlocked = threads.Any(busy => busy is { Activity: ThreadActivity.Blocked, Count: >= StillBlocked });
        return isBlocked && Excess.Find(requests, trouble) is { } excess
            ? new Causes(excess, seen.Services).Choose().FindAll(suspect => suspect.Kind == Kinds.Threads)
            : [];
    }

    private static IEnumerable<string> FindUnseen(Observations seen)
    {
        foreach (var service in seen.Services.Where(service => !service.Has(Signal.MachineBusy)))
        {
            yield return service switch
            {
                { SharesProcess: true } => $"{service.Name} shares Orca's process and its meters, so causes come from spans and stacks only.",
                { Series.IsEmpty: true } =>
                    $"No metrics arrived from {service.Name}, so its processors, garbage collection, and pools are unknown.",
                _ => $"Orca can't see whether other processes took the machine of {service.Name}.",
            };
        }

        if (seen.Traces.Sent == 0)
        {
            yield return "No request carried a sampled traceparent, so queries and calls are unknown. "
                + "Only HTTP requests to the target get one, and only if the test doesn't set that header.";
        }
        else if (seen.Traces.Arrived < MostTraces * seen.Traces.Sent)
        {
            var arrived = $"Only {Figures.Count(seen.Traces.Arrived)} of {Figures.Count(seen.Traces.Sent, "trace")} arrived.";
            yield return seen.HasLoss
                ? arrived
                : $"{arrived} A proxy can drop the header, a service can sample, and a request that never ends has no span. "
                    + "A second watcher, such as dotnet-monitor or another Orca, can take the spans of a .NET process.";
        }
        else if (!seen.Requests.Any(request => request.Steps.Any(step => step.Place.Kind == StepKind.Query)))
        {
            yield return "Orca saw no query. If the service has a database, its time counts as own code.";
        }
    }
}
