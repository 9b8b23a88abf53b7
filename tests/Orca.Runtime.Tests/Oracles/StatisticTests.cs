using Orca.Plans;
using Orca.Plans.FileFormat;
using Orca.Results;
using Orca.Tests.Results;

namespace Orca.Tests.Oracles;

/// <summary>Every statistic can fail: thresholds just below and just above its true value get opposite results.</summary>
public sealed class StatisticTests
{
    public static TheoryData<string> Runs => [.. KnownRuns.All.Keys];

    [Theory]
    [MemberData(nameof(Runs))]
    public void Thresholds_JustBelowAndAboveTheTruth_PassOrFail(string name)
    {
        var known = KnownRuns.All[name];
        var limits = known.Truths.SelectMany(ListLimits).ToList();

        var report = known.Run([.. limits.Select(limit => limit.Text)]);

        var wrong = limits.Zip(report.Thresholds)
            .Where(pair => pair.Second.Passed != pair.First.Passes || pair.Second.Undecided || pair.Second.Unknown)
            .Select(pair => $"{pair.First.Text}: {pair.Second.Value}. {pair.Second.Reason}").ToList();
        Assert.True(wrong is [], string.Join('\n', wrong));
        Assert.Equal((Verdict.Failed, limits.Count), (report.Verdict, report.Thresholds.Length));
    }

    [Fact]
    public void Statistics_ThatTheParserAccepts_AllHaveAKnownRun()
    {
        var covered = KnownRuns.All.Values.SelectMany(run => run.Truths).Select(Parse).ToList();

        Assert.Empty(ListAccepted().ExceptBy(covered, one => one.Statistic).Select(one => one.Text));
        Assert.Empty(Enum.GetValues<StatisticKind>().Except(covered.Select(one => one.Kind)));
        Assert.Empty(Enum.GetValues<StreamFigure>().Except(covered.Select(one => one.Of).OfType<StreamFigure>()));
        Assert.Empty(Enum.GetValues<RequestFigure>().Except(covered.Select(one => one.OfRequests).OfType<RequestFigure>()));
    }

    [Fact]
    public void Statistics_ThatAQueueAccepts_AllHaveARunWithAQueue()
    {
        var plan = new QueueRun(new()).Plan;
        var covered = KnownRuns.All.Where(run => run.Key.Contains("queue", StringComparison.Ordinal)).SelectMany(run => run.Value.Truths);

        var missing = ListAccepted().Where(one => one.Statistic is { Of: not null, Name: not null })
            .ExceptBy(covered.Select(Parse), one => one.Statistic);

        Assert.All(missing, one => Assert.NotNull(QueueReader.FindFault(Thresholds.Parse($"{one.Text} < 1")[0], plan)));
    }

    // Combines each beginning that the parser advertises with each ending.
    private static IEnumerable<(string Text, Statistic Statistic)> ListAccepted()
    {
        var known = StatisticText.Known.Select(text => text.Replace("<name>", "shipped").Replace("<channel>", "shipped")).ToList();
        var endings = known.Select(text => text.Split('.')[^1]).Concat(Enum.GetNames<StatisticKind>())
            .Concat(Enum.GetNames<StreamFigure>()).Concat(["sum", "last"]).Distinct().ToList();
        return from beginning in known.Select(text => text[..(text.LastIndexOf('.') + 1)]).Distinct()
               from outcome in (string[])["", "ok.", "failed."]
               from ending in endings
               let text = beginning + outcome + ending
               let statistic = StatisticText.Parse(text, forStep: false, out _)
               where statistic is not null
               select (text, Generalize(statistic));
    }

    private static Statistic Parse(Truth truth) => Generalize(Thresholds.Parse(ListLimits(truth)[0].Text)[0].Statistic);

    // One name stands for all names, and one percentile for all percentiles.
    private static Statistic Generalize(Statistic statistic) => statistic with
    {
        Name = statistic.Name is null ? null : "",
        Percentile = 0,
        MetricStatistic = statistic.MetricStatistic is ['p', ..] ? "p" : statistic.MetricStatistic,
    };

    private static (string Text, bool Passes)[] ListLimits(Truth truth)
    {
        var step = truth.Unit == "" ? 1 : truth.Value / 100;
        var (below, above) = (Write(truth.Value - step), Write(truth.Value + step));
        var name = truth.Statistic;
        return [($"{name} > {below}", true), ($"{name} <= {below}", false), ($"{name} < {above}", true), ($"{name} >= {above}", false)];

        string Write(double value) => FormattableString.Invariant($"{value:0.###}{truth.Unit}");
    }
}
