using System.Collections.Immutable;
using System.Text.Json.Serialization;
using Orca.Plans;

namespace Orca.Results;

/// <summary>Says whether the runs of a new build, the candidate, are slower than those of a baseline.</summary>
public sealed record RunComparison
{
    internal RunComparison(ImmutableArray<RunReport> baseline, ImmutableArray<RunReport> candidate, Tolerance tolerance) => (Baseline, Candidate, Tolerance) = (baseline, candidate, tolerance);

    /// <summary>Gets the schema of the JSON.</summary>
    public string Schema { get; } = "orca.comparison/1";

    /// <summary>Gets the finding for all scenarios, steps, and endpoints together.</summary>
    public Finding Finding { get; internal init; }

    /// <summary>Gets the finding in words, with its reason.</summary>
    public string Sentence { get; internal init; } = "";

    /// <summary>Gets the exit code: 1 if the candidate is slower, fails more often, or does more work, 4 if the runs can't be compared, and otherwise 0.</summary>
    public int ExitCode => Finding switch
    {
        Finding.Slower or Finding.MoreFailures or Finding.MoreWork => Orca.ExitCode.Failed,
        Finding.NotComparable => Orca.ExitCode.Invalid,
        _ => Orca.ExitCode.Passed,
    };

    /// <summary>Gets the parts of <see cref="Sentence"/> that weaken the finding.</summary>
    [JsonInclude]
    internal IReadOnlyList<string> Warnings { get; init; } = [];

    /// <summary>Gets notes that didn't change the finding.</summary>
    public ImmutableArray<string> Notes { get; internal init; } = [];

    /// <summary>Gets the notes that say why the candidate is worse.</summary>
    internal IReadOnlyList<string> Causes { get; init; } = [];

    /// <summary>Gets the smallest difference that matters.</summary>
    public Tolerance Tolerance { get; }

    /// <summary>Gets the runs of the baseline. The JSON has only their IDs.</summary>
    [JsonIgnore]
    public ImmutableArray<RunReport> Baseline { get; }

    /// <summary>Gets the runs of the candidate. The JSON has only their IDs.</summary>
    [JsonIgnore]
    public ImmutableArray<RunReport> Candidate { get; }

    /// <summary>Gets the scenarios, each followed by its steps and endpoints, as far as all runs have them.</summary>
    public ImmutableArray<ComparedRow> Rows { get; internal init; } = [];

    /// <summary>Gets the target's work on both sides; <see langword="null"/> unless all runs have counted it.</summary>
    public ImmutableArray<ComparedWork>? Work { get; internal init; }

    /// <summary>Gets the endpoints that the baseline never reached, because an earlier one is new; or null.</summary>
    [JsonInclude]
    internal IReadOnlyList<string>? UnreachedEndpoints { get; init; }

    /// <summary>Gets the ID of the git commit from which Orca built the baseline, or null.</summary>
    [JsonInclude]
    internal string? BaselineCommit { get; init; }

    /// <summary>Gets the methods that have changed since that commit and never ran, or null.</summary>
    [JsonInclude]
    internal IReadOnlyList<string>? UntestedMethods { get; init; }

    /// <summary>Gets the queries that only one side has, or null without counts.</summary>
    [JsonInclude]
    internal ChangedQuery[]? ChangedSql { get; init; }

    /// <summary>Gets the cause that most new runs have, if the comparison has failed.</summary>
    [JsonInclude]
    internal DiagnosisFinding? Cause { get; init; }

    /// <summary>Gets the methods whose time grew most, if the comparison has failed.</summary>
    [JsonInclude]
    internal GrownMethod[]? Grown { get; init; }

    [JsonInclude]
    internal IEnumerable<string> BaselineRuns => Baseline.Select(run => run.RunId);

    [JsonInclude]
    internal IEnumerable<string> CandidateRuns => Candidate.Select(run => run.RunId);

    /// <summary>Adds warnings, also to the end of the sentence, where programs read them. Skips nulls.</summary>
    internal RunComparison Warn(params IEnumerable<string?> warnings)
    {
        string[] added = [.. warnings.OfType<string>().Except(Warnings)];
        return this with { Sentence = string.Join(' ', added.Prepend(Sentence)), Warnings = [.. Warnings, .. added] };
    }
}

/// <summary>What a comparison found. If several apply, the last one up to <see cref="NotComparable"/> wins. The others are about counted work.</summary>
public enum Finding
{
    /// <summary>The figures weren't compared.</summary>
    NotJudged,

    /// <summary>Any difference is within the tolerance.</summary>
    Same,

    /// <summary>The runs are too few, or vary too much.</summary>
    CannotTell,

    /// <summary>The candidate is faster, and doesn't fail more often.</summary>
    Faster,

    /// <summary>The candidate is slower, or always breaks a threshold on a time or a rate that the baseline always holds.</summary>
    Slower,

    /// <summary>The candidate fails more often, or always breaks another threshold that the baseline always holds.</summary>
    MoreFailures,

    /// <summary>The runs differ in more than the build, or one of them says nothing about its target.</summary>
    NotComparable,

    /// <summary>The candidate does the same work. Its times weren't judged, or can't tell.</summary>
    SameWork,

    /// <summary>The candidate does less work somewhere, and more nowhere.</summary>
    LessWork,

    /// <summary>The candidate does more work, but holds a limit that allows it, or has split a query to read fewer rows.</summary>
    AcceptedWork,

    /// <summary>The candidate runs more queries, makes more calls, throws more exceptions, or has higher costs, such as rows.</summary>
    MoreWork,
}

/// <summary>One kind of the target's work on both sides of a comparison.</summary>
/// <param name="Kind">The kind of work.</param>
/// <param name="Name">The endpoint, with its scenario if there are several, or <c>The service</c> for all its bytes.</param>
/// <param name="Baseline">The mean for each request to the baseline.</param>
/// <param name="Candidate">The same for the candidate.</param>
public sealed record ComparedWork(WorkKind Kind, string Name, double Baseline, double Candidate)
{
    /// <summary>Gets the finding. It is <see cref="Finding.NotComparable"/> if the counts are incomplete.</summary>
    public Finding Finding { get; init; }

    /// <summary>Gets whether the counts show a rise that isn't proven. The finding is then <see cref="Finding.SameWork"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsUnproven { get; init; }

    /// <summary>Gets the candidate's threshold that accepts more work, or <see langword="null"/>.</summary>
    public string? AcceptedBy { get; init; }

    /// <summary>Gets a threshold that would accept more work, or <see langword="null"/>.</summary>
    public string? ToAccept { get; init; }

    /// <summary>Gets the change in words, with the code behind more work.</summary>
    public string Text { get; init; } = "";

    /// <summary>Gets the item that rose most, without its amount, or null. Rows that share it have one cause.</summary>
    internal WorkItem? Cause { get; init; }

    /// <summary>Gets the endpoint, if the row is about one of its steps.</summary>
    internal string? StepOf { get; init; }
}

/// <summary>A query of some endpoints, as each side has it. Null stands for none.</summary>
internal sealed record ChangedQuery(string[] Endpoints, string? Method, string? Baseline, string? Candidate);

/// <summary>The smallest difference between times that matters. A difference must reach both values.</summary>
public sealed record Tolerance
{
    /// <summary>Gets the difference as a share of the shorter time, at least 0. Default: 0.1.</summary>
    public double Share { get; init => field = value >= 0 && double.IsFinite(value) ? value : throw new ArgumentOutOfRangeException(nameof(value)); } = 0.1;

    /// <summary>Gets the difference as a time. Default: 1 ms.</summary>
    public TimeSpan Time { get; init; } = TimeSpan.FromMilliseconds(1);
}

/// <summary>The comparison of one scenario, step, or endpoint.</summary>
/// <param name="Kind"><c>scenario</c>, <c>step</c>, <c>endpoint</c>, or <c>stream</c>.</param>
/// <param name="Scenario">The scenario's name.</param>
/// <param name="Name">The name of the scenario, step, or endpoint.</param>
/// <param name="Figures">The percentiles that have enough samples, and then the failures.</param>
public sealed record ComparedRow(string Kind, string Scenario, string Name, ImmutableArray<ComparedFigure> Figures)
{
    /// <summary>Gets the finding for all figures together.</summary>
    public Finding Finding => Decisive.Finding;

    internal ComparedFigure Decisive => Figures.MaxBy(figure => figure.Finding)!;
}

/// <summary>One figure on both sides of a comparison.</summary>
/// <param name="Name"><c>p50</c>, <c>p95</c>, <c>p99</c>, or <c>failed</c>.</param>
/// <param name="Baseline">The time of a typical run of the baseline (the geometric mean) in milliseconds,
/// or its mean share of failures from 0 to 1.</param>
/// <param name="Candidate">The same for the candidate.</param>
public sealed record ComparedFigure(string Name, double Baseline, double Candidate)
{
    internal const string Failed = "failed";

    /// <summary>Gets the finding.</summary>
    public Finding Finding { get; init; }

    /// <summary>Gets the kind of failure that decided, such as <c>500</c>; <see langword="null"/> for all together.</summary>
    public string? Failure { get; init; }

    /// <summary>Gets the change of a time: 0.2 is 20% slower. <see langword="null"/> for failures.</summary>
    public double? Change => Name == Failed ? null : (Candidate / Baseline) - 1;

    /// <summary>Gets the lower end of the change's interval, or <see langword="null"/> if it has none.</summary>
    public double? Low { get; init; }

    /// <summary>Gets the upper end of the change's interval, or <see langword="null"/> if it has none.</summary>
    public double? High { get; init; }

    /// <summary>Gets about how many more runs on each side would decide, up to 100; <see langword="null"/> if more runs aren't needed, or wouldn't help.</summary>
    public int? MoreRuns { get; init; }
}
