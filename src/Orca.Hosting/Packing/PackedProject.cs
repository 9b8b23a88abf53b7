using System.Security.Cryptography;
using System.Text;
using Orca.Packages;

namespace Orca.Hosting.Packing;

/// <summary>The package of a project, which contains the projects that it references, in a folder feed. It is kept until the project changes.</summary>
/// <param name="Id">The ID of the test package.</param>
/// <param name="Version">Its version.</param>
/// <param name="Feed">The folder feed.</param>
internal sealed record PackedProject(string Id, string Version, string Feed)
{
    private const string Targets = "Pack.targets";

    // In the feed: the warning about the files that the last package lacks, and then their names.
    private const string LeftBehind = "left-behind.txt";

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
    /// <param name="inputs">The inputs of the project, or of a program in one file.</param>
    /// <param name="isRelease">
    /// Whether to pack for a swarm: optimized, and with a warning for each input that drones don't get. To run it here, the code of the
    /// last <c>dotnet build</c> starts sooner.
    /// </param>
    /// <param name="ct">Canceled to give up.</param>
    public static async Task<Outcome<PackedProject>> PackAsync(ProjectInputs inputs, bool isRelease, CancellationToken ct)
    {
        var outcome = await FindOrPackAsync(inputs, isRelease, ct).ConfigureAwait(false);
        if (!outcome.TryGet(out var packed, out _))
        {
            return outcome;
        }

        // Also for a package that was kept: the variables and files of this machine may have changed.
        var list = Path.Combine(packed.Feed, LeftBehind);
        var left = File.Exists(list) ? await File.ReadAllLinesAsync(list, ct).ConfigureAwait(false) : [];
        var local = isRelease ? LocalInputs.Find(packed.Package, Path.GetDirectoryName(inputs.Project)!, left.Skip(1)) : [];
        foreach (var warning in left.Take(1).Concat(local))
        {
            await Console.Error.WriteLineAsync(warning).ConfigureAwait(false);
        }

        return outcome;
    }

    /// <summary>Returns whether a project hasn't changed since it was packed for a swarm.</summary>
    public static bool IsPacked(ProjectInputs inputs) =>
        LastPack.Read(GetFeed(inputs.Project, isRelease: true), inputs) is { IsCurrent: true };

    /// <summary>Pushes the package to a feed.</summary>
    public async Task<Problem?> PushAsync(string feed, CancellationToken ct) =>
        FeedPublisher.Open(feed, Environment.CurrentDirectory, Environment.GetEnvironmentVariable(FeedPublisher.KeyVariable))
            .TryGet(out var publisher, out var problems)
            ? await publisher.PushAsync(Package, Console.Error.WriteLine, ct).ConfigureAwait(false)
            : problems[0];

    private static async Task<Outcome<PackedProject>> FindOrPackAsync(ProjectInputs inputs, bool isRelease, CancellationToken ct)
    {
        var (project, feed) = (inputs.Project, GetFeed(inputs.Project, isRelease));
        var last = LastPack.Read(feed, inputs);
        if (last is { IsCurrent: true })
        {
            return last.Packed;
        }

        await Console.Error.WriteLineAsync($"Packing {Path.GetRelativePath(Environment.CurrentDirectory, project)} …").ConfigureAwait(false);
        var folder = Directory.CreateTempSubdirectory("orca-").FullName;
        try
        {
            var version = LocalVersion.Create(TimeProvider.System.GetUtcNow());
            var recompilation = new Recompilation(project, feed);
            if (last is not null
                && await recompilation.PackAsync(last.Packed.Package, version, folder, ct).ConfigureAwait(false) is { } edited)
            {
                var repacked = last.Packed with { Version = version };
                repacked.Keep(edited);
                LastPack.Write(repacked, inputs, last.Files);
                return repacked;
            }

            string[] options =
            [
                "--configuration", isRelease ? "Release" : "Debug", $"-p:PackageVersion={version}",
                .. inputs.GetBuildOptions(Path.Combine(feed, LastPack.FileName)),
            ];
            if (await PackAsync(project, folder, options, ct).ConfigureAwait(false) is { } problem)
            {
                return problem;
            }

            // A referenced project may pack itself in each build. The test is the last one.
            if (Directory.GetFiles(folder, $"*.{version}.nupkg").MaxBy(File.GetLastWriteTimeUtc) is not { } package)
            {
                return new Problem($"Packing {project} created no package.") { Advice = "Reference Orca.Abstractions from it, and put an orca.json beside it." };
            }

            var packed = new PackedProject(Path.GetFileName(package)[..^$".{version}.nupkg".Length], version, feed);
            var builds = Directory.GetFiles(folder, $"{packed.Id}@*.output").Select(list => new BuildOutput(list));
            var completed = builds.Select(build => PackageCompletion.Apply(package, build, isPublished: _ => false)).ToList();
            if (completed.SelectMany(one => one.Unknown).FirstOrDefault(name => !ProcessNeeds.IsProvided(name)) is { } unknown)
            {
                return new Problem($"{packed.Id} uses the assembly {unknown}, which drones can't get: "
                    + "it isn't part of .NET or ASP.NET Core, and the build doesn't copy it.")
                {
                    Advice = "Reference its package, project, or file without ExcludeAssets and Private=\"false\".",
                };
            }

            packed.Keep(package);
            string[] left = [.. completed.SelectMany(one => one.LeftBehind).Distinct()];
            string[] lines = left.Length == 0 ? [] : [CopiedFiles.Describe(left, ProjectInputs.IsFile(project)), .. left];
            await File.WriteAllLinesAsync(Path.Combine(feed, LeftBehind), lines, ct).ConfigureAwait(false);
            LastPack.Write(packed, inputs, [.. completed.SelectMany(one => one.Sources), .. recompilation.Keep(folder)]);
            return packed;
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    private void Keep(string package)
    {
        PrivateFolder.Create(Feed);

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

    private static async Task<Problem?> PackAsync(string project, string folder, string[] options, CancellationToken ct)
    {
        foreach (var name in (string[])[Targets, "BuildOutput.targets"])
        {
            using var targets = new StreamReader(typeof(PackedProject).Assembly.GetManifestResourceStream(name)!);
            var contents = await targets.ReadToEndAsync(ct).ConfigureAwait(false);
            await File.WriteAllTextAsync(Path.Combine(folder, name), contents, ct).ConfigureAwait(false);
        }

        // With GeneratePackageOnBuild, a pack doesn't build, and would take an old assembly.
        string[] command =
        [
            "pack", project, "--output", folder, "--nologo", "--verbosity", "quiet", "-p:GeneratePackageOnBuild=false", .. options,
            $"-p:CustomAfterMicrosoftCommonTargets={Path.Combine(folder, Targets)}", "-p:IsPackable=true",
            $"-p:CustomAfterMicrosoftCommonCrossTargetingTargets={Path.Combine(folder, Targets)}",
        ];
        var (exitCode, text) = await DotnetCommand.RunAsync(command, ct).ConfigureAwait(false);
        var advice = $"'dotnet pack {(project.Contains(' ', StringComparison.Ordinal) ? $"\"{project}\"" : project)}' shows the same.";
        return exitCode == 0 ? null : new Problem($"Packing {project} failed: {DotnetCommand.Errors(text)}") { Advice = advice };
    }

    private static string GetFeed(string project, bool isRelease) =>
        GetFeed(Path.GetFileNameWithoutExtension(project), isRelease ? "release" : "debug", project);

    private static string GetFeed(string name, string kind, string source) => Path.Combine(
        Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), ".orca", "packed", $"{name}-{kind}-{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(source)))[..8]}");
}
