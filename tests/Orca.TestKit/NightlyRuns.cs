using System.IO.Compression;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Orca.Results;

namespace Orca.TestKit;

/// <summary>Creates the reports of a nightly test, in which one step takes twice as long from night 18 on.</summary>
internal static partial class NightlyRuns
{
    public const string Name = "nightly", SlowStep = "step 03";
    public const int FirstSlow = 18;

    public static string GetCommit(int night) => $"c0de{night:0000}".PadRight(40, 'f');

    /// <summary>Creates the report of a night, from 1 on. It has an endpoint for each step.</summary>
    public static RunReport Make(int night, int steps = 4)
    {
        var random = new Random(night);
        var start = new DateTimeOffset(2012, 3, 1, 2, 0, 0, TimeSpan.Zero).AddDays(night - 1);
        var visited = Enumerable.Range(1, steps).Select(CreateStep).ToList();
        var active = visited.Sum(step => step.Service!.P50);
        var totals = new WorkStatistics
        {
            Started = 600,
            Finished = 600,
            Ok = 600,
            Rate = 10,
            Active = Times(active),
            Response = Times(active + 500),
        };
        var measured = totals with { Steps = [.. visited], Endpoints = [.. visited.Select(CreateEndpoint)] };
        var passed = totals.Active.P95 < 240;
        var report = new RunReport
        {
            RunId = $"night-{night}",
            Name = Name,
            Swarm = "default",
            Sentence = new(passed ? "All 600 iterations passed." : "1 threshold failed."),
            Verdict = passed ? Verdict.Passed : Verdict.Failed,
            ExitCode = passed ? 0 : 1,
            StartTime = start,
            EndTime = start.AddMinutes(1),
            RunTime = TimeSpan.FromMinutes(1),
            Interval = TimeSpan.FromSeconds(1),
            Plan = CreatePlan(),
            Thresholds = [new() { Text = "shop active.p95 < 240ms", Passed = passed, Value = totals.Active.P95, Limit = 240, Unit = "ms" }],
            Totals = totals,
            Scenarios = [new() { Name = "shop", Test = "shop", Measured = measured }],
        };
        return report with { Tags = report.Tags.Add("commit", GetCommit(night)).Add("branch", "main") };

        StepStatistics CreateStep(int number)
        {
            var name = $"step {number:00}";
            var median = number * (10 + random.NextDouble()) * (name == SlowStep && night >= FirstSlow ? 2 : 1);
            return new() { Name = name, Order = number, Ok = 600, Rate = 10, Service = Times(median) };
        }
    }

    public static JsonElement CreatePlan(int rate = 10, string target = "https://shop.test/") => JsonElement.Parse($$"""
        { "name": "nightly", "target": "{{target}}", "scenarios": { "shop": { "load": [ { "rate": {{rate}}, "for": "1m" } ] } } }
        """);

    /// <summary>Reads the runs and the charts in the HTML of a history.</summary>
    public static JsonNode ReadCharts(string page)
    {
        using var json = new GZipStream(new MemoryStream(Convert.FromBase64String(Block().Match(page).Value)), CompressionMode.Decompress);
        return JsonNode.Parse(json)!;
    }

    private static EndpointStatistics CreateEndpoint(StepStatistics step) =>
        new() { Name = $"GET /page-{step.Order}", Rate = 10, Http = new() { Requests = 600, Total = Times(step.Service!.P50 * 0.9) } };

    private static TimeStatistics Times(double median) =>
        new() { Count = 600, Min = median / 2, Mean = median, P50 = median, P95 = 2 * median, P99 = 3 * median, Max = 4 * median };

    [GeneratedRegex("(?<=id=\"block-trends\">)[^<]+")]
    private static partial Regex Block();
}
