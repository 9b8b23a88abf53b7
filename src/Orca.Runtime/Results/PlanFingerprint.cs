using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Orca.Packages;

namespace Orca.Results;

/// <summary>Identifies the plan in a report of any version, by the settings that decide which load the target gets.</summary>
internal static class PlanFingerprint
{
    /// <summary>The parameter with a hash of the names of the requests of a URL or a .http file.</summary>
    public const string RequestsParameter = "orca.requests";

    // What a stored plan means if it leaves a key out. Stored hashes depend on these, so they stay when a default changes.
    private static readonly Dictionary<string, string> HttpDefaults = new()
    {
        ["version"] = "1.1",
        ["compression"] = "True",
        ["timeout"] = "30s",
        ["connections"] = "shared",
        ["tlsResumption"] = "True",
        ["libraries"] = "False",
    };

    public static string Of(JsonElement plan) => Hash(ListLines(plan));

    /// <summary>Lists the settings that the fingerprint covers, each as <c>path=value</c>.</summary>
    public static string[] ListLines(JsonElement plan) => [.. ListSettings(plan).Select(setting => $"{setting.Key}={setting.Value}")];

    public static string Hash(IEnumerable<string> lines) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\n', lines))), 0, 8);

    /// <summary>Describes the first setting in which two plans differ, other than some HTTP keys. Returns null without one.</summary>
    public static string? FindDifference(JsonElement one, JsonElement other, IEnumerable<string>? ignoredKeys = null)
    {
        var (first, second) = (ListSettings(one), ListSettings(other));
        foreach (var scenario in ListScenarios(one).Intersect(ListScenarios(other)))
        {
            foreach (var (key, value) in HttpDefaults)
            {
                first.TryAdd($"scenarios.{scenario}.{key}", value);
                second.TryAdd($"scenarios.{scenario}.{key}", value);
            }

            foreach (var key in ignoredKeys ?? [])
            {
                first.Remove($"scenarios.{scenario}.{key}");
                second.Remove($"scenarios.{scenario}.{key}");
            }
        }

        return first.Keys.Union(second.Keys).FirstOrDefault(path => first.GetValueOrDefault(path) != second.GetValueOrDefault(path)) switch
        {
            null => null,
            $"parameters.{RequestsParameter}" => "they send different requests",
            var path => $"{path} is {Show(first.GetValueOrDefault(path))} in one, and {Show(second.GetValueOrDefault(path))} in the other",
        };

        static IEnumerable<string> ListScenarios(JsonElement plan) => Members(plan.Member("scenarios")).Select(scenario => scenario.Key);

        static string Show(string? value) => value is null ? "not set" : $"'{Plans.Redaction.ForDisplay(value)}'";
    }

    /// <summary>Gets a member of an object. If it doesn't exist, the result is undefined, and its text is empty.</summary>
    public static JsonElement Member(this JsonElement json, string name) => json.ValueKind == JsonValueKind.Object && json.TryGetProperty(name, out var value) ? value : default;

    public static string Target(this JsonElement plan) => plan.Member("target").ToString();

    private static SortedDictionary<string, string> ListSettings(JsonElement plan)
    {
        SortedDictionary<string, string> settings = new(StringComparer.Ordinal);

        // The plan of a URL is named after its target.
        Add("name", plan.Member("package").ToString().StartsWith($"{BuiltInPackage.Id}@", StringComparison.Ordinal) ? default : plan.Member("name"));
        Add("warmUp", plan.Member("warmUp"));
        Add("locations", plan.Member("locations"));
        Add("parameters", plan.Member("parameters"));
        Add("workload", plan.Member("workload"));
        foreach (var (name, scenario) in Members(plan.Member("scenarios")))
        {
            var http = scenario.Member("http") is { ValueKind: JsonValueKind.Object } own ? own : plan.Member("http");
            foreach (var (key, value) in Members(scenario).Concat(Members(http)).Where(setting => Counts(name, setting.Key, setting.Value.ToString())))
            {
                Add($"scenarios.{name}.{key}", value);
            }
        }

        return settings;

        void Add(string path, JsonElement value)
        {
            if (value.ValueKind == JsonValueKind.Object)
            {
                Members(value).ForEach(member => Add($"{path}.{member.Key}", member.Value));
            }
            else if (value.ValueKind == JsonValueKind.Array)
            {
                value.EnumerateArray().Index().ToList().ForEach(item => Add($"{path}[{item.Index}]", item.Item));
            }
            else if (value.ValueKind != JsonValueKind.Undefined && !IsNameOfStage(path))
            {
                settings[path] = path.Contains(".load[", StringComparison.Ordinal) ? InSeconds(value.ToString()) : value.ToString();
            }
        }
    }

    private static bool IsNameOfStage(string path) =>
        path.Contains(".load[", StringComparison.Ordinal) && path.EndsWith("].name", StringComparison.Ordinal);

    // The unit of a rate changes no load, and plans before 3.0 have none.
    private static string InSeconds(string value) =>
        value.Contains('/', StringComparison.Ordinal) && ValueText.TryParseRate(value, out var rate, out _)
            ? rate.ToString("0.######", CultureInfo.InvariantCulture)
            : value;

    // Certificates and addresses belong to the target, and the default of maxUsers differs between versions.
    private static bool Counts(string scenario, string key, string value) => key switch
    {
        "http" or "maxUsers" or "trust" or "certificate" or "certificateKey" or "unixSocket" or "resolve" or "sourceAddresses" => false,
        "routes" => false,
        "cookies" => value != "perUser", // Versions before 2.3 left it out.
        "test" => value != scenario && value != TestPackageContents.ProgramTest,
        _ => value != HttpDefaults.GetValueOrDefault(key),
    };

    private static List<(string Key, JsonElement Value)> Members(JsonElement json) => json.ValueKind == JsonValueKind.Object ? [.. json.EnumerateObject().Select(member => (member.Name, member.Value))] : [];
}
