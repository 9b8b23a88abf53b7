using Orca.Results;
using Orca.Results.Diagnosing;
using Orca.Results.Text;

namespace Orca.Dashboard.Runs;

/// <summary>Describes a stall that is still going on.</summary>
/// <remarks>Figures count only what has finished. So a frozen target looks healthy until the first timeout.</remarks>
internal static class Stall
{
    /// <summary>Returns the sentence about the first stalled scenario, or null.</summary>
    public static RunSentence? Describe(RunReport report) => report.Scenarios
        .Select((_, index) => Gap.FindAll(new(report, index)).LastOrDefault())
        .Select(gap => gap is { Next: null, Running: > 0, Moments: [.., { Finished: 0 }], IsStall: true } ? Describe(gap) : null)
        .FirstOrDefault(sentence => sentence is not null);

    private static RunSentence Describe(Gap stall)
    {
        // After the last response, iterations can still end their think time.
        var silence = stall.To - (stall.Moments.FindLast(moment => moment.Finished > 0)?.To ?? stall.From);
        var scenario = stall.Timeline.Scenario;
        var where = stall.Timeline.Report.Scenarios.Length > 1 ? $" in '{scenario.Name}'" : "";
        var longest = Figures.Time(scenario.Measured.Response?.Max);
        return new($"Nothing has finished{where} for {Figures.Clock(silence)}, with {Figures.Count(stall.Running, "iteration")} running.")
        {
            Effect = $"The longest one before took {longest}. The metrics count an iteration only when it ends.",
            Advice = "Check whether the target still responds.",
        };
    }
}
