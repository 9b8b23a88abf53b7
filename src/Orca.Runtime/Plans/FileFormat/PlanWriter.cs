using System.Globalization;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Orca.Plans.FileFormat;

/// <summary>Writes a plan as JSON, including all defaults, so that a version with other defaults reads the same plan.</summary>
internal static class PlanWriter
{
    public static JsonSerializerOptions Options { get; } = new()
    {
        WriteIndented = true,
        NewLine = "\n",
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    public static JsonObject Write(RunPlan plan)
    {
        var json = new JsonObject { ["name"] = plan.Name };
        Set(json, "package", plan.Package?.ToString());
        Set(json, "target", plan.Target?.OriginalString);
        json["quorum"] = Quorum(plan.Quorum);

        var shares = plan.Locations.Select(location => KeyValuePair.Create(location.Name, (JsonNode?)PlanValue.WriteShare(location.Share)));
        Set(json, "locations", plan.Locations.IsEmpty ? null : new JsonObject(shares));

        foreach (var queue in plan.Queues)
        {
            (json["queues"] ??= new JsonObject())[queue.Name] = new JsonObject { ["wait"] = DurationText.Format(queue.Wait) };
        }

        // Written once for the plan, so that an override of the plan's settings applies to its scenarios.
        var http = plan.Scenarios.IsEmpty ? new() : plan.Scenarios.Select(scenario => scenario.Http).Aggregate(Common);
        json["http"] = Http(http);
        Set(json, "workload", plan.Workload is { } total ? PlanKeys.Workload.Write(total, new() { ["load"] = Load(total.Load) }) : null);
        json["scenarios"] = new JsonObject(plan.Scenarios.Select(scenario => KeyValuePair.Create(scenario.Name, (JsonNode?)Scenario(scenario, http))));
        if (plan.Thresholds.Length > 0)
        {
            json["thresholds"] = new JsonArray([.. plan.Thresholds.Select(threshold => Threshold(threshold.Text, threshold.After, threshold.Abort))]);
        }

        Set(json, "targetMetrics", Texts(plan.TargetMetrics));
        Set(json, "parameters", Parameters(plan.Parameters));
        Set(json, "tags", Texts(plan.Tags));
        return PlanKeys.Root.Write(plan, json);
    }

    public static JsonObject Quorum(Quorum quorum) => new()
    {
        ["min"] = quorum.Min,
        ["max"] = quorum.Max,
        ["wait"] = Time(quorum.Wait),
    };

    public static JsonArray Load(IEnumerable<LoadStage> stages) => [.. stages.Select(Stage)];

    public static JsonNode Threshold(string text, TimeSpan after, bool abort)
    {
        if (after == TimeSpan.Zero && !abort)
        {
            return JsonValue.Create(text);
        }

        return new JsonObject { ["expect"] = text, ["after"] = Time(after), ["abort"] = abort };
    }

    public static JsonNode Parameter(ParameterValue value) =>
        value.Secret is null ? JsonValue.Create(value.Text ?? "") : new JsonObject { ["secret"] = value.Secret };

    public static string Time(TimeSpan time) => DurationText.Format(time);

    public static JsonObject Http(HttpSettings http) => PlanKeys.Http.Write(http, []);

    // A scenario inherits the keys that it leaves out, so the plan has them only where all scenarios agree.
    private static HttpSettings Common(HttpSettings first, HttpSettings other) => PlanKeys.Http.Common(first, other) with
    {
        Headers = first.Headers.Where(other.Headers.Contains).ToDictionary(),
        SecretHeaders = first.SecretHeaders.Where(other.SecretHeaders.Contains).ToDictionary(),
        CertificateKey = first.Certificate == other.Certificate ? first.CertificateKey : null,
    };

    private static JsonObject Scenario(Scenario scenario, HttpSettings http)
    {
        JsonObject json = new() { ["test"] = scenario.Test };
        Set(json, "load", scenario.Weight is null ? Load(scenario.Load) : null);
        Set(json, "weight", scenario.Weight is { } weight ? Shorten(weight) : null);
        PlanKeys.Scenario.Write(scenario, json);
        Set(json, "http", scenario.Http == http ? null : Http(scenario.Http));
        Set(json, "parameters", Parameters(scenario.Parameters));
        return json;
    }

    private static JsonObject Stage(LoadStage stage)
    {
        var json = new JsonObject();
        Set(json, "name", stage.Name);
        switch (stage)
        {
            case UsersStage users:
                json["users"] = users.From;
                Set(json, "to", users.To == users.From ? null : users.To);
                break;
            case RateStage rate:
                json["rate"] = rate.Unreadable ?? Rate(rate.From, rate.Unit);
                Set(json, "to", rate.To == rate.From ? null : Rate(rate.To, rate.Unit));
                Set(json, "arrivals", rate.Arrivals == ArrivalPattern.Uniform ? null : PlanValue.Word<ArrivalPattern>().Write(rate.Arrivals));
                Set(json, "users", rate.Users);
                break;
            case IterationsStage { IsPerUser: true } own:
                json["users"] = own.Users;
                json["iterationsPerUser"] = own.Users == 0 ? 1 : own.Iterations / own.Users;
                break;
            case IterationsStage iterations:
                json["iterations"] = iterations.Iterations;
                json["users"] = iterations.Users;
                break;
        }

        if (stage is RateStage { Iterations: { } count })
        {
            json["iterations"] = count;
            return json;
        }

        json[stage is PauseStage ? "pause" : "for"] = Time(stage.Duration);
        return json;
    }

    private static JsonObject? Parameters(IReadOnlyDictionary<string, ParameterValue> parameters) => parameters.Count == 0
        ? null
        : new JsonObject(parameters.Select(pair => KeyValuePair.Create(pair.Key, (JsonNode?)Parameter(pair.Value))));

    private static JsonObject? Texts(IReadOnlyDictionary<string, string> texts) =>
        texts.Count == 0 ? null : new(texts.Select(pair => KeyValuePair.Create(pair.Key, (JsonNode?)pair.Value)));

    private static JsonNode Rate(decimal rate, string? unit) => unit is null ? Shorten(rate) : RateUnit.Write(rate, unit);

    // Removes trailing zeros after the decimal point, which a decimal keeps.
    private static decimal Shorten(decimal number) =>
        decimal.Parse(number.ToString("0.############################", CultureInfo.InvariantCulture), CultureInfo.InvariantCulture);

    private static void Set(JsonObject json, string key, JsonNode? value)
    {
        if (value is not null)
        {
            json[key] = value;
        }
    }
}
