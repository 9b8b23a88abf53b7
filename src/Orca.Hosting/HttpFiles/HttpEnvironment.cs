using System.Text.Json;
using Orca.Execution.Requests;
using Orca.Plans;

namespace Orca.Hosting.HttpFiles;

/// <summary>The values that a .http file gets from outside: from the editors' environments, and from <c>.env</c>.</summary>
internal sealed class HttpEnvironment
{
    private const string Shared = "$shared";
    private const string SettingsFile = ".vscode/settings.json";
    private const string Setting = "rest-client.environmentVariables";

    // Later files win. Only the first is meant for version control.
    private static readonly string[] Files = ["http-client.env.json", "http-client.private.env.json", "http-client.env.json.user"];

    private readonly List<Entry> _entries = [];
    private readonly List<string> _headers = [];
    private readonly SortedSet<string> _names = new(StringComparer.Ordinal);
    private readonly string _folder;
    private readonly string[] _chosen;

    /// <summary>Reads each editor's files from a folder, or from the nearest folder above that has any.</summary>
    public HttpEnvironment(string folder, string? name)
    {
        _folder = folder;
        try
        {
            Array.ForEach(FindAbove(folder, [SettingsFile]), settings => Read(settings, ReadSettings));
        }
        catch (FormatException e)
        {
            Unreadable = $" {e.Message}";
        }

        foreach (var file in FindAbove(folder, Files))
        {
            Read(file, root => root.EnumerateObject().Where(member => member.Name != "$schema"));
        }

        _names.Remove(Shared);
        _chosen = name is null ? [] : Array.ConvertAll(EnvironmentNames.Split(name, whole => Match(whole) is not null), FindName);
    }

    /// <summary>Gets why the settings of VS Code can't be read, or an empty text. It matters only if something is missing.</summary>
    public string Unreadable { get; } = "";

    /// <summary>Gets the only environment, if none was chosen and it has a variable that was missed. Otherwise null.</summary>
    public string? Missed { get; private set; }

    /// <summary>Gets the REST Client's default headers as lines, if the environment is the REST Client's alone.</summary>
    public IEnumerable<string> DefaultHeaders =>
        _chosen is not [] && !_entries.Exists(entry => _chosen.Contains(entry.Environment) && Files.Contains(entry.File)) ? _headers : [];

    public RequestPart? Find(string name) => Find(name, _chosen);

    public RequestPart? FindShared(string name) => Find(name, []);

    /// <summary>Returns whether a private file defines a variable for the chosen environments.</summary>
    public bool IsPrivate(string name) => _entries.Exists(entry =>
        entry.IsPrivate && (_chosen.Contains(entry.Environment) || entry.Environment == Shared) && entry.Find(name) is not null);

    /// <summary>Returns the names in an object of the chosen environment.</summary>
    public IEnumerable<string> ListMembers(string name) => _entries
        .Where(entry => _chosen.Contains(entry.Environment) || entry.Environment == Shared).Select(entry => entry.Find(name))
        .Where(found => found?.ValueKind == JsonValueKind.Object)
        .SelectMany(found => found!.Value.EnumerateObject(), (_, member) => member.Name).Distinct();

    /// <summary>Notes that a variable has no value. Returns the environments that define it.</summary>
    public string[] Miss(string name)
    {
        string[] known = [.. _entries.Where(entry => entry.Find(name) is not null).Select(entry => entry.Environment).Distinct()];
        if (_chosen is [] && _names.Count == 1 && known is [var only])
        {
            Missed = only;
        }

        return known;
    }

    public string? FindInDotEnv(string name) => RequestFiles.ReadText(Path.Combine(_folder, ".env")).Split('\r', '\n')
        .Select(line => line.Split('=', 2, StringSplitOptions.TrimEntries))
        .Where(pair => pair.Length == 2 && (pair[0] == name || pair[0] == $"export {name}"))
        .Select(pair => pair[1] is ['"' or '\'', .. var rest] && rest.LastIndexOf(pair[1][0]) is >= 0 and var end
            ? rest[..end]
            : pair[1].Split(" #")[0].TrimEnd())
        .LastOrDefault();

    private static string[] FindAbove(string? folder, string[] names)
    {
        for (; folder is not null; folder = Path.GetDirectoryName(folder))
        {
            if (names.Select(name => Path.Combine(folder, name)).Where(File.Exists).ToArray() is [_, ..] found)
            {
                return found;
            }
        }

        return [];
    }

    private List<JsonProperty> ReadSettings(JsonElement root)
    {
        if (root.TryGetProperty("rest-client.defaultHeaders", out var headers))
        {
            _headers.AddRange(headers.EnumerateObject().Select(header => $"{header.Name}: {header.Value}"));
        }

        return root.TryGetProperty(Setting, out var environments) ? [.. environments.EnumerateObject()] : [];
    }

    private string? Match(string name) =>
        _names.Contains(name) ? name : _names.FirstOrDefault(known => known.Equals(name, StringComparison.OrdinalIgnoreCase));

    private string FindName(string name)
    {
        var advice = _names.Count == 0 ? $"Define it in {Files[0]} beside the file." : NearestName.Advice(name, [.. _names]);
        return Match(name) ?? throw new FormatException($"No environment '{name}' found. {advice}{Unreadable}");
    }

    private RequestPart? Find(string name, string[] environments)
    {
        var environment = environments
            .LastOrDefault(one => _entries.Exists(entry => entry.Environment == one && entry.Find(name) is not null));
        var entry = _entries
            .Where(entry => (entry.Environment == environment || entry.Environment == Shared) && entry.Find(name) is not null)
            .OrderBy(entry => Files.Contains(entry.File)).ThenBy(entry => entry.Environment != Shared).LastOrDefault();
        if (entry?.Find(name) is not { } value)
        {
            return null;
        }

        if (value.ValueKind is JsonValueKind.Object or JsonValueKind.Array or JsonValueKind.Null)
        {
            throw new FormatException(
                $"'{name}' in {entry.File} isn't a text or a number, and Orca reads no secret stores. Pass it with --param {name}=VALUE.");
        }

        return new(PartKind.Text, RequestValues.ReadText(value)!) { Secret = entry.IsPrivate ? name : null };
    }

    private void Read(string file, Func<JsonElement, IEnumerable<JsonProperty>> getEnvironments)
    {
        try
        {
            var options = new JsonDocumentOptions { AllowTrailingCommas = true, CommentHandling = JsonCommentHandling.Skip };
            foreach (var environment in getEnvironments(JsonElement.Parse(RequestFiles.ReadText(file), options)))
            {
                _names.Add(environment.Name);
                _ = environment.Value.EnumerateObject();
                CheckEscapes(environment.Value);
                _entries.Add(new(environment.Name, environment.Value, Path.GetFileName(file)));
            }
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            var place = e is JsonException { LineNumber: { } line } ? $" in line {line + 1}" : "";
            throw new FormatException($$"""{{file}} isn't valid{{place}}. Write environments as { "staging": { "name": "value" } }.""");
        }
    }

    // Reading a text finds its invalid escapes.
    private static void CheckEscapes(JsonElement value)
    {
        _ = value.ToString();
        if (value.ValueKind == JsonValueKind.Object)
        {
            value.EnumerateObject().Select(member => (member.Name, member.Value)).ToList().ForEach(member => CheckEscapes(member.Value));
        }
        else if (value.ValueKind == JsonValueKind.Array)
        {
            value.EnumerateArray().ToList().ForEach(CheckEscapes);
        }
    }

    /// <summary>The variables of one environment in one file.</summary>
    private sealed record Entry(string Environment, JsonElement Variables, string File)
    {
        public bool IsPrivate => Array.IndexOf(Files, File) > 0;

        /// <summary>Finds a variable by its whole name, or else by the path that the name is for Rider.</summary>
        public JsonElement? Find(string name) => Step(Variables, new(name, 0))
            ?? (name.StartsWith('$') ? null : EarlierRequests.ReadPath(name)?.Aggregate((JsonElement?)Variables, Step));

        private static JsonElement? Step(JsonElement? parent, JsonStep step) => (parent, step.Name) switch
        {
            ({ ValueKind: JsonValueKind.Object } members, { } name) =>
                members.EnumerateObject().Where(member => member.Name == name)
                    .Select(member => (JsonElement?)member.Value).LastOrDefault(),
            ({ ValueKind: JsonValueKind.Array } items, null) when step.Index < items.GetArrayLength() => items[step.Index],
            _ => null,
        };
    }
}
