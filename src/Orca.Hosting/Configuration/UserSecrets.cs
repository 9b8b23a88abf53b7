using System.Reflection;
using System.Xml;
using System.Xml.Linq;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Configuration.UserSecrets;

namespace Orca.Hosting.Configuration;

/// <summary>Reads <c>Orca:Secrets</c> from what <c>dotnet user-secrets</c> keeps for a test on this machine.</summary>
internal static class UserSecrets
{
    /// <summary>Reads those of this program. Orca.Sdk writes their ID into runtimeconfig.json, other SDKs into an attribute.</summary>
    public static Dictionary<string, string> OfProgram(TextWriter warnings) => Read(
        () => AppContext.GetData("Orca.UserSecretsId") as string
            ?? Assembly.GetEntryAssembly()?.GetCustomAttribute<UserSecretsIdAttribute>()?.UserSecretsId,
        warnings);

    /// <summary>Reads those whose ID is in a project file, or in a Directory.Build.props above it.</summary>
    public static Dictionary<string, string> OfProject(string project, TextWriter warnings) => Read(
        () => ListBuildFiles(project).Where(File.Exists).SelectMany(file => XDocument.Load(file).Descendants())
            .FirstOrDefault(element => element.Name.LocalName == "UserSecretsId")?.Value,
        warnings);

    /// <summary>Adds the secrets that the environment doesn't set.</summary>
    public static void AddTo(OrcaOptions options, Dictionary<string, string> secrets)
    {
        foreach (var (name, value) in secrets)
        {
            options.Secrets.TryAdd(name, value);
        }
    }

    private static IEnumerable<string> ListBuildFiles(string project)
    {
        yield return project;
        for (var folder = Path.GetDirectoryName(project); folder is not null; folder = Path.GetDirectoryName(folder))
        {
            yield return Path.Combine(folder, "Directory.Build.props");
        }
    }

    private static Dictionary<string, string> Read(Func<string?> findId, TextWriter warnings)
    {
        if (FindFile(findId) is not { } file || !File.Exists(file))
        {
            return [];
        }

        try
        {
            using var json = File.OpenRead(file);
            return new ConfigurationBuilder().AddJsonStream(json).Build().GetSection($"{OrcaOptions.Section}:{nameof(OrcaOptions.Secrets)}")
                .GetChildren().Where(secret => secret.Value is not null)
                .ToDictionary(secret => secret.Key, secret => secret.Value!, StringComparer.OrdinalIgnoreCase);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or FormatException or System.Text.Json.JsonException)
        {
            // The test may need none of them. The parser's message can quote a secret.
            warnings.WriteLine($"Warning: Orca ignores your user secrets, because it can't read '{file}' as JSON. Correct that file.");
            return [];
        }
    }

    private static string? FindFile(Func<string?> findId)
    {
        try
        {
            return findId()?.Trim() is { Length: > 0 } id ? PathHelper.GetSecretsPathFromSecretsId(id) : null;
        }
        catch (Exception e) when (e is InvalidOperationException or XmlException or IOException or UnauthorizedAccessException)
        {
            // Without a valid ID or a home folder, there are no user secrets.
            return null;
        }
    }
}
