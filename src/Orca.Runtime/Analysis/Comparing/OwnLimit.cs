using Orca.Measurement;
using Orca.Results;
using Orca.Results.Findings;

namespace Orca.Analysis.Comparing;

/// <summary>A limit of the test or the generator that a run has met. Such a run says nothing about how much its target can do.</summary>
/// <param name="Owner">Whose limit it is.</param>
/// <param name="Text">The limit, and how to raise it.</param>
internal sealed record OwnLimit(CapacityLimit Owner, string Text)
{
    /// <summary>
    /// Finds a limit by the kinds of a run's errors, which stored reports have too, or by its reasons; null if it met none.
    /// </summary>
    public static OwnLimit? Find(RunReport run)
    {
        List<string> kinds = [.. run.Scenarios.SelectMany(ListErrors).Select(error => error.Kind)];
        if (kinds.Find(LimitKind.Contains) is { } kind)
        {
            var (name, advice) = (GeneratorLimits.NameOf(kind), GeneratorLimits.AdviceFor(kind, run.HasCode));
            return new(CapacityLimit.Generator, $"The load generator ran out of {name}. {advice}");
        }

        if (kinds.Contains(nameof(DataFeedExhaustedException)))
        {
            return new(CapacityLimit.Test,
                "A unique feed ran out of rows. Provide enough for all runs together, or use Circular or Random.");
        }

        return run.Reasons.FirstOrDefault(reason => reason.Limit != LimitOwner.Target) is { } met
            ? new(met.Limit == LimitOwner.Test ? CapacityLimit.Test : CapacityLimit.Generator, $"{met.Text} {met.Advice}".TrimEnd())
            : null;
    }

    private static IEnumerable<ErrorStatistics> ListErrors(ScenarioReport scenario) =>
        from work in new[] { scenario.Measured, scenario.WarmUp }.OfType<WorkStatistics>()
        from error in work.Errors.Concat(work.Steps.SelectMany(step => step.Errors.Concat(step.Http?.Failures ?? [])))
        select error;
}
