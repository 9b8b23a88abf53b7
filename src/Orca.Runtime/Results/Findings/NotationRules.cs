using Orca.Plans;
using Orca.Plans.FileFormat;
using Orca.Results.Facts;
using Orca.Results.Text;
using Orca.Results.Thresholds;

namespace Orca.Results.Findings;

/// <summary>The rule about thresholds that are probably meant otherwise. Released programs have them, so none is rejected.</summary>
internal static class NotationRules
{
    public static IEnumerable<RunFinding> ThresholdsShouldSayWhatIsMeant(RunOutcome run)
    {
        foreach (var (planned, result) in run.Plan.Thresholds.Zip(run.Thresholds))
        {
            if (result.Passed && SharedNames.ForEndpoint(planned, run.Judged.For(planned)) is { } ofEndpoint
                && ThresholdJudge.Judge(ofEndpoint, run.Judged) is var hidden
                && hidden is { Passed: false, Undecided: false, Unknown: false, Value: not null })
            {
                yield return new HiddenEndpoint(result, hidden)
                {
                    Threshold = planned.Text,
                    Subject = planned.Step,
                    Mention = Mention.Aside,
                    Advice = new("rename-step", "To limit the endpoint, give the step another name.")
                    {
                        WithoutCode = "To limit the endpoint, change the request's title after ### or # @name.",
                    },
                };
            }

            if (!result.Passed || ThresholdText.FindLikely(planned.Text) is not { } likely)
            {
                continue;
            }

            // A count or a very low percentile can be meant, so it is named only if the other reading changes the result.
            var meant = ThresholdJudge.Judge(likely, run.Judged);
            if (meant is { Passed: false, Value: not null } || likely.Statistic.Rank >= 50)
            {
                var reading = likely.InPercent ? "a share" : $"the p{Figures.Number(likely.Statistic.Rank)}";
                yield return new MisreadThreshold(planned, result, meant)
                {
                    Threshold = planned.Text,
                    Mention = Mention.Aside,
                    Advice = new("rewrite-threshold", $"If you mean {reading}, write '{likely.Text}'."),
                };
            }
        }
    }
}

/// <summary>A threshold that held for a step that the user named, and not for the endpoint with the same name.</summary>
internal sealed record HiddenEndpoint(ThresholdResult Result, ThresholdResult OfEndpoint) : RunFinding("endpoint-hidden", Severity.Warning)
{
    public override (string, double?)[] Values => [("value", Result.Value), ("endpointValue", OfEndpoint.Value), ("limit", Result.Limit)];

    public override string? Topic => Threshold;

    public override string Describe() => $"'{Threshold}' passed for the step, with {Figures.Value(Result)}, "
        + $"but the endpoint of the same name had {Figures.Value(OfEndpoint)}.";
}

/// <summary>A threshold that held as it is written, with the result of its likely form.</summary>
internal sealed record MisreadThreshold(Threshold Planned, ThresholdResult Result, ThresholdResult Meant)
    : RunFinding("threshold-ambiguous", Severity.Warning)
{
    public override (string, double?)[] Values => [("value", Result.Value), ("likelyValue", Meant.Value), ("likelyLimit", Meant.Limit)];

    public override string? Topic => Threshold;

    public override string Describe()
    {
        if (Meant.Unit == "%" && Result.Unit == "/s")
        {
            return $"'{Threshold}' passed, but it limits a number per second. The share of failures was {Figures.Value(Meant)}.";
        }

        return Meant.Unit == "%"
            ? $"'{Threshold}' passed, but it limits a count, which was {Figures.Value(Result)}. The share was {Figures.Value(Meant)}."
            : $"'{Threshold}' passed, but it covers only the lowest {Figures.Number(Planned.Statistic.Rank)}% of the values. "
                + $"The p{Figures.Number(100 * Planned.Statistic.Rank)} was {Figures.Value(Meant)}.";
    }
}
