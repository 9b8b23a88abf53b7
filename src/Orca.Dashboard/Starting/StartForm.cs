using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.RegularExpressions;
using Orca.Hosting.Commands;
using Orca.Plans;

namespace Orca.Dashboard.Starting;

/// <summary>The fields of the form that starts a run. Each is written as on the command line, and an empty one leaves the plan as it is.</summary>
internal sealed partial record StartForm
{
    /// <summary>Gets the name of a file that the dashboard offers, in place of a package.</summary>
    public string File { get; init; } = "";

    public string Package { get; init => field = value.Trim(); } = "";

    public string Version { get; init => field = value.Trim(); } = "";

    public string Environment { get; init => field = value.Trim(); } = "";

    public string Target { get; init; } = "";

    [JsonConverter(typeof(NumberConverter))]
    public string Quorum { get; init; } = "";

    /// <summary>Gets a rate such as <c>50/s</c>, or a number of users such as <c>20 users</c>.</summary>
    public string Load { get; init; } = "";

    public string For { get; init; } = "";

    [JsonConverter(typeof(NumberConverter))]
    public string Iterations { get; init; } = "";

    public IReadOnlyList<string?> Parameters { get; init; } = [];

    public IReadOnlyList<string?> Tags { get; init; } = [];

    public IReadOnlyList<string?> Thresholds { get; init; } = [];

    public IReadOnlyList<string?> Scenarios { get; init; } = [];

    public IReadOnlyList<string?> Locations { get; init; } = [];

    public IReadOnlyList<string?> Set { get; init; } = [];

    /// <inheritdoc cref="Hosting.OrcaRunRequest.Key"/>
    public string? Key { get; init; }

    /// <summary>Gets how long the run continues after its caller last renewed it, such as <c>1m</c>. Default: to its end.</summary>
    public string Lease { get; init; } = "";

    internal bool IsUrl => Package.Contains("://", StringComparison.Ordinal);

    /// <summary>Gets whether <see cref="Package"/> looks like a file. It can still be a package, such as <c>acme.http</c>.</summary>
    internal bool NamesFile => !IsUrl && Path.GetExtension(Package) is ".cs" or ".http" or ".rest";

    /// <summary>Returns the options of <c>orca run</c> that the filled fields stand for.</summary>
    public IEnumerable<(string Field, CommandOption Option, string Value)> GetOptions(bool isSwarm)
    {
        (string Field, CommandOption Option, string Value)[] all =
        [
            .. Set.Select(setting => ("set", RunOptions.Set, setting ?? "")),
            ("environment", RunOptions.Environment, Environment),
            ("target", RunOptions.Target, Target.Trim()),
            ("quorum", isSwarm ? RunOptions.Quorum : RunOptions.Drones, Quorum.Trim()),
            Load.Trim().Split("user") is [{ Length: > 0 } users, "" or "s"] ? ("load", RunOptions.Users, users.Trim()) : ("load", RunOptions.Rate, Load.Trim()),
            ("for", RunOptions.For, For.Trim()),
            .. Parameters.Select(parameter => ("parameters", RunOptions.Param, parameter ?? "")),
            ("iterations", RunOptions.Iterations, Iterations.Trim()),
            .. Tags.Select(tag => ("tags", RunOptions.Set, WriteTag(tag ?? ""))),
            .. Thresholds.Select(threshold => ("thresholds", RunOptions.Threshold, threshold ?? "")),
            .. Scenarios.Select(scenario => ("scenarios", RunOptions.Scenario, scenario ?? "")),
            .. Locations.Select(location => ("locations", RunOptions.Location, location ?? "")),
        ];
        return all.Where(given => given.Value.Length > 0);
    }

    /// <inheritdoc cref="Hosting.Leaders.Caller.Fields"/>
    public IEnumerable<(string Field, string? Value)> ListFields() =>
    [
        ("package", IsUrl ? Package : ""),
        ("environment", Environment), ("target", Target), ("quorum", Quorum), ("load", Load), ("for", For), ("iterations", Iterations),
        .. List("parameters", Parameters), .. List("tags", Tags), .. List("thresholds", Thresholds),
        .. List("scenarios", Scenarios), .. List("locations", Locations), .. List("set", Set),
    ];

    /// <summary>Returns the form without each of the filled fields that can make a plan invalid, in the order of their blame.</summary>
    public IEnumerable<(string Field, StartForm Without)> LeaveOutEach()
    {
        (string Field, int Length, StartForm Without)[] all =
        [
            ("thresholds", Thresholds.Count, this with { Thresholds = [] }),
            ("scenarios", Scenarios.Count, this with { Scenarios = [] }),
            ("locations", Locations.Count, this with { Locations = [] }),
            ("tags", Tags.Count, this with { Tags = [] }),
            ("set", Set.Count, this with { Set = [] }),
            ("iterations", Iterations.Length, this with { Iterations = "" }),
            ("for", For.Length, this with { For = "" }),
            ("load", Load.Length, this with { Load = "" }),
        ];
        return all.Where(one => one.Length > 0).Select(one => (one.Field, one.Without));
    }

    /// <summary>Returns the command line that starts the same run, on a server if it has an address.</summary>
    public string ToCommand(bool isSwarm, string? server) => string.Join(' ', [
        "orca run",
        Quote(File + Package + (Version.Length > 0 ? $"@{Version}" : "")),
        .. GetOptions(isSwarm).Select(given => $"{given.Option.Name} {Quote(given.Value)}"),
        .. server is not null ? [$"--server {Quote(server)}"] : isSwarm ? (string[])["--redis ADDRESS"] : []]);

    private static IEnumerable<(string, string?)> List(string field, IEnumerable<string?> values) =>
        values.Select(value => (field, (string?)(value ?? "")));

    private static string WriteTag(string tag) =>
        tag.Split('=', 2) is [var name, var value] ? $"tags['{name}']={LoadOverride.Quote(value)}" : tag;

    private static string Quote(string text) => PlainWord().IsMatch(text) ? text : $"'{text.Replace("'", @"'\''", StringComparison.Ordinal)}'";

    [GeneratedRegex(@"\A[\w@=:/.-]+\z")]
    private static partial Regex PlainWord();

    /// <summary>Reads a text, or a number as its text.</summary>
    private sealed class NumberConverter : JsonConverter<string>
    {
        public override string? Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            reader.TokenType == JsonTokenType.Number ? JsonElement.ParseValue(ref reader).GetRawText() : reader.GetString();

        public override void Write(Utf8JsonWriter writer, string value, JsonSerializerOptions options) => writer.WriteStringValue(value);
    }
}
