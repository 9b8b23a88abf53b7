using System.Collections.Immutable;

namespace Orca.Plans;

/// <summary>The plan of a run: the package, scenarios, thresholds, parameters, and quorum.</summary>
public sealed record RunPlan
{
    /// <summary>The tag that names a service which Orca has started. It stands for the target, whose port differs in each run.</summary>
    internal const string ServiceTag = "orca-service";

    /// <summary>Gets the plan's name. Default: the package ID, or the name of the plan file.</summary>
    public required string Name { get; init; }

    /// <summary>Gets the test package, or <see langword="null"/> if the plan names none because it is inside the package.</summary>
    public PackageRequest? Package { get; init; }

    /// <summary>Gets the address of the system under load, or <see langword="null"/> if the tests define it.</summary>
    public Uri? Target { get; init; }

    /// <summary>Gets how many drones the run needs. Default: 1.</summary>
    public Quorum Quorum { get; init; } = Quorum.One;

    /// <summary>Gets where the load comes from. The run needs a drone in each location. Default: none, so any drone can join.</summary>
    public ImmutableArray<LocationShare> Locations { get; init; } = [];

    /// <summary>Gets the scenarios, at least one. They run in parallel.</summary>
    public required ImmutableArray<Scenario> Scenarios { get; init; }

    /// <summary>Gets the thresholds that decide whether the run passes. Default: none.</summary>
    public ImmutableArray<Threshold> Thresholds { get; init; } = [];

    /// <summary>Gets the PromQL queries for the target's metrics, by name. Default: none.</summary>
    public ImmutableSortedDictionary<string, string> TargetMetrics { get; init; } = ImmutableSortedDictionary<string, string>.Empty;

    /// <summary>Gets the parameters of all scenarios, by configuration key (<c>login:user</c>).</summary>
    public ImmutableSortedDictionary<string, ParameterValue> Parameters { get; init; } = ParameterValue.None;

    /// <summary>Gets texts to include in the report.</summary>
    public ImmutableSortedDictionary<string, string> Tags { get; init; } = ImmutableSortedDictionary<string, string>.Empty;

    /// <summary>Gets the seed for all random numbers of the run. Default: a random seed, which the report shows.</summary>
    public long? Seed { get; init; }

    /// <summary>Gets how often drones send measurements. Default: 1 s.</summary>
    public TimeSpan Interval { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>Gets the significant digits of histograms, 1 to 4. Default: 3, which keeps percentiles within 0.1%.</summary>
    public int Precision { get; init; } = 3;

    /// <summary>Gets the warm-up time at the start. Thresholds and the summary ignore its measurements. Default: 0.</summary>
    public TimeSpan WarmUp { get; init; }

    /// <summary>Gets how long running iterations can continue after the last stage. Default: 30 s.</summary>
    public TimeSpan Grace { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>Gets how long each setup can take. Default: 60 s, and no limit for a program's <c>SetUp</c>.</summary>
    public TimeSpan SetUpTimeout { get => GivenSetUpTimeout ?? TimeSpan.FromSeconds(60); init => GivenSetUpTimeout = value; }

    /// <summary>Gets how long the leader waits for the quorum. Default: 2 min.</summary>
    public TimeSpan JoinTimeout { get; init; } = TimeSpan.FromMinutes(2);

    /// <summary>Gets how long drones continue without a leader. Default: 60 s.</summary>
    public TimeSpan LeaderTimeout { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary>Gets what happens if a drone is lost under load. Default: the other drones take over its load.</summary>
    public LostDronePolicy OnDroneLost { get; init; } = LostDronePolicy.Redistribute;

    /// <summary>Gets the limits beyond which the run is <c>invalid</c>.</summary>
    public ValidityLimits Limits { get; init; } = ValidityLimits.Default;

    /// <summary>Gets how requests are traced. Default: <see langword="null"/>, so that Orca adds no <c>traceparent</c>.</summary>
    public TraceSettings? Traces { get; init; }

    /// <summary>Gets the channels in which each message must reach one receiver. Default: none.</summary>
    public ImmutableArray<QueueSettings> Queues { get; init; } = [];

    /// <summary>Gets the run time at which the last scenario's last stage ends, at the latest.</summary>
    public TimeSpan Duration => Scenarios.Max(scenario => scenario.End);

    /// <summary>Gets the total load of the scenarios with a weight, as a scenario without a test; or null.</summary>
    internal Scenario? Workload { get; init; }

    /// <summary>Gets what has stages of its own: the workload, and the scenarios without a weight.</summary>
    internal IEnumerable<Scenario> Loads => Scenarios.Where(scenario => scenario.Share is null).Prepend(Workload).OfType<Scenario>();

    internal bool HasFollowers => Scenarios.Any(scenario => scenario.Follows is not null);

    /// <summary>Gets the length to show to people: <see cref="Duration"/> without the longest waits of followers.</summary>
    internal TimeSpan ExpectedDuration => ScenarioOrder.Expect(this, []).Duration;

    /// <summary>Gets the <see cref="Plans.RateUnit"/> of the longest rate stage.</summary>
    internal string? RateUnit => Plans.RateUnit.Of(Loads.SelectMany(one => one.Load));

    /// <summary>Gets the total if all load is a number of iterations, so that <see cref="Duration"/> is only a limit.</summary>
    internal long? Iterations => Scenarios.All(scenario => scenario.Load.All(stage => stage is IterationsStage || !stage.HasLoad))
        ? Scenarios.SelectMany(scenario => scenario.Load).OfType<IterationsStage>().Sum(stage => stage.Iterations)
        : null;

    /// <summary>Gets whether each scenario has a single iteration, as with <c>--once</c>.</summary>
    internal bool IsOnce => Scenarios.All(scenario => scenario.Load is [IterationsStage(1, _, _)]);

    internal TestKind Kind { get; init; }

    /// <summary>Gets the titles that the user gave to the requests of a .http file.</summary>
    internal ImmutableArray<string> Titles { get; init; } = [];

    /// <summary>Gets the texts that stand where an earlier layer or the package names a secret. They are masked like it.</summary>
    internal ImmutableArray<string> ReplacedSecrets { get; init; } = [];

    /// <summary>Gets whether <c>--scenario</c> has left some scenarios out.</summary>
    internal bool LeavesOutScenarios { get; init; }

    /// <summary>Gets the thresholds that <c>--once</c> took out of the plan, or null without that option.</summary>
    internal ImmutableArray<Threshold>? ThresholdsBeforeOnce { get; init; }

    /// <summary>Gets <see cref="SetUpTimeout"/> if the plan names it, or null.</summary>
    internal TimeSpan? GivenSetUpTimeout { get; init; }

    /// <summary>Gets the time for the last stops of users, and then for each kind of teardown. They need some even without a grace.</summary>
    internal TimeSpan CleanUpTime => TimeSpan.FromTicks(Math.Max(Grace.Ticks, TimeSpan.TicksPerSecond));

    /// <summary>Gets how long a drone can take after the load: for running iterations, the stops of users, and the teardown.</summary>
    internal TimeSpan EndingTime => QueueTimeout + Grace + (2 * CleanUpTime);

    /// <summary>Gets how long after the load the drones wait for their leader to say that no more message is awaited.</summary>
    internal TimeSpan QueueTimeout => Queues.IsEmpty ? TimeSpan.Zero : Grace + Queues.Max(queue => queue.Wait) + (3 * Interval);

    /// <summary>Gets what the user gave that has no effect, such as a threshold that an environment replaced.</summary>
    internal ImmutableArray<string> Warnings { get; init; } = [];

    /// <summary>Gets the sentences about files and variables that the run ignores, or null. The result begins with them.</summary>
    internal string? IgnoredInput { get; init; }

    /// <summary>Gets whether the target comes from outside the test, such as from <c>--target</c> or an environment.</summary>
    internal bool HasGivenTarget { get; init; }

    /// <summary>Gets the files or names of the environments that were applied, in order, or null.</summary>
    internal string? Environments { get; init; }

    internal ImmutableArray<string> AllWarnings => IgnoredInput is null ? Warnings : Warnings.Add(IgnoredInput);

    /// <summary>Names a setting of a time in advice: as a key of the plan or, without code, with its option.</summary>
    internal string NameSetting(string key) => Kind == TestKind.Code ? $"the plan's {key}" : $"{key} with --set {key}=TIME";

    /// <summary>Returns the plan with the real starts of its followers, and the times that its iterations stages took.</summary>
    internal RunPlan After(IReadOnlyList<LoadChange> changes) => changes.Count == 0
        ? this
        : this with { Scenarios = [.. Scenarios.Select(scenario => scenario.After(changes))], Workload = Workload?.After(changes) };

    /// <summary>Returns the scenario with a name or, for <c>workload</c>, all that have a weight.</summary>
    internal IEnumerable<Scenario> FindAll(string name) =>
        Scenarios.Where(scenario => scenario.Name == name || (scenario.Share is not null && name == Scenario.WorkloadName));

    /// <summary>Returns the plan with a time in place of each rate stage's iterations. Reports have that form.</summary>
    internal RunPlan WithTimedRates() => this with
    {
        Scenarios =
        [
            .. Scenarios.Select(scenario => scenario with
            {
                Load = [.. scenario.Load.Select(stage => stage is RateStage rate ? rate with { Iterations = null } : stage)],
            }),
        ],
    };

    internal bool AcceptsDroneIn(string? location) => Locations.IsEmpty || Locations.Any(one => one.Name == location);

    /// <summary>Keeps the thresholds from which a drone learns which of its failures are counted, and what to time.</summary>
    internal RunPlan ForDroneIn(string? location) => this with
    {
        Thresholds = Thresholds.RemoveAll(
            one => one.Statistic.OfRequests is null
                && (one is { IsOfStage: true, Step: null } || (one.Location ?? location) != location)),
    };
}

/// <summary>What happens if a drone is lost under load.</summary>
public enum LostDronePolicy
{
    /// <summary>The other drones take over its load. The report marks the gap.</summary>
    Redistribute,

    /// <summary>The other drones continue with their own load.</summary>
    Continue,

    /// <summary>The leader aborts the run.</summary>
    Abort,
}

/// <summary>The number of drones that a run needs, and the number that it accepts.</summary>
/// <param name="Min">The fewest drones to start with, at least 1.</param>
/// <param name="Max">The most drones that can join, at least <paramref name="Min"/>.</param>
/// <param name="Wait">How long the leader waits for more drones after the minimum has joined.</param>
public sealed record Quorum(int Min, int Max, TimeSpan Wait)
{
    /// <summary>Gets a quorum of one drone.</summary>
    public static Quorum One { get; } = Exactly(1);

    /// <summary>Creates a quorum with the same minimum and maximum.</summary>
    /// <param name="drones">The number of drones, at least 1.</param>
    public static Quorum Exactly(int drones) => new(drones, drones, TimeSpan.Zero);
}

/// <summary>A location of drones, and its share of the load.</summary>
/// <param name="Name">The name that its drones get with <c>--location</c>.</param>
/// <param name="Share">Its share of the load, above 0 and up to 1.</param>
public sealed record LocationShare(string Name, double Share);

/// <summary>The limits for the difference between planned and actual load. Beyond them, the verdict of a run is <c>invalid</c>.</summary>
public sealed record ValidityLimits
{
    /// <summary>Gets the default limits.</summary>
    public static ValidityLimits Default { get; } = new();

    /// <summary>Gets the highest allowed share of dropped or missed arrivals, 0 to 1. Default: 0.01.</summary>
    public double NotStarted { get; init; } = 0.01;

    /// <summary>Gets the own delay up to which a drone isn't busy. Default: 2 ms.</summary>
    public TimeSpan Lateness { get; init; } = TimeSpan.FromMilliseconds(2);

    /// <summary>Gets the own delay up to which a drone isn't busy, as a share of the time that is judged. Default: 0.1.</summary>
    public double LatenessOfService { get; init; } = 0.1;

    /// <summary>Gets the lowest allowed share of planned arrivals or user time that the drones deliver. Default: 0.99.</summary>
    public double Delivered { get; init; } = 0.99;
}

/// <summary>A requested package: an ID, and a version or range in NuGet notation.</summary>
/// <param name="Id">The package ID.</param>
/// <param name="Range">A version, a floating version (<c>1.4.*</c>) or a range (<c>[1.0,2.0)</c>). <see langword="null"/> means the latest stable version.</param>
public sealed record PackageRequest(string Id, string? Range)
{
    /// <summary>Gets the request as written in plans, such as <c>Acme.Shop.LoadTests@1.4.*</c>.</summary>
    public override string ToString() => Range is null ? Id : $"{Id}@{Range}";
}

/// <summary>The value of a parameter: a text, or the name of a secret. Each drone reads the secret from its own configuration.</summary>
/// <param name="Text">The text, or <see langword="null"/> if it is a secret.</param>
/// <param name="Secret">The name of the secret, or <see langword="null"/> if it is a text.</param>
public sealed record ParameterValue(string? Text, string? Secret = null)
{
    internal static ImmutableSortedDictionary<string, ParameterValue> None { get; } =
        ImmutableSortedDictionary.Create<string, ParameterValue>(StringComparer.OrdinalIgnoreCase);

    internal static ParameterValue? Of(string? text, string? secret) => (text ?? secret) is null ? null : new(text, secret);
}
