using Orca.Results;

namespace Orca.Analysis.Trends;

/// <summary>A lasting change of one metric of one subject. For each metric that is watched, higher is worse.</summary>
/// <param name="Subject">The subject in the first run of the new level.</param>
/// <param name="Metric">The name of the value, such as <c>p50_ms</c>.</param>
/// <param name="LastBefore">The index of the last run that measured the old level.</param>
/// <param name="First">The index of the first run of the new level.</param>
/// <param name="Before">The old level.</param>
/// <param name="After">The new level.</param>
internal sealed record MetricChange(FinalFigures Subject, string Metric, int LastBefore, int First, double Before, double After)
{
    public const string Failures = "failed_share", Lost = "lost", Unfinished = "unfinished_share", FailedRuns = "failed_runs_share";

    /// <summary>The share of an endpoint's responses with an error status that the test expects. A rise only warns.</summary>
    public const string Accepted = "expected_errors_share";

    // Noise can place the effects of one cause some runs apart.
    private const int SameCauseWithin = 3;

    // Of the metrics that changed together, the first names the change.
    private static readonly OrderedDictionary<string, ChangeRule> Rules = new()
    {
        [Failures] = new(Factor: 2, Least: 0.005, IsErratic: true),
        [Lost] = new(Factor: 2, Least: 0.4, IsErratic: true),
        [Unfinished] = new(Factor: 2, Least: 0.005, IsErratic: true),
        [Accepted] = new(Factor: 1.2, Least: 0.1),
        ["p50_ms"] = new(Factor: 1.18, Least: 1),
        ["p95_ms"] = new(Factor: 1.5, Least: 5, IsErratic: true),
        ["p99_ms"] = new(Factor: 2, Least: 20, IsErratic: true),
        ["queries"] = new(Factor: 1.05, Least: 0.5),
        ["calls"] = new(Factor: 1.05, Least: 0.5),
        ["exceptions"] = new(Factor: 1.05, Least: 0.5),
        ["scans"] = new(Factor: 1.05, Least: 0.5),
        ["rows"] = new(Factor: 1.5, Least: 10),
        ["allocated_bytes"] = new(Factor: 1.2, Least: 4_000),
        ["sent_bytes"] = new(Factor: 2, Least: 10_000),
        [FailedRuns] = new(Factor: 2, Least: 0.1),
    };

    /// <summary>Gets the index of the run with which the change was first found.</summary>
    public int Proof { get; init; }

    /// <summary>Gets whether the metric drifted, so that no single run is to blame.</summary>
    public bool IsGradual { get; init; }

    public bool IsWorse => After > Before;

    public bool IsWarning => IsWorse && (Metric == Accepted || IsOfOtherHost);

    /// <summary>Gets whether the subject is the requests of other clients to another host than the target, which fail no run.</summary>
    public bool IsOfOtherHost => Subject.Kind == SubjectKind.Endpoint && Subject.Name.Split(' ') is [_, [not '/', ..], ..]
        && Subject.Name.EndsWith(EndpointStatistics.NameOtherClients(""), StringComparison.Ordinal);

    /// <summary>Gets the subject's name with its scenario, such as <c>checkout/pay</c>.</summary>
    public string Title =>
        Subject is { Scenario: null } or { Kind: SubjectKind.Scenario } ? Subject.Name : $"{Subject.Scenario}/{Subject.Name}";

    /// <summary>Finds the changes in comparable runs, which are given oldest first.</summary>
    /// <remarks>With <paramref name="clocks"/>, an endpoint's times are compared only among runs with the same one.</remarks>
    /// <returns>A list for each cause, the latest first. Each begins with the change that describes it best.</returns>
    public static List<List<MetricChange>> FindByCause(IReadOnlyList<List<FinalFigures>> runs, IReadOnlyList<RequestClock?>? clocks = null)
    {
        var subjects = runs.SelectMany((run, place) => run.Select(figures => new Reading(place, figures, clocks?[place])))
            .Where(reading => reading.Figures.Kind is not SubjectKind.Threshold)
            .GroupBy(reading => (reading.Figures.Kind, reading.Figures.Scenario, reading.Figures.Name));

        // Of nested steps, the innermost has the highest ratio.
        var changes = subjects.SelectMany(subject => ListWatched(subject.Key.Kind).SelectMany(statistic => Find(subject, statistic)))
            .OrderBy(change => change.Subject.Kind == SubjectKind.Run)
            .ThenBy(change => change.Subject.Kind == SubjectKind.Scenario && change.Metric != Unfinished)
            .ThenBy(change => Rules.IndexOf(FigureNames.GetStatistic(change.Metric)))
            .ThenBy(change => FigureNames.GetRank(change.Subject.Kind))
            .ThenBy(change => Math.Min(change.Before, change.After) / Math.Max(change.Before, change.After));
        List<List<MetricChange>> causes = [];
        foreach (var change in changes)
        {
            var cause = causes.Where(known => known[0].Explains(change)).MinBy(known => Math.Abs(known[0].First - change.First));
            if (cause is null)
            {
                causes.Add(cause = []);
            }

            cause.Add(change);
        }

        return [.. causes.OrderByDescending(cause => cause[0].First).ThenByDescending(cause => cause[0].IsWorse)];
    }

    public bool IsAbout(FinalFigures other) => (Subject.Kind, Subject.Scenario, Subject.Name) == (other.Kind, other.Scenario, other.Name);

    // The scenarios have the other metrics of the whole run.
    private static IEnumerable<string> ListWatched(string kind) => kind == SubjectKind.Run ? [FailedRuns] : Rules.Keys;

    private static IEnumerable<MetricChange> Find(IEnumerable<Reading> subject, string statistic)
    {
        string[] names = [ReportFigures.Active + statistic, ReportFigures.Response + statistic];
        var metric = Array.Find(names, subject.Last().Figures.Values.ContainsKey) ?? statistic;
        var hasClock = subject.Last().Figures.Kind == SubjectKind.Endpoint && metric.EndsWith("_ms", StringComparison.Ordinal);
        return from reading in subject
               where IsTelling(reading.Figures, metric)
               group reading by hasClock ? reading.Clock : null into alike
               let known = alike.ToArray()
               from point in ChangePoints.Find(Array.ConvertAll(known, reading => reading.Figures.Values[metric]), Rules[statistic])
               let first = known[point.Place]
               select new MetricChange(first.Figures, metric, known[point.Place - 1].Run, first.Run, point.Before, point.After)
               {
                   Proof = known[point.Proof].Run,
                   IsGradual = point.IsGradual,
               };
    }

    // Failed requests are often fast, and do little work. An uncertain time stays, because a slower target is what makes it uncertain.
    private static bool IsTelling(FinalFigures figures, string metric) =>
        figures.Find(metric) is >= 0 and < 1e12
        && (metric is Failures or Unfinished or FailedRuns || figures.Find(Failures) is not > 0.5)
        && (metric.EndsWith("_ms", StringComparison.Ordinal) || !figures.IsUncertain(metric));

    private bool Explains(MetricChange other)
    {
        // Another step that changed in another run, or the same metric again, has a separate cause.
        var isEcho = other.Subject.Kind != Subject.Kind || (IsAbout(other.Subject) && other.Metric != Metric);
        var reach = isEcho && (other.Subject.Scenario == Subject.Scenario || other.Metric == FailedRuns) ? SameCauseWithin : 0;

        // A quick refusal, or the loss of the slowest work, makes the rest look faster. A warning must not hide what is worse.
        var isAlike = IsWarning
            ? other.IsWarning || !other.IsWorse
            : !other.IsWarning && (other.IsWorse == IsWorse || (IsWorse && Metric == Unfinished));
        return isAlike && Math.Abs(other.First - First) <= reach;
    }

    private sealed record Reading(int Run, FinalFigures Figures, RequestClock? Clock);
}
