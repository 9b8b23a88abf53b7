using System.Globalization;
using Orca.Measurement;
using Orca.Measurement.Histograms;
using Orca.Plans;
using Orca.Plans.FileFormat;
using Orca.Results.Facts;
using Orca.Results.Text;

namespace Orca.Results.Thresholds;

/// <summary>Gets the value of a threshold's statistic from the measured work.</summary>
internal static class ThresholdEvaluator
{
    public static ThresholdReading Read(Threshold threshold, JudgedWork work)
    {
        var statistic = threshold.Statistic;
        if (work.FindScenario(threshold.Scenario) is not { } set)
        {
            return ThresholdReading.Missing($"The plan has no scenario '{threshold.Scenario}'.");
        }

        if (FindUnknownLocation(threshold, work) is { } unknown)
        {
            var hint = work.Part?.Known is { Count: > 0 } known ? $" {NearestName.Advice(unknown, known)}" : "";
            return ThresholdReading.Missing($"No drone of this run has the location '{Redaction.ForDisplay(unknown)}'.{hint}");
        }

        if (statistic.IsOfTarget)
        {
            return TargetThresholds.Read(threshold, work);
        }

        if (threshold.IsOfStage)
        {
            return StageThresholds.Read(threshold, work);
        }

        if (statistic.Of is not null)
        {
            return StreamThresholds.Read(threshold, work);
        }

        if (statistic.Work is not null)
        {
            return CountThresholds.Read(threshold, work);
        }

        set = FindWarmUp(threshold, work) ?? set;
        if (OtherClientThresholds.FindEndpoint(threshold, set) is { } others)
        {
            return statistic.Kind == StatisticKind.Rate ? ReadRateOfOthers(threshold, others, work) : ReadAny(threshold, others, work);
        }

        return ReadAny(threshold, set, work);
    }

    /// <summary>Returns the work of the warm-up, if a threshold is about that. All users can have logged in by its end.</summary>
    /// <remarks>A rate or count must still be that of the measured time.</remarks>
    public static ScenarioMeasurement? FindWarmUp(Threshold threshold, JudgedWork work) =>
        threshold is { Step: { } step, IsOfStage: false }
        && threshold.Statistic is { Of: null, Work: null, Kind: not (StatisticKind.Rate or StatisticKind.Count) }
        && work.FindScenario(threshold.Scenario) is { } set
        && set.CountOf(step) == 0 && !set.OtherClients.ContainsKey(step) && !IsCutInIterations(set, step)
            ? work.FindStartingIn(threshold.Scenario, step)
            : null;

    private static ThresholdReading ReadAny(Threshold threshold, ScenarioMeasurement set, JudgedWork work) =>
        threshold.Statistic.OfRequests is null ? Read(threshold, set, work) : RequestThresholds.Read(threshold, set, work);

    private static ThresholdReading ReadRateOfOthers(Threshold threshold, ScenarioMeasurement others, JudgedWork work)
    {
        var counted = threshold.Statistic.Ok is null
            ? WorkRates.CountFinished(others, Counted.Endpoint, threshold.Step!)
            : ReadAny(threshold with { Statistic = threshold.Statistic with { Kind = StatisticKind.Count } }, others, work).Value ?? 0;
        return new(OtherClientThresholds.GetRate(work, threshold.Scenario, (long)counted), "/s");
    }

    private static ThresholdReading Read(Threshold threshold, ScenarioMeasurement set, JudgedWork work)
    {
        var (statistic, span) = (threshold.Statistic, work.GetSpan(threshold.Scenario).TotalSeconds);
        switch (statistic.Kind)
        {
            case StatisticKind.Checks:
                return Check(threshold, set);
            case StatisticKind.Metric:
                return Metric(threshold, set, span > 0 ? work.GetRate(threshold.Scenario, Counted.Metric, statistic.Name ?? "") : null);
            case StatisticKind.HttpErrors:
                var sent = threshold.IsOfEndpoint
                    ? [set.Endpoints.GetValueOrDefault(threshold.Step!)?.Http ?? new(set.Precision)]
                    : set.RequestsWithin(threshold.Step).ToList();
                var requests = sent.Sum(http => http.Requests);
                return requests == 0
                    ? ThresholdReading.Missing($"{NameSender(threshold)} sent no request in the measured time.")
                    : Part(threshold, sent.Sum(http => http.Failed), requests);
            case StatisticKind.Stuck:
                return new(100 * work.GetStuckShare(threshold.Scenario), "%");
            case StatisticKind.Errors when threshold.Step is null && Tally.OfIterations(set) is { Of: > 0 } tally:
                var allFailed = set.Failed + set.CarriedFailed + set.InterruptedFailed;
                return Part(threshold, threshold.InPercent ? tally.Count : allFailed, tally.Of);
            case StatisticKind.Dropped:
                var due = work.ArrivalsDue(threshold.Scenario);
                return due == 0
                    ? ThresholdReading.Missing("No arrival was scheduled, so none could be dropped.")
                    : Part(threshold, set.Dropped, due);
        }

        var (ok, failed, times) = threshold.Step is not { } name ? (set.Passed, set.Failed, IterationTimes(set, statistic))
            : set.Steps.GetValueOrDefault(name) is { } step && !threshold.IsOfEndpoint
                ? (step.Outcomes.Passed, step.Outcomes.Failed, StepTimes(step, statistic))
            : set.Endpoints.GetValueOrDefault(name) is { Http: var http } endpoint
                ? (http.Requests - http.CountErrors(_ => true), http.Failed, EndpointTimes(endpoint, statistic))
            : (0, 0, null);
        if (ok + failed == 0)
        {
            return ThresholdReading.Missing($"{Name(threshold)} {ExplainAbsence(threshold, set)}");
        }

        var counted = statistic.Ok switch { true => ok, false => failed, _ => ok + failed };
        return statistic.Kind switch
        {
            StatisticKind.Rate => span > 0
                ? new(Rate(threshold, work, counted, span), "/s")
                : ThresholdReading.Missing("The run ended before any time was measured.", "/s"),
            StatisticKind.Count => new(counted, ""),
            StatisticKind.Errors => Part(threshold, failed, ok + failed),
            _ => WithWaits(Time(threshold, times), threshold, set),
        };
    }

    /// <summary>Adds what the time of a step says nothing about.</summary>
    private static ThresholdReading WithWaits(ThresholdReading reading, Threshold threshold, ScenarioMeasurement set)
    {
        if (threshold.Step is null || set.Steps.GetValueOrDefault(threshold.Step) is not { } step)
        {
            return reading;
        }

        // A job that never ends must not pass by the mean of the others.
        return reading with
        {
            Percentile = threshold.Statistic.Kind == StatisticKind.Mean && step.CutPolls > 0 ? 100 : reading.Percentile,
            Note = step switch
            {
                { Repeats: > 0 } => "each call, without the waits of Until",
                { WithThinking: > 0 } => "without think time",
                _ => null,
            },
        };
    }

    private static string ExplainAbsence(Threshold threshold, ScenarioMeasurement set) => threshold.Step switch
    {
        null => "never occurred: no iteration finished in the measured time.",
        StepMeasurement.OutsideSteps => "isn't a step, but the requests outside steps. Use a statistic of requests, such as http.p95.",
        var step when set.Steps.GetValueOrDefault(step)?.CutPolls > 0 => "never finished: it was still polling when the run ended.",
        var path when !threshold.IsOfEndpoint && path.Split('/') is [_, .., var inner] && set.Steps.ContainsKey(inner) =>
            $"never occurred: a step has only its own name, even inside another. Write '{threshold.Scenario}/{inner}'.",
        var name when name.Split(' ') is [_, var path] && path.Replace("{id}", "").Contains('{') && RouteTable.IsTemplate(path) =>
            $"never occurred: no such endpoint finished in the measured time. To name requests so, list {path} in http.routes.",
        _ => "never occurred: no such step or endpoint finished in the measured time."
            + Overflow(set.Steps.ContainsKey(NameTable.OtherName)),
    };

    /// <summary>Returns the location of a threshold if no drone has it; otherwise null.</summary>
    public static string? FindUnknownLocation(Threshold threshold, JudgedWork work) =>
        threshold.Location is { } name && work.For(threshold).Part?.Known.Contains(name) != true ? name : null;

    /// <summary>Gets what a threshold's statistic is about: iterations, a step, an endpoint, or a metric.</summary>
    public static (Counted Kind, string Name) SubjectOf(Threshold threshold, ScenarioMeasurement set) => threshold switch
    {
        { Statistic.Kind: StatisticKind.Metric } => (Counted.Metric, threshold.Statistic.Name ?? ""),
        { Step: { } name } => (set.Steps.ContainsKey(name) && !threshold.IsOfEndpoint ? Counted.Step : Counted.Endpoint, name),
        _ => (Counted.Iterations, ""),
    };

    /// <summary>Returns the failures that a threshold counts, by their kind; none if it is about something else.</summary>
    public static IEnumerable<KeyValuePair<string, ErrorCount>> FailuresOf(Threshold threshold, ScenarioMeasurement set)
    {
        set = OtherClientThresholds.FindEndpoint(threshold, set) ?? set;
        if (threshold.IsOfEndpoint && !StatisticText.IsTime(threshold.Statistic))
        {
            return set.Endpoints.GetValueOrDefault(threshold.Step!)?.Http.Errors ?? [];
        }

        var ofRequests = set.RequestsWithin(threshold.Step).SelectMany(http => http.Errors);
        return threshold.Statistic switch
        {
            { Kind: StatisticKind.HttpErrors } => ofRequests,
            { Kind: StatisticKind.Errors } when threshold.Step is null => set.AllErrors,
            { Kind: StatisticKind.Errors } or { Kind: StatisticKind.Count or StatisticKind.Rate, Ok: false } =>
                threshold.Step is null ? set.Errors : set.Steps.GetValueOrDefault(threshold.Step)?.Errors ?? ofRequests,
            _ => [],
        };
    }

    private static bool IsCutInIterations(ScenarioMeasurement set, string step) =>
        (set.Steps.GetValueOrDefault(step)?.Interrupted > 0 || set.RequestsWithin(step).Any(http => http.Requests > 0))
        && !set.PathOf(step).Contains(StepMeasurement.StartUser);

    // Timeouts count in the rate of failures, though the target didn't finish them.
    private static double Rate(Threshold threshold, JudgedWork work, long counted, double span)
    {
        var set = work.FindScenario(threshold.Scenario)!;
        var (kind, name) = SubjectOf(threshold, set);
        var (rate, finished) = (work.GetRate(threshold.Scenario, kind, name), WorkRates.CountFinished(set, kind, name));
        return threshold.Statistic.Ok switch
        {
            null => rate,
            true => rate * counted / Math.Max(1, finished),
            false => finished > 0 && rate > 0 ? rate * counted / finished : counted / span,
        };
    }

    /// <summary>Gets the threshold's scenario and step as written in plans, and its location.</summary>
    public static string Name(Threshold threshold) =>
        (threshold.Step is null ? $"'{threshold.Scenario}'" : $"'{threshold.Scenario}/{threshold.Step}'")
        + (threshold.Location is null ? "" : $" in {threshold.Location}");

    /// <summary>Does the same at the start of a sentence about requests.</summary>
    public static string NameSender(Threshold threshold) => OfPlace(threshold) is "" ? "The test" : Name(threshold);

    private static string OfPlace(Threshold threshold) =>
        threshold is { Scenario: JudgedWork.SwarmName, Step: null, Location: null } ? "" : $" of {Name(threshold)}";

    private static string Overflow(bool hasOther) =>
        hasOther ? $" The test used more than {Figures.Count(NameTable.Cap)} names, and the rest is counted as '{NameTable.OtherName}'." : "";

    public static ThresholdReading Time(Threshold threshold, Histogram? times)
    {
        var statistic = threshold.Statistic;
        if (times is null)
        {
            return ThresholdReading.Missing("The times of a step include both passed and failed ones. Remove 'ok.' or 'failed.' from the threshold.", "ms");
        }

        if (times.Count == 0)
        {
            var which = statistic.Ok == true ? "none passed" : "no iteration failed";
            return ThresholdReading.Missing($"{Name(threshold)} has no such times: {which} in the measured time.", "ms");
        }

        ThresholdReading reading = statistic.Kind switch
        {
            StatisticKind.Mean => new(times.Mean / 1e6, "ms"),
            StatisticKind.Min => new(times.Min / 1e6, "ms"),
            StatisticKind.Max => Percentile(threshold, times, 100, 1e6, "ms") with { Few = false },
            _ => Percentile(threshold, times, statistic.Percentile, 1e6, "ms"),
        };
        var allowed = (long)Math.Round(times.Count * (100 - (reading.Percentile ?? 100)) / 100, MidpointRounding.ToZero);
        var excess = Math.Max(0, times.CountAbove((long)Math.Min(threshold.Value * 1e6, HistogramLayout.Highest)) - allowed);
        return reading with { Times = times.Count, Excess = excess };
    }

    private static ThresholdReading Percentile(Threshold threshold, Histogram times, double percentile, double scale, string unit) =>
        new(times.ValueAt(percentile) / scale, unit)
        {
            Percentile = percentile,
            Few = SampleSize.IsTooSmall(times, percentile, threshold.Value * scale),
        };

    public static ThresholdReading Part(Threshold threshold, long part, long whole) =>
        threshold.InPercent ? new(100.0 * part / whole, "%") : new(part, "");

    private static ThresholdReading Check(Threshold threshold, ScenarioMeasurement set)
    {
        if (threshold.Statistic.Name is not { } name)
        {
            var (passed, failed) = (set.Checks.Values.Sum(one => one.Passed), set.Checks.Values.Sum(one => one.Failed));
            return passed + failed > 0
                ? Part(threshold, passed, passed + failed)
                : ThresholdReading.Missing($"{Name(threshold)} made no check in the measured time.");
        }

        return set.Checks.GetValueOrDefault(name) is { } check && check.Passed + check.Failed > 0
            ? Part(threshold, check.Passed, check.Passed + check.Failed)
            : ThresholdReading.Missing(
                $"Check '{name}'{OfPlace(threshold)} never occurred.{Overflow(set.Checks.ContainsKey(NameTable.OtherName))}");
    }

    private static ThresholdReading Metric(Threshold threshold, ScenarioMeasurement set, double? rate)
    {
        var name = threshold.Statistic.Name ?? "";
        var asked = threshold.Statistic.MetricStatistic ?? "count";
        if (set.Metrics.GetValueOrDefault(name) is not { Recorded: > 0 } metric)
        {
            return ThresholdReading.Missing(
                $"Metric '{name}'{OfPlace(threshold)} never occurred.{Overflow(set.Metrics.ContainsKey(NameTable.OtherName))}");
        }

        if (threshold.IsMetricTime && metric.Kind != MetricKind.Times)
        {
            return ThresholdReading.Missing($"Metric '{name}' has plain numbers, not times. Record a TimeSpan, or remove the threshold's unit.");
        }

        var (values, unit) = (metric.Values, metric.Kind == MetricKind.Times ? "ms" : "");
        var counted = values?.Count ?? metric.Count;
        ThresholdReading? reading = asked switch
        {
            "count" => new(counted, ""),
            "sum" when metric.Kind == MetricKind.Counter => new(metric.Count, ""),
            "sum" when values is not null => new((double)values.Sum / metric.Scale, unit),
            "rate" => rate is not null ? new(rate, "/s") : ThresholdReading.Missing("The run ended before any time was measured.", "/s"),
            "last" when metric.Kind == MetricKind.Gauge => new(metric.Last, ""),
            "min" when metric.Kind == MetricKind.Gauge => new(metric.Min, ""),
            "max" when metric.Kind == MetricKind.Gauge => new(metric.Max, ""),
            "min" when values is not null => new(values.Min / metric.Scale, unit),
            "max" when values is not null => new(values.Max / metric.Scale, unit),
            "mean" when values is not null => new(values.Mean / metric.Scale, unit),
            ['p', .. var digits] when values is not null
                && double.TryParse(digits, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var percentile)
                && percentile is > 0 and <= 100 => Percentile(threshold, values, percentile, metric.Scale, unit),
            _ => null,
        };
        return reading ?? ThresholdReading.Missing($"Metric '{name}' is a {metric.KindName} and has no '{asked}'.");
    }

    private static Histogram IterationTimes(ScenarioMeasurement set, Statistic statistic)
    {
        if (statistic.OfActive)
        {
            return set.Active(statistic.Ok);
        }

        var (ok, failed) = statistic.OfService ? (set.ServiceOk, set.ServiceFailed) : (set.ResponseOk, set.ResponseFailed);
        return statistic.Ok switch { true => ok, false => failed, _ => ok.Plus(failed) };
    }

    private static Histogram EndpointTimes(EndpointMeasurement endpoint, Statistic statistic) =>
        statistic.Ok == true ? endpoint.Times.Since(endpoint.Http.NotOk) : endpoint.Times;

    private static Histogram? StepTimes(StepMeasurement step, Statistic statistic) => statistic.Ok switch
    {
        null => step.Service,
        true when step.NotOk.Count >= step.Failed => step.Service.Since(step.NotOk),
        false when step.Ok == 0 => step.Service,
        _ => null,
    };
}

/// <summary>The value of a threshold's statistic.</summary>
/// <param name="Value">The value, or null if nothing was measured.</param>
/// <param name="Unit">The unit of the value.</param>
internal sealed record ThresholdReading(double? Value, string Unit)
{
    /// <summary>Why there is no value.</summary>
    public string? Why { get; init; }

    /// <summary>The percentile, or null for other statistics.</summary>
    public double? Percentile { get; init; }

    /// <summary>For a time, from how many it comes.</summary>
    public long Times { get; init; }

    /// <inheritdoc cref="ThresholdResult.Excess"/>
    public long? Excess { get; init; }

    /// <summary>For a statistic of requests, the share of them that has no such time.</summary>
    public double Untimed { get; init; }

    /// <inheritdoc cref="ThresholdResult.Note"/>
    public string? Note { get; init; }

    /// <summary>Whether there are so few samples that more could change the result.</summary>
    public bool Few { get; init; }

    public static ThresholdReading Missing(string why, string unit = "") => new(null, unit) { Why = why };
}
