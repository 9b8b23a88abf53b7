using System.Collections.Immutable;
using Orca.Plans;
using Orca.Plans.FileFormat;

namespace Orca.Results;

/// <summary>The result of a threshold.</summary>
public sealed record ThresholdResult
{
    /// <summary>The share of a limit on a time below which a delay can't matter.</summary>
    internal const double NotableShare = 0.1;

    /// <summary>Gets the threshold as written in the plan.</summary>
    public required string Text { get; init; }

    /// <summary>Gets whether the threshold passed.</summary>
    public required bool Passed { get; init; }

    /// <summary>Gets the measured value, in <see cref="Unit"/>; <see langword="null"/> if nothing was measured.</summary>
    public double? Value { get; init; }

    /// <summary>Gets the limit that the value was compared with, in <see cref="Unit"/>.</summary>
    public double Limit { get; init; }

    /// <summary>Gets the unit of the value and the limit: <c>ms</c>, <c>%</c>, <c>/s</c>, <c>B</c>, or empty for a plain number.</summary>
    public string Unit { get; init; } = "";

    /// <summary>Gets the distance between the value and the limit, as a share of the limit: 0.2 is 20%. Negative if the threshold failed; <see langword="null"/> if there is no such share.</summary>
    public double? Margin { get; init; }

    /// <summary>Gets why the threshold failed, or <see langword="null"/>.</summary>
    public string? Reason { get; init; }

    /// <summary>Gets the run time at which the threshold first failed during the run; <see langword="null"/> if it never did.</summary>
    public TimeSpan? FirstFailedAt { get; init; }

    /// <summary>Gets whether the percentile is unknown, because too much of the work was dropped, missed, interrupted, or lost with a drone.</summary>
    public bool Unknown { get; init; }

    /// <summary>Gets whether the threshold failed, but possibly because of the drones and not the target. The run is then invalid, not failed.</summary>
    public bool Undecided { get; init; }

    /// <summary>Gets whether fewer than 10 samples are above the percentile, and more could change the result.</summary>
    public bool Few { get; init; }

    /// <summary>Gets what the value leaves out, such as <c>without think time</c>, or <see langword="null"/>.</summary>
    public string? Note { get; init; }

    /// <summary>Gets whether the threshold ended the run.</summary>
    public bool EndedRun { get; init; }

    /// <summary>Gets what a threshold with <c>*</c> has matched; <see langword="null"/> for others, and without a match.</summary>
    public WildcardResult? Wildcard { get; init; }

    /// <summary>Gets the step or endpoint that the threshold is about, or null. Not stored.</summary>
    internal string? Step { get; init; }

    /// <summary>Gets whether the value is that of an endpoint, and not of the step with the same name. Not stored.</summary>
    internal bool IsOfEndpoint { get; init; }

    /// <summary>Gets whether an <see cref="Unknown"/> percentile is too long whatever the missing times were. Not stored.</summary>
    internal bool IsBrokenAnyway { get; init; }

    /// <summary>Gets from how many times the value comes, or 0 for other statistics. Not stored.</summary>
    internal long Times { get; init; }

    /// <summary>Gets how many more of those are over the limit than the statistic allows, or null. Not stored.</summary>
    internal long? Excess { get; init; }

    /// <summary>Gets the reason of a threshold with a value without its subject, such as <c>was 3 s.</c> Not stored.</summary>
    internal string? Predicate { get; init; }

    internal bool IsTime => Unit == "ms";

    /// <summary>Gets what the threshold is about: its text without the operator and the limit.</summary>
    internal string Subject => ThresholdText.FindSubject(Text) ?? Text[..OperatorEnd].TrimEnd('<', '>', '=', '!', ' ');

    /// <summary>Gets the results to show: this one or, for a wildcard, one for each match that didn't pass.</summary>
    internal IEnumerable<ThresholdResult> Rows => Wildcard is { Broken: [_, ..] broken }
        ? broken.Select(one => this with
        {
            Text = one.Text,
            Value = one.Value,
            Undecided = one.Undecided,
            Unknown = one.Unknown,
            Reason = one.Reason,
            Note = null,
            Few = false,
            Wildcard = null,
        })
        : [this];

    private int OperatorEnd => Math.Max(0, Text.LastIndexOfAny(['<', '>', '=', '!']));

    internal ThresholdResult Saying(string predicate) => this with { Predicate = predicate, Reason = $"It {predicate}" };

    internal ThresholdResult Adding(string sentence) =>
        Predicate is null ? this with { Reason = $"{Reason} {sentence}" } : Saying($"{Predicate} {sentence}");
}

/// <summary>The matches of a threshold such as <c>*/* p95 &lt; 500ms</c>. The threshold has the result of the worst one.</summary>
/// <param name="Count">How many steps, endpoints, or scenarios it has matched.</param>
/// <param name="Worst">The threshold as it reads for the worst match, such as <c>shop/pay p95 &lt; 500ms</c>.</param>
public sealed record WildcardResult(int Count, string Worst)
{
    /// <summary>Gets the matches that didn't pass, the worst first.</summary>
    public ImmutableArray<BrokenMatch> Broken { get; init; } = [];

    /// <summary>Gets all matches, the worst first. Not stored.</summary>
    internal List<(Threshold Planned, ThresholdResult Result)> Matches { get; init; } = [];

    /// <summary>Gets the threshold of <see cref="Worst"/>. Not stored.</summary>
    internal Threshold? Planned { get; init; }
}

/// <summary>A match of a wildcard that didn't pass. Its members mean what those of <see cref="ThresholdResult"/> do.</summary>
/// <param name="Text">The threshold as it reads for this match.</param>
/// <param name="Undecided">Whether the drones may be the cause.</param>
/// <param name="Unknown">Whether its percentile is unknown.</param>
/// <param name="Value">The measured value, or <see langword="null"/>.</param>
/// <param name="Reason">Why it didn't pass.</param>
public sealed record BrokenMatch(string Text, bool Undecided, bool Unknown, double? Value = null, string? Reason = null);
