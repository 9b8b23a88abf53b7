using System.Diagnostics;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;
using Orca.Packages;

namespace Orca.Hosting.Packing;

/// <summary>The package of a project, which contains the projects that it references, in a folder feed. It is kept until the project changes.</summary>
/// <param name="Id">The ID of the test package.</param>
/// <param name="Version">Its version.</param>
/// <param name="Feed">The folder feed.</param>
internal sealed partial record PackedProject(string Id, string Version, string Feed)
{
    private const string Described = "packed.txt";
    private const string Targets = "Pack.targets";

    /// <summary>The path of the package file.</summary>
    public string Package => Path.Combine(Feed, $"{Id}.{Version}.nupkg");

    /// <summary>Copies a package file into a separate feed, so that neither its name nor the files beside it matter.</summary>
    public static Outcome<PackedProject> Copy(string file)
    {
        if (!PackageFile.Read(file).TryGet(out var package, out var problems))
        {
            return problems;
        }

        var packed = new PackedProject(package.Name.Id, package.Name.Version, GetFeed(package.Name.Id, "file", Path.GetDirectoryName(file)!));
        try
        {
            packed.Keep(file);
            return packed;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return new Problem($"Copying '{file}' to '{packed.Feed}' failed: {e.Message}") { Advice = "Make that folder writable." };
        }
    }

    /// <summary>Packs a project, unless it hasn't changed since it was packed.</summary>
    /// <param name="project">The path of the project, or of a program in one file.</param>
    /// <param name="isRelease">
    /// Whether to pack for a swarm: optimized, and with a warning for each input that drones don't get. To run it here, the code of the
    /// last <c>dotnet build</c> starts sooner.
    /// </param>
    /// <param name="ct">Canceled to give up.</param>
    public static async Task<Outcome<PackedProject>> PackAsync(string project, bool isRelease, CancellationToken ct)
    {
        var outcome = await FindOrPackAsync(project, isRelease, ct).ConfigureAwait(false);
        if (isRelease && outcome.TryGet(out var packed, out _))
        {
            // Also for a package that was kept: the variables and files of this machine may have changed.
            foreach (var warning in LocalInputs.Find(packed.Package, Path.GetDirectoryName(project)!))
            {
                await Console.Error.WriteLineAsync(warning).ConfigureAwait(false);
            }
        }

        return outcome;
    }

    /// <summary>Pushes the package to a feed. Default: the <c>defaultPushSource</c> of <c>nuget.config</c>.</summary>
    public async Task<Problem?> PushAsync(string? feed, CancellationToken ct) =>
        FeedPublisher.Open(feed, Environment.CurrentDirectory, Environment.GetEnvironmentVariable(FeedPublisher.KeyVariable))
            .TryGet(out var publisher, out var problems)
            ? await publisher.PushAsync(Package, Console.Error.WriteLine, ct).ConfigureAwait(false)
            : problems[0];

    private static async Task<Outcome<PackedProject>> FindOrPackAsync(string project, bool isRelease, CancellationToken ct)
    {
        var feed = GetFeed(Path.GetFileNameWithoutExtension(project), isRelease ? "release" : "debug", project);
        var inputs = ProjectInputs.Find(project);
        if (Find(feed, inputs) is { } kept)
        {
            return kept;
        }

        await Console.Error.WriteLineAsync($"Packing {Path.GetRelativePath(Environment.CurrentDirectory, project)} …").ConfigureAwait(false);
        var folder = Directory.CreateTempSubdirectory("orca-").FullName;
        try
        {
            // A new version each time, because caches keep the contents of a version. The major version is Orca's own, because projects that reference Orca.Abstractions as a project depend on it in this version.
            var version = OrcaVersion.Number + "-local." + TimeProvider.System.GetUtcNow().ToString("yyyyMMddHHmmssfff", CultureInfo.InvariantCulture);
            if (await PackAsync(project, folder, version, isRelease, ct).ConfigureAwait(false) is { } problem)
            {
                return problem;
            }

            // A referenced project may pack itself in each build. The test is the last one.
            if (Directory.GetFiles(folder, $"*.{version}.nupkg").MaxBy(File.GetLastWriteTimeUtc) is not { } package)
            {
                return new Problem($"Packing {project} created no package.") { Advice = "Reference Orca.Abstractions from it, and put an orca.json beside it." };
            }

            var packed = new PackedProject(Path.GetFileName(package)[..^$".{version}.nupkg".Length], version, feed);
            var builds = Directory.GetFiles(folder, $"{packed.Id}@*.output").Select(BuildOutput.Read).ToList();
            var problems = builds.Select(build => new PackageCompletion(build).Apply(package));
            if (problems.FirstOrDefault(found => found is not null) is { } incomplete)
            {
                return incomplete;
            }

            packed.Keep(package);
            var added = builds.SelectMany(build => build.References.Concat(build.Copied)).Select(file => file.Source);
            await File.WriteAllLinesAsync(Path.Combine(feed, Described), [inputs.Fingerprint, packed.Id, version, .. added], ct).ConfigureAwait(false);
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
            return File.ReadAllLines(Path.Combine(feed, Described)) is [var fingerprint, var id, var version, .. var added] && fingerprint == inputs.Fingerprint
                && new PackedProject(id, version, feed) is var kept && new FileInfo(kept.Package) is { Exists: true } package
                && Array.TrueForAll(added, file => File.GetLastWriteTimeUtc(file) <= package.LastWriteTimeUtc)
                ? kept
                : null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    private void Keep(string package)
    {
        Directory.CreateDirectory(Feed);

        // Another run may still use the packages of today.
        var now = TimeProvider.System.GetUtcNow().UtcDateTime;
        foreach (var file in Directory.GetFiles(Feed, "*.nupkg").Where(file => File.GetLastWriteTimeUtc(file) < now.AddDays(-1)))
        {
            File.Delete(file);
        }

        // One rename, because another run may be reading this version.
        var copy = Path.Combine(Feed, Path.GetRandomFileName());
        File.Copy(package, copy);
        File.SetLastWriteTimeUtc(copy, now);
        File.Move(copy, Package, overwrite: true);
    }

    private static async Task<Problem?> PackAsync(string project, string folder, string version, bool isRelease, CancellationToken ct)
    {
        using var targets = new StreamReader(typeof(PackedProject).Assembly.GetManifestResourceStream(Targets)!);
        await File.WriteAllTextAsync(Path.Combine(folder, Targets), await targets.ReadToEndAsync(ct).ConfigureAwait(false), ct).ConfigureAwait(false);
        string[] command =
        [
            "pack", project, "--output", folder, "--configuration", isRelease ? "Release" : "Debug", "--nologo", "--verbosity", "quiet",
            $"-p:PackageVersion={version}", $"-p:CustomAfterMicrosoftCommonTargets={Path.Combine(folder, Targets)}", "-p:IsPackable=true",
        ];
        var (exitCode, text) = await DotnetAsync(command, ct).ConfigureAwait(false);
        var advice = $"'dotnet pack {(project.Contains(' ', StringComparison.Ordinal) ? $"\"{project}\"" : project)}' shows the same.";
        return exitCode == 0 ? null : new Problem($"Packing {project} failed: {Errors(text)}") { Advice = advice };
    }

    private static string GetFeed(string name, string kind, string source) => Path.Combine(
        Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), ".orca", "packed", $"{name}-{kind}-{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(source)))[..8]}");

    /// <summary>Runs <c>dotnet</c> and returns all that it writes.</summary>
    public static async Task<(int ExitCode, string Text)> DotnetAsync(IReadOnlyList<string> arguments, CancellationToken ct)
    {
        // Now and then, the SDK loses the project that it makes in memory for a program in one file. The next try finds it.
        var first = await RunDotnetAsync(arguments, ct).ConfigureAwait(false);
        var hasLostProject = first.ExitCode != 0 && first.Text.Contains("MSB4025", StringComparison.Ordinal);
        return hasLostProject ? await RunDotnetAsync(arguments, ct).ConfigureAwait(false) : first;
    }

    private static async Task<(int ExitCode, string Text)> RunDotnetAsync(IReadOnlyList<string> arguments, CancellationToken ct)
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
