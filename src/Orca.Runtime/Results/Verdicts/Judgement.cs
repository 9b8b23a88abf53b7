using Orca.Results.Facts;

namespace Orca.Results.Verdicts;

/// <summary>Decides the verdict of a run, from its facts alone. Findings, advice, and the first sentence come afterwards.</summary>
internal sealed class Judgement
{
    private readonly RunOutcome _run;

    public Judgement(RunOutcome run)
    {
        var excuses = new Excuses(run);
        _run = run;
        Thresholds = [.. run.Plan.Thresholds.Zip(run.Thresholds, Violation.Of).Select(excuses.AddTo)];
        Violations = [.. Rules.Check(run).Select(excuses.AddTo), .. Thresholds.Where(one => Rules.Counts(run, one))];
    }

    /// <summary>Gets each threshold of the plan with its excuse, also if it is no violation.</summary>
    public List<Violation> Thresholds { get; }

    public List<Violation> Violations { get; }

    public Verdict Verdict
    {
        get
        {
            // A threshold that ends the load is a violation, and no abort.
            if (_run.Ending is { Aborted: not null } or { Interrupted: true })
            {
                return Verdict.Aborted;
            }

            if (Violations.Exists(violation => violation.Excuse is null))
            {
                return Verdict.Failed;
            }

            // Missing load is a violation that always has an excuse.
            var isSpoiled = _run.MachineLimits.Count > 0 || _run.Ending.GaveUp.Count > 0 || _run.Judged.Swarm.Tokens?.Lapsed > 0
                || UnseenTarget.WasMissed(_run) || UnseenTarget.WasSilent(_run) || UnseenTarget.FindUnwatched(_run).Any();
            return Violations.Count > 0 || isSpoiled ? Verdict.Invalid : Verdict.Passed;
        }
    }

    public int ExitCode => Verdict switch
    {
        Verdict.Aborted => _run.Ending.Interrupted ? Orca.ExitCode.Interrupted : Orca.ExitCode.Aborted,
        Verdict.Invalid => Orca.ExitCode.Invalid,
        Verdict.Failed => Orca.ExitCode.Failed,
        _ => Orca.ExitCode.Passed,
    };

    public Violation? Find(Rule rule, string scenario = JudgedWork.SwarmName) =>
        Violations.Find(violation => violation.Rule == rule && violation.Scenario == scenario);
}
