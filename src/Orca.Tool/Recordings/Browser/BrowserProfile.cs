using System.Text.RegularExpressions;
using Orca.Packages;

namespace Orca.Tool.Recordings.Browser;

/// <summary>The folder in which the browser keeps the session of a visit, until Orca deletes it.</summary>
internal sealed partial class BrowserProfile(string folder, TextWriter warnings) : IAsyncDisposable
{
    private const string Prefix = "orca-record-";

    // A launcher is a short script.
    private const int MaxLauncherLength = 64 * 1024;

    public string Folder => folder;

    /// <summary>Makes an empty folder that only this user can read, in a place that the browser sees too.</summary>
    public static BrowserProfile Create(string program, string home, TextWriter warnings)
    {
        if (OperatingSystem.IsWindows() || FindSharedFolder(program) is not { } shared)
        {
            return new(Directory.CreateTempSubdirectory(Prefix).FullName, warnings);
        }

        var path = Path.Join(home, shared, $"{Prefix}{Guid.NewGuid():N}");
        PrivateFolder.Create(path);
        return new(path, warnings);
    }

    /// <summary>Warns if the running browser hasn't written here, because it then has a private folder of the same name.</summary>
    public void CheckUse()
    {
        if (!Directory.EnumerateFileSystemEntries(folder).Any())
        {
            warnings.WriteLine(
                $"The browser runs in a sandbox, so Orca can't delete its profile. Log out, or delete {folder} in that sandbox.");
        }
    }

    // The browser's other processes can write for a moment after it has ended.
    public async ValueTask DisposeAsync()
    {
        for (var attempt = 0; attempt < 25 && Directory.Exists(folder); attempt++)
        {
            try
            {
                Directory.Delete(folder, recursive: true);
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                // The next attempt follows.
            }

            await Task.Delay(TimeSpan.FromMilliseconds(200), TimeProvider.System);
        }

        if (Directory.Exists(folder))
        {
            await warnings.WriteLineAsync($"Can't delete the browser's profile, which has your session. Delete {folder} yourself.");
        }
    }

    // A snap or a Flatpak has a private folder for temporary files. Ubuntu's 'chromium-browser' is a script that starts the snap.
    private static string? FindSharedFolder(string program)
    {
        var file = new FileInfo(program);
        var launcher = file.Exists ? ReadScript(file) : "";
        var match = Sandbox().Match($"{program}\n{file.LinkTarget}\n{launcher}");
        if (!match.Success)
        {
            return null;
        }

        return match.Groups["snap"].Success ? $"snap/{match.Groups["snap"]}/common" : $".var/app/{match.Groups["flatpak"]}/cache";
    }

    private static string ReadScript(FileInfo file)
    {
        using var reader = file.OpenText();
        var text = new char[MaxLauncherLength];
        return new string(text, 0, reader.ReadBlock(text)) is ['#', '!', ..] script ? script : "";
    }

    [GeneratedRegex(@"/snap/bin/(?<snap>[\w-]+)|/flatpak/exports/bin/(?<flatpak>\w[\w.-]+)")]
    private static partial Regex Sandbox();
}
