using System.Diagnostics;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;

namespace Orca.Tool.Sources;

/// <summary>The packages of a project and of the projects that it references, in a folder feed. They are kept until the project changes.</summary>
/// <param name="Id">The ID of the test package.</param>
/// <param name="Version">The version of all packages.</param>
/// <param name="Feed">The folder feed.</param>
internal sealed partial record PackedProject(string Id, string Version, string Feed)
{
    private const string Described = "packed.txt";

    // Tools such as MinVer and Nerdbank.GitVersioning change the version while the project is built. This changes it back.
    private const string VersionFile = "version.targets";
    private const string KeepVersion = """
        <Project>
          <PropertyGroup><_PackedVersion>$(PackageVersion)</_PackedVersion></PropertyGroup>
          <Target Name="KeepPackedVersion" BeforeTargets="_GetOutputItemsFromPack;_GetProjectVersion">
            <PropertyGroup><PackageVersion>$(_PackedVersion)</PackageVersion></PropertyGroup>
          </Target>
        </Project>
        """;

    /// <summary>Packs a project, unless it hasn't changed since it was packed.</summary>
    /// <param name="project">The path of the project, or of a program in one file.</param>
    /// <param name="isRelease">Whether to pack optimized code. To run it here, the code of the last <c>dotnet build</c> starts sooner.</param>
    /// <param name="ct">Canceled to give up.</param>
    public static async Task<Outcome<PackedProject>> PackAsync(string project, bool isRelease, CancellationToken ct)
    {
        var feed = Path.Combine(
            Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), ".orca", "packed",
            $"{Path.GetFileNameWithoutExtension(project)}-{(isRelease ? "release" : "debug")}-{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(project)))[..8]}");
        var inputs = ProjectInputs.Find(project);
        if (Find(feed, inputs) is { } kept)
        {
            return kept;
        }

        await Console.Error.WriteLineAsync($"Packing {Path.GetRelativePath(Environment.CurrentDirectory, project)} …").ConfigureAwait(false);
        var folder = Directory.CreateTempSubdirectory("orca-").FullName;
        try
        {
            // A new version each time, because caches keep the contents of a version. The major version is Orca's own, because projects that reference Orca.Abstractions as a project pack it too.
            var version = OrcaVersion.Number + "-local." + TimeProvider.System.GetUtcNow().ToString("yyyyMMddHHmmssfff", CultureInfo.InvariantCulture);
            await File.WriteAllTextAsync(Path.Combine(folder, VersionFile), KeepVersion, ct).ConfigureAwait(false);
            if (await PackAsync(project, folder, version, isRelease, ct).ConfigureAwait(false) is { } problem)
            {
                return problem;
            }

            if (Directory.GetFiles(folder, $"*.{version}.nupkg") is not [var package])
            {
                return new Problem($"Packing {project} created no package.") { Advice = "Reference Orca.Abstractions from it, and put an orca.json beside it." };
            }

            if (await PackReferencesAsync(project, folder, version, isRelease, ct).ConfigureAwait(false) is { } unpacked)
            {
                return unpacked;
            }

            var packed = new PackedProject(Path.GetFileName(package)[..^$".{version}.nupkg".Length], version, feed);
            packed.Keep(folder, inputs);
            return packed;
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    private static PackedProject? Find(string feed, ProjectInputs inputs)
    {
        try
        {
            return File.ReadAllLines(Path.Combine(feed, Described)) is [var fingerprint, var id, var version] && fingerprint == inputs.Fingerprint && File.Exists(Path.Combine(feed, $"{id}.{version}.nupkg"))
                ? new PackedProject(id, version, feed)
                : null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    private void Keep(string folder, ProjectInputs inputs)
    {
        Directory.CreateDirectory(Feed);

        // Another run may still use the packages of today.
        var old = TimeProvider.System.GetUtcNow().UtcDateTime.AddDays(-1);
        foreach (var file in Directory.GetFiles(Feed, "*.nupkg").Where(file => File.GetLastWriteTimeUtc(file) < old))
        {
            File.Delete(file);
        }

        foreach (var file in Directory.GetFiles(folder, "*.nupkg"))
        {
            File.Copy(file, Path.Combine(Feed, Path.GetFileName(file)), overwrite: true);
        }

        File.WriteAllLines(Path.Combine(Feed, Described), [inputs.Fingerprint, Id, Version]);
    }

    private static async Task<Problem?> PackAsync(string project, string folder, string version, bool isRelease, CancellationToken ct)
    {
        string[] command =
        [
            "pack", project, "--output", folder, "--configuration", isRelease ? "Release" : "Debug", "--nologo", "--verbosity", "quiet",
            $"-p:PackageVersion={version}", $"-p:CustomAfterMicrosoftCommonTargets={Path.Combine(folder, VersionFile)}", "-p:IsPackable=true",
        ];
        var (exitCode, text) = await DotnetAsync(command, ct).ConfigureAwait(false);
        return exitCode == 0 ? null : new Problem($"Packing {project} failed: {Errors(text)}") { Advice = $"'dotnet pack {project}' shows the same." };
    }

    // Referenced projects become dependencies of the package, with the same version.
    private static async Task<Problem?> PackReferencesAsync(string project, string folder, string version, bool isRelease, CancellationToken ct)
    {
        foreach (var reference in ProjectInputs.FindReferences(project))
        {
            if (await PackAsync(reference, folder, version, isRelease, ct).ConfigureAwait(false) is { } problem)
            {
                return problem;
            }
        }

        return null;
    }

    /// <summary>Runs <c>dotnet</c> and returns all that it writes.</summary>
    public static async Task<(int ExitCode, string Text)> DotnetAsync(IReadOnlyList<string> arguments, CancellationToken ct)
    {
        using var process = Process.Start(new ProcessStartInfo("dotnet", arguments) { RedirectStandardOutput = true, RedirectStandardError = true, RedirectStandardInput = true })!;
        process.StandardInput.Close();
        try
        {
            var errors = process.StandardError.ReadToEndAsync(ct);
            var text = await process.StandardOutput.ReadToEndAsync(ct).ConfigureAwait(false);
            await process.WaitForExitAsync(ct).ConfigureAwait(false);
            return (process.ExitCode, text + await errors.ConfigureAwait(false));
        }
        catch (OperationCanceledException)
        {
            process.Kill(entireProcessTree: true);
            throw;
        }
    }

    // One error is part of the sentence, more follow on their own lines.
    public static string Errors(string text)
    {
        var errors = text.Split('\n').Select(line => line.Trim()).Where(line => ErrorLine().IsMatch(line)).Distinct().ToList();
        return errors is [var only] ? only : Environment.NewLine + (errors.Count > 0 ? string.Join(Environment.NewLine, errors) : text.Trim());
    }

    [GeneratedRegex(@"\berror\b\s*(\w+\d+|:)", RegexOptions.IgnoreCase)]
    private static partial Regex ErrorLine();
}
