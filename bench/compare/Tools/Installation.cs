namespace Orca.Compare.Tools;

/// <summary>Orca as a user has it: the tool and a <c>load.cs</c>, from packages, in an empty folder with an empty package cache.</summary>
internal sealed class Installation(string folder, string head, string version) : IDisposable
{
    /// <summary>Gets the folder of the benchmarks' sources.</summary>
    public static string Here { get; } = Path.GetFullPath(Path.Combine(AppContext.BaseDirectory, "../../.."));

    public string Folder => folder;

    public string Tool => $"{folder}/tool/orca";

    public string Program => $"{folder}/out/load";

    /// <summary>Installs <see cref="Tool"/>, once, and returns it.</summary>
    public async Task<string> InstallToolAsync()
    {
        if (!File.Exists(Tool))
        {
            await Command.RunAsync($"env -C {folder} dotnet tool install Orca.Tool --version {version} --tool-path tool", Machine.All);
        }

        return Tool;
    }

    /// <summary>Builds another load test of the benchmarks' folder, once, and returns its program.</summary>
    public async Task<string> BuildAsync(string name)
    {
        var program = $"{folder}/{name}/out/{name}";
        if (!File.Exists(program))
        {
            Directory.CreateDirectory($"{folder}/{name}");
            await File.WriteAllTextAsync($"{folder}/{name}/{name}.cs", head + await File.ReadAllTextAsync($"{Here}/{name}.cs"));
            await Command.RunAsync($"env -C {folder}/{name} dotnet build {name}.cs --output out", Machine.All);
        }

        return program;
    }

    /// <summary>Installs from a folder of packages or, without one, from the packed repository.</summary>
    public static async Task<Installation> CreateAsync(string packages)
    {
        var folder = Directory.CreateTempSubdirectory("orca-compare-").FullName;
        if (packages.Length == 0)
        {
            packages = $"{folder}/packages";
            await Command.RunAsync($"dotnet pack '{Here}/../../Orca.sln' --output {packages}", Machine.All);
        }

        var version = Path.GetFileNameWithoutExtension(Directory.GetFiles(packages, "Orca.Sdk.*.nupkg").Single())["Orca.Sdk.".Length..];

        // Versions before 2.2, which --before can name, have no streams.
        var streams = Version.Parse(version.Split('-')[0]) >= new Version(2, 2) ? "#:property DefineConstants=STREAMS\n" : "";
        var head = $"#:sdk Orca.Sdk@{version}\n{streams}";
        await File.WriteAllTextAsync($"{folder}/load.cs", head + await File.ReadAllTextAsync($"{Here}/load.cs"));
        await File.WriteAllTextAsync($"{folder}/nuget.config", $"""
            <configuration>
              <config><add key="globalPackagesFolder" value="{folder}/cache" /></config>
              <packageSources><add key="orca" value="{Path.GetFullPath(packages)}" /></packageSources>
            </configuration>
            """);
        await Command.RunAsync($"env -C {folder} dotnet build load.cs --output out", Machine.All);
        Directory.CreateDirectory($"{folder}/feed");
        return new(folder, head, version);
    }

    public void Dispose() => Directory.Delete(folder, recursive: true);
}
