using Orca.Hosting.Packing;

namespace Orca.Tool.Packing;

/// <summary>Finds the program that a project was built to, and builds it only if the project has changed.</summary>
internal static class BuiltProgram
{
    /// <summary>Returns the arguments with which <c>dotnet</c> starts the program, or the errors of its build.</summary>
    public static async Task<Outcome<string[]>> GetCommandAsync(ProjectInputs inputs, CancellationToken ct)
    {
        var folder = Path.GetDirectoryName(inputs.Project)!;
        var record = Path.Combine(folder, "obj", "orca.inputs");
        var built = Find(folder);
        if (built is null || inputs.HasUnknownFiles || !IsCurrent(built, inputs, record))
        {
            if (await BuildAsync(inputs.Project, inputs.GetBuildOptions(record), ct).ConfigureAwait(false) is { } problem)
            {
                return problem;
            }

            built = Find(folder);
        }

        if (built is null)
        {
            return new[] { "run", "--project", inputs.Project, "--" };
        }

        Directory.CreateDirectory(Path.GetDirectoryName(record)!);
        await File.WriteAllTextAsync(record, inputs.Fingerprint, ct).ConfigureAwait(false);
        return new[] { built };
    }

    public static async Task<Problem?> BuildAsync(string program, string[] options, CancellationToken ct) =>
        await DotnetCommand.BuildAsync(program, options, ct).ConfigureAwait(false) is (not 0, var errors)
            ? new($"Building {program} failed: {DotnetCommand.Errors(errors)}")
            : null;

    // Only times can judge a build that somebody else has made since the record.
    private static bool IsCurrent(string built, ProjectInputs inputs, string record)
    {
        var time = File.GetLastWriteTimeUtc(built);
        return time > File.GetLastWriteTimeUtc(record) ? inputs.Changed <= time : File.ReadAllText(record) == inputs.Fingerprint;
    }

    public static string? Find(string folder)
    {
        var output = new DirectoryInfo(Path.Combine(folder, "bin", "Debug"));
        return output.Exists && output.GetFiles("*.runtimeconfig.json", SearchOption.AllDirectories) is [var config]
            && new FileInfo(config.FullName[..^".runtimeconfig.json".Length] + ".dll") is { Exists: true } built
            ? built.FullName
            : null;
    }
}
