using Orca.Analysis.Comparing;
using Orca.Results.Text;

namespace Orca.Hosting.Services;

/// <summary>Builds a service from the working tree, and maybe its baseline, which stays reserved until this is disposed.</summary>
/// <param name="project">The service in the working tree.</param>
/// <param name="settings">What the user has set.</param>
/// <param name="clock">The clock of the cache.</param>
/// <param name="say">Shows a line of progress.</param>
internal sealed class ServiceBuilder(ServiceProject project, ServiceSettings settings, TimeProvider clock, Action<string> say) : IDisposable
{
    private const string SameDatabase = "Both builds will use the database that their settings name.";

    private readonly BaselineCache _cache = new(settings.BaselineCache, clock);
    private BaselineSlot? _slot;

    public Task<Outcome<ServiceBuild>> BuildAsync(CancellationToken ct) =>
        BuildAsync(project, project.Name, Environment.CurrentDirectory, ct);

    /// <summary>Builds both sides of a comparison with the folder of another checkout, or else with a git revision.</summary>
    public async Task<Outcome<ComparedBuilds>> BuildBothAsync(string against, string? test, CancellationToken ct)
    {
        try
        {
            var building = Directory.Exists(against)
                ? CompareWithFolderAsync(against, test, ct)
                : CompareWithRevisionAsync(against, test, ct);
            return await building.ConfigureAwait(false);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return new Problem($"Orca can't store the baseline: {e.Message}") { Advice = "Name another folder with --baseline-cache." };
        }
    }

    public void Dispose() => _slot?.Dispose();

    private async Task<Outcome<ComparedBuilds>> CompareWithFolderAsync(string folder, string? test, CancellationToken ct)
    {
        if (MirroredFile.Find(project.FullPath, folder) is not { } other || other.File == project.FullPath)
        {
            return new Problem($"The folder '{folder}' isn't another checkout with {Path.GetFileName(project.FullPath)}.")
            {
                Advice = "For a branch with the name of a folder, write refs/heads/ before it.",
            };
        }

        if (await BaselineSettings.CheckFolderAsync(project.FullPath, other.File, settings, ct).ConfigureAwait(false) is { } unshared)
        {
            return unshared;
        }

        say($"Comparing {project.Name} with the baseline {other.File}. {SameDatabase}");
        var title = $"{project.Name} in {folder}";
        var difference = await TreeReader.CompareFoldersAsync(project.FullPath, other.File, settings, test, ct).ConfigureAwait(false);
        return (await BuildAsync(ct).ConfigureAwait(false)).TryGet(out var candidate, out var problems)
            && (await BuildAsync(new(other.File), title, other.Folder, ct).ConfigureAwait(false)).TryGet(out var baseline, out problems)
                ? new ComparedBuilds(baseline, candidate, Changes: [], difference)
                : problems;
    }

    private async Task<Outcome<ComparedBuilds>> CompareWithRevisionAsync(string revision, string? test, CancellationToken ct)
    {
        if (!project.IsSource)
        {
            return new Problem($"Orca can't build '{revision}' from a built program or a script.")
            {
                Advice = "Give --service its project. Or start the baseline yourself, and give --against its URL.",
            };
        }

        if (!(await GitRepository.FindAsync(project.Folder, ct).ConfigureAwait(false)).TryGet(out var git, out var problems)
            || !(await git.ResolveAsync(revision, ct).ConfigureAwait(false)).TryGet(out var commit, out problems))
        {
            return problems;
        }

        var chosen = await BaselineSettings.ChooseAsync(git, commit.Id, project, settings, ct).ConfigureAwait(false);
        if (!chosen.TryGet(out var files, out problems) || !_cache.Take($"{project.FullPath}@{commit.Id}").TryGet(out _slot, out problems))
        {
            return problems;
        }

        if (!(await CheckOutAsync(git, commit, files, ct).ConfigureAwait(false)).TryGet(out var checkout, out problems))
        {
            return problems;
        }

        say($"Comparing the working tree with commit {commit}. {SameDatabase} {files.Note}".TrimEnd());
        var current = await GitRepository.FindAsync(Environment.CurrentDirectory, ct).ConfigureAwait(false);
        var here = current.TryGet(out var around, out _) && around.Root == git.Root ? around.Prefix : "";
        var changes = await git.ListChangesAsync(commit.Id, ct).ConfigureAwait(false);
        var difference = await TreeReader.CompareAsync(git, commit.Id, settings, test, ct).ConfigureAwait(false);
        difference = difference is null ? null : difference with { Settings = [.. difference.Settings.Except(files.Copied)] };
        Outcome<ServiceBuild> built;
        using (await _cache.LockBuildsAsync(ct).ConfigureAwait(false))
        {
            built = await BuildAsync(project, project.Name, Path.Combine(git.Root, here), ct).ConfigureAwait(false);
        }

        if (!built.TryGet(out var candidate, out problems))
        {
            return problems;
        }

        built = await BuildCommitAsync(git, commit, checkout, files, here, candidate.Program, ct).ConfigureAwait(false);
        return built.TryGet(out var baseline, out problems) ? new ComparedBuilds(baseline, candidate, changes, difference) : problems;
    }

    private async Task<Outcome<Checkout>> CheckOutAsync(
        GitRepository git, BaselineCommit commit, BaselineSettings files, CancellationToken ct)
    {
        // Docker Compose names a project after its folder.
        var cached = _slot!.Find(files.Hash);
        var folder = cached?.Checkout ?? Path.Combine(_slot.Clear(), Path.GetFileName(git.Root));
        if (cached is null && await new GitClone(git, folder).CheckOutAsync(commit.Id, ct).ConfigureAwait(false) is { } problem)
        {
            return problem;
        }

        var path = git.Prefix + Path.GetFileName(project.FullPath);
        var checkout = new Checkout(folder, Path.GetFullPath(path, folder));
        if (!File.Exists(checkout.Project))
        {
            return new Problem($"Commit {commit} has no {path}.") { Advice = "Compare with a revision that has the service at this path." };
        }

        files.CopyTo(folder);
        return DatabaseGuard.Check(checkout, new(git.Root, project.FullPath), settings) is { } other
            ? other with { Advice = $"{other.Advice} To give the baseline your settings, add '--baseline-settings copy'." }
            : checkout;
    }

    private async Task<Outcome<ServiceBuild>> BuildCommitAsync(
        GitRepository git,
        BaselineCommit commit,
        Checkout side,
        BaselineSettings files,
        string here,
        ServiceProgram candidate,
        CancellationToken ct)
    {
        var title = $"{project.Name} at {commit.ShortId}";
        var checkout = side.Root;
        var old = new ServiceProject(side.Project);
        var program = _slot!.Find(files.Hash)?.Program;
        say(program is null ? $"Building {title}" : $"{title} is already built.");
        var warning = await new GitClone(git, checkout).NameMissingFilesAsync(commit.ShortId, ct).ConfigureAwait(false);
        if (warning is not null)
        {
            say(warning);
        }

        if (program is null && !(await old.BuildAsync(title, project.Folder, ct).ConfigureAwait(false)).TryGet(out program, out var errors))
        {
            return errors;
        }

        // The next build of the working tree would overwrite an assembly that both share.
        if (warning is null && program.Assembly != candidate.Assembly)
        {
            _slot.Keep(checkout, program, files.Hash);
        }

        var folder = Directory.CreateDirectory(Path.Combine(checkout, here));
        return new ServiceBuild(title, program, folder.FullName) { Commit = commit, Warning = Phrases.Join(warning, files.Warning) };
    }

    private async Task<Outcome<ServiceBuild>> BuildAsync(ServiceProject service, string title, string prepareFolder, CancellationToken ct)
    {
        if (service.IsSource)
        {
            say($"Building {title}");
        }

        return (await service.BuildAsync(title, feedsFrom: null, ct).ConfigureAwait(false)).TryGet(out var program, out var problems)
            ? new ServiceBuild(title, program, prepareFolder)
            : problems;
    }
}

/// <summary>Both sides of a comparison. The changed lines are only known for a git revision.</summary>
internal sealed record ComparedBuilds(ServiceBuild Baseline, ServiceBuild Candidate, List<ChangedFile> Changes, TreeDifference? Difference);
