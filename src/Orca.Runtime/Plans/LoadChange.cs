using System.Globalization;

namespace Orca.Plans;

/// <summary>A change of the load during a run. It holds until the next change, or until the scenario ends.</summary>
/// <param name="Id">The ID of the request for the change.</param>
/// <param name="Scenario">The scenario's name, <c>workload</c> for the total of those with a weight, or <c>swarm</c> for all.</param>
/// <param name="Load">The load of the whole swarm, such as <c>800/s</c>, <c>200 users</c>, <c>pause</c>, or <c>planned</c>.</param>
/// <param name="From">The run time from which the change holds.</param>
/// <param name="By">Who asked for the change, and why.</param>
public sealed record LoadChange(string Id, string Scenario, string Load, TimeSpan From, string By)
{
    internal const string AllScenarios = "swarm";

    /// <summary>The load with which the leader ends an iterations stage, or starts a follower. No one can ask for it by hand.</summary>
    internal const string NextStage = "next stage";

    internal bool IsByHand => Load != NextStage;

    internal bool AppliesTo(Scenario scenario) => Scenario == scenario.Name || Scenario == AllScenarios || IsDividedBy(scenario);

    /// <summary>Returns the change as a plan takes it: a rate or users for all scenarios are the total of its workload.</summary>
    internal LoadChange In(RunPlan plan) => Scenario == AllScenarios && plan.Workload is not null
        && ManualLoad.Parse(Load).TryGet(out var load, out _) && load is { Rate: > 0 } or { Users: > 0 }
            ? this with { Scenario = Plans.Scenario.WorkloadName }
            : this;

    /// <summary>Returns the load that a scenario gets from the change. One that isn't valid leaves it as planned.</summary>
    internal ManualLoad LoadOf(Scenario scenario)
    {
        if (!ManualLoad.Parse(Load).TryGet(out var load, out _))
        {
            return new(ManualLoad.Planned);
        }

        return (IsDividedBy(scenario) ? scenario.Share : null, load) switch
        {
            ({ } share, { Rate: > 0 }) => ManualLoad.OfRate(share.OfRate(load.Rate, RateUnit.Of(Load)), RateUnit.Of(Load)),
            ({ } share, { Users: > 0 }) => ManualLoad.OfUsers((int)share.OfCount(load.Users)),
            _ => load,
        };
    }

    /// <summary>Returns the change as a sentence.</summary>
    public override string ToString()
    {
        var who = Scenario == AllScenarios ? "Each scenario" : $"'{Scenario}'";
        var what = Load switch
        {
            ManualLoad.Pause => "pauses",
            ManualLoad.Planned => "runs as planned",
            _ => $"runs with {Load}",
        };
        return string.Create(CultureInfo.InvariantCulture, $"{who} {what} from run time {From.TotalSeconds:0.#} s on.");
    }

    private bool IsDividedBy(Scenario scenario) => scenario.Share is not null && Scenario == Plans.Scenario.WorkloadName;
}

/// <summary>The load that a change asks for: a rate, a number of users, a pause, or the plan's load.</summary>
/// <param name="Text">The load as <see cref="LoadChange.Load"/> has it.</param>
/// <param name="Rate">The arrivals per second, or 0.</param>
/// <param name="Users">The number of users, or 0.</param>
internal sealed record ManualLoad(string Text, decimal Rate = 0, int Users = 0)
{
    public const string Pause = "pause";
    public const string Planned = "planned";

    private const int MaxLength = 40;

    /// <summary>Returns a plan whose scenarios have the load of their latest valid change, for as long as they last.</summary>
    public static RunPlan Apply(RunPlan plan, IReadOnlyList<LoadChange> changes) => plan with
    {
        Scenarios =
        [
            .. from scenario in plan.Scenarios
               let load = changes.Select(change => change.In(plan)).LastOrDefault(change => change.AppliesTo(scenario))?.LoadOf(scenario)
               select load is null ? scenario : scenario with { Load = [.. scenario.Load.Select(load.Replace)] },
        ],
    };

    public static ManualLoad OfRate(decimal rate, string? unit) => new(rate == 0 ? Pause : RateUnit.Write(rate, unit), rate);

    public static ManualLoad OfUsers(int users) => new(users switch { 0 => Pause, 1 => "1 user", _ => $"{users} users" }, Users: users);

    public static Outcome<ManualLoad> Parse(string text)
    {
        var words = text.Length > MaxLength ? "" : text.Trim().ToLowerInvariant();
        if (words is Pause or Planned)
        {
            return new ManualLoad(words);
        }

        if (words.Split("user") is [var number, "" or "s"] && ValueText.TryParse(number, out int users, out _) && users is >= 0 and <= PlanLimits.MaxUsers)
        {
            return OfUsers(users);
        }

        // A number alone could mean either.
        if (words.Contains('/', StringComparison.Ordinal) && ValueText.TryParseRate(words, out var rate, out _) && rate <= PlanLimits.MaxRate)
        {
            return OfRate(rate, RateUnit.Of(words));
        }

        return new Problem($"'{PlainText.Cut(text, MaxLength)}' isn't a valid load.")
        {
            Advice = "Write '800/s', '200 users', 'pause', or 'planned', with at most 1,000,000 users or arrivals per second.",
        };
    }

    private LoadStage Replace(LoadStage stage) => stage switch
    {
        RateStage or PauseStage when Rate > 0 => new RateStage(Rate, Rate, stage.Duration),
        UsersStage or PauseStage when Users > 0 => new UsersStage(Users, Users, stage.Duration),
        RateStage or UsersStage when Text == Pause => new PauseStage(stage.Duration),
        _ => stage,
    };
}
