using System.Text.RegularExpressions;
using Orca.Measurement;
using Orca.Measurement.Wire;
using Orca.Outputs.Console;
using Orca.Outputs.Files;
using Orca.Outputs.Files.Page;
using Orca.Results;
using Orca.Results.Text;
using Orca.TestKit;

namespace Orca.Tests.Results;

public sealed class StepOrderTests
{
    [Fact]
    [Trait("Duration", "Slow")]
    public void Outputs_AnyVisitOnAnyDrones_ListItsStepsInOrder() => Fuzz.Run(20, random =>
    {
        string[] visit = [.. Enumerable.Range(0, random.Next(2, 9)).Select(i => $"step{i}").OrderBy(_ => random.Next())];
        var run = new FakeRun(FakeRun.Plan(FakeRun.Open("shop", 10, 1)), drones: random.Next(1, 4));
        foreach (var drone in run.Drones)
        {
            // Except on the last drone, users only get part of the way.
            var recorder = new Recorder(3, ["shop"]);
            foreach (var step in visit[..(drone == run.Drones[^1] ? visit.Length : random.Next(visit.Length))])
            {
                recorder[0].Step(MeasuredPart.Measured, recorder[0].StepOf(step), 1_000_000);
            }

            var empty = drone.Cut(1, final: true);
            Assert.True(SnapshotCodec.Decode(SnapshotCodec.Encode(recorder.Cut(empty.Header, empty.Health))).TryGet(out var sent, out _));
            run.Ledger.Add(sent);
        }

        var report = Workshop.Good(RunReportJson.Read(RunReportJson.Write(run.Complete(1))));

        Assert.All(ListOutputs(report), steps => Assert.Equal(visit, steps));
        Assert.Equal(visit.Order(StringComparer.Ordinal), report.Scenarios[0].Measured.Steps.Select(step => step.Name));
    });

    [Fact]
    public void InVisitOrder_UnknownOrderAndStop_ComeLast()
    {
        StepStatistics[] steps =
        [
            new() { Name = StepMeasurement.StopUser, Order = 2 },
            new() { Name = "b" },
            new() { Name = "a" },
            new() { Name = "c", Order = 3 },
        ];

        Assert.Equal(["c", "a", "b", StepMeasurement.StopUser], StepStatistics.InVisitOrder(steps).Select(step => step.Name));
    }

    [Theory]
    [InlineData(0, 3, 3)]
    [InlineData(3, 0, 3)]
    [InlineData(2, 3, 2)]
    [InlineData(3, 2, 2)]
    public void Sum_OfTwoDrones_KeepsTheEarliestKnownOrder(int first, int second, int expected)
    {
        var sum = new StepMeasurement(3) { Order = first };

        StepMeasurement.Figures.AddSince(sum, new(3) { Order = second }, null, 3);

        Assert.Equal(expected, sum.Order);
    }

    private static IEnumerable<IEnumerable<string>> ListOutputs(RunReport report)
    {
        var page = new Markup();
        ReportPage.WriteParts(report, page, PageExtras.None);
        yield return Find(string.Join('\n', new ConsoleSummary(report, new(false), 100).Write(quiet: false)), "(?m)^   ");
        yield return Find(SummaryFile.Write(report), "shop / ");
        yield return Find(page.ToString(), "<th scope=\"row\">");
        yield return Find(page.ToString(), "<option[^>]*>");

        static IEnumerable<string> Find(string text, string before) =>
            Regex.Matches(text, $@"{before}(step\d)").Select(found => found.Groups[1].Value);
    }
}
