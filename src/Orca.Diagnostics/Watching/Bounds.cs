using System.Collections.Immutable;
using Orca.Diagnostics.Model;
using Orca.Results;
using Orca.Results.Profiles;

namespace Orca.Diagnostics.Watching;

/// <summary>What a watcher can have observed between two times. Anyone with access to Redis can write a batch.</summary>
internal sealed class Bounds(DateTimeOffset start, DateTimeOffset end)
{
    private const double Day = TimeSpan.SecondsPerDay, MostThreads = 1e6, LargestAmount = 1e15;

    private static readonly Observation.Gap Refused =
        new("Some observations had impossible times or values, and were left out.", null, IsLoss: true);

    /// <summary>Replaces the observations that are impossible with a gap.</summary>
    public IEnumerable<Observation> Keep(IEnumerable<Observation> observations) =>
        observations.Select(observation => Holds(observation) ? observation : Refused);

    private bool Holds(Observation observation) => observation switch
    {
        Observation.Gap gap => gap.At is not { } at || IsPeriod(at, at),
        Observation.Level level => Enum.IsDefined(level.Signal) && Holds(level.Sample),
        Observation.Pause pause => Holds(pause.Sample),
        Observation.Reason reason => Enum.IsDefined(reason.Signal) && IsAmount(reason.Amount),
        Observation.Stacks { Capture: var it } => IsPeriod(it.From, it.To)
            && All(it.Threads, busy => Enum.IsDefined(busy.Activity) && busy.Count is >= 0 and <= MostThreads)
            && All(it.Allocations, allocation => IsAmount(allocation.Bytes)) && AreTrees(it.Calls, it.NativeCalls),
        Observation.Awaits { Capture: var it } => IsPeriod(it.From, it.To)
            && All(it.Waits, wait => Math.Abs(wait.Began) <= Day && Math.Abs(wait.Time) <= Day) && AreTrees(it.Calls),
        Observation.Span { Value: var it } => Enum.IsDefined(it.Kind) && Enum.IsDefined(it.Origin)
            && it.Kind <= SpanKind.Exception && it.Amount is null
            && it.Start >= 0 && it.End >= it.Start && it.End <= DateTime.MaxValue.Ticks
            && it.Length <= TimeSpan.TicksPerDay && it.Rows is >= 0 and <= TimeSpan.TicksPerDay,
        Observation.Counted { Value: var it } => Holds(it),
        _ => true,
    };

    private static bool Holds(CountedInstance counted) => All(counted.Sites, site => !site.Numbers.IsDefault)
        && counted is { Stores: not null, Statements: not null }
        && Array.TrueForAll(counted.Statements, statement => statement is { Text.Length: <= TargetText.MaxInput, Plan: null })
        && All(counted.Allocations, allocation => IsAmount(allocation.Bytes))
        && All(counted.Gaps, gap => Enum.IsDefined(gap.Kind ?? default))
        && counted is { OptimizedMethods: not < 0, BackgroundQueries: not < 0 };

    private bool Holds(Sample sample) =>
        sample.Length > 0 && IsPeriod(sample.From, sample.To) && IsAmount(sample.Mean) && IsAmount(sample.Max);

    // A clock that is set during the run must not cost observations.
    private bool IsPeriod(double from, double to) =>
        from <= to && from >= ObservationSink.Seconds(start) - Day && to <= ObservationSink.Seconds(end) + Day;

    private static bool AreTrees(params IEnumerable<ProfileNode[]?> trees) =>
        trees.All(calls => calls is null || (Array.TrueForAll(calls, IsCall) && CallTree.SizeOf(calls) <= CallTree.MaxBytes));

    private static bool IsCall(ProfileNode? call) =>
        call is { Ran: >= 0 and <= MostThreads, Blocked: >= 0 and <= MostThreads, Awaited: >= 0 and <= MostThreads };

    private static bool IsAmount(double value) => value is >= 0 and <= LargestAmount;

    private static bool All<T>(ImmutableArray<T> items, Func<T, bool> holds) =>
        !items.IsDefault && items.All(item => item is not null && holds(item));
}
