using System.Text.Json;
using Orca.Results;

namespace Orca.Hosting.Services;

/// <summary>The profile of launchSettings.json that <c>dotnet run</c> uses: the first one that starts the project.</summary>
/// <param name="Variables">Its environment variables.</param>
/// <param name="Arguments">Its arguments, quoted.</param>
internal sealed record LaunchProfile(IReadOnlyDictionary<string, string> Variables, string Arguments)
{
    public static readonly LaunchProfile None = new(new Dictionary<string, string>(), "");

    private static readonly JsonDocumentOptions Lenient = new() { CommentHandling = JsonCommentHandling.Skip, AllowTrailingCommas = true };

    public static Outcome<LaunchProfile> Read(ServiceProject project)
    {
        string[] places = ["Properties/launchSettings.json", "My Project/launchSettings.json", $"{project.Name}.run.json"];
        var file = places.Select(place => Path.GetFullPath(place, project.Folder)).FirstOrDefault(File.Exists);
        if (file is null || !project.IsSource)
        {
            return None;
        }

        try
        {
            return Parse(File.ReadAllText(file));
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            // Without its profile, the service would run as Production, maybe with that database.
            return new Problem($"{file} isn't valid JSON: {e.Message}") { Advice = "Fix it, because it sets the service's environment." };
        }
    }

    private static LaunchProfile Parse(string json)
    {
        foreach (var profile in Members(JsonElement.Parse(json, Lenient).Member("profiles")))
        {
            if (profile.Value.Member("commandName").ToString() != "Project")
            {
                continue;
            }

            Dictionary<string, string> variables = new() { ["DOTNET_LAUNCH_PROFILE"] = profile.Name };
            foreach (var variable in Members(profile.Value.Member("environmentVariables")))
            {
                variables[variable.Name] = Environment.ExpandEnvironmentVariables(variable.Value.ToString());
            }

            return new(variables, profile.Value.Member("commandLineArgs").ToString());
        }

        return None;
    }

    private static JsonProperty[] Members(JsonElement json) => json.ValueKind == JsonValueKind.Object ? [.. json.EnumerateObject()] : [];
}
