using System.Diagnostics;
using System.Text.Json;
using Orca.Results;

namespace Orca.Tool.Packing;

/// <summary>The packages of a C# file or a project that may use another release than the tool.</summary>
/// <param name="Versions">Their versions by ID. It is empty for a file that pins the tool's release.</param>
internal sealed record ProgramPackages(Dictionary<string, string> Versions)
{
    /// <summary>Gets the version of Orca with which the program leads.</summary>
    public string Release => Versions.GetValueOrDefault("Orca.Hosting", OrcaVersion.Package);

    // Only NuGet knows the versions: they can come from global.json, from central management, or from a referenced project.
    public static async Task<Outcome<ProgramPackages>> ReadAsync(string program, CancellationToken ct)
    {
        if (File.ReadLines(program).Contains($"#:sdk Orca.Sdk@{OrcaVersion.Package}"))
        {
            return new ProgramPackages([]);
        }

        var result = Path.GetTempFileName();
        try
        {
            string[] options = ["--no-restore", "-target:Restore", "-getProperty:ProjectAssetsFile", $"-getResultOutputFile:{result}"];
            if (await BuiltProgram.BuildAsync(program, options, ct).ConfigureAwait(false) is { } problem)
            {
                // A project that is built already runs without a restore, such as where its feeds are out of reach.
                return BuiltProgram.Find(Path.GetDirectoryName(program)!) is { } built ? ReadBeside(built) : problem;
            }

            var assets = JsonElement.Parse(await File.ReadAllTextAsync(File.ReadLines(result).Last(), ct).ConfigureAwait(false));
            var libraries = assets.Member("libraries").EnumerateObject().Select(library => library.Name.Split('/'));
            return new ProgramPackages(libraries.DistinctBy(name => name[0]).ToDictionary(name => name[0], name => name[1]));
        }
        finally
        {
            File.Delete(result);
        }
    }

    private static ProgramPackages ReadBeside(string assembly) =>
        new(Directory.GetFiles(Path.GetDirectoryName(assembly)!, "Orca.*.dll").ToDictionary(
            file => Path.GetFileNameWithoutExtension(file),
            file => $"{FileVersionInfo.GetVersionInfo(file).ProductVersion}".Split('+')[0]));
}
