using Orca.Hosting.Packing;

namespace Orca.Tool.Packing;

/// <summary>Finds the program that a project was built to, and builds it only if the project has changed.</summary>
internal static class BuiltProgram
{
    /// <summary>Returns the path of the program's assembly, or null if the build fails or doesn't create exactly one program.</summary>
    public static async Task<string?> GetAsync(string project, CancellationToken ct)
    {
        var folder = Path.GetDirectoryName(project)!;
        var inputs = ProjectInputs.Find(project);

        // The time of a folder tells of deleted files, but it also changes with the first report. So the list of the files is kept.
        var list = Path.Combine(folder, "obj", "orca.inputs");
        var built = Find(folder);
        var isCurrent = built is not null && !inputs.HasUnknownFiles
            && (inputs.Changed <= built.LastWriteTimeUtc
                || (File.Exists(list) && await File.ReadAllTextAsync(list, ct).ConfigureAwait(false) == inputs.Fingerprint));
        if (!isCurrent)
        {
            var (exitCode, _) = await DotnetCommand.BuildAsync(project, ct).ConfigureAwait(false);
            built = exitCode == 0 ? Find(folder) : null;
        }

        if (built is not null)
        {
            Directory.CreateDirectory(Path.GetDirectoryName(list)!);
            await File.WriteAllTextAsync(list, inputs.Fingerprint, ct).ConfigureAwait(false);
        }

        return built?.FullName;
    }

    private static FileInfo? Find(string folder)
    {
        var output = new DirectoryInfo(Path.Combine(folder, "bin", "Debug"));
        return output.Exists && output.GetFiles("*.runtimeconfig.json", SearchOption.AllDirectories) is [var config]
            && new FileInfo(config.FullName[..^".runtimeconfig.json".Length] + ".dll") is { Exists: true } built
            ? built
            : null;
    }
}
