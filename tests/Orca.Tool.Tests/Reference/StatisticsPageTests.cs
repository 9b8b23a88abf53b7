using Orca.Plans;
using Orca.Plans.FileFormat;
using Orca.TestKit;
using static Orca.TestKit.GeneratedPage;

namespace Orca.Tests.Reference;

public sealed class StatisticsPageTests
{
    private static readonly string[] Examples =
    [
        "p95 < 250ms", "mean < 100ms", "min > 1ms", "max < 2s", "rate > 150/s", "count >= 1000", "errors < 1%", "http.errors < 0.5%",
        "checks > 99%", "metric.queue.max < 100", "dropped < 1%", "stuck < 5%", "target.queries <= 3", "target.cpu.mean < 80%",
        "messages.sent > 1000", "messages.received.rate > 50/s", "first.p95 < 500ms", "gap.p99 < 2s", "streams.errors < 1%",
        "delivery.chat.p99 < 200ms", "delivery.chat.lost < 1", "delivery.chat.duplicates < 1", "delivery.chat.reordered < 1%",
    ];

    [Fact]
    public void Statistics_OfThresholds_AreOnThePageWithAnExampleEach()
    {
        var examples = Examples.Select(example => Workshop.Good(ThresholdText.Parse(example))).ToList();

        Assert.Empty(Enum.GetValues<StatisticKind>().Except(examples.Select(example => example.Statistic.Kind)));
        Assert.Empty(Enum.GetValues<StreamFigure>().Except(examples.Select(example => example.Statistic.Of).OfType<StreamFigure>()));
        Check(
            "reference/statistics",
            (nameof(StatisticKind), List(examples.Where(example => example.Statistic.Of is null))),
            (nameof(StreamFigure), List(examples.Where(example => example.Statistic.Of is not null))));
    }

    private static string List(IEnumerable<Threshold> examples) => Table(
        ["Example", "Statistic", "Also of a step"],
        from example in examples
        let isOfStep = ThresholdText.Parse($"shop/pay {example.Text}").Problems.IsEmpty
        let meaning = XmlComments.Summary((Enum?)example.Statistic.Of ?? example.Statistic.Kind)
        select new[] { $"`{example.Text}`", meaning, isOfStep ? "yes" : "no" });
}
