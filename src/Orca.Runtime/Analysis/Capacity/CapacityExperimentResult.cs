using System.Text.Json;
using Orca.Analysis.Experiments;
using Orca.Outputs.Files;
using Orca.Outputs.Files.Page;
using Orca.Outputs.Views;
using Orca.Plans;
using Orca.Results;
using Orca.Results.Text;

namespace Orca.Analysis.Capacity;

/// <summary>Shows the result of a search for the highest rate.</summary>
internal sealed class CapacityExperimentResult(CapacityReport report, TrialRules rules) : ExperimentResult
{
    /// <summary>Returns the result of a search in a word or two.</summary>
    public static string Word(CapacityLimit limit, decimal? rate) => limit switch
    {
        CapacityLimit.Generator => "limit of the generator",
        CapacityLimit.Test => "limit of the test",
        CapacityLimit.TargetDown => "target down",
        CapacityLimit.Stopped => "stopped",
        CapacityLimit.Maximum => "maximum reached",
        _ => rate is null ? "failed" : "found",
    };

    public override string Label => Word(report.Limit, report.Rate);

    public override string Badge => report is { Limit: CapacityLimit.Target, Rate: not null } ? "capacity found" : Label;

    public override Tone Tone => report.ExitCode switch { ExitCode.Passed => Tone.Good, ExitCode.Failed => Tone.Bad, _ => Tone.Doubtful };

    public override string Sentence => report.Sentence;

    public override IReadOnlyList<string> Notes => report.Diagnosis switch
    {
        null => report.Trials.LastOrDefault(trial => trial.Rate == report.FailedRate) is { Slowest: { } slowest } failed
            ? [$"At {Figures.Rate((double)failed.Rate)}, {slowest}"]
            : [],
        { Causes.IsEmpty: false } => DiagnosisText.Leads(report.Diagnosis, $"Cause at {DiagnosedRate}"),
        var silent => [$"At {DiagnosedRate}: {silent.Note}", .. silent.Gaps, .. silent.Unseen],
    };

    public override string Scope => $"{Figures.Count(report.Trials.Length, "trial")} of '{report.Scenario}'. Conditions: {string.Join(", ", report.Conditions)}.";

    public override ResultSummary Summary => report.Diagnosis is { Causes.IsEmpty: true } silent
        ? ResultSummary.Of(Sentence, [.. report.Warnings, .. silent.Gaps]) with { Causes = [Notes[0]], Notes = silent.Unseen }
        : ResultSummary.Of(Sentence, report.Warnings) with { Causes = Notes };

    public override string JsonName => "capacity.json";

    public override string Title => report.Scenario;

    public override IReadOnlyList<JUnitCase> Cases => [CreateWhole("the search for the highest rate", report.ExitCode)];

    public override Table Table => Table.Of("Trials", report.Trials,
    [
        new("trial", trial => trial.Kind.ToString().ToLowerInvariant()),
        new("rate", trial => Cell.Rate((double)trial.Rate)),
        new("length", trial => Cell.Duration(trial.Duration), Priority.Low),
        new(rules.P99Name, trial => Cell.Time(rules.P99Of(trial))),
        new("failed", trial => Cell.Share(trial.Failed), Priority.Low),
        new("result", trial => new(trial.Reason ?? "passed", ToneOf(trial))),
    ]);

    private string DiagnosedRate => Figures.Rate((double)report.DiagnosedRate.GetValueOrDefault());

    /// <summary>Words a trial for a line of progress. If it didn't pass although nothing failed, the line says why.</summary>
    public static string Describe(CapacityTrial trial, TrialRules rules)
    {
        var detail = trial is { Failed: 0, Reason: { } reason } ? reason : $"{Figures.Percent(trial.Failed),6} failed";
        return $"{trial.Verdict.ToString().ToLowerInvariant(),-8} {rules.P99Name} {Figures.Time(rules.P99Of(trial)),-8} {detail}";
    }

    public override string ToJson() => JsonSerializer.Serialize(report, ExperimentJson.Readable.CapacityReport);

    public override void WriteDetails(Markup page)
    {
        // A queue grows for as long as a trial lasts, so the times of short and of long trials are two curves.
        var trials = report.Trials.Where(trial => trial.Kind != TrialKind.Recover && rules.P99Of(trial) is not null)
            .Reverse().DistinctBy(trial => (trial.Kind, trial.Rate)).OrderBy(trial => trial.Rate).ToList();
        var rates = ChartAxis.Linear(trials.Select(trial => (double)trial.Rate), Figures.Rate);
        ChartLine[] lines =
        [
            .. rules.Conditions.Where(IsAboutShownTime)
                .Select(limit => new ChartLine(limit.Text, "bad", [(0, limit.Value), (rates.Ticks[^1], limit.Value)]) { IsDashed = true }),
            .. Draw(trials.FindAll(trial => trial.Kind == TrialKind.Search), "short", "○□△"),
            .. Draw(trials.FindAll(trial => trial.Kind == TrialKind.Confirm), "long", "●■▲"),
        ];
        page.Add($"<section><h2 class=\"unseen\">Chart</h2>");
        new Chart($"{rules.P99Name} at each rate", rates,
            ChartAxis.Logarithmic(lines.SelectMany(line => line.Points).Select(point => point.Y), Figures.Time), lines)
        {
            Height = 300,
            Mark = (double?)report.Rate is { } rate ? (rate, $"{(report.Limit == CapacityLimit.Target ? "knee" : "passed")}: {Figures.Rate(rate)}") : null,
        }.Write(page);
        page.Add($"</section>");
        if (report.Diagnosis is { } diagnosis)
        {
            DiagnosisPart.Write(diagnosis, $"Diagnosis at {DiagnosedRate}", hasCharts: false, page);
        }

        HtmlTable.Write(Table, page, level: 2);
    }

    private bool IsAboutShownTime(Threshold limit) =>
        limit is { Step: null, Statistic: { Percentile: 99, Of: null or StreamFigure.Delivery, OfRequests: null } }
        && limit.Statistic.Name == rules.Queue;

    private IEnumerable<ChartLine> Draw(List<CapacityTrial> trials, string length, string symbols)
    {
        if (trials.Count > 1)
        {
            yield return new("", "faint", Points(null));
        }

        yield return new($"{length}, passed", "good", Points(Verdict.Passed)) { Symbol = symbols[..1] };
        yield return new($"{length}, failed", "bad", Points(Verdict.Failed)) { Symbol = symbols[1..2] };
        yield return new($"{length}, invalid", "warn", Points(Verdict.Invalid)) { Symbol = symbols[2..] };

        List<(double, double)> Points(Verdict? verdict) =>
            [.. trials.Where(trial => verdict is null || trial.Verdict == verdict)
                .Select(trial => ((double)trial.Rate, rules.P99Of(trial)!.Value))];
    }

    private static Tone ToneOf(CapacityTrial trial) => trial switch
    {
        { Verdict: Verdict.Failed } => Tone.Bad,
        { Verdict: Verdict.Invalid } => Tone.Doubtful,
        { Kind: TrialKind.Confirm } => Tone.Good,
        _ => Tone.Plain,
    };
}
