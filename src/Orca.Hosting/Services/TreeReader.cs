using System.Text.RegularExpressions;
using Orca.Analysis.Comparing;

namespace Orca.Hosting.Services;

/// <summary>Sorts the files in which a working tree differs from its baseline. Each method returns null if git can't tell.</summary>
/// <remarks>A tracked file is code unless it is known to be something else, so that no change passes for the same code.</remarks>
internal static partial class TreeReader
{
    private static readonly string[] Databases = ["*.db", "*.db3", "*.sqlite", "*.sqlite3", "*.mdf"];
    private static readonly string[] Outputs = ["--exclude=bin", "--exclude=obj", "--exclude=node_modules", "--exclude=.*/"];
    private static readonly string[] ListLines = ["grep", "-h", "--no-color", "--no-line-number", "--no-column", "-e", "target"];

    /// <summary>Compares with a commit. The test, which both sides share, doesn't count.</summary>
    public static async Task<TreeDifference?> CompareAsync(
        GitRepository git, string commit, ServiceSettings? service, string? test, CancellationToken ct)
    {
        // Unlike --name-only, this reads the files whose time has changed.
        if (await git.ReadAsync(["diff-index", "-z", "--numstat", commit, "--"], ct).ConfigureAwait(false) is not { } counts)
        {
            return null;
        }

        var added = await git.ListAsync(["ls-files", "-z", "--others", "--exclude-standard"], ct).ConfigureAwait(false);
        var databases = await git.ListAsync(["ls-files", "-z", "--others", .. Outputs, "--", .. Databases], ct).ConfigureAwait(false);
        var names = new SettingsFiles(prepares: false);
        var changed = counts.Split('\0', StringSplitOptions.RemoveEmptyEntries).Select(line => line.Split('\t', 3)[^1])
            .Concat(added.Where(path => Source().IsMatch(path) || names.IsSettings(path)))
            .Where(path => !NoCode().IsMatch(path) && Path.GetFullPath(path, git.Root) != test).ToList();
        var settings = changed.FindAll(names.IsSettings);
        var accepted = await git.ReadAsync([.. ListLines, commit, "--", "*.accepted.txt"], ct).ConfigureAwait(false);
        return new([.. changed.Except(settings)], settings, databases)
        {
            IsPrepared = service?.Prepare is not null,
            IsSeeded = service?.Seed is not null,
            Merged = new(commit[..7], $"{accepted}".Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)),
            Seeds = changed.FindAll(path => Names($"{service?.Prepare} {service?.Seed}", path)),
        };
    }

    /// <summary>Compares two checkouts, each given by the same file in it.</summary>
    public static async Task<TreeDifference?> CompareFoldersAsync(
        string file, string mirrored, ServiceSettings? service, string? test, CancellationToken ct)
    {
        // Git doesn't know what a built program was built from.
        if (service is not null && ServiceProject.Find(service.Path).TryGet(out var project, out _) && !project.IsSource)
        {
            return null;
        }

        var here = await GitRepository.FindAsync(Path.GetDirectoryName(file)!, ct).ConfigureAwait(false);
        var there = await GitRepository.FindAsync(Path.GetDirectoryName(mirrored)!, ct).ConfigureAwait(false);
        if (!here.TryGet(out var own, out _) || !there.TryGet(out var other, out _) || own.Prefix != other.Prefix
            || await other.ReadAsync(["rev-parse", "--verify", "HEAD"], ct).ConfigureAwait(false) is not { } commit)
        {
            return null;
        }

        var ours = await CompareAsync(own, commit, service, test, ct).ConfigureAwait(false);
        var theirs = await CompareAsync(other, commit, service, test: null, ct).ConfigureAwait(false);
        return ours is null || theirs is null
            ? null
            : ours with { Code = [.. ours.Code.Union(theirs.Code)], Settings = [.. ours.Settings.Union(theirs.Settings)] };
    }

    // A command can run in a folder below the root. An absolute path is the same file for both sides, and matches no path of git.
    public static bool Names(string command, string path) => command.Replace('\\', '/').Split(' ', '"', '\'', '<', '=', '@', ';')
        .Any(word => $"/{path}".EndsWith($"/{word.Split("./")[^1]}", StringComparison.Ordinal));

    [GeneratedRegex(@"\.(cs|fs|vb|razor|cshtml|resx|sql|proto|dll|\w*proj|props|targets)$|(^|/)global\.json$")]
    private static partial Regex Source();

    [GeneratedRegex(
        @"\.(md|http|rest|accepted\.txt|gitignore|(db3?|sqlite3?)(-wal|-shm)?)$|(^|/)(bin|obj)/(Debug/|Release/|[^/]*\.nuget\.)")]
    private static partial Regex NoCode();
}
