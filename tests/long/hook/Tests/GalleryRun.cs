using System.Diagnostics;
using System.Globalization;
using System.Text.Json.Nodes;

namespace Orca.Tests.Hook;

/// <summary>One run of the tool, which starts the gallery. The script beside this project sets the variables.</summary>
internal sealed record GalleryRun(string Name, string Driver, string Paths)
{
    public int Runtime { get; init; } = 10;

    public int Iterations { get; init; } = 30;

    public int Users { get; init; } = 1;

    public int PoolSize { get; init; } = 20;

    public string[] Options { get; init; } = ["--count-work"];

    public string Folder => Path.Combine(Variable("REPORTS"), Name);

    public string Program => Path.Combine(Variable(Runtime < 10 ? "OLD_GALLERY" : "GALLERY"), "Gallery");

    /// <summary>Gets what the service has noted: the path, the bytes, and the response of each request.</summary>
    public string[][] Witness => [.. File.ReadLines($"{Scratch}.tsv").Select(line => line.Split('\t'))];

    private string Scratch => Path.Combine(Variable("SCRATCH"), Name);

    private string Database => Driver switch
    {
        "postgres" =>
            $"Host=127.0.0.1;Port={Variable("PGPORT")};Username=postgres;Password=hunter9;Database=gallery;MaxPoolSize={PoolSize}",
        "mariadb" => $"{Variable("MARIADB")};Database=gallery",
        _ => $"Data Source={Scratch}.db",
    };

    public static async Task<string> ExecuteAsync(int exitCode, string program, params string[] arguments)
    {
        using var process = Process.Start(new ProcessStartInfo(program, arguments) { RedirectStandardOutput = true })!;
        var output = await process.StandardOutput.ReadToEndAsync();
        await process.WaitForExitAsync();
        Assert.True(process.ExitCode == exitCode, $"{program} exited with {process.ExitCode}:\n{output}");
        return output;
    }

    public async Task<GalleryRun> RunAsync()
    {
        await File.WriteAllLinesAsync($"{Scratch}.http", $"{Paths} save".Split(' ').Select(path => $"GET /{path}\n\n###"));
        string[] variables =
            [$"DRIVER={Driver}", $"DATABASE={Database}", $"WITNESS={Scratch}.tsv", $"DOTNET_ROOT={Variable($"NET{Runtime}")}"];
        var output = await ExecuteAsync(0, Variable("ORCA"),
        [
            "run", $"{Scratch}.http", "--service", Program, "--iterations", $"{Iterations}", "--users", $"{Users}", "--for", "5m",
            "--out", Folder, .. variables.SelectMany(variable => new[] { "--service-env", variable }), .. Options,
        ]);
        await File.WriteAllTextAsync(Path.Combine(Folder, "output.txt"), output);
        var outputs = Directory.GetFiles(Folder, "*", SearchOption.AllDirectories);
        Assert.All(outputs, file => Assert.DoesNotContain("hunter", File.ReadAllText(file)));
        return this;
    }

    public async Task<JsonNode> CompareWithAsync(GalleryRun baseline, int exitCode)
    {
        var folder = $"{Folder}-compared";
        var output = await ExecuteAsync(exitCode, Variable("ORCA"), "compare", baseline.Folder, Folder, "--out", folder);
        await File.WriteAllTextAsync(Path.Combine(folder, "output.txt"), output);
        return Read(folder, "comparison.json");
    }

    /// <summary>Runs SQL with the database's own client.</summary>
    public Task<string> QueryAsync(string sql) => Driver == "postgres"
        ? ExecuteAsync(0, "psql", "--no-align", "--tuples-only", "--quiet", "--dbname", "gallery", "--command", sql)
        : ExecuteAsync(0, "sqlite3", $"{Scratch}.db", sql);

    /// <summary>Adds up a column of pg_stat_statements for the statements of this run that fit a pattern.</summary>
    public async Task<double> SumStatisticAsync(string column, string pattern) => double.Parse(
        await QueryAsync($"SET client_min_messages = warning; CREATE EXTENSION IF NOT EXISTS pg_stat_statements; SELECT sum({column}) "
            + $"FROM pg_stat_statements JOIN pg_database ON dbid = oid WHERE datname = 'gallery' AND query LIKE '{pattern}'"),
        CultureInfo.InvariantCulture);

    public JsonNode Endpoint(string path) =>
        Read(Folder, "report.json")["work"]!["endpoints"]!.AsArray().Single(endpoint => $"{endpoint!["name"]}" == $"GET /{path}")!;

    public double? Mean(string path, string kind) => (double?)Endpoint(path)[kind]?["mean"];

    private static string Variable(string name) => Environment.GetEnvironmentVariable(name)!;

    private static JsonNode Read(string folder, string file) =>
        JsonNode.Parse(File.ReadAllText(Directory.GetFiles(folder, file, SearchOption.AllDirectories).Single()))!;
}
