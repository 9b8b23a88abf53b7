using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;

namespace Orca.Hosting.Services;

/// <summary>The settings that a baseline gets from the working tree. Without them, it could use, and reset, another database.</summary>
internal sealed partial class BaselineSettings
{
    private const int MostNamed = 5;
    private const string ToKeep = "'--baseline-settings keep' to compare the settings too.";

    // By path, with null for a file to delete.
    private readonly SortedDictionary<string, byte[]?> _files = new(StringComparer.Ordinal);

    /// <summary>Gets a sentence that names the files in which the sides differ, or null.</summary>
    public string? Note { get; private init; }

    /// <summary>Gets a hash of the files. A build has copies of them, so only a checkout with the same hash can be used again.</summary>
    public string Hash => HashOf(Encoding.UTF8.GetBytes(string.Join('\0', _files.Select(file => $"{file.Key} {HashOf(file.Value)}"))))!;

    /// <summary>Gets a warning that names the committed changes which the copies hide, or null.</summary>
    public string? Warning { get; private init; }

    /// <summary>Gets the paths of the files that the baseline gets.</summary>
    public IEnumerable<string> Copied => _files.Keys;

    /// <summary>Chooses the files for a commit. Returns a problem if the user must decide.</summary>
    public static async Task<Outcome<BaselineSettings>> ChooseAsync(
        GitRepository git, string commit, ServiceProject project, ServiceSettings service, CancellationToken ct)
    {
        var changes = await new SettingsFiles(service.HasCommand).ListChangesAsync(git, commit, ct).ConfigureAwait(false);
        var secrets = await FindOtherSecretsAsync(git, commit, project, ct).ConfigureAwait(false);
        changes.AddRange(secrets is null ? [] : [secrets.Change]);
        if (service.BaselineSettings is null && changes.FindAll(change => change.State == SettingsState.Uncommitted) is [_, ..] edits)
        {
            return Reject(edits, $"Add '--baseline-settings uncommitted' to use those files for both builds, or {ToKeep}");
        }

        var copied = changes.Where(change => IsCopied(change, service.BaselineSettings)).ToList();
        var kept = changes.Except(copied).ToList();
        var settings = new BaselineSettings
        {
            Note = kept is [] ? null : $"The builds differ in {Name(kept)}.",
            Warning = WarnOfCommitted(copied.FindAll(change => change.IsOnBranch)),
        };
        foreach (var change in copied)
        {
            settings._files[change.Path] = change == secrets?.Change ? secrets.Project : Read(Path.Combine(git.Root, change.Path));
        }

        return settings;
    }

    /// <summary>Checks that another checkout has the working tree's uncommitted settings and database. Orca copies nothing there.</summary>
    /// <param name="file">A file of the working tree.</param>
    /// <param name="mirrored">The same file in the other checkout.</param>
    /// <param name="service">What the user has set.</param>
    /// <param name="ct">Ends git.</param>
    public static async Task<Problem?> CheckFolderAsync(string file, string mirrored, ServiceSettings service, CancellationToken ct)
    {
        if (service.BaselineSettings is SettingsChoice.Copy or SettingsChoice.Uncommitted)
        {
            return new("Copying with --baseline-settings is for a git revision.") { Advice = "Copy the files into that folder yourself." };
        }

        var found = await GitRepository.FindAsync(Path.GetDirectoryName(file)!, ct).ConfigureAwait(false);
        if (service.BaselineSettings == SettingsChoice.Keep || !found.TryGet(out var git, out _))
        {
            return CheckDatabase(top: null);
        }

        try
        {
            var changes = await new SettingsFiles(service.HasCommand).ListChangesAsync(git, "HEAD", ct).ConfigureAwait(false);
            return changes.FindAll(IsLacking) is [_, ..] edits
                ? Reject(edits, $"Make the same changes in that checkout, or add {ToKeep}")
                : CheckDatabase(git.Root);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return new($"Orca can't read a settings file: {e.Message}") { Advice = $"Fix that, or add {ToKeep}" };
        }

        // Both sides reach up as far as their folders have the same names, and one further, but not out of the repository.
        Problem? CheckDatabase(string? top)
        {
            var (own, other) = (Directory.GetParent(file)!, Directory.GetParent(mirrored)!);
            while (own.FullName != top && own.Name == other.Name && own.Parent is not null && other.Parent is not null)
            {
                (own, other) = (own.Parent, other.Parent);
            }

            return DatabaseGuard.Check(new(other.FullName, mirrored), new(own.FullName, file), service);
        }

        bool IsLacking(SettingsChange change)
        {
            var own = Path.Combine(git.Root, change.Path);
            var other = Path.GetFullPath(Path.GetRelativePath(Path.Combine(git.Root, git.Prefix), own), Path.GetDirectoryName(mirrored)!);

            // An ignored file can differ, except in its database.
            return change.State == SettingsState.Ignored
                ? service.HasCommand && !File.Exists(other)
                : HashOf(Read(own)) != HashOf(Read(other));
        }
    }

    /// <summary>Returns the <c>UserSecretsId</c> in the text of a project, or an empty text.</summary>
    public static string FindSecretsId(string project) => SecretsId().Match(project).Value;

    public void CopyTo(string checkout)
    {
        foreach (var (path, contents) in _files)
        {
            // Writing through a link would change its target.
            var file = new FileInfo(Path.Combine(checkout, path));
            file.Directory!.Create();
            file.Delete();
            if (contents is not null)
            {
                File.WriteAllBytes(file.FullName, contents);
            }
        }
    }

    private static bool IsCopied(SettingsChange change, SettingsChoice? choice) =>
        change.State == SettingsState.Ignored
        || choice == SettingsChoice.Copy
        || (choice == SettingsChoice.Uncommitted && change.State == SettingsState.Uncommitted);

    private static string? WarnOfCommitted(List<SettingsChange> copied)
    {
        var advice = copied.Exists(change => change.State == SettingsState.Committed)
            ? "To copy only uncommitted files, use '--baseline-settings uncommitted'."
            : "To compare it, put your uncommitted settings into another file, or use --service-env.";
        return copied is [] ? null : $"Both builds used your {Name(copied)}, so the committed change there wasn't compared. {advice}";
    }

    // 'dotnet user-secrets init' edits the project. The baseline must get that ID, but none of the project's other changes.
    private static async Task<OtherSecrets?> FindOtherSecretsAsync(
        GitRepository git, string commit, ServiceProject project, CancellationToken ct)
    {
        var path = git.Prefix + Path.GetFileName(project.FullPath);
        var id = SecretsId().Match(await File.ReadAllTextAsync(project.FullPath, ct).ConfigureAwait(false)).Value;
        var old = await git.ReadAsync(["cat-file", "blob", $"{commit}:{path}"], ct).ConfigureAwait(false) ?? "";
        var end = old.LastIndexOf("</Project>", StringComparison.Ordinal);
        if (end < 0 || SecretsId().Match(old).Value == id)
        {
            return null;
        }

        var head = await git.ReadAsync(["cat-file", "blob", $"HEAD:{path}"], ct).ConfigureAwait(false) ?? "";
        var state = SecretsId().Match(head).Value == id ? SettingsState.Committed : SettingsState.Uncommitted;
        var edited = old.Insert(end, $"<PropertyGroup><UserSecretsId>{id}</UserSecretsId></PropertyGroup>");
        var oldId = SecretsId().Match(old).Value;
        return new(new(path, state, SecretsId().Match(head).Value != oldId), Encoding.UTF8.GetBytes(edited));
    }

    private static Problem Reject(List<SettingsChange> edits, string advice) =>
        new($"The baseline lacks your uncommitted settings in {Name(edits)}, so it could use another database.") { Advice = advice };

    private static string Name(List<SettingsChange> changes) => string.Join(", ", changes.Take(MostNamed).Select(change => change.Path))
        + (changes.Count > MostNamed ? $", and {changes.Count - MostNamed} more" : "");

    private static byte[]? Read(string path) => SettingsFiles.Resolve(path) is { } file ? File.ReadAllBytes(file) : null;

    private static string? HashOf(byte[]? contents) => contents is null ? null : Convert.ToHexString(SHA256.HashData(contents));

    [GeneratedRegex("(?<=<UserSecretsId>)[^<]*")]
    private static partial Regex SecretsId();

    private sealed record OtherSecrets(SettingsChange Change, byte[] Project);
}
