using System.IO.Enumeration;
using Microsoft.Extensions.Configuration.UserSecrets;

namespace Orca.Hosting.Services;

/// <summary>Keeps <c>--prepare</c> and <c>--seed</c> from changing another database for the baseline than for the working tree.</summary>
/// <remarks>It compares the files that each side has on disk when its command runs, so what git knows of them doesn't matter.</remarks>
internal static class DatabaseGuard
{
    private static readonly ILookup<string, string> None = DatabaseSettings.Read("");

    /// <summary>Returns a problem if the sides could use different databases.</summary>
    public static Problem? Check(Checkout baseline, Checkout candidate, ServiceSettings service)
    {
        if (service is not { HasCommand: true, BaselineSettings: not SettingsChoice.Keep })
        {
            return null;
        }

        var command = service.Prepare is null ? "--seed" : "--prepare";
        var advice = "Set it for both builds with --service-env, or add '--baseline-settings keep' to compare the settings too.";
        try
        {
            return FindDifference(Read(baseline, candidate), Read(candidate, baseline), service.Variables.Keys) is { } setting
                ? new($"The baseline has another value for {setting}, so {command} could change another database.") { Advice = advice }
                : null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return new($"Orca can't read a settings file: {e.Message}") { Advice = "Fix that, or add '--baseline-settings keep'." };
        }
    }

    private static string? FindDifference(
        Dictionary<string, ILookup<string, string>> before,
        Dictionary<string, ILookup<string, string>> after,
        IEnumerable<string> variables)
    {
        var replaced = variables.Select(DatabaseSettings.Normalize).ToHashSet(StringComparer.OrdinalIgnoreCase);
        var chosen = DatabaseSettings.Choose(before.Values.Concat(after.Values));
        var differences =
            from file in before.Keys.Union(after.Keys).Order(StringComparer.Ordinal)
            let old = before.GetValueOrDefault(file, None)
            let now = after.GetValueOrDefault(file, None)
            from key in old.Concat(now).Select(setting => setting.Key)
            where chosen.Contains(key) && !old[key].SequenceEqual(now[key]) && !replaced.Contains(key) && Matters(key)
            select $"{key} in {file}";
        return differences.FirstOrDefault();

        // Only the new build needs a setting that the baseline lacks. One that has only moved has one value everywhere.
        bool Matters(string key)
        {
            var (old, now) = (ListValues(before, key), ListValues(after, key));
            return old.Count > 0 && !(old.Count == 1 && old.SetEquals(now));
        }
    }

    // A variable can have a prefix, and a key in XML is only the last part of a name.
    private static HashSet<string> ListValues(Dictionary<string, ILookup<string, string>> files, string key) =>
    [
        .. from file in files.Values
           from setting in file
           where setting.Key.EndsWith(key, StringComparison.OrdinalIgnoreCase)
               || key.EndsWith(setting.Key, StringComparison.OrdinalIgnoreCase)
           from value in setting
           select value,
    ];

    private static Dictionary<string, ILookup<string, string>> Read(Checkout side, Checkout other)
    {
        var kinds = new SettingsFiles(prepares: true);
        var files = new FileSystemEnumerable<string>(
            side.Root,
            (ref entry) => Path.GetRelativePath(side.Root, entry.ToFullPath()).Replace(Path.DirectorySeparatorChar, '/'),
            new() { RecurseSubdirectories = true, AttributesToSkip = 0 })
        {
            ShouldIncludePredicate = (ref entry) => !entry.IsDirectory,
            ShouldRecursePredicate = (ref entry) => !entry.Attributes.HasFlag(FileAttributes.ReparsePoint) && IsOfSide(entry.ToFullPath()),
        };
        var settings = files.Where(kinds.IsSettings).ToDictionary(file => file, file => ReadFile(Path.Combine(side.Root, file)));
        settings["the user secrets"] = ReadFile(FindUserSecrets(side.Project));
        return settings;

        // The output of a build has only copies. A repository inside is a submodule if both sides have it, and else another checkout.
        bool IsOfSide(string folder) => Path.GetFileName(folder) is not (".git" or "bin" or "obj" or "node_modules")
            && folder != other.Root
            && !Directory.EnumerateFiles(folder, "*.deps.json", new EnumerationOptions()).Any()
            && (!Path.Exists(Path.Combine(folder, ".git"))
                || Directory.Exists(Path.Combine(other.Root, Path.GetRelativePath(side.Root, folder))));
    }

    private static ILookup<string, string> ReadFile(string? path) =>
        path is not null && SettingsFiles.Resolve(path) is { } file ? DatabaseSettings.Read(File.ReadAllText(file)) : None;

    private static string? FindUserSecrets(string project)
    {
        List<string> files = [project];
        for (var folder = Path.GetDirectoryName(project); folder is not null; folder = Path.GetDirectoryName(folder))
        {
            files.Add(Path.Combine(folder, "Directory.Build.props"));
        }

        var id = files.Where(File.Exists).Select(file => BaselineSettings.FindSecretsId(File.ReadAllText(file)))
            .FirstOrDefault(found => found is not "");
        return id is null || id.IndexOfAny(Path.GetInvalidFileNameChars()) >= 0 ? null : PathHelper.GetSecretsPathFromSecretsId(id);
    }
}

/// <summary>One side of a comparison on disk.</summary>
/// <param name="Root">The top of its repository.</param>
/// <param name="Project">The full path of the service's project.</param>
internal sealed record Checkout(string Root, string Project);
