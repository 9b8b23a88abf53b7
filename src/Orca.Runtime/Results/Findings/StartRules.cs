using Orca.Measurement;
using Orca.Results.Console;
using Orca.Results.Judging;
using static Orca.Results.Findings.Phrases;

namespace Orca.Results.Findings;

/// <summary>The rules about users that couldn't start.</summary>
internal static class StartRules
{
    /// <summary>Returns a finding if the missing time of virtual users is time in which they couldn't start.</summary>
    public static RunFinding? Explain(RunOutcome run, int scenario, TimeSpan missing)
    {
        if (run.Totals.Measured[scenario].Steps.GetValueOrDefault(StepMeasurement.StartUser) is not { Failed: > 0 } start
            || missing > start.Failed * (StepMeasurement.RetryStartAfter + TimeSpan.FromMilliseconds(start.Service.Mean / 1e6)))
        {
            return null;
        }

        if (run.Judged.Delays.CountWithoutRows(start.Errors) * 2 > start.Failed)
        {
            return new LostRows(start.Failed, Iterations: null);
        }

        var cause = FailureCause.Find(start);
        return new FailedStarts(cause, start.Failed)
        {
            Advice = cause.Advice,
            Requests = (cause.Request, cause.Request is null ? 0 : cause.Count),
            Limit = cause.IsOutOfRows ? LimitOwner.Test : LimitOwner.Target,
        };
    }
}

internal sealed record FailedStarts(FailureCause Failure, long Attempts) : RunFinding("starts-failed", Severity.Failed)
{
    public override (string, double?)[] Values => [("failed", Attempts)];

    public override string Describe()
    {
        var starts = $"starting a user of '{Scenario}' failed {Figures.Count(Attempts, "time")}";
        return Failure is { Request: null, IsOutOfRows: false } ? $"{Capitalize(starts)} {Failure.What}." : $"{Failure.What}: {starts}.";
    }
}
