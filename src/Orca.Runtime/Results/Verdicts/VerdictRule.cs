using Orca.Plans;

namespace Orca.Results.Verdicts;

/// <summary>The rule of the verdict, as docs/guide/verdicts.md states it. It reads only what the report stores.</summary>
internal static class VerdictRule
{
    public const int FewIterations = 10;

    /// <summary>How many times the allowed share of missing load is too much for users that wait, and for a few iterations.</summary>
    private const int WideBound = 5;

    public static Verdict Decide(VerdictFacts facts)
    {
        if (facts.Broken.Any(limit => limit.Type != LimitType.Incomplete && FindTrouble(limit, facts.Limits) is null))
        {
            return Verdict.Failed;
        }

        var isSound = facts.Broken.IsEmpty && facts.Incidents.IsEmpty && !facts.Shortfalls.Any(load => IsMissing(load, facts.Limits));
        return isSound ? Verdict.Passed : Verdict.Invalid;
    }

    /// <summary>Returns whether so much load is missing that the run can't pass.</summary>
    public static bool IsMissing(LoadShortfall load, ValidityLimits limits)
    {
        var allowed = Math.Round(1 - limits.Delivered, 9);
        var (isMuch, areMany) = (load.Share > WideBound * allowed, load.Iterations >= FewIterations);
        return load.Kind switch
        {
            ShortfallKind.Arrivals or ShortfallKind.UserTime => load.Share > allowed && (areMany || isMuch),
            ShortfallKind.Waits => isMuch && areMany,
            ShortfallKind.NeverBegan => allowed < 1,
            _ => allowed < 1 && load.Delay!.IsBusy(limits),
        };
    }

    /// <summary>Returns the first trouble that can have broken a limit, or null if Orca can't be the cause.</summary>
    public static GeneratorTrouble? FindTrouble(ViolatedLimit limit, ValidityLimits limits)
    {
        var troubles = limit.Delay?.IsBusy(limits) == true ? limit.Troubles.Add(GeneratorTrouble.Busy) : limit.Troubles;
        if (limit.Failures is not { } failures)
        {
            return FindFirst(trouble => Doubts(trouble, limit.Type));
        }

        // Several troubles can explain the excess together.
        var inDoubt = Count(failures.Timeouts, DoubtsTimes) + Count(failures.Others, DoubtsObservations)
            + Count(failures.Refusals, IsOfToken);
        return inDoubt < failures.Excess ? null : FindFirst(trouble => (failures.Timeouts > 0 && DoubtsTimes(trouble))
            || (failures.Others > 0 && DoubtsObservations(trouble)) || IsOfToken(trouble));

        long Count(long count, Func<GeneratorTrouble, bool> doubts) => troubles.Any(doubts) ? count : 0;

        GeneratorTrouble? FindFirst(Func<GeneratorTrouble, bool> doubts) => troubles.Where(doubts).Min(one => (GeneratorTrouble?)one);
    }

    private static bool Doubts(GeneratorTrouble trouble, LimitType type) => type switch
    {
        LimitType.Amount => true,
        LimitType.Time => DoubtsTimes(trouble),
        LimitType.Observation => DoubtsObservations(trouble),
        _ => false,
    };

    private static bool DoubtsTimes(GeneratorTrouble trouble) =>
        trouble is GeneratorTrouble.Busy or GeneratorTrouble.CutOff or GeneratorTrouble.OutOfResource;

    private static bool DoubtsObservations(GeneratorTrouble trouble) =>
        trouble is GeneratorTrouble.CutOff or GeneratorTrouble.OutOfResource or GeneratorTrouble.ExpiredToken;

    private static bool IsOfToken(GeneratorTrouble trouble) => trouble == GeneratorTrouble.ExpiredToken;
}
