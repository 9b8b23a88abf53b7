using System.Text.RegularExpressions;

namespace Orca.Hosting.Services;

/// <summary>Finds the settings files in which a working tree differs from a commit. Any of them can name a database.</summary>
/// <remarks>It compares contents, because 'git status' hides the files that are marked with skip-worktree or assume-unchanged.</remarks>
/// <param name="prepares">Whether a command prepares the service. It can also read launch profiles and Compose files.</param>
internal sealed partial class SettingsFiles(bool prepares)
{
    private const string Submodule = "160000";
    private const string Link = "120000";

    // Windows limits the length of a command.
    private const int FilesPerCommand = 100;

    public async Task<List<SettingsChange>> ListChangesAsync(GitRepository git, string commit, CancellationToken ct)
    {
        var baseline = await ListTreeAsync(git, commit, ct).ConfigureAwait(false);
        var head = await ListTreeAsync(git, "HEAD", ct).ConfigureAwait(false);

        // With --directory, git doesn't search the folders that it ignores, such as those of builds.
        var ignored = await git.ListAsync(["ls-files", "-z", "--others", "--ignored", "--exclude-standard", "--directory"], ct)
            .ConfigureAwait(false);
        List<SettingsChange> changes = [.. ignored.Where(path => IsSettings(path) && Exists(git, path)).Select(Ignored)];
        var paths = await ListPathsAsync(git, baseline.Keys, ct).ConfigureAwait(false);
        var hashes = await HashAsync(git, paths, ct).ConfigureAwait(false);
        foreach (var path in paths.Except(ignored))
        {
            var file = new WorkingFile(git, path, hashes.GetValueOrDefault(path));
            if (!await file.MatchesAsync(baseline.GetValueOrDefault(path), ct).ConfigureAwait(false))
            {
                var isCommitted = await file.MatchesAsync(head.GetValueOrDefault(path), ct).ConfigureAwait(false);
                var isOnBranch = head.GetValueOrDefault(path) != baseline.GetValueOrDefault(path);
                changes.Add(new(path, isCommitted ? SettingsState.Committed : SettingsState.Uncommitted, isOnBranch));
            }
        }

        foreach (var (path, pinned) in ListSubmodules(git, baseline))
        {
            var inner = await ListChangesAsync(new(Path.Combine(git.Root, path), ""), pinned.Id, ct).ConfigureAwait(false);
            changes.AddRange(inner.Select(change => change with { Path = $"{path}/{change.Path}" }));
        }

        return [.. changes.OrderBy(change => change.Path, StringComparer.Ordinal)];

        static SettingsChange Ignored(string path) => new(path, SettingsState.Ignored, IsOnBranch: false);
    }

    /// <summary>Returns the file that a path names, also through links, or null if there is none.</summary>
    public static string? Resolve(string path)
    {
        var file = new FileInfo(path);
        var target = file.LinkTarget is null ? file : file.ResolveLinkTarget(returnFinalTarget: true)!;
        return target.Exists ? target.FullName : null;
    }

    private static string ToGitPath(string path) => path.Replace(Path.DirectorySeparatorChar, '/');

    private static IEnumerable<KeyValuePair<string, TreeEntry>> ListSubmodules(GitRepository git, Dictionary<string, TreeEntry> tree) =>
        tree.Where(one => one.Value.Mode == Submodule && Path.Exists($"{git.Root}/{one.Key}/.git"));

    private static bool Exists(GitRepository git, string path) => Resolve(Path.Combine(git.Root, path)) is not null;

    private static async Task<Dictionary<string, TreeEntry>> ListTreeAsync(GitRepository git, string commit, CancellationToken ct)
    {
        var lines = await git.ListAsync(["ls-tree", "-r", "-z", "--full-tree", commit], ct).ConfigureAwait(false);
        return lines.Select(line => line.Split([' ', '\t'], 4)).DistinctBy(words => words[3])
            .ToDictionary(words => words[3], words => new TreeEntry(words[0], words[2]));
    }

    private static async Task<Dictionary<string, string>> HashAsync(GitRepository git, List<string> paths, CancellationToken ct)
    {
        List<(string Path, string Hash)> hashes = [];
        foreach (var some in paths.Where(path => Exists(git, path)).Chunk(FilesPerCommand))
        {
            var lines = await git.ReadAsync(["hash-object", "--", .. some], ct).ConfigureAwait(false);
            hashes.AddRange(some.Zip($"{lines}".Split('\n')));
        }

        return hashes.ToDictionary();
    }

    private async Task<List<string>> ListPathsAsync(GitRepository git, IEnumerable<string> ofBaseline, CancellationToken ct)
    {
        // Each line begins with a letter and a space. A sparse checkout lacks the files with S, but hasn't deleted them.
        var lines = await git.ListAsync(["ls-files", "-z", "-t", "--cached", "--others", "--exclude-standard"], ct).ConfigureAwait(false);
        var absent = lines.Where(line => line[0] == 'S' && !Exists(git, line[2..])).Select(line => line[2..]);
        var all = lines.Select(line => line[2..]).Union(ofBaseline).Except(absent).ToList();
        var settings = all.FindAll(IsSettings);

        // The target of a link can have any name.
        var targets = settings.Select(path => Resolve(Path.Combine(git.Root, path))).OfType<string>();
        return [.. settings.Union(targets.Select(target => Path.GetRelativePath(git.Root, target)).Select(ToGitPath).Intersect(all))];
    }

    public bool IsSettings(string path) =>
        (OfAService().IsMatch(path) || (prepares && OfACommand().IsMatch(path))) && !Unused().IsMatch(path);

    [GeneratedRegex(
        @"(^|/)((appsettings|connectionstrings|secrets)[^/]*\.(json|ya?ml|xml|ini|config)|[^/]+\.settings(\.[^/]+)?\.json"
        + @"|app\.config|[^/]*\.env|\.env\.[^/]+)$",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex OfAService();

    [GeneratedRegex(@"(^|/)(launchSettings\.json|[^/]+\.run\.json|(docker-)?compose(\.[^/]+)?\.ya?ml)$")]
    private static partial Regex OfACommand();

    [GeneratedRegex(@"(^|/)(bin|obj|node_modules)/|\.(example|sample|template|swp)$")]
    private static partial Regex Unused();

    private sealed record TreeEntry(string Mode, string Id);

    private sealed record WorkingFile(GitRepository Git, string Name, string? Hash)
    {
        public async Task<bool> MatchesAsync(TreeEntry? entry, CancellationToken ct)
        {
            var file = new FileInfo(Path.Combine(Git.Root, Name));
            if (entry is null || !file.Exists)
            {
                return entry is null && !file.Exists;
            }

            if (entry.Id == Hash)
            {
                return true;
            }

            // The hash also differs for a link, and for a file that was committed before git began to convert its line ends.
            var text = file.LinkTarget ?? await File.ReadAllTextAsync(file.FullName, ct).ConfigureAwait(false);
            return text.TrimEnd('\n') == await Git.ReadAsync(["cat-file", "blob", entry.Id], ct).ConfigureAwait(false);
        }
    }
}

/// <summary>A settings file that the working tree has added, changed, or deleted.</summary>
/// <param name="Path">Its path from the top of the repository.</param>
/// <param name="State">What git knows of that change.</param>
/// <param name="IsOnBranch">Whether a commit has changed the file, whatever has happened to it since.</param>
internal sealed record SettingsChange(string Path, SettingsState State, bool IsOnBranch);

internal enum SettingsState
{
    Committed,
    Uncommitted,
    Ignored,
}
