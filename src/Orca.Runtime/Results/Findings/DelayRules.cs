using Orca.Results.Facts;
using Orca.Results.Text;
using static Orca.Results.Text.Phrases;

namespace Orca.Results.Findings;

/// <summary>The rules about load that waited inside the drones.</summary>
internal static class DelayRules
{
    public static RunFinding WordDelayedLoad(RunOutcome run, int scenario)
    {
        var (name, load) = (run.Plan.Scenarios[scenario].Name, run.Judged.GetLoad(scenario));
        if (run.Planned[scenario].IsOpenOnly)
        {
            return new DelayedArrivals(run.Judged.GetRate(name), run.Judged.ArrivalsDue(name) / run.Judged.GetSpan(name).TotalSeconds);
        }

        return new DelayedUsers(run.Judged.GetDelayedTime(scenario) / load.UserTimePlanned, run.Totals.Measured[scenario].NeverBegan);
    }

    public static IEnumerable<RunFinding> TargetShouldSetThePace(RunOutcome run) =>
        from scenario in run.Plan.Scenarios.Index()
        let work = run.Totals.Measured[scenario.Index]
        where run.Planned[scenario.Index].HasUsers && run.Judged.Delays.SetThePace(work)
            && !run.Judged.HasPauses(scenario.Index)
        select new GeneratorPaced(run.Judged.GetRate(scenario.Item.Name))
        {
            Scenario = scenario.Item.Name,
            Advice = new("add-drones", "To find the target's limit, give Orca more CPUs or drones."),
        };
}

internal sealed record DelayedUsers(double Share, long NeverBegan) : Undelivered("load-delayed")
{
    public override (string, double?)[] Values => [("share", Share), ("neverBegan", NeverBegan)];

    public override string Describe() => (Share, NeverBegan) switch
    {
        (_, 0) => $"the users of '{Scenario}' waited for Orca in {Figures.Percent(Share)} of their time.",
        (0, _) => $"{Figures.Count(NeverBegan, "user")} of '{Scenario}' never began.",
        _ => $"the users of '{Scenario}' waited for Orca in {Figures.Percent(Share)} of their time, "
            + $"and {Figures.Count(NeverBegan)} never began.",
    };
}

internal sealed record DelayedArrivals(double Finished, double Asked) : Undelivered("load-delayed")
{
    public override (string, double?)[] Values => [("finishedRate", Finished), ("askedRate", Asked)];

    public override string Describe() => $"'{Scenario}' finished {Rate(Finished)} of the {Rate(Asked)} asked.";

    public override bool YieldsTo(RunFinding earlier) => earlier.Scenario == Scenario && earlier is MissingArrivals;
}

internal sealed record GeneratorPaced(double Rate) : RunFinding("generator-paced", Severity.Warning)
{
    public override (string, double?)[] Values => [("rate", Rate)];

    public override string Describe() =>
        $"Orca's CPUs were saturated, so they set the pace of '{Scenario}': the target may take more than {Phrases.Rate(Rate)}.";

    public override bool YieldsTo(RunFinding earlier) => earlier is DelayedUsers;
}
