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

    /// <summary>Chooses the files for a commit. Returns a problem if the user must decide about uncommitted changes.</summary>
    public static async Task<Outcome<BaselineSettings>> ChooseAsync(
        GitRepository git, string commit, ServiceProject project, ServiceSettings service, CancellationToken ct)
    {
        var changes = await new SettingsFiles(service.HasCommand).ListChangesAsync(git, commit, ct).ConfigureAwait(false);
        var secrets = await FindOtherSecretsAsync(git, commit, project, ct).ConfigureAwait(false);
        changes.AddRange(secrets is null ? [] : [secrets.Change]);
        if (service.BaselineSettings is null && changes.FindAll(change => change.State == SettingsState.Uncommitted) is [_, ..] edits)
        {
            return Reject(edits, $"Add '--baseline-settings copy' to use your settings for both sides, or {ToKeep}");
        }

        var copied = changes.ToLookup(change => change.State == SettingsState.Ignored || service.BaselineSettings == SettingsChoice.Copy);
        var settings = new BaselineSettings { Note = copied.Contains(false) ? $"The sides differ in {Name([.. copied[false]])}." : null };
        foreach (var change in copied[true])
        {
            settings._files[change.Path] = change == secrets?.Change ? secrets.Project : Read(Path.Combine(git.Root, change.Path));
        }

        return settings;
    }

    /// <summary>Checks that another checkout has the working tree's uncommitted settings. Orca never copies them there.</summary>
    /// <param name="file">A file of the working tree.</param>
    /// <param name="mirrored">The same file in the other checkout.</param>
    /// <param name="service">What the user has set.</param>
    /// <param name="ct">Ends git.</param>
    public static async Task<Problem?> CheckFolderAsync(string file, string mirrored, ServiceSettings service, CancellationToken ct)
    {
        if (service.BaselineSettings == SettingsChoice.Copy)
        {
            return new("'--baseline-settings copy' is for a git revision.") { Advice = "Copy the settings into that folder yourself." };
        }

        var found = await GitRepository.FindAsync(Path.GetDirectoryName(file)!, ct).ConfigureAwait(false);
        if (service.BaselineSettings == SettingsChoice.Keep || !found.TryGet(out var git, out _))
        {
            return null;
        }

        try
        {
            var changes = await new SettingsFiles(service.HasCommand).ListChangesAsync(git, "HEAD", ct).ConfigureAwait(false);
            return changes.FindAll(IsLacking) is [_, ..] edits
                ? Reject(edits, $"Make the same changes in that checkout, or add {ToKeep}")
                : null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return new($"Orca can't read a settings file: {e.Message}") { Advice = $"Fix that, or add {ToKeep}" };
        }

        bool IsLacking(SettingsChange change)
        {
            var own = Path.Combine(git.Root, change.Path);
            var other = Path.GetFullPath(Path.GetRelativePath(Path.Combine(git.Root, git.Prefix), own), Path.GetDirectoryName(mirrored)!);

            // If both checkouts have an ignored file, the user has set up each.
            return change.State == SettingsState.Ignored
                ? service.HasCommand && !File.Exists(other)
                : HashOf(Read(own)) != HashOf(Read(other));
        }
    }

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
        return new(new(path, state), Encoding.UTF8.GetBytes(edited));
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
