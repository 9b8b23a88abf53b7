using System.Buffers.Text;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using Orca.Analysis.Trends;
using Orca.Plans;
using Orca.Results;

namespace Orca.Elasticsearch;

/// <summary>
/// Creates the documents of a run. An interval has about as many as it has scenarios, steps, series, drones, and locations together,
/// never their product.
/// </summary>
/// <remarks>IDs follow from what a document is about, so a leader that takes over creates the same ones, and storing a document twice changes nothing.</remarks>
internal sealed class RunDocuments
{
    private const int MostErrorKinds = 20;
    private const int MostLabels = 30;
    private const int LongestLabel = 256;
    private const string OtherErrors = "(other)";
    private const string Interrupted = "Interrupted";

    public static readonly JsonSerializerOptions Json = new()
    {
        PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower,
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        Converters = { new JsonStringEnumConverter<SeriesKind>(JsonNamingPolicy.CamelCase), new CamelCaseConverter<Verdict>() },
    };

    private readonly StoreNames _names;
    private readonly string _runId;
    private readonly string _runName;
    private readonly DateTimeOffset? _announced;
    private readonly DateTimeOffset _start;
    private readonly Dictionary<string, string?> _hosts;
    private readonly object? _service;
    private readonly SortedDictionary<string, string> _labels = new(StringComparer.Ordinal);

    public RunDocuments(RunStarted started)
        : this(started.Swarm, started.RunId, started.Plan.Name, started.StartTime, started.Packages, started.StoredTags, started.Drones.Select(drone => (drone.Id, (string?)drone.Host))) =>
        _announced = started.Announced;

    /// <summary>For a run that ended before its load began.</summary>
    public RunDocuments(RunReport report)
        : this(report.Swarm, report.RunId, report.Name, report.StartTime ?? report.EndTime, report.Packages, report.Tags, report.Drones.Select(drone => (drone.Id, drone.Host))) =>
        _announced = report.Announced;

    private RunDocuments(
        string swarm, string runId, string runName, DateTimeOffset start, IEnumerable<ReportedPackage> packages, IEnumerable<KeyValuePair<string, string>> tags, IEnumerable<(string Id, string? Host)> drones)
    {
        (_names, _runId, _runName, _start) = (new(swarm), runId, runName, start);
        _hosts = drones.DistinctBy(drone => drone.Id).ToDictionary(drone => drone.Id, drone => drone.Host);
        _service = packages.FirstOrDefault() is { } package ? new { Name = package.Id, package.Version } : null;
        var byRevision = tags.Where(tag => tag.Key.Length > 0).ToLookup(tag => tag.Key is RevisionTags.Commit or RevisionTags.Branch);
        foreach (var (key, value) in byRevision[false].Take(MostLabels).Concat(byRevision[true]))
        {
            // A dot would create an object, and another run's label of that name couldn't be one.
            _labels[key.Replace('.', '_')] = value.Length > LongestLabel
                ? value[..StringInfo.ParseCombiningCharacters(value).Last(start => start <= LongestLabel)]
                : value;
        }
    }

    /// <summary>Gets what the IDs of the documents begin with.</summary>
    public string Identity => RunIdentity.Of(_runId, _announced);

    public IEnumerable<byte[]> Create(RunInterval interval)
    {
        var about = new Subject(interval, "run");
        yield return Create(about, new { Users = Users(interval.Total), Load = Load(interval.Total, interval), Iterations = Iterations(interval.Total) });
        foreach (var scenario in interval.Scenarios)
        {
            foreach (var document in CreateScenario(about with { Phase = "measured", Scenario = scenario.Name }, scenario, Users(scenario)))
            {
                yield return document;
            }
        }

        foreach (var scenario in interval.WarmUp)
        {
            foreach (var document in CreateScenario(about with { Phase = "warm-up", Scenario = scenario.Name }, scenario, null))
            {
                yield return document;
            }
        }

        foreach (var drone in interval.Drones)
        {
            yield return Create(
                about with { Scope = "drone", Key = drone.Drone },
                new
                {
                    Drone = new
                    {
                        Id = drone.Drone,
                        CpuPct = Finite(100 * drone.Cpu),
                        LagMs = drone.SchedulingDelayP99,
                        LatenessMs = drone.LatenessP99,
                        GcPauseMs = drone.GcPause.TotalMilliseconds,
                        MemoryBytes = drone.WorkingSet,
                    },
                    Load = new { drone.Dropped, drone.Missed },
                    Iterations = new { drone.Started, Total = drone.Finished, drone.Failed },
                },
                new { Host = Host(drone.Drone) });
        }

        // Their figures have separate fields, so that no sum over the other fields counts the same work once more.
        foreach (var location in interval.GetLocations())
        {
            var figures = new
            {
                location.Name,
                Iterations = location.Finished,
                location.Failed,
                location.Requests,
                location.FailedRequests,
                Latency = Times(location.Response),
            };
            var phase = location.IsWarmUp ? "warm-up" : "measured";
            yield return Create(about with { Scope = "location", Phase = phase, Key = location.Name }, new { Location = figures });
        }

        foreach (var value in interval.Series)
        {
            var key = string.Join('\u001f', value.Group, value.Name, value.Owner, value.Figure);
            yield return Create(about with { Scope = "series", Key = key }, new { Series = value });
        }

        // Measurements that came late belong to earlier intervals, which have counted the users and the planned load.
        object? Users(IntervalFigures figures) => interval.Correction ? null : new { Active = figures.Users, Target = figures.UsersAsked };
    }

    public byte[] Create(RunEvent happened)
    {
        if (happened is { Drone: { } late, Host: { } host })
        {
            _hosts[late] = host;
        }

        var (action, type, failed) = happened.Kind switch
        {
            RunEventKind.Phase => ("phase", "change", false),
            RunEventKind.DroneJoined => ("drone-joined", "start", false),
            RunEventKind.DroneDeclined => ("drone-declined", "info", true),
            RunEventKind.DroneDropped => ("drone-dropped", "end", true),
            RunEventKind.DroneLost => ("drone-lost", "end", true),
            RunEventKind.DroneFailed => ("drone-failed", "info", true),
            RunEventKind.EpochChanged => ("epoch-changed", "change", false),
            RunEventKind.ThresholdFailed => ("threshold-failed", "info", true),
            RunEventKind.StopRequested => ("stop-requested", "info", false),
            _ => (happened.Kind.ToString().ToLowerInvariant(), "info", false),
        };
        var orca = new
        {
            Drone = happened.Drone is null ? null : new { Id = happened.Drone },
            ElapsedMs = (long?)happened.RunTime?.TotalMilliseconds,
        };
        var root = new
        {
            Event = new { Kind = "event", Category = (string[])["process"], Type = (string[])[type], Action = action, Dataset = "orca.events", Outcome = failed ? "failure" : null },
            Message = happened.Text,
            Host = Host(happened.Drone),
        };
        var id = CreateId("event", action, happened.Time.UtcTicks.ToString(CultureInfo.InvariantCulture), happened.Drone, happened.Text);
        return Write(new { create = new { _index = _names.Events, _id = id } }, happened.Time, new { Id = _runId, Name = _runName }, orca, root);
    }

    /// <summary>Creates the run's own document while it runs. The one with its results replaces it, in whatever order they arrive.</summary>
    public byte[] Create(RunStarted started) =>
        CreateRun(1, new { Id = _runId, Name = _runName, Status = "running", Drones = started.Drones.Length }, new { });

    public byte[] Create(RunReport report, long rejected)
    {
        var (totals, steps) = (report.Totals, report.Scenarios.SelectMany(scenario => scenario.Measured.Steps).ToList());
        var run = new
        {
            Id = _runId,
            Name = _runName,
            Status = report.Verdict.ToString().ToLowerInvariant(),
            EndedAt = report.EndTime,
            DurationMs = (long)report.RunTime.TotalMilliseconds,
            report.ExitCode,
            Reason = report.Reasons.FirstOrDefault()?.Text ?? (report.Sentence.Request is null ? null : report.Sentence.Text),
            Diagnosis = report.Diagnosis?.First is { } first ? new { first.Kind, first.Text } : null,
            Drones = report.Drones.Count(drone => drone.Rank is not null),
        };
        return CreateRun(rejected == 0 ? 2 : 3, run, new
        {
            Iterations = new { totals.Started, Total = totals.Finished, totals.Failed },
            Requests = new { Total = steps.Sum(step => step.Ok + step.Failed), Failed = steps.Sum(step => step.Failed) },
            Http = new { Requests = steps.Sum(step => step.Http?.Requests ?? 0), Failed = steps.Sum(step => step.Http?.Failed ?? 0), Resent = steps.Sum(step => step.Http?.Resent ?? 0) },
            Bytes = new
            {
                Sent = steps.Sum(step => step.Http?.BytesSent ?? 0),
                Received = steps.Sum(step => step.Http?.BytesReceived ?? 0),
                Decompressed = steps.Sum(step => step.Http?.BytesDecompressed ?? 0),
            },
            Latency = Times(totals.Response),
            Service = Times(totals.Service),
            Lateness = Times(totals.Lateness),
            Load = new { totals.Dropped, totals.Missed, totals.Interrupted, Delivered = report.Completeness.Scenarios.Select(scenario => scenario.Delivered).DefaultIfEmpty(0).Min() },
            Thresholds = new { Total = report.Thresholds.Length, Failed = report.Thresholds.Count(threshold => !threshold.Passed) },
            Work = Describe(report.Work),
            Completeness = new { report.Completeness.IntervalsMissing, DeadLetters = rejected },

            // The history reads these. They need no mapping, so it works with the templates and the privileges of any version.
            Summary = RunSummary.Of(report),
            Figures = ReportFigures.List(report),
        });
    }

    /// <summary>Creates a document with the final figures of each subject, for queries and for Kibana.</summary>
    public IEnumerable<byte[]> CreateResults(RunReport report)
    {
        var summary = RunSummary.Of(report);
        var run = new { Id = _runId, Name = _runName, summary.Verdict, summary.Fingerprint, summary.Target, summary.Flaw };
        foreach (var figures in ReportFigures.List(report))
        {
            var id = CreateId("final", figures.Kind, figures.Scenario, figures.Name);
            var action = new { index = new { _index = _names.Results, _id = id, version = 1, version_type = "external" } };
            yield return Write(action, _start, run, new { Final = figures }, null);
        }
    }

    /// <summary>Creates a document for each endpoint, also of other clients, with its figures for the whole run.</summary>
    public IEnumerable<byte[]> CreateEndpoints(RunReport report) =>
        CreateEndpoints(report, "endpoint", work => work.Endpoints)
            .Concat(CreateEndpoints(report, "other_client", work => work.OtherClients ?? []));

    private IEnumerable<byte[]> CreateEndpoints(
        RunReport report, string scope, Func<WorkStatistics, IEnumerable<EndpointStatistics>> list) =>
        from scenario in report.Scenarios
        from endpoint in list(scenario.Measured)
        let figures = new
        {
            endpoint.Name,
            endpoint.Http.Requests,
            endpoint.Http.Failed,
            endpoint.Rate,
            P50Ms = endpoint.Http.Total?.P50,
            P95Ms = endpoint.Http.Total?.P95,
            P99Ms = endpoint.Http.Total?.P99,
            FirstByteP95Ms = endpoint.Http.FirstByte?.P95,
            ConnectingMs = endpoint.Connecting,
            WaitingMs = endpoint.Waiting,
            DownloadMs = endpoint.Download,
        }
        select Write(
            new { create = new { _index = _names.Intervals, _id = CreateId(scope, scenario.Name, endpoint.Name) } },
            _start,
            new { Id = _runId, Name = _runName },
            new { Scope = scope, Phase = "measured", Scenario = new { scenario.Name }, Endpoint = figures },
            null);

    /// <summary>Creates a document with the target's work for each request to an endpoint, or for each click.</summary>
    public IEnumerable<byte[]> CreateWork(RunReport report) =>
        from endpoint in report.Work?.Endpoints ?? []
        let figures = new
        {
            Endpoint = endpoint.Name,
            endpoint.IsClick,
            endpoint.Counted,
            Gap = endpoint.Gap ?? report.Work!.Gaps.FirstOrDefault(gap => gap.Kind != WorkKind.Allocated)?.Text,
            Queries = endpoint.Queries?.Mean,
            Calls = endpoint.Calls?.Mean,
            Exceptions = endpoint.Exceptions?.Mean,
        }
        let id = CreateId(endpoint.IsClick ? "click" : "work", endpoint.Scenario, endpoint.Name)
        select Write(
            new { create = new { _index = _names.Intervals, _id = id } },
            _start,
            new { Id = _runId, Name = _runName },
            new { Scope = "work", Phase = "measured", Scenario = new { Name = endpoint.Scenario }, Work = figures },
            null);

    private static object? Describe(TargetWork? work) => work?.Allocated is { } bytes ? new { AllocatedBytes = bytes } : null;

    private IEnumerable<byte[]> CreateScenario(Subject scenario, IntervalFigures figures, object? users)
    {
        if (scenario.Interval.GetDetails(figures) is not { } details)
        {
            yield break;
        }

        yield return Create(scenario with { Scope = "scenario" }, new
        {
            Users = users,
            Load = Load(figures, scenario.Interval),
            Iterations = Iterations(figures),
            Latency = Times(details.Response),
            Service = Times(details.Service),
            Lateness = Times(details.Lateness),
        });
        foreach (var check in details.Checks.Where(check => check.Passed + check.Failed > 0))
        {
            yield return Create(scenario with { Scope = "check", Key = check.Name }, new { Check = check });
        }

        foreach (var metric in details.Metrics.Where(metric => metric.Count > 0))
        {
            var isCounter = metric.Kind == "counter";
            yield return Create(scenario with { Scope = "metric", Key = metric.Name }, new
            {
                Metric = new
                {
                    metric.Name,
                    metric.Kind,
                    Sum = isCounter ? metric.Count : (long?)null,
                    Count = isCounter ? (long?)null : metric.Count,
                    Last = Finite(metric.Last),
                    Min = Finite(metric.Min),
                    Max = Finite(metric.Max),
                    Histogram = Histogram(metric.Buckets),
                },
            });
        }

        foreach (var document in CreateErrors(scenario, details.Errors).Concat(details.Steps.SelectMany(step => CreateStep(scenario with { Step = step.Name }, step))))
        {
            yield return document;
        }
    }

    private IEnumerable<byte[]> CreateStep(Subject about, StepStatistics step)
    {
        var http = step.Http;
        if (step.Ok + step.Failed + (http?.Requests ?? 0) > 0)
        {
            yield return Create(about with { Scope = "step" }, new
            {
                Requests = new { Total = step.Ok + step.Failed, step.Failed },
                Http = http is null ? null : new { http.Requests, http.Broken, http.Failed, http.Resent, WaitedMs = http.Waited?.Mean * http.Waited?.Count },
                Bytes = http is null ? null : new { Sent = http.BytesSent, Received = http.BytesReceived, Decompressed = http.BytesDecompressed },
                Service = Times(step.Service),
            });
        }

        foreach (var (status, count) in http?.Statuses.Where(status => status.Count > 0) ?? [])
        {
            yield return Create(
                about with { Scope = "status", Key = status.ToString(CultureInfo.InvariantCulture) },
                new { Http = new { Responses = count } },
                new { Http = new { Response = new { StatusCode = status } } });
        }

        foreach (var error in http?.Errors.Where(error => error.Kind != Interrupted) ?? [])
        {
            yield return Create(about with { Scope = "failed-requests", Key = error.Kind }, new { FailedRequests = new { error.Kind, error.Count } });
        }

        foreach (var document in CreateErrors(about, step.Errors))
        {
            yield return document;
        }
    }

    private IEnumerable<byte[]> CreateErrors(Subject about, IReadOnlyCollection<ErrorStatistics> errors)
    {
        // The most frequent come first. One kind can be named '(other)' already.
        foreach (var kind in errors.Select((error, rank) => (Name: rank < MostErrorKinds ? error.Kind : OtherErrors, error.Count)).GroupBy(error => error.Name, StringComparer.Ordinal))
        {
            yield return Create(about with { Scope = "error", Key = kind.Key }, new { Errors = new { Count = kind.Sum(error => error.Count) } }, new { Error = new { Type = kind.Key } });
        }
    }

    private byte[] Create(Subject about, object orca, object? root = null)
    {
        var interval = about.Interval;
        var fields = JsonSerializer.SerializeToNode(
            new
            {
                about.Scope,
                about.Phase,
                Scenario = about.Scenario is null ? null : new { Name = about.Scenario },
                Step = about.Step is null ? null : new { Name = about.Step },
                IntervalMs = (long)(interval.To - interval.From).TotalMilliseconds,
                IntervalNumber = interval.Number,
                ElapsedMs = (long)interval.From.TotalMilliseconds,
                Correction = interval.Correction ? true : (bool?)null,
            },
            Json)!.AsObject();
        Merge(fields, orca);
        var id = CreateId(interval.Number.ToString(CultureInfo.InvariantCulture), about.Scope, about.Phase, about.Scenario, about.Step, about.Key);
        return Write(new { create = new { _index = _names.Intervals, _id = id } }, _start + interval.From, new { Id = _runId, Name = _runName }, fields, root);
    }

    private byte[] CreateRun(int version, object run, object orca) =>
        Write(new { index = new { _index = _names.Runs, _id = Identity, version, version_type = "external" } }, _start, run, orca, null);

    /// <summary>Writes the two lines that a bulk request has for a document.</summary>
    private byte[] Write(object action, DateTimeOffset time, object run, object orca, object? root)
    {
        var document = new JsonObject { ["@timestamp"] = time, ["ecs"] = new JsonObject { ["version"] = "8.11.0" } };
        Merge(document, new { Service = _service, Labels = _labels.Count > 0 ? _labels : null });
        Merge(document, root);
        var fields = new JsonObject { ["schema"] = 1, ["run"] = JsonSerializer.SerializeToNode(run, Json) };
        Merge(fields["run"]!.AsObject(), new { Announced = _announced });
        Merge(fields, orca);
        document["orca"] = fields;
        return Encoding.UTF8.GetBytes($"{JsonSerializer.Serialize(action)}\n{document.ToJsonString(Json)}\n");
    }

    private string CreateId(params ReadOnlySpan<string?> parts) =>
        $"{Identity}-{Base64Url.EncodeToString(SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\u001f', parts))).AsSpan(0, 16))}";

    private object? Host(string? drone) => drone is not null && _hosts.GetValueOrDefault(drone) is { Length: > 0 } host ? new { Name = host } : null;

    private static void Merge(JsonObject target, object? source)
    {
        foreach (var (name, value) in (source as JsonObject ?? JsonSerializer.SerializeToNode(source, Json)?.AsObject())?.ToList() ?? [])
        {
            target[name] = value?.DeepClone();
        }
    }

    private static object Load(IntervalFigures figures, RunInterval interval) => new
    {
        TargetRps = interval.Correction ? null : Finite(figures.ArrivalsAsked / interval.Seconds),
        Target = figures.ArrivalsAsked,
        figures.Arrivals,
        figures.Dropped,
        figures.Missed,
        figures.Interrupted,
        TargetUserMs = figures.UserTimeAsked.TotalMilliseconds,
        UserMs = figures.UserTime.TotalMilliseconds,
    };

    private static object Iterations(IntervalFigures figures) => new { figures.Started, Total = figures.Ok + figures.Failed, figures.Failed };

    private static object? Times(TimeStatistics? times) => times is null ? null : new
    {
        Histogram = Histogram(times.Buckets),
        MinMs = times.Min,
        MaxMs = times.Max,
        SumMs = times.Mean * times.Count,
        P50Ms = times.P50,
        P95Ms = times.P95,
        P99Ms = times.P99,
    };

    /// <summary>Converts buckets to what the field type <c>histogram</c> takes: ascending values, each with its count.</summary>
    private static object? Histogram(IReadOnlyList<BucketStatistics> buckets)
    {
        if (buckets.Count == 0)
        {
            return null;
        }

        // Values with the same first 8 binary digits become one, which is accurate to 0.4 % and keeps documents short.
        var merged = buckets.Select(bucket => (Middle: (bucket.From + bucket.To) / 2, bucket.Count)).GroupBy(bucket => BitConverter.DoubleToInt64Bits(bucket.Middle) >> 45)
            .Select(group => (Sum: group.Sum(bucket => bucket.Middle * bucket.Count), Count: group.Sum(bucket => bucket.Count))).ToList();
        return new { Values = merged.Select(bucket => bucket.Sum / bucket.Count), Counts = merged.Select(bucket => bucket.Count) };
    }

    // JSON has no way to write the others.
    private static double? Finite(double? value) => value is { } number && double.IsFinite(number) ? number : null;

    /// <summary>What a document of an interval is about.</summary>
    private sealed record Subject(RunInterval Interval, string Scope)
    {
        public string? Phase { get; init; }

        public string? Scenario { get; init; }

        public string? Step { get; init; }

        /// <summary>What tells the document from others of the same scope, such as the name of a check.</summary>
        public string? Key { get; init; }
    }
}

/// <summary>The names of a swarm's data streams and index.</summary>
internal sealed record StoreNames(string Swarm)
{
    public string Intervals => "orca-intervals-" + Swarm;

    public string Events => "orca-events-" + Swarm;

    public string Runs => "orca-runs-" + Swarm;

    public string Results => "orca-results-" + Swarm;
}
