using System.Reflection;
using System.Security.Cryptography;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Orca.Hosting;
using Orca.Hosting.Configuration;
using Orca.Results;
using Orca.TestKit;
using Orca.Tests.Tool;

namespace Orca.Tests.Released;

/// <summary>The API, the flags, the keys, and a test package of 1.0 work.</summary>
public sealed class ReleasedFirstVersionTests : IDisposable
{
    // Where 2.0 contradicts 1.0: a type, and a part of the fact about it. docs/upgrading.md explains each of them.
    private static readonly (string Type, string Fact)[] Exceptions =
    [
        ("Orca.Hosting.LoadTestFailedException", ""),
        ("Orca.Hosting.OrcaHostingExtensions", "RunOrcaAsync("),
        ("Orca.Hosting.OrcaRun", "get_Completion("),
        ("Orca.Plans.Load", ""),
        ("Orca.Plans.RunPlanBuilder", "Threshold(System.String that"),
        ("Orca.Results.IntervalFigures", "IntervalTimes"),
        ("Orca.Results.IntervalFigures", "IntervalErrors"),
        ("Orca.Results.IntervalFigures", "IntervalStep"),
        ("Orca.Results.ReportedDrone", " Incarnation, "),
        ("Orca.Results.RunEventKind", "InvalidWindow = '8'"),
        ("Orca.Results.RunEventKind", "StopRequested = '9'"),
        ("Orca.Results.RunEventKind", "Warning = '10'"),
        ("Orca.Results.Verdict", "Failed = '1'"),
        ("Orca.Results.Verdict", "Invalid = '2'"),
    ];

    private readonly TempFolder _folder = ReleasedRecord.Copy();

    public void Dispose() => _folder.Dispose();

    // If this fails, restore the record from git.
    [Fact]
    public void Record_OfTheRelease_NeverChanges()
    {
        var files = Directory.GetFiles(PathOf(""), "*", new EnumerationOptions { RecurseSubdirectories = true }).Order(StringComparer.Ordinal);

        Assert.Equal("bbf98446c619d8bb7b523ec4e2ce39e3dbf4f311c2555df3a43cf87497c1f778", Convert.ToHexStringLower(SHA256.HashData([.. files.SelectMany(File.ReadAllBytes)])));
    }

    [Fact]
    public void PublicApi_AsBuilt_DiffersOnlyInTheListedExceptions()
    {
        string[] libraries = ["Orca.Abstractions", "Orca.Runtime", "Orca.Hosting"];

        // What stores runs has moved to Orca.Elasticsearch.
        var breaks = libraries.SelectMany(library => ApiRecord.FindBreaks(
            File.ReadAllLines(PathOf($"api/{library}.txt")), [.. ApiRecord.Of(Assembly.Load(library)), .. ApiRecord.Of(Assembly.Load("Orca.Elasticsearch"))])).ToList();

        Faults.None(breaks.Where(found => !Exceptions.Any(exception => Covers(exception, found))));
        Assert.All(Exceptions, exception => Assert.Contains(breaks, found => Covers(exception, found)));

        static bool Covers((string Type, string Fact) exception, string found) => found.Contains($"Gone: {exception.Type}: ") && found.Contains(exception.Fact);
    }

    [Fact]
    public Task Tool_EachOptionOfEachCommand_IsKnown() => Assert.AllAsync(File.ReadLines(PathOf("commands.txt")), async line =>
    {
        // The unknown option ends the command before it does anything.
        var ended = await OrcaHere.RunAsync(_folder.Path, [.. line.Split(' '), "--no-such-option"]);

        Assert.Contains("--no-such-option", Assert.Single(ended.Error.Trim().Split('\n')));
        Assert.Contains($"'orca {line.Split(' ')[0]}", ended.Error);
    });

    [Fact]
    public void Keys_InAHost_AreValidExceptTheSwarmKey() => Assert.All(File.ReadLines(PathOf("configuration.txt")), line =>
    {
        var builder = Host.CreateEmptyApplicationBuilder(new());
        builder.Configuration.AddCommandLine(
        [
            "Orca:Plan=orca.json", "Orca:AllowedPackages:0=*", "Orca:Redis:Endpoints:0=redis.example:6379", "Orca:Elasticsearch:Url=https://elastic.example",
            .. line.Split(' ').Select(setting => setting.Replace("ca.pem", ReleasedRecord.PathOf("ca.pem"))),
        ]);
        builder.AddOrcaSwarm().UseRedis().AddElasticsearch();

        // The host doesn't start, so it connects to nothing.
        using var host = builder.Build();

        Assert.Equal(line.Contains("SwarmKey") ? [LegacyOptions.SwarmKeyRefusal] : (string[])[], host.Services.GetRequiredService<OptionsCheck>().Problems.Select(problem => problem.What));
        var store = host.Services.GetRequiredService<IOptions<Orca.Results.Elasticsearch.ElasticsearchOptions>>().Value;
        Assert.All(
            builder.Configuration.GetSection("Orca:Elasticsearch").GetChildren(),
            key => Assert.Equal(key.Value, $"{store.GetType().GetProperty(key.Key)!.GetValue(store)}", ignoreCase: true));
        Assert.Equal(line.Contains("Spool=") ? "spool" : null, store.Folder);
    });

    [Theory]
    [InlineData("Orca:SeparateCaches", "true")]
    [InlineData("Orca:KillDrone", "1")]
    [InlineData("Orca:Elasticsearch:SpoolLimit", "2097152")]
    [InlineData("Orca:Elasticsearch:SetUp", "false")]
    [InlineData("Orca:Elasticsearch:Pasword", "secret")]
    [Trait("Duration", "Slow")]
    public async Task Key_WithoutEffect_WarnsOnce(string key, string value)
    {
        Environment.SetEnvironmentVariable(key, value);
        try
        {
            // The folder has no documents, so the replay connects to nothing.
            var ended = await (key.Contains("Elasticsearch") ? OrcaProcess.RunAsync(_folder.Path, "elastic replay --spool feed --most 60 --elastic http://127.0.0.1:1".Split(' ')) : RunPackageAsync());

            Assert.Equal((0, 1), (ended.ExitCode, ended.Error.AsSpan().Count($"{key} has no effect")));
        }
        finally
        {
            Environment.SetEnvironmentVariable(key, null);
        }
    }

    [Fact]
    [Trait("Duration", "Slow")]
    public async Task Package_BuiltByTheRelease_RunsWithItsDataFile()
    {
        var ended = await RunPackageAsync();

        Assert.True(ended.ExitCode == 0, ended.ToString());
        Assert.Equal(
            ["circular-milk 1", "circular-tea 1", "random 2", "unique-milk 1", "unique-tea 1"],
            Workshop.Good(RunReportJson.Read(ended.Output)).Scenarios[0].Measured.Checks.Select(check => $"{check.Name} {check.Passed}"));
    }

    [Fact]
    public async Task Dashboards_WithoutKibana_WritesTheFile()
    {
        Assert.Equal(0, (await OrcaHere.RunAsync(_folder.Path, "elastic", "dashboards")).ExitCode);

        Assert.Contains("orca-run", File.ReadAllText(_folder.At("orca.ndjson")));
    }

    private static string PathOf(string file) => Repository.PathOf("tests", "Released", "1.0", file);

    private Task<OrcaProcess> RunPackageAsync() => OrcaProcess.RunAsync(_folder.Path, "run", "Terms@1.0.0", "--feed", PathOf("feed"), "--cache", "cache", "--json");
}
