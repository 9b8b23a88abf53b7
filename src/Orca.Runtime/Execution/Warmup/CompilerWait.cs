using System.Reflection;
using Orca.Execution.Platform;
using Orca.Plans;

namespace Orca.Execution.Warmup;

/// <summary>Decides whether a drone waits for .NET's optimizing compiler. That pays only if the load leaves it no processor.</summary>
internal static class CompilerWait
{
    // What fills one processor while the code isn't optimized.
    private const double UsersOfProcessor = 16, ArrivalsOfProcessor = 10_000;

    private const double FewestArrivals = 1_000;

    // A load below this share of its processor leaves the compiler time, so less must be compiled before it.
    private const double LoadOfLongestWait = 0.5;
    private static readonly TimeSpan ShortestStage = TimeSpan.FromSeconds(5);
    private static readonly string[] Pauses =
        [nameof(VirtualUser.ThinkAsync), nameof(VirtualUser.PaceAsync), nameof(VirtualUser.ListenAsync)];

    private static readonly string[] Json = ["GetFromJsonAsync", "ReadFromJsonAsync", "PostAsJsonAsync", "PutAsJsonAsync"];

    /// <summary>Returns how much of the longest wait pays before a plan's load, from 0 to 1.</summary>
    /// <param name="plan">The plan.</param>
    /// <param name="pauses">Tells whether the test of the scenario with an index thinks.</param>
    /// <param name="processors">The processors of this drone, which a quota can make a fraction.</param>
    public static double FindShare(RunPlan plan, Func<int, bool> pauses, double processors)
    {
        if (plan.Target is null || plan.WarmUp > TimeSpan.Zero)
        {
            return 0;
        }

        var needed = plan.Scenarios.Index().Where(each => each.Item.Load[0].Duration >= ShortestStage).Sum(each => each.Item.Load[0] switch
        {
            RateStage rate when (double)rate.From >= FewestArrivals => (double)rate.From / ArrivalsOfProcessor,
            UsersStage users when users.From >= UsersOfProcessor && each.Item.Pace == TimeSpan.Zero && !pauses(each.Index) =>
                users.From / UsersOfProcessor,
            _ => 0,
        });
        var own = needed / plan.Quorum.Min;
        return own > Math.Ceiling(processors) - 1 ? Math.Min(1, own / Math.Min(1, processors) / LoadOfLongestWait) : 0;
    }

    /// <summary>Returns whether code of an assembly makes users think. That can't be tried out, because a test has effects.</summary>
    public static bool HasPauses(Assembly assembly) => Calls(assembly, Pauses);

    /// <summary>Returns whether code of an assembly reads or writes JSON with the methods of <see cref="HttpClient"/>.</summary>
    public static bool HasJson(Assembly assembly) => Calls(assembly, Json);

    /// <summary>Returns whether code of an assembly opens a gRPC channel, which speaks HTTP/2 whatever the plan says.</summary>
    public static bool HasGrpc(Assembly assembly) => Calls(assembly, ["ForAddress"]);

    private static bool Calls(Assembly assembly, string[] methods) => CompiledCode.FindUses(assembly, methods).Count > 0;
}
