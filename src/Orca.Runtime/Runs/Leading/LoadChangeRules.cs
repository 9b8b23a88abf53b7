using Orca.Plans;
using Orca.Plans.FileFormat;
using Orca.Plans.Schedule;
using Orca.Results.Text;
using Orca.Swarm;

namespace Orca.Runs.Leading;

/// <summary>Decides whether the load of a run can be changed, and from when on. The sender of a request applies the same rules to explain a refusal.</summary>
internal static class LoadChangeRules
{
    public const int MaxChanges = 1_000;

    private const int MaxReasonLength = 500;

    /// <summary>Obeys the oldest valid request that the run document doesn't have yet. Returns null if none exists.</summary>
    public static Decision? Decide(RunStatus run)
    {
        var changes = run.Document.Changes;
        var ahead = run.LocalDrones is null ? RunTimings.ChangeAhead : RunTimings.ChangeAheadInProcess;
        var from = changes.Select(change => change.From).Append(TimeSpan.FromSeconds(Math.Ceiling((run.RunTime + ahead).TotalSeconds))).Max();
        var open = run.LoadRequests.Where(request => run.Time - request.Asked < RunTimings.ChangeExpiresAfter && !changes.Any(change => change.Id == request.Id));
        foreach (var request in open.OrderBy(request => request.Asked))
        {
            if (Check(request, from, run.Document, run.Plan).TryGet(out var change, out _))
            {
                return new(run.Document with { Changes = changes.Add(change) });
            }
        }

        return null;
    }

    /// <summary>Returns the change that a request makes from a run time on, or why it can't.</summary>
    public static Outcome<LoadChange> Check(LoadRequest request, TimeSpan from, RunDocument document, RunPlan plan)
    {
        if (!ManualLoad.Parse(request.Load).TryGet(out var load, out var problems))
        {
            return problems;
        }

        if (request.By.Length > MaxReasonLength)
        {
            return new Problem("The reason is too long.") { Advice = $"Use at most {MaxReasonLength} characters, including your name." };
        }

        if (request.After is { } seen && seen != document.AllChanges.Count(earlier => earlier.IsByHand))
        {
            return new Problem("Someone else has just changed the load.") { Advice = "Look at the run, and try again." };
        }

        var change = new LoadChange(request.Id, request.Scenario, load.Text, from, PlainText.OneLine(request.By)).In(plan);
        return (CheckRun(document) ?? CheckScenarios(document.Shorten(plan), change, load)) is { } problem
            ? problem
            : change;
    }

    private static Problem? CheckRun(RunDocument document) => document switch
    {
        { Phase: > RunPhase.Running } => new($"The load of run '{document.Run}' has ended."),
        { Phase: < RunPhase.Running } => new($"The load of run '{document.Run}' hasn't started yet.") { Advice = "Try again when its drones are ready." },
        { Changes.Length: >= MaxChanges } => new($"The load was changed {Figures.Count(MaxChanges)} times, which is the limit for a run."),
        _ => null,
    };

    private static Problem? CheckScenarios(RunPlan plan, LoadChange change, ManualLoad load)
    {
        var named = plan.Scenarios.Where(change.AppliesTo).ToList();
        if (named.Count == 0)
        {
            return new($"The run has no scenario '{change.Scenario}'.") { Advice = NearestName.Advice(change.Scenario, [.. plan.Scenarios.Select(scenario => scenario.Name)]) };
        }

        var leftOut = named.Where(scenario => scenario.Name != change.Scenario && scenario.Share is not null)
            .Select(scenario => WorkloadReader.FindLeftOut(scenario.Name, scenario.Share!, load.Users, "users"));
        if (leftOut.FirstOrDefault(fault => fault is not null) is var (what, advice))
        {
            return new($"{what}.") { Advice = advice };
        }

        return named.MaxBy(scenario => scenario.End) is { } last && last.End <= change.From
            ? new($"'{last.Name}' ends after {Figures.Clock(last.End)}, before the change could apply.")
            : named.Where(scenario => scenario.End > change.From)
                .Select(scenario => CheckScenario(scenario, change.From, change.LoadOf(scenario)))
                .FirstOrDefault(problem => problem is not null);
    }

    private static Problem? CheckScenario(Scenario scenario, TimeSpan from, ManualLoad load)
    {
        var (schedule, isOpen) = (ScenarioSchedule.Create(scenario, 0), scenario.Load.Any(stage => stage is RateStage));
        if (schedule.IterationBlocks.Any(block => block.To > from))
        {
            return new($"'{scenario.Name}' has a fixed number of iterations to run, so its load can't be changed.") { Advice = "Name a scenario with a rate or with users." };
        }

        if (load.Rate > 0 && !isOpen)
        {
            return new($"'{scenario.Name}' has no rate stage.") { Advice = "Give it a number of users, such as '200 users'." };
        }

        if (load.Users > 0 && !scenario.Load.Any(stage => stage is UsersStage))
        {
            return new($"'{scenario.Name}' has no users stage.") { Advice = "Give it a rate, such as '800/s'." };
        }

        // The users of arrivals have the IDs after those of the plan's users.
        return isOpen && load.Users > schedule.PeakUsers
            ? new($"'{scenario.Name}' also has a rate stage, so it can have at most the plan's {Figures.Count(schedule.PeakUsers, "user")}.") { Advice = "Ask for fewer users, or for a rate." }
            : null;
    }
}
