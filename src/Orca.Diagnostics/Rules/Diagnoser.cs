using Orca.Diagnostics.Claims;
using Orca.Diagnostics.Model;
using Orca.Results;
using Orca.Results.Text;

namespace Orca.Diagnostics.Rules;

/// <summary>Turns what was observed into the report's diagnosis. It is a pure function.</summary>
internal static class Diagnoser
{
    private const double SlowAt = 0.99, SlowIterations = 0.05, MostTraces = 0.9, StillBlockedThreads = 4;

    public static Diagnosis Diagnose(Observations seen, RunFigures run)
    {
        var requests = RowLoops.Separate([.. WeighRequests(seen, run)], seen.Services);
        var trouble = new Trouble(run.WithActions(seen.Requests));
        var excess = trouble.Exists ? Excess.Find(Excess.WithoutCold(requests, trouble.From), trouble) : null;
        var causes = excess is null ? null : new Causes(excess with { WithCold = requests }, seen.Services);
        var named = causes?.Choose() ?? FindEarlyStarvation(requests.FindAll(request => request.Start >= run.WarmUp), seen, trouble);
        var found = named.ConvertAll(suspect => suspect.ToFinding());

        // Without other trouble, only a timeout counts: the end of a run also breaks off what is meant to last.
        var hang = Hang.Find(requests.FindAll(one => trouble.Exists || one.End < run.RunTime - Instance.Tick), seen.Services, run.WarmUp);
        if (hang is not null && !named.Exists(hang.IsExplainedBy))
        {
            found.Insert(named.TakeWhile(suspect => suspect.Size > hang.Size && suspect.Kind != Kinds.Machine).Count(), hang.ToFinding());
        }

        string[] Others(bool isInnocent) => [.. causes?.Innocence[isInnocent].Except(found.Select(cause => cause.Kind)) ?? []];

        var (ruledOut, open) = (Others(isInnocent: true), Others(isInnocent: false));
        var limits = seen.Services.Select(service => Container.Measure(service, trouble.From, run.RunTime).Word());
        var note = (trouble.Exists, excess, run.Limits) switch
        {
            (false, _, []) => "Orca looked for no cause, because it saw no pattern, and no time or rate failed.",
            (false, _, _) => "Orca looked for no cause, because the test's own pauses break the threshold.",
            (_, null, _) => "Orca found no cause: after the first seconds, too few traced requests were slow enough.",
            _ => "Orca found no cause that explains enough of the slow requests' time.",
        };
        var innocent = ruledOut is [] ? null : $"It ruled out {DiagnosisText.NameKinds(ruledOut)}.";
        var warm = ChooseWarm(requests, run.WarmUp, trouble.From);
        return new()
        {
            Causes = [.. found],
            Note = found is [] ? Words.Join([note, innocent, .. limits]) : null,
            RuledOut = [.. ruledOut],
            Watched = [.. seen.Services.Select(service => $"{service.Name}: {service.How}")],
            Unseen = [.. FindUnseen(seen, open).OfType<string>()],
            Gaps = [.. seen.Gaps, .. CircuitMemory.FindGaps(seen.Services, run)],
            Circuits = [.. seen.Services.Select(CircuitMemory.Measure).OfType<CircuitCost>()],
            Traces = seen.Traces,
            Endpoints = [.. Split(warm.Union(hang?.Placed ?? []))],
            Slowest = seen.Slowest,
            Profiles = Profiler.Sum(seen.Services, run, excess, trouble),
        };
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

    // The table has the requests that the rules judge. An endpoint that only had earlier ones, such as a login, keeps those.
    private static IEnumerable<RequestPath> ChooseWarm(List<RequestPath> requests, double warmUp, double from)
    {
        var judged = Excess.WithoutCold(requests, from);
        var endpoints = judged.Where(request => request.HasSpans).Select(request => request.Endpoint).ToHashSet();
        var early = Excess.WithoutCold(requests.Where(request => !endpoints.Contains(request.Endpoint)), warmUp);
        return judged.Concat(early).Where(request => request.Start >= warmUp);
    }

    private static IEnumerable<EndpointSplit> Split(IEnumerable<RequestPath> requests) => requests
        .Where(request => request.HasSpans).GroupBy(request => request.Endpoint).OrderBy(same => same.Key, StringComparer.Ordinal)
        .Select(same => new EndpointSplit(
            same.Key,
            Split(same.Median(one => one.Time, one => one.Weight)),
            Split(same.AtShare(SlowAt, one => one.Time, one => one.Weight))));

    // A traced request stands for those without a trace. A test without HTTP has only a typical and a slow iteration of each interval.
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
               from part in new[] { (Time: interval.P50, Share: 1 - SlowIterations), (Time: interval.P99, Share: SlowIterations) }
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
        var isBlocked = threads.Any(busy => busy is { Activity: ThreadActivity.Blocked, Count: >= StillBlockedThreads });
        return trouble.Exists && isBlocked && Excess.Find(requests, trouble) is { } excess
            ? new Causes(excess, seen.Services).Choose().FindAll(suspect => suspect.Kind == Kinds.Threads)
            : [];
    }

    private static IEnumerable<string?> FindUnseen(Observations seen, string[] open)
    {
        var services = seen.Services.Where(service => !service.Has(Signal.MachineBusy)).Select(service => service switch
        {
            { SharesProcess: true } => $"{service.Name} shares Orca's process and its meters, so causes come from spans and stacks only.",
            { Series.IsEmpty: true } =>
                $"No metrics arrived from {service.Name}, so its CPU time, garbage collection, and pools are unknown.",
            _ => $"Orca can't see whether other processes took the machine of {service.Name}.",
        });
        var arrived = $"Only {Figures.Count(seen.Traces.Arrived)} of {Figures.Count(seen.Traces.Sent, "trace")} arrived.";
        var traces = (seen.Traces.Sent, seen.Traces.Arrived < MostTraces * seen.Traces.Sent) switch
        {
            (0, _) => "No request carried a sampled traceparent, so queries and calls are unknown. "
                + "Only HTTP requests to the target get one, and only if the test doesn't set that header.",
            (_, true) when seen.HasLoss => arrived,
            (_, true) => $"{arrived} A proxy can drop the header, a service can sample, and a request that never ends has no span. "
                + "A second watcher, such as dotnet-monitor or another Orca, can take the spans of a .NET process.",
            _ when seen.Requests.Any(request => request.Steps.Any(step => step.Place.Kind == StepKind.Query)) => null,
            _ => "Orca saw no query. If the service has a database, its time counts as own code.",
        };
        var doubt = $"Orca couldn't rule out {DiagnosisText.NameKinds(open)}: the metrics are missing, or aren't small.";
        return [.. services, traces, open is [] ? null : doubt];
    }
}
