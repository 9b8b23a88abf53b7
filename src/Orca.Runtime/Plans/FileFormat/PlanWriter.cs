using System.Collections.Immutable;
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

        // Versions before 2.4 reject this key. So their drones and standby leaders take no part in a run that has it.
        var shares = plan.Locations.Select(location => KeyValuePair.Create(location.Name, (JsonNode?)Share(location.Share)));
        Set(json, "locations", plan.Locations.IsEmpty ? null : new JsonObject(shares));

        // Written once for the plan, so that an override of the plan's settings applies to its scenarios.
        var http = plan.Scenarios.IsEmpty ? new() : plan.Scenarios.Select(scenario => scenario.Http).Aggregate(Common);
        json["http"] = Http(http);
        json["scenarios"] = new JsonObject(plan.Scenarios.Select(scenario => KeyValuePair.Create(scenario.Name, (JsonNode?)Scenario(scenario, http))));
        if (plan.Thresholds.Length > 0)
        {
            json["thresholds"] = new JsonArray([.. plan.Thresholds.Select(threshold => Threshold(threshold.Text, threshold.After, threshold.Abort))]);
        }

        Set(json, "parameters", Parameters(plan.Parameters));
        Set(json, "tags", plan.Tags.Count == 0 ? null : new JsonObject(plan.Tags.Select(tag => KeyValuePair.Create(tag.Key, (JsonNode?)tag.Value))));
        Set(json, "seed", plan.Seed);
        json["interval"] = Time(plan.Interval);
        json["precision"] = plan.Precision;
        json["warmUp"] = Time(plan.WarmUp);
        json["grace"] = Time(plan.Grace);
        json["setUpTimeout"] = Time(plan.SetUpTimeout);
        json["joinTimeout"] = Time(plan.JoinTimeout);
        json["leaderTimeout"] = Time(plan.LeaderTimeout);
        json["onDroneLost"] = OnDroneLost(plan.OnDroneLost);
        json["limits"] = Limits(plan.Limits);
        Set(json, "traces", plan.Traces is null ? null : Traces(plan.Traces.Link));
        return json;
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

    public static JsonObject Limits(ValidityLimits limits) => new()
    {
        ["notStarted"] = Share(limits.NotStarted),
        ["lateness"] = Time(limits.Lateness),
        ["latenessOfService"] = Share(limits.LatenessOfService),
        ["delivered"] = Share(limits.Delivered),
    };

    public static JsonObject Traces(string? link) => link is null ? [] : new() { ["link"] = link };

    public static string OnDroneLost(LostDronePolicy policy) => Word(policy, PlanKeys.OnDroneLost);

    public static string Connections(ConnectionMode mode) => Word(mode, PlanKeys.Connections);

    public static string Time(TimeSpan time) => DurationText.Format(time);

    public static JsonObject Http(HttpSettings http)
    {
        var json = new JsonObject
        {
            ["version"] = PlanKeys.HttpVersions.FirstOrDefault(version => version.Value == http.Version).Word ?? http.Version.ToString(),
            ["compression"] = http.Compression,
            ["timeout"] = Time(http.Timeout),
            ["trust"] = http.Trust,
            ["connections"] = Connections(http.Connections),
        };

        // Version 2.0 rejects these keys, so their defaults are left out.
        Set(json, "expect", Texts(http.Expect));
        Set(json, "headers", Headers(http));
        Set(json, "reactor", http.Reactor ? null : false);
        Set(json, "redirects", http.Redirects ? null : false);
        Set(json, "cookies", http.NamedCookies is null ? null : Word(http.Cookies, PlanKeys.Cookies));
        Set(json, "proxy", http.Proxy == HttpSettings.ProxyMachine ? null : http.Proxy);
        Set(json, "certificate", http.Certificate);
        Set(json, "certificateKey", http.CertificateKey);
        Set(json, "auth", http.Auth is null ? null : Auth(http.Auth));
        Set(json, "unixSocket", http.UnixSocket);
        Set(json, "resolve", Texts(http.Resolve));
        Set(json, "sourceAddresses", Texts(http.SourceAddresses));
        Set(json, "connectionLifetime", http.ConnectionLifetime is { } lifetime ? Time(lifetime) : null);
        Set(json, "discardBodies", http.DiscardBodies ? true : null);
        Set(json, "assets", http.Assets ? null : false);
        return json;
    }

    private static JsonArray? Texts(ImmutableArray<string> texts) =>
        texts.IsDefaultOrEmpty ? null : [.. texts.Select(text => (JsonNode)text)];

    private static JsonObject? Headers(HttpSettings http)
    {
        var json = new JsonObject(http.Headers.Select(header => KeyValuePair.Create(header.Key, (JsonNode?)header.Value)));
        foreach (var (name, secret) in http.SecretHeaders)
        {
            json[name] = Parameter(new(null, secret));
        }

        return json.Count == 0 ? null : json;
    }

    private static JsonObject Auth(HttpAuth auth)
    {
        var json = new JsonObject { ["scheme"] = Word(auth.Scheme, PlanKeys.AuthSchemes) };
        Set(json, "user", auth.User);
        Set(json, "password", (auth.Password ?? auth.PasswordSecret) is null ? null : Parameter(new(auth.Password, auth.PasswordSecret)));
        Set(json, "accounts", auth.Accounts);
        Set(json, "columns", auth.Columns);
        return json;
    }

    // A scenario inherits the keys that it leaves out, so the plan has them only where all scenarios agree.
    private static HttpSettings Common(HttpSettings first, HttpSettings other) => first with
    {
        Expect = first.Expect.SequenceEqual(other.Expect) ? first.Expect : [],
        Headers = first.Headers.Where(other.Headers.Contains).ToDictionary(),
        Reactor = first.Reactor || other.Reactor,
        Assets = first.Assets || other.Assets,
        Redirects = first.Redirects || other.Redirects,
        DiscardBodies = first.DiscardBodies && other.DiscardBodies,
        NamedCookies = first.NamedCookies == other.NamedCookies ? first.NamedCookies : null,
        Proxy = first.Proxy == other.Proxy ? first.Proxy : HttpSettings.ProxyMachine,
        Certificate = first.Certificate == other.Certificate ? first.Certificate : null,
        CertificateKey = first.Certificate == other.Certificate ? first.CertificateKey : null,
        Auth = first.Auth == other.Auth ? first.Auth : null,
        SecretHeaders = first.SecretHeaders.Where(other.SecretHeaders.Contains).ToDictionary(),
        UnixSocket = first.UnixSocket == other.UnixSocket ? first.UnixSocket : null,
        Resolve = first.Resolve.SequenceEqual(other.Resolve) ? first.Resolve : [],
        SourceAddresses = first.SourceAddresses.SequenceEqual(other.SourceAddresses) ? first.SourceAddresses : [],
        ConnectionLifetime = first.ConnectionLifetime == other.ConnectionLifetime ? first.ConnectionLifetime : null,
    };

    private static JsonObject Scenario(Scenario scenario, HttpSettings http)
    {
        var json = new JsonObject
        {
            ["test"] = scenario.Test,
            ["load"] = Load(scenario.Load),
            ["maxUsers"] = scenario.MaxUsers,
            ["startAfter"] = Time(scenario.StartAfter),
        };
        Set(json, "pace", scenario.Pace == TimeSpan.Zero ? null : Time(scenario.Pace));
        Set(json, "http", scenario.Http == http ? null : Http(scenario.Http));
        Set(json, "parameters", Parameters(scenario.Parameters));
        return json;
    }

    private static JsonObject Stage(LoadStage stage)
    {
        var json = new JsonObject();
        switch (stage)
        {
            case UsersStage users:
                json["users"] = users.From;
                Set(json, "to", users.To == users.From ? null : users.To);
                break;
            case RateStage rate:
                json["rate"] = Rate(rate.From);
                Set(json, "to", rate.To == rate.From ? null : Rate(rate.To));
                Set(json, "arrivals", rate.Arrivals == ArrivalPattern.Uniform ? null : Word(rate.Arrivals, PlanKeys.Arrivals));
                Set(json, "users", rate.Users);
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

    // Removes trailing zeros after the decimal point, which a decimal keeps.
    private static decimal Rate(decimal rate) =>
        decimal.Parse(rate.ToString("0.############################", CultureInfo.InvariantCulture), CultureInfo.InvariantCulture);

    // JSON can't hold NaN or infinity. Write them as text, which the reader rejects.
    private static JsonNode Share(double share) =>
        double.IsFinite(share) ? share : share.ToString(CultureInfo.InvariantCulture);

    // An undefined enum value is written as its number, which the reader rejects.
    private static string Word<T>(T value, IEnumerable<(string Word, T Value)> words)
        where T : struct, Enum =>
        words.FirstOrDefault(word => EqualityComparer<T>.Default.Equals(word.Value, value)).Word ?? value.ToString();

    private static void Set(JsonObject json, string key, JsonNode? value)
    {
        if (value is not null)
        {
            json[key] = value;
        }
    }
}
