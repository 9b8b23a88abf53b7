using System.Runtime.CompilerServices;
using System.Text.Json;
using Orca.Results;
using Orca.TestKit;

namespace Orca.Tests.Results;

public class RunReportJsonTests
{
    [Fact]
    public void Read_WrittenReport_WritesSameJson()
    {
        var json = RunReportJson.Write(SampleReport.Make());

        Assert.True(RunReportJson.Read(json).TryGet(out var again, out _));
        Assert.Equal(json, RunReportJson.Write(again));
        Assert.Equal(3, again.Scenarios.Length);
        Assert.Equal(TimeSpan.FromSeconds(6), again.RunTime);
    }

    [Fact]
    public void Read_RandomDurationsAndFigures_WritesSameJson()
    {
        Seeds.Each(1, 100, seed =>
        {
            var random = new Random(seed);
            var report = new RunReport
            {
                RunId = "r",
                Sentence = new("It ran."),
                Verdict = (Verdict)random.Next(4),
                ExitCode = random.Next(),
                RunTime = TimeSpan.FromTicks(random.NextInt64(long.MaxValue / 2)),
                StartTime = random.Next(2) == 0 ? null : DateTimeOffset.UnixEpoch.AddTicks(random.NextInt64(1L << 60)),
                Totals = new() { Started = random.NextInt64(), Rate = random.NextDouble() * Math.Pow(10, random.Next(-9, 12)), UserTime = TimeSpan.FromTicks(random.NextInt64(1L << 50)) },
                Reasons = [new() { Verdict = Verdict.Invalid, Text = new string((char)random.Next(1, 0xd000), 3), Cause = (InvalidCause)random.Next(4), Windows = [new(TimeSpan.FromTicks(random.Next()), TimeSpan.FromTicks(random.NextInt64(1L << 40)))] }],
            };
            var json = RunReportJson.Write(report);

            Assert.True(RunReportJson.Read(json).TryGet(out var again, out _), $"Seed {seed}");
            Assert.True(json == RunReportJson.Write(again), $"Seed {seed}");
            Assert.Equal((report.RunTime, report.StartTime, report.Totals, report.Verdict), (again.RunTime, again.StartTime, again.Totals with { Errors = report.Totals.Errors, Steps = report.Totals.Steps, Checks = report.Totals.Checks, Metrics = report.Totals.Metrics }, again.Verdict));
        });
    }

    [Fact]
    public void Write_Report_UsesDocumentedFormat()
    {
        using var json = JsonDocument.Parse(RunReportJson.Write(SampleReport.Make()));
        var root = json.RootElement;

        Assert.Equal("orca.report/1", root.GetProperty("schema").GetString());
        Assert.Equal("failed", root.GetProperty("verdict").GetString());
        Assert.StartsWith("15 of 485 iterations", root.GetProperty("sentence").GetProperty("text").GetString(), StringComparison.Ordinal);
        Assert.Equal(6000, root.GetProperty("runTime").GetDouble());
        Assert.Equal("2026-03-01T12:00:00+00:00", root.GetProperty("startTime").GetString());
        Assert.Equal("usersExhausted", root.GetProperty("reasons")[1].GetProperty("cause").GetString());
        Assert.Equal("droneJoined", root.GetProperty("events")[0].GetProperty("kind").GetString());
        Assert.False(root.TryGetProperty("folder", out _));
    }

    [Fact]
    public void Write_PlanWithCredentials_RedactsThem()
    {
        var json = RunReportJson.Write(SampleReport.Make());

        Assert.DoesNotContain("ann:secret", json, StringComparison.Ordinal);
        Assert.DoesNotContain("hush", json, StringComparison.Ordinal);
        Assert.Contains("https://***@staging.example/", json, StringComparison.Ordinal);
        Assert.Contains("shop-login", json, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("{", "could not be read as JSON")]
    [InlineData("null", "empty")]
    [InlineData("""{"schema":"orca.report/2","runId":"r","sentence":{"text":"It ran."},"verdict":"passed","exitCode":0}""", "'orca.report/2'")]
    [InlineData("""{"runId":"r","verdict":"great","exitCode":0}""", "could not be read as JSON")]
    public void Read_InvalidReport_ReturnsProblem(string json, string problem)
    {
        Assert.False(RunReportJson.Read(json).TryGet(out _, out var problems));
        Assert.Contains(problem, Assert.Single(problems).What, StringComparison.Ordinal);
    }

    [Fact]
    public void Schema_Generated_MatchesFile()
    {
        var before = File.ReadAllText(SchemaPath()).ReplaceLineEndings("\n");
        var after = ReportSchema.Write();
        if (before != after)
        {
            File.WriteAllText(SchemaPath(), after);
            Assert.Fail($"The types of the report have changed, so this test has rewritten {SchemaPath()}. Check its diff and commit it.");
        }
    }

    [Fact]
    public void Schema_SampleReport_IsValid()
    {
        using var schema = JsonDocument.Parse(File.ReadAllText(SchemaPath()));
        using var report = JsonDocument.Parse(RunReportJson.Write(SampleReport.Make()));

        List<string> wrong = [];
        SchemaCheck.Compare(schema.RootElement, schema.RootElement, report.RootElement, "$", wrong);

        Assert.Empty(wrong);
    }

    private static string SchemaPath([CallerFilePath] string here = "") =>
        Path.Combine(Path.GetDirectoryName(here)!, "..", "..", "..", "src", "Orca.Runtime", "Results", "orca.report.schema.json");
}
