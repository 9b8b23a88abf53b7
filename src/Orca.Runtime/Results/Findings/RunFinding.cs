using System.Collections.Immutable;
using Orca.Results.Verdicts;
using static Orca.Results.Text.Phrases;

namespace Orca.Results.Findings;

/// <summary>What a rule has found in a run. Each kind is a record with its figures, and with a sentence that no code reads.</summary>
/// <param name="Code">The <c>code</c> in the report. It never changes.</param>
/// <param name="Severity">How much it weighs. From <see cref="Severity.Invalid"/> on, it is a reason for the verdict.</param>
internal abstract record RunFinding(string Code, Severity Severity)
{
    public string? Scenario { get; init; }

    /// <summary>Gets the step, endpoint, check, channel, or kind of error that it is about.</summary>
    public string? Subject { get; init; }

    public string? Threshold { get; init; }

    public ImmutableArray<string> Drones { get; init; } = [];

    /// <summary>Gets whether the run wouldn't have it without the trouble of its <see cref="Drones"/>.</summary>
    public bool IsOfDrones { get; init; }

    public ImmutableArray<RunWindow> Windows { get; init; } = [];

    public InvalidCause? Cause { get; init; }

    public LimitOwner Limit { get; init; }

    public Advice? Advice { get; init; }

    public Mention Mention { get; init; }

    /// <summary>Gets the first failed request, and how many failed requests the finding accounts for.</summary>
    public (FailedRequest? First, long Count) Requests { get; init; }

    /// <summary>Gets the violation that it words, or null.</summary>
    public Violation? Violation { get; init; }

    /// <summary>Gets the fault of the swarm that explains it. <see cref="Blame"/> sets it.</summary>
    public SwarmFault? Because { get; init; }

    /// <summary>Gets whether it is a reason for the verdict.</summary>
    public bool IsReason => Severity >= Severity.Invalid;

    /// <summary>Gets the <c>figures</c> in the report. Times are in milliseconds, and shares from 0 to 1.</summary>
    public virtual (string Name, double? Value)[] Values => [];

    /// <summary>Gets what it is about, if the first sentence names each finding of its code and not only the first.</summary>
    public virtual string? Topic => null;

    /// <summary>Says what was found, in whole sentences.</summary>
    public abstract string Describe();

    /// <summary>Words it as what happened, and what followed from that.</summary>
    public virtual (string Text, string? Effect) Word() => (Describe(), Because?.DescribeAsCause());

    /// <summary>Returns whether the finding of an earlier rule says enough, so that this one is left out.</summary>
    public virtual bool YieldsTo(RunFinding earlier) => false;

    public VerdictReason ToReason()
    {
        var (text, effect) = Word();
        return new()
        {
            Verdict = Severity switch
            {
                Severity.Aborted => Verdict.Aborted,
                Severity.Failed => Verdict.Failed,
                Severity.Invalid => Verdict.Invalid,
                _ => Verdict.Passed,
            },
            Code = Code,
            Text = Join(text, effect)!,
            Advice = Advice?.Text,
            AdviceCode = Advice?.Code,
            Because = Because?.Code,
            Figures = Values.Where(figure => figure.Value is { } value && double.IsFinite(value))
                .ToImmutableSortedDictionary(figure => figure.Name, figure => figure.Value!.Value, StringComparer.Ordinal),
            Threshold = Threshold,
            Cause = Cause,
            Scenario = Scenario,
            Subject = Subject,
            Drones = Drones,
            Windows = Windows,
            Limit = Limit,
        };
    }
}

/// <summary>A finding without figures, or one that quotes what a drone or the leader has reported.</summary>
internal sealed record PlainFinding(string Code, Severity Severity, string Text) : RunFinding(Code, Severity)
{
    public override string Describe() => Text;
}

/// <summary>How much a finding weighs. A later one outweighs an earlier one.</summary>
internal enum Severity
{
    /// <summary>Helps to read the figures. It is one of the report's notes, unless the first sentence mentions it.</summary>
    Note,

    /// <summary>Begins the sentence of a run that passed, which is then a warning.</summary>
    Warning,

    Invalid,
    Failed,
    Aborted,
}

/// <summary>Where the first sentence mentions a finding that isn't the decisive one.</summary>
internal enum Mention
{
    None,

    /// <summary>At its end, whatever the verdict.</summary>
    Aside,

    /// <summary>The same, with its advice, because it may be why the run failed.</summary>
    AsideWithAdvice,

    /// <summary>Beside the reason why the run failed, and before it if that is a threshold.</summary>
    Context,

    /// <summary>Before the reason why the run failed, because that follows from it.</summary>
    Lead,

    /// <summary>As far as the decisive finding doesn't account for these failed requests.</summary>
    OtherRequests,
}
