using Orca.Analysis.Trends;
using Orca.Hosting.History;
using Orca.Results;

namespace Orca.Dashboard.History;

/// <summary>One figure of one subject, with a value for each run. A run that lacks the figure has null.</summary>
internal sealed record TrendChart(string Kind, string Title, string Label, string Unit, double?[] Values)
{
    private Func<MetricChange, bool> IsAbout { get; init; } = _ => false;

    private string Metric { get; init; } = "";

    /// <summary>Gets the lasting changes of the figure.</summary>
    public List<ChangeMark> Changes { get; private init; } = [];

    /// <summary>Gets the limit of a threshold in each run.</summary>
    public double?[]? Limits { get; private init; }

    /// <summary>Gets the places of the runs in which the threshold failed, or over 1% of the work. Failures are often fast.</summary>
    public int[] Failed { get; private init; } = [];

    /// <summary>Gets the places of the runs whose true value could be higher.</summary>
    public int[] Uncertain { get; private init; } = [];

    /// <summary>Lists the statistics that any of the runs has, the times first.</summary>
    public static List<string> ListStatistics(List<List<FinalFigures>> runs) =>
    [
        .. runs.SelectMany(run => run).Where(subject => subject.Kind != SubjectKind.Threshold)
            .SelectMany(subject => subject.Values.Keys).Distinct().Select(FigureNames.GetStatistic).Distinct()
            .OrderBy(name => !name.EndsWith("_ms", StringComparison.Ordinal)),
    ];

    /// <summary>Creates a chart for each threshold, and for each other subject that has a statistic.</summary>
    public static List<TrendChart> List(List<List<FinalFigures>> runs, string statistic)
    {
        // A single scenario has the figures of the whole run, so that chart shows its changes.
        var hasScenarios = FigureNames.HasSeveralScenarios(runs.SelectMany(run => run));
        return
        [
            .. from subject in Align(runs)
               let latest = subject.Last(figures => figures is not null)!
               where hasScenarios || latest.Kind != SubjectKind.Scenario
               orderby FigureNames.GetRank(latest.Kind)
               from name in latest.Kind == SubjectKind.Threshold ? ["value"] : FindNames(subject, statistic)
               select Create(subject, latest, name, hasScenarios),
        ];
    }

    public bool Shows(MetricChange change) => change.Metric == Metric && IsAbout(change);

    public TrendChart Mark(List<HistoryChange> changes, List<FinishedRun> runs) => this with
    {
        Changes =
        [
            .. from change in changes
               where change.Metrics.Exists(Shows) && runs.Contains(change.First)
               select new ChangeMark(runs.IndexOf(change.First), change.Lead.IsWorse),
        ],
    };

    private static TrendChart Create(FinalFigures?[] subject, FinalFigures latest, string name, bool withScenario)
    {
        var title = FigureNames.GetTitle(latest, withScenario);
        var values = Array.ConvertAll(subject, figures => FigureNames.GetValue(figures, name));
        var isOnlyScenario = latest.Kind == SubjectKind.Run && !withScenario;
        var places = Enumerable.Range(0, subject.Length);
        return new(latest.Kind, title, FigureNames.GetLabel(name), FigureNames.GetUnit(latest, name), values)
        {
            Metric = name,
            IsAbout = change => change.IsAbout(latest) || (isOnlyScenario && change.Subject.Kind == SubjectKind.Scenario),
            Limits = latest.Kind == SubjectKind.Threshold ? Array.ConvertAll(subject, figures => figures?.Find("limit")) : null,
            Failed = [.. places.Where(place => subject[place]?.Result == "failed" || subject[place]?.Find("failed_share") > 0.01)],
            Uncertain = [.. places.Where(place => subject[place]?.IsUncertain(name) == true)],
        };
    }

    private static IEnumerable<string> FindNames(FinalFigures?[] subject, string statistic) =>
        ((string[])[statistic, ReportFigures.Active + statistic, ReportFigures.Response + statistic])
            .Where(name => subject.Any(figures => figures?.Find(name) is not null));

    /// <summary>Finds each subject in each run. The latest run decides their order.</summary>
    private static List<FinalFigures?[]> Align(List<List<FinalFigures>> runs)
    {
        // A threshold keeps its chart when its limit changes, unless a run has several on the same figure.
        var ambiguous = runs.SelectMany(run => run.CountBy(Identify)).Where(same => same.Value > 1).Select(same => same.Key).ToHashSet();
        OrderedDictionary<Identity, FinalFigures?[]> subjects = [];
        foreach (var (place, run) in runs.Index().Reverse())
        {
            foreach (var figures in run)
            {
                var identity = Identify(figures);
                identity = ambiguous.Contains(identity) ? identity with { Name = figures.Name } : identity;
                if (!subjects.TryGetValue(identity, out var subject))
                {
                    subjects[identity] = subject = new FinalFigures?[runs.Count];
                }

                subject[place] = figures;
            }
        }

        return [.. subjects.Values];
    }

    private static Identity Identify(FinalFigures figures)
    {
        var isThreshold = figures.Kind == SubjectKind.Threshold;
        var name = isThreshold ? new ThresholdResult { Text = figures.Name, Passed = true }.Subject : figures.Name;
        return new(figures.Kind, figures.Scenario, name, figures.Unit);
    }

    private sealed record Identity(string Kind, string? Scenario, string Name, string? Unit);
}

/// <summary>The place of the first run after a lasting change.</summary>
internal sealed record ChangeMark(int Place, bool IsWorse);
