namespace Orca.Plans.Schedule;

/// <summary>Numbers the users of one scenario across the whole run. That follows from the plan alone, so all drones agree.</summary>
internal sealed class UserIds(RunPlan plan, int scenario)
{
    private readonly int[] _planned = [.. plan.Scenarios.Select(ScenarioSchedule.CountUsers)];
    private readonly int _first = plan.Scenarios.Take(scenario).Sum(ScenarioSchedule.CountUsers);

    // Nobody knows how many users a rate or a change of the load will add, so the scenarios take those numbers in turn.
    public long InRun(long id) =>
        id < _planned[scenario] ? _first + id : _planned.Sum() + ((id - _planned[scenario]) * _planned.Length) + scenario;
}
