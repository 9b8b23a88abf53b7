namespace Orca.Plans.FileFormat;

/// <summary>Reads and checks thresholds on the target's work, such as <c>target.queries &lt;= 3</c>.</summary>
internal static class CountLimits
{
    private static readonly (string Name, decimal Bytes)[] Units =
        [("KiB", 1 << 10), ("MiB", 1 << 20), ("GiB", 1 << 30), ("kB", 1e3m), ("MB", 1e6m), ("GB", 1e9m), ("B", 1), ("", 1)];

    public static string NameOf(WorkKind kind) => $"{kind}".ToLowerInvariant();

    public static bool IsSize(WorkKind? kind) => kind is WorkKind.Allocated or WorkKind.Sent;

    /// <summary>Returns whether a threshold limits the bytes of the whole process, which no endpoint has.</summary>
    public static bool IsOfProcess(Threshold threshold) => threshold is { Statistic.Work: WorkKind.Allocated, Step: null };

    /// <summary>Returns the statistic for what follows <c>target.</c>, or null.</summary>
    public static Statistic? Find(string name) => Enum.GetValues<WorkKind>().Where(kind => NameOf(kind) == name)
        .Select(kind => new Statistic(StatisticKind.TargetWork) { Work = kind }).FirstOrDefault();

    /// <summary>Reads a size, such as <c>80kB</c>, as bytes. Returns null if it isn't one.</summary>
    public static double? ReadSize(string text)
    {
        var (name, bytes) = Array.Find(Units, unit => text.EndsWith(unit.Name, StringComparison.OrdinalIgnoreCase));
        return ValueText.TryParse(text[..^name.Length], out decimal amount, out _) && amount is >= 0 and < 1e15m
            ? (double)(amount * bytes)
            : null;
    }

    /// <summary>Returns why a run can't judge one of its plan's thresholds, or null. A plan can't turn counting on.</summary>
    public static Problem? Check(RunPlan plan, bool countsWork, bool hasHook = false) =>
        plan.Thresholds.Where(one => one.Statistic.Work is not null).Select(one => Check(one, plan, countsWork, hasHook)).OfType<Problem>()
            .FirstOrDefault();

    private static Problem? Check(Threshold threshold, RunPlan plan, bool countsWork, bool hasHook)
    {
        var subject = $"The threshold '{Redaction.ForDisplay(threshold.Text)}'";
        if (!countsWork)
        {
            return new($"{subject} limits the target's work, which Orca counts only if you ask for it.")
            {
                Advice = "Add --count-work, or call CountWork() in the test.",
            };
        }

        if (threshold.Location is not null)
        {
            return new($"{subject} names a location, but Orca counts work for all locations together.") { Advice = "Remove the location." };
        }

        if (!hasHook && threshold.Statistic.Work is WorkKind.Rows or WorkKind.Scans)
        {
            return new($"{subject} needs a count that is available only if Orca starts the service.") { Advice = "Add --service." };
        }

        var isUncounted = threshold.Step is null ? !plan.Scenarios.All(scenario => threshold.IsAbout(scenario.Name)) : !hasHook;
        return threshold.Statistic.Work == WorkKind.Allocated && isUncounted
            ? new($"{subject} names a part of the test, but Orca counts bytes for the whole service.")
            {
                Advice = "Begin the threshold with target.allocated, or name an endpoint or a step and use --service.",
            }
            : null;
    }
}
