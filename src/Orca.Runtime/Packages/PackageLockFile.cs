using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;

namespace Orca.Packages;

/// <summary>The lock file of a plan, <c>orca.lock.json</c> next to <c>orca.json</c>. While it exists, the plan runs exactly these packages.</summary>
internal static class PackageLockFile
{
    public static string Beside(string planFile) => Path.ChangeExtension(planFile, ".lock.json");

    /// <summary>Reads a lock file; a problem if it's invalid or was edited.</summary>
    public static Outcome<PackageLock> Read(string file)
    {
        try
        {
            return PackageLockJson.Read(File.ReadAllText(file)).TryGet(out var pinned, out var problems)
                ? pinned
                : problems[0] with { Where = file, Advice = problems[0].Advice is null ? null : "Delete the file, and lock again." };
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return new Problem($"The lock file {file} could not be read: {e.Message}");
        }
    }

    /// <summary>Writes a lock file whole or not at all; the problem where it could not.</summary>
    /// <returns>A problem, or null.</returns>
    public static Problem? Write(string file, PackageLock pinned)
    {
        var beside = file + ".new";
        try
        {
            File.WriteAllText(beside, PackageLockJson.WriteIndented(pinned));
            File.Move(beside, file, overwrite: true);
            return null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return new Problem($"Writing the lock file {file} failed: {e.Message}");
        }
    }
}

/// <summary>Writes and reads locks as JSON.</summary>
internal static class PackageLockJson
{
    // A lock without a version has the first one.
    private const int FormatVersion = 1;

    private static readonly PackageLockContext Indented = new(new JsonSerializerOptions(PackageLockContext.Default.Options) { WriteIndented = true, NewLine = "\n" });

    public static string Write(PackageLock pinned) => JsonSerializer.Serialize(pinned, PackageLockContext.Default.PackageLock);

    /// <summary>Writes a lock with line breaks, for a file under version control.</summary>
    public static string WriteIndented(PackageLock pinned)
    {
        var json = JsonSerializer.SerializeToNode(pinned, PackageLockContext.Default.PackageLock)!.AsObject();
        json.Insert(0, "version", FormatVersion);
        return json.ToJsonString(Indented.Options) + "\n";
    }

    /// <summary>Reads a lock; a problem if it's invalid or its hash doesn't match.</summary>
    public static Outcome<PackageLock> Read(string json)
    {
        try
        {
            if ((JsonNode.Parse(json) as JsonObject)?["version"]?.GetValue<int>() is { } version and not FormatVersion)
            {
                return new Problem($"The package lock has format {version}, but this Orca reads format {FormatVersion}: update Orca.");
            }

            if (JsonSerializer.Deserialize(json, PackageLockContext.Default.PackageLock) is not { } pinned)
            {
                return new Problem("The package lock is not valid: it is null.") { Advice = "Have the leader resolve the package again." };
            }

            return LockRules.Check(pinned) is { IsEmpty: false } problems ? problems : pinned;
        }
        catch (Exception e) when (e is JsonException or NotSupportedException or ArgumentException or InvalidOperationException or FormatException)
        {
            return new Problem($"The package lock is not valid: {e.Message}") { Advice = "Have the leader resolve the package again." };
        }
    }
}

/// <summary>How a lock is written as JSON.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    AllowDuplicateProperties = false,
    MaxDepth = 16)]
[JsonSerializable(typeof(PackageLock))]
internal sealed partial class PackageLockContext : JsonSerializerContext;
