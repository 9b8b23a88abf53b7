using System.ComponentModel;
using System.Text;
using Orca.Analysis.Comparing;
using Orca.Runs.Workers.Child;

namespace Orca.Hosting.Services;

/// <summary>Reads the user's git repository. It only runs commands that leave the working tree, the index, and all refs alone.</summary>
/// <param name="Root">The top folder of the working tree.</param>
/// <param name="Prefix">The path from there to the folder in which it was found.</param>
internal sealed record GitRepository(string Root, string Prefix)
{
    /// <summary>Removes what git sets for a hook. With these variables, a command in a clone would write to the user's index.</summary>
    public static readonly IReadOnlyDictionary<string, string?> Variables = new Dictionary<string, string?>
    {
        ["GIT_DIR"] = null,
        ["GIT_COMMON_DIR"] = null,
        ["GIT_WORK_TREE"] = null,
        ["GIT_INDEX_FILE"] = null,
    };

    private const string Unshallow = "Run 'git fetch --unshallow origin \"+refs/heads/*:refs/remotes/origin/*\"'. "
        + "In GitHub Actions, give actions/checkout 'fetch-depth: 0'. In Azure Pipelines, give the checkout step 'fetchDepth: 0'.";

    private static readonly string[] Sources = ["*.cs", "*.fs", "*.vb", "*.razor", "*.cshtml"];

    public static async Task<Outcome<GitRepository>> FindAsync(string folder, CancellationToken ct)
    {
        const string OtherWay = "give --against the folder of another checkout, or a URL.";
        try
        {
            var found = await RunAsync(folder, ["rev-parse", "--show-toplevel", "--show-prefix"], ct).ConfigureAwait(false);
            if (!found.TryGet(out var text, out var problems))
            {
                return new Problem($"Comparing with a revision needs a git repository in {folder}. {problems[0].What}")
                {
                    Advice = $"Without one, {OtherWay}",
                };
            }

            var lines = text.Split('\n');
            return new GitRepository(Path.GetFullPath(lines[0]), lines[1]);
        }
        catch (Win32Exception)
        {
            return new Problem("Comparing with a revision needs git, which isn't on the PATH.") { Advice = $"Install it, or {OtherWay}" };
        }
    }

    /// <summary>Finds the commit to compare with. For a branch, that is its merge base with HEAD.</summary>
    public async Task<Outcome<BaselineCommit>> ResolveAsync(string revision, CancellationToken ct)
    {
        var isShallow = await ReadAsync(["rev-parse", "--is-shallow-repository"], ct).ConfigureAwait(false) == "true";

        // A clone for CI has other branches only as those of its remote.
        foreach (var name in new[] { revision, $"origin/{revision}" })
        {
            if (await FindCommitAsync(name, ct).ConfigureAwait(false) is not { } commit)
            {
                continue;
            }

            var reference = await ReadAsync(["rev-parse", "--verify", "--symbolic-full-name", name], ct).ConfigureAwait(false);
            if (name == "HEAD" || reference?.Split('/') is not ["refs", "heads" or "remotes", ..])
            {
                // Git prefers a tag to a branch of the same name.
                var ofBranch = await FindCommitAsync($"refs/heads/{name}", ct).ConfigureAwait(false);
                var hidesBranch = ofBranch is not null && ofBranch != commit;
                return new BaselineCommit(commit, hidesBranch ? $"the tag {name}, not the branch heads/{name}" : name);
            }

            var upstream = await FindUpstreamAsync(reference, ct).ConfigureAwait(false);
            if (await ReadAsync(["merge-base", "HEAD", commit, upstream ?? commit], ct).ConfigureAwait(false) is { } mergeBase)
            {
                var isLocal = await ReadAsync(["merge-base", "--is-ancestor", mergeBase, commit], ct).ConfigureAwait(false) is not null;
                var branch = isLocal ? name : $"the remote's {name}";
                return new BaselineCommit(mergeBase, mergeBase == commit ? name : $"the merge base with {branch}");
            }

            return isShallow
                ? new Problem($"This shallow clone lacks the commit at which HEAD branched from '{name}'.") { Advice = Unshallow }
                : new Problem($"HEAD and '{name}' have no commit in common.") { Advice = "Give --against a commit's ID." };
        }

        return isShallow
            ? new Problem($"This shallow clone has no revision '{revision}'.") { Advice = Unshallow }
            : new Problem($"'--against {revision}' is neither a URL, a folder, nor a revision in {Root}.")
            {
                Advice = "Check its spelling, or run 'git fetch'.",
            };
    }

    /// <summary>Lists the source files in which the working tree differs from a commit, except migrations, which no request runs.</summary>
    public async Task<List<ChangedFile>> ListChangesAsync(string commit, CancellationToken ct)
    {
        // Unlike 'git diff', this never refreshes the index, and no setting changes its format.
        string[] diff = ["diff-index", "--patch", "--unified=1", "--find-renames", "--ignore-all-space", commit, "--", .. Sources];
        var patch = await ReadAsync(["-c", "core.quotePath=false", .. diff], ct).ConfigureAwait(false);
        var added = await ListAsync(["ls-files", "-z", "--others", "--exclude-standard", "--", .. Sources], ct).ConfigureAwait(false);
        var files = ChangedFile.ReadPatch(patch ?? "").Concat(added.Select(path => new ChangedFile(path, Lines: null)))
            .Where(file => !TreeDifference.IsMigration(file.Path));
        return [.. files.Select(file => file with { Path = Path.Combine(Root, file.Path) })];
    }

    private static async Task<Outcome<string>> RunAsync(string folder, string[] arguments, CancellationToken ct)
    {
        var start = new GuardedCommand("git", arguments, folder) { Variables = Variables }.ToStartInfo();
        start.StandardOutputEncoding = Encoding.UTF8;
        var git = await ProcessOutput.ReadAsync(start, ct).ConfigureAwait(false);
        return git.ExitCode == 0 ? git.Text : new Problem($"Git says: {git.Errors.Trim().TrimEnd('.')}.");
    }

    private async Task<string?> FindCommitAsync(string name, CancellationToken ct)
    {
        // No revision begins like an option. In one such as ':/fix', a suffix would become part of the pattern.
        var id = name is ['-' or '^', ..] ? null : await ReadAsync(["rev-parse", "--verify", name], ct).ConfigureAwait(false);
        return id is null ? null : await ReadAsync(["rev-parse", "--verify", $"{id}^{{commit}}"], ct).ConfigureAwait(false);
    }

    // 'git fetch' moves only the remote's branch, so HEAD can have branched off at a commit that the local one lacks.
    private async Task<string?> FindUpstreamAsync(string reference, CancellationToken ct)
    {
        if (reference.Split('/', 3) is not [_, "heads", var branch])
        {
            return null;
        }

        var remote = await ReadAsync(["config", $"branch.{branch}.remote"], ct).ConfigureAwait(false) ?? "origin";
        return await FindCommitAsync($"refs/remotes/{remote}/{branch}", ct).ConfigureAwait(false);
    }

    /// <summary>Returns the output of a command, or null if it fails.</summary>
    public async Task<string?> ReadAsync(string[] arguments, CancellationToken ct) =>
        (await RunAsync(Root, arguments, ct).ConfigureAwait(false)).TryGet(out var text, out _) ? text.TrimEnd('\n') : null;

    public async Task<string[]> ListAsync(string[] arguments, CancellationToken ct) =>
        (await ReadAsync(arguments, ct).ConfigureAwait(false))?.Split('\0', StringSplitOptions.RemoveEmptyEntries) ?? [];
}

/// <summary>The commit of a baseline.</summary>
/// <param name="Id">Its full ID.</param>
/// <param name="Origin">How it was chosen, such as <c>the merge base with main</c>.</param>
internal sealed record BaselineCommit(string Id, string Origin)
{
    public string ShortId => Id[..7];

    public override string ToString() => Id.StartsWith(Origin, StringComparison.Ordinal) ? ShortId : $"{ShortId} ({Origin})";
}
