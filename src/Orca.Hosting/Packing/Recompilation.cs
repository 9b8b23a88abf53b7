using System.IO.Compression;
using System.Xml.Linq;
using Orca.Packages;

namespace Orca.Hosting.Packing;

/// <summary>Packs an edited program in one file without MSBuild, by repeating the compiler's command of the last pack.</summary>
/// <remarks>The SDK does the same for <c>dotnet run</c>. MSBuild takes seconds, and slows down the next local run too.</remarks>
/// <param name="program">The path of the program's file.</param>
/// <param name="feed">The folder of its packages, which also keeps the command.</param>
internal sealed class Recompilation(string program, string feed)
{
    // Pack.targets writes the first two, and the assembly as the compiler left it.
    private const string Paths = "compiler.txt";
    private const string Arguments = "compiler.rsp";
    private const string Compiled = "compiled.dll";
    private const string Plan = "orca.json";

    /// <summary>Keeps the command of a pack, unless a later step changed the assembly. Returns the other files that it compiles.</summary>
    public IEnumerable<string> Keep(string folder)
    {
        File.Delete(Path.Combine(feed, Paths));
        if (!File.Exists(Path.Combine(folder, Paths))
            || File.ReadAllLines(Path.Combine(folder, Paths)) is not [_, _, _, var assembly, .. var sources]
            || !File.ReadAllBytes(assembly).AsSpan().SequenceEqual(File.ReadAllBytes(Path.Combine(folder, Compiled))))
        {
            return [];
        }

        // MSBuild lists an option with its quotes, but a source file without them.
        File.WriteAllLines(Path.Combine(feed, Arguments), File.ReadLines(Path.Combine(folder, Arguments))
            .Where(argument => argument != "/noconfig")
            .Select(argument => argument.Contains('"', StringComparison.Ordinal) ? argument : $"\"{argument}\""));
        File.Copy(Path.Combine(folder, Paths), Path.Combine(feed, Paths));
        return sources.Where(source => source != program);
    }

    /// <summary>Writes the last package with the program's current code into a folder. Returns null if that takes MSBuild.</summary>
    public async Task<string?> PackAsync(string last, string version, string folder, CancellationToken ct)
    {
        if (!File.Exists(Path.Combine(feed, Paths))
            || await File.ReadAllLinesAsync(Path.Combine(feed, Paths), ct).ConfigureAwait(false)
                is not [var compiler, var usesServer, var compiled, var assembly, ..]
            || !File.Exists(assembly))
        {
            return null;
        }

        // MSBuild reports whatever fails here.
        string[] server = usesServer.Equals("false", StringComparison.OrdinalIgnoreCase) ? [] : ["/shared"];
        string[] command = ["exec", compiler, .. server, "/noconfig", $"@{Path.Combine(feed, Arguments)}"];
        if (!await SucceedsAsync(command, ct).ConfigureAwait(false))
        {
            return null;
        }

        File.Copy(compiled, assembly, overwrite: true);
        var package = Path.Combine(folder, "recompiled.zip");
        File.Copy(last, package);
        using var zip = ZipFile.Open(package, ZipArchiveMode.Update);
        var entry = zip.Entries.Single(one =>
            Uri.UnescapeDataString(one.FullName).Split('/') is ["lib", _, var name] && name == Path.GetFileName(assembly));
        var image = await File.ReadAllBytesAsync(compiled, ct).ConfigureAwait(false);

        // Code that uses another library can change the package's dependencies.
        if (!FindLibraries(entry.ReadAllBytes()).SetEquals(FindLibraries(image)))
        {
            return null;
        }

        if (zip.GetEntry(Plan) is { } plan && !File.Exists(Path.Combine(Path.GetDirectoryName(program)!, Plan)))
        {
            if (!await SucceedsAsync(["exec", assembly, "--write-plan", Path.Combine(folder, Plan)], ct).ConfigureAwait(false))
            {
                return null;
            }

            plan.WriteAllBytes(await File.ReadAllBytesAsync(Path.Combine(folder, Plan), ct).ConfigureAwait(false));
        }

        entry.WriteAllBytes(image);
        SetVersion(zip, version);
        return package;
    }

    private async Task<bool> SucceedsAsync(string[] arguments, CancellationToken ct) =>
        (await DotnetCommand.RunAsync(arguments, ct, Path.GetDirectoryName(program)).ConfigureAwait(false)).ExitCode == 0;

    private static HashSet<string> FindLibraries(byte[] image)
    {
        using var assembly = AssemblyMetadata.Open(image)!;
        return [.. assembly.References.Select(used => used.Name).Where(name => !ProcessNeeds.IsProvided(name))];
    }

    private static void SetVersion(ZipArchive zip, string version) => PackageCompletion.EditNuspec(zip, (nuspec, names) =>
        nuspec.Descendants(names + "metadata").Elements(names + "version").Single().Value = version);
}
