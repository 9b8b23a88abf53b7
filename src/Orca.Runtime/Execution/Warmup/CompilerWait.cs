using System.Reflection;
using Orca.Execution.Platform;
using Orca.Plans;

namespace Orca.Execution.Warmup;

/// <summary>Decides whether a drone waits for .NET's optimizing compiler. That pays only if the load leaves it no processor.</summary>
internal static class CompilerWait
{
    // What fills one processor while the code isn't optimized.
    private const double UsersOfProcessor = 16, ArrivalsOfProcessor = 10_000;

    // Below the second rate, one processor has time for the compiler beside the load.
    private const double FewestArrivals = 1_000, FewestArrivalsToWait = 2_000;
    private const double FewestArrivalsToExtend = 250;
    private static readonly TimeSpan ShortestStage = TimeSpan.FromSeconds(5);
    private static readonly string[] Pauses =
        [nameof(VirtualUser.ThinkAsync), nameof(VirtualUser.PaceAsync), nameof(VirtualUser.ListenAsync)];

    private static readonly string[] Json = ["GetFromJsonAsync", "ReadFromJsonAsync", "PostAsJsonAsync", "PutAsJsonAsync"];

    /// <summary>Returns whether to wait before a plan's load.</summary>
    /// <param name="plan">The plan.</param>
    /// <param name="pauses">Tells whether the test of the scenario with an index thinks.</param>
    /// <param name="processors">The processors of this drone.</param>
    public static bool Pays(RunPlan plan, Func<int, bool> pauses, int processors)
    {
        if (plan.Target is null || plan.WarmUp > TimeSpan.Zero)
        {
            return false;
        }

        var lasting = plan.Scenarios.Index().Where(each => each.Item.Load[0].Duration >= ShortestStage).ToList();
        var arrivals = OfBusiestDrone(lasting.Sum(each => each.Item.Load[0] is RateStage rate ? (double)rate.From : 0), plan);
        var users = OfBusiestDrone(lasting.Sum(each => CountBusyUsers(each.Item, each.Index)), plan);
        var isHeavy = arrivals >= FewestArrivalsToWait || users >= UsersOfProcessor;
        return isHeavy && (arrivals / ArrivalsOfProcessor) + (users / UsersOfProcessor) > processors - 1;

        double CountBusyUsers(Scenario scenario, int index) =>
            scenario.Load[0] is UsersStage stage && scenario.Pace == TimeSpan.Zero && !pauses(index) ? stage.From : 0;
    }

    /// <summary>Returns whether a drone sends so few measured requests at first that the shortest warm-up is enough.</summary>
    public static bool BeginsLightly(RunPlan plan)
    {
        var stages = plan.Scenarios.Select(scenario => scenario.Load[0]).ToList();
        var arrivals = OfBusiestDrone(stages.Sum(stage => stage is RateStage rate ? (double)rate.From : 0), plan);
        var users = OfBusiestDrone(stages.Sum(CountFirstUsers), plan);
        return plan.WarmUp > TimeSpan.Zero || (arrivals < FewestArrivalsToExtend && users < UsersOfProcessor);

        static double CountFirstUsers(LoadStage stage) => stage switch
        {
            UsersStage users => users.From,
            IterationsStage iterations => iterations.Users,
            _ => 0,
        };
    }

    /// <summary>Returns whether a test process should optimize as little code as it can.</summary>
    /// <remarks>Only that process can tell whether users think. If they don't, a whole processor needs the fastest code.</remarks>
    public static bool ShouldSpareCompiler(RunPlan plan, double processors)
    {
        var hasUsers = plan.Scenarios.Any(scenario => scenario.Load.Any(stage => stage is UsersStage or IterationsStage));
        return HasLowRates(plan) && (processors < 1 || !hasUsers);
    }

    /// <summary>Returns whether a drone's share of the rates stays too low to need optimized code, in every stage.</summary>
    public static bool HasLowRates(RunPlan plan)
    {
        var peaks = plan.Scenarios.Select(each => each.Load.Max(stage => stage is RateStage rate ? Math.Max(rate.From, rate.To) : 0));
        return OfBusiestDrone((double)peaks.Sum(), plan) < FewestArrivals;
    }

    /// <summary>Returns whether code of an assembly makes users think. That can't be tried out, because a test has effects.</summary>
    public static bool HasPauses(Assembly assembly) => Calls(assembly, Pauses);

    /// <summary>Returns whether code of an assembly reads or writes JSON with the methods of <see cref="HttpClient"/>.</summary>
    public static bool HasJson(Assembly assembly) => Calls(assembly, Json);

    /// <summary>Returns whether code of an assembly opens a gRPC channel, which speaks HTTP/2 whatever the plan says.</summary>
    public static bool HasGrpc(Assembly assembly) => Calls(assembly, ["ForAddress"]);

    // A location can have a single drone, whatever the quorum is.
    private static double OfBusiestDrone(double load, RunPlan plan) =>
        plan.Locations.Length > 1 ? load * plan.Locations.Max(location => location.Share) : load / plan.Quorum.Min;

    private static bool Calls(Assembly assembly, string[] methods) => CompiledCode.FindUses(assembly, methods).Count > 0;
}
