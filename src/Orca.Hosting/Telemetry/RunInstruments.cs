using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Orca.Measurement;
using Orca.Results;
using Tag = System.Collections.Generic.KeyValuePair<string, object?>;

namespace Orca.Hosting.Telemetry;

/// <summary>The figures of a host's runs on its meter. Counters add up the intervals, and gauges show the latest one. Thread-safe.</summary>
/// <remarks>Times are gauges, because a histogram instrument only takes single values, and its buckets would lose the exact percentiles.</remarks>
internal sealed class RunInstruments
{
    private readonly ConcurrentDictionary<RunLabels, RunInterval> _latest = new();
    private readonly Counter<long> _iterations;
    private readonly Counter<long> _iterationErrors;
    private readonly Counter<long> _steps;
    private readonly Counter<long> _requests;
    private readonly Counter<long> _requestErrors;
    private readonly Counter<long> _endpointRequests;
    private readonly Counter<long> _endpointErrors;
    private readonly Counter<long> _otherRequests;
    private readonly Counter<long> _otherErrors;
    private readonly Counter<long> _lost;

    public RunInstruments(Meter meter)
    {
        _iterations = meter.CreateCounter<long>("orca.iterations", "{iteration}", "Iterations of the swarm, by outcome.");
        _iterationErrors = meter.CreateCounter<long>("orca.iteration.errors", "{iteration}", "Failed iterations, by kind of error.");
        _steps = meter.CreateCounter<long>("orca.steps", "{step}", "Steps, by outcome.");
        _requests = meter.CreateCounter<long>("orca.requests", "{request}", "HTTP requests, by status.");
        _requestErrors = meter.CreateCounter<long>("orca.request.errors", "{request}", "Failed HTTP requests, by kind of error.");
        _endpointRequests = meter.CreateCounter<long>("orca.endpoint.requests", "{request}", "HTTP requests, by endpoint.");
        _endpointErrors = meter.CreateCounter<long>("orca.endpoint.errors", "{request}", "Failed HTTP requests, by endpoint.");
        _otherRequests = meter.CreateCounter<long>("orca.other_client.requests", "{request}", "Requests of other clients, by endpoint.");
        _otherErrors =
            meter.CreateCounter<long>("orca.other_client.errors", "{request}", "Failed requests of other clients, by endpoint.");
        _lost = meter.CreateCounter<long>("orca.drones.lost", "{drone}", "Drones that were lost or left during the load.");
        Gauge("orca.run.time", "s", "The run time at the end of the latest interval.", (run, interval) => [new(interval.To.TotalSeconds, run.Tags)]);
        ScenarioGauge("orca.users", "{user}", "Virtual users at work.", (_, scenario) => scenario.Users);
        ScenarioGauge("orca.users.planned", "{user}", "Virtual users that closed load asks for.", (_, scenario) => scenario.UsersAsked);
        ScenarioGauge("orca.rate.planned", "{arrivals_per_second}", "Arrivals per second that open load asks for.", (interval, scenario) =>
            (scenario.ArrivalsAsked + interval.WarmUp.Where(warmUp => warmUp.Name == scenario.Name).Sum(warmUp => warmUp.ArrivalsAsked)) / interval.Seconds);
        TimeGauge("orca.iteration.duration", "Response times of iterations in the latest interval.", part => Quantiles(part.Figures.Response, part.Tags));
        TimeGauge("orca.step.duration", "Times of steps in the latest interval.", part => part.Figures.Steps.SelectMany(step => Quantiles(step.Service, part.TagsOf(step.Name))));
        TimeGauge("orca.request.duration", "Times of HTTP requests in the latest interval.", part =>
            part.Requests.SelectMany(step => Quantiles(TimeStatistics.Create(step.Http.Total), part.TagsOf(step.Name))));
        TimeGauge("orca.endpoint.duration", "Times of each endpoint's requests in the latest interval.", part =>
            TimesOf(part, part.Endpoints));
        TimeGauge("orca.other_client.duration", "Times of other clients' requests up to the response's headers, in the latest interval.",
            part => TimesOf(part, part.OtherClients));

        static IEnumerable<Measurement<double>> TimesOf(Part part, IEnumerable<IGrouping<string, EndpointMeasurement>> endpoints) =>
            from endpoint in endpoints
            let times = endpoint.Select(one => one.Times).Aggregate((sum, more) => sum.Plus(more))
            from quantile in Quantiles(TimeStatistics.CreateForInterval(times), part.TagsOfEndpoint(endpoint.Key))
            select quantile;

        void Gauge(string name, string unit, string description, Func<RunLabels, RunInterval, IEnumerable<Measurement<double>>> read) =>
            meter.CreateObservableGauge(name, () => _latest.SelectMany(run => read(run.Key, run.Value)), unit, description);

        void ScenarioGauge(string name, string unit, string description, Func<RunInterval, IntervalFigures, double> read) =>
            Gauge(name, unit, description, (run, interval) => interval.Scenarios.Select(scenario => new Measurement<double>(read(interval, scenario), run.Tags.Prepend(new("scenario", scenario.Name)))));

        void TimeGauge(string name, string description, Func<Part, IEnumerable<Measurement<double>>> read) =>
            Gauge(name, "s", description, (run, interval) => PartsOf(run, interval).SelectMany(read));
    }

    /// <summary>Returns what an interval adds to the counters.</summary>
    public IEnumerable<Increment> CountsOf(RunLabels run, RunInterval interval) =>
        _iterations.Enabled || _iterationErrors.Enabled || _steps.Enabled || _requests.Enabled || _requestErrors.Enabled
            ? PartsOf(run, interval).SelectMany(CountsOf)
            : [];

    /// <summary>Returns what an interval adds to the counters of endpoints.</summary>
    public IEnumerable<Increment> EndpointCountsOf(RunLabels run, RunInterval interval) =>
        EndpointCountsOf(PartsOf(run, interval), part => part.Endpoints, _endpointRequests, _endpointErrors)
            .Concat(EndpointCountsOf(PartsOf(run, interval), part => part.OtherClients, _otherRequests, _otherErrors));

    private static IEnumerable<Increment> EndpointCountsOf(IEnumerable<Part> parts,
        Func<Part, IEnumerable<IGrouping<string, EndpointMeasurement>>> list, Counter<long> requests, Counter<long> errors) =>
        from part in requests.Enabled || errors.Enabled ? parts : []
        from endpoint in list(part)
        let tags = part.TagsOfEndpoint(endpoint.Key)
        from increment in new Increment[]
        {
            new(requests, tags, endpoint.Sum(one => one.Http.Requests)),
            new(errors, tags, endpoint.Sum(one => one.Http.Failed)),
        }
        where increment.Count != 0
        select increment;

    public Increment LostDrones(RunLabels run, int count) => new(_lost, run.Tags, count);

    /// <summary>Sets the gauges of a run.</summary>
    public void Show(RunLabels run, RunInterval interval) => _latest[run] = interval;

    /// <summary>Sets a run's users and rates to 0, because a collector shows the last value of a gauge for minutes.</summary>
    public void End(RunLabels run)
    {
        if (_latest.TryGetValue(run, out var last))
        {
            _latest[run] = new() { From = last.To, To = last.To, Scenarios = [.. last.Scenarios.Select(scenario => new IntervalFigures { Name = scenario.Name })] };
        }
    }

    public void Remove(RunLabels run) => _latest.TryRemove(run, out _);

    private List<Increment> CountsOf(Part part)
    {
        List<Increment> increments = [];
        var figures = part.Figures;
        Count(_iterations, part.Tags, "outcome", [("ok", figures.Ok), ("failed", figures.Failed), ("dropped", figures.Dropped), ("missed", figures.Missed), ("interrupted", figures.Interrupted)]);
        Count(_iterationErrors, part.Tags, "error", figures.Errors.Select(error => (error.Kind, error.Count)));
        foreach (var step in figures.Steps)
        {
            Count(_steps, part.TagsOf(step.Name), "outcome", [("ok", step.Ok), ("failed", step.Failed)]);
        }

        foreach (var (step, http) in part.Requests)
        {
            Count(_requests, part.TagsOf(step), "status", [.. http.Statuses.Select(status => ($"{status.Key}", status.Value)), ("none", http.Broken)]);
            Count(_requestErrors, part.TagsOf(step), "error", http.Errors.Where(error => error.Key != HttpMeasurement.Interrupted).Select(error => (error.Key, error.Value.Count)));
        }

        return increments;

        // The scenario and the outcome come first.
        void Count(Counter<long> counter, Tag[] tags, string name, IEnumerable<(string Value, long Count)> counts) => increments.AddRange(
            from counted in counts
            where counted.Count != 0
            select new Increment(counter, [tags[0], new(name, counted.Value), .. tags[1..]], counted.Count));
    }

    private static IEnumerable<Measurement<double>> Quantiles(TimeStatistics? times, Tag[] tags) => times is null ? [] :
        from quantile in new (string Name, double Milliseconds)[] { ("0.5", times.P50), ("0.9", times.P90), ("0.95", times.P95), ("0.99", times.P99), ("1", times.Max) }
        select new Measurement<double>(quantile.Milliseconds / 1000, tags.Append(new("quantile", quantile.Name)));

    private static IEnumerable<Part> PartsOf(RunLabels run, RunInterval interval)
    {
        foreach (var (index, scenario) in interval.Scenarios.Index())
        {
            yield return new(scenario, interval.Detail?.Measured[index], TagsOf("measured"), run);
            if (interval.WarmUp.FirstOrDefault(figures => figures.Name == scenario.Name) is { } warmUp)
            {
                yield return new(warmUp, interval.Detail?.WarmUp[index], TagsOf("warm-up"), run);
            }

            Tag[] TagsOf(string part) => [new("scenario", scenario.Name), .. run.Tags, new("part", part)];
        }
    }

    /// <summary>The measured work or the warm-up of one scenario in one interval.</summary>
    private sealed record Part(IntervalFigures Figures, ScenarioMeasurement? Work, Tag[] Tags, RunLabels Run)
    {
        public IEnumerable<(string Name, HttpMeasurement Http)> Requests => Work?.Steps.Where(step => step.Value.Http is not null).Select(step => (step.Key, step.Value.Http!)) ?? [];

        public IEnumerable<IGrouping<string, EndpointMeasurement>> Endpoints => Group(Work?.Endpoints, Figures.Name);

        public IEnumerable<IGrouping<string, EndpointMeasurement>> OtherClients =>
            Group(Work?.OtherClients, EndpointStatistics.NameOtherClients(Figures.Name));

        public Tag[] TagsOf(string step) => [.. Tags, new("step", step)];

        public Tag[] TagsOfEndpoint(string endpoint) => [.. Tags, new("endpoint", endpoint)];

        private IEnumerable<IGrouping<string, EndpointMeasurement>> Group(
            Dictionary<string, EndpointMeasurement>? endpoints, string table) =>
            from endpoint in endpoints ?? []
            orderby endpoint.Value.Http.Requests descending
            group endpoint.Value by Run.OfEndpoint(table, endpoint.Key);
    }
}
