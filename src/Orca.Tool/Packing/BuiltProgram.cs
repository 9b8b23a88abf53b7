using Orca.Hosting.Packing;

namespace Orca.Tool.Packing;

/// <summary>Finds the program that a project was built to, and builds it only if the project has changed.</summary>
internal static class BuiltProgram
{
    /// <summary>Returns the path of the program's assembly, or null if the build fails or doesn't create exactly one program.</summary>
    public static async Task<string?> GetAsync(ProjectInputs inputs, CancellationToken ct)
    {
        var folder = Path.GetDirectoryName(inputs.Project)!;
        var record = Path.Combine(folder, "obj", "orca.inputs");
        if (!inputs.HasUnknownFiles && Find(folder) is { } kept && File.Exists(record)
            && await File.ReadAllTextAsync(record, ct).ConfigureAwait(false) == inputs.Fingerprint)
        {
            return kept;
        }

        var (exitCode, _) = await DotnetCommand.BuildAsync(inputs.Project, inputs.GetBuildOptions(record), ct).ConfigureAwait(false);
        if (exitCode != 0 || Find(folder) is not { } built)
        {
            return null;
        }

        Directory.CreateDirectory(Path.GetDirectoryName(record)!);
        await File.WriteAllTextAsync(record, inputs.Fingerprint, ct).ConfigureAwait(false);
        return built;
    }

    private static string? Find(string folder)
    {
        var output = new DirectoryInfo(Path.Combine(folder, "bin", "Debug"));
        return output.Exists && output.GetFiles("*.runtimeconfig.json", SearchOption.AllDirectories) is [var config]
            && new FileInfo(config.FullName[..^".runtimeconfig.json".Length] + ".dll") is { Exists: true } built
            ? built.FullName
            : null;
    }
}
