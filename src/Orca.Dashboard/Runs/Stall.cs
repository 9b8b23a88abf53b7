using Orca.Results;
using Orca.Results.Text;

namespace Orca.Dashboard.Runs;

/// <summary>Finds a scenario in which iterations are running, but nothing finishes.</summary>
/// <remarks>Figures count only what has finished. So a frozen target looks healthy until the first timeout.</remarks>
internal static class Stall
{
    private static readonly TimeSpan Shortest = TimeSpan.FromSeconds(2);

    /// <summary>Returns the sentence about the first stalled scenario, or null.</summary>
    public static RunSentence? Describe(RunReport report)
    {
        foreach (var scenario in report.Scenarios)
        {
            var work = scenario.Measured;
            var running = work.Started - work.Finished - work.Interrupted;
            if (running <= 0 || work.Response is not { } times)
            {
                continue;
            }

            // The longest iteration includes its think time, in which nothing is expected to finish.
            var silence = MeasureSilence(report, scenario.Name, running);
            if (silence >= Shortest && silence.TotalMilliseconds > 2 * times.Max)
            {
                var where = report.Scenarios.Length > 1 ? $" in '{scenario.Name}'" : "";
                return new($"Nothing has finished{where} for {Figures.Clock(silence)}, with {Figures.Count(running, "iteration")} running.")
                {
                    Effect = $"The longest one before took {Figures.Time(times.Max)}. The figures count an iteration only when it ends.",
                    Advice = "Check whether the target still responds.",
                };
            }
        }

        return null;
    }

    // Goes back from the last interval while an iteration ran through the whole interval, and nothing finished.
    private static TimeSpan MeasureSilence(RunReport report, string scenario, long running)
    {
        var silence = TimeSpan.Zero;
        for (var i = report.Intervals.Length - 1; i >= 0; i--)
        {
            var interval = report.Intervals[i];
            var figures = interval.Scenarios.FirstOrDefault(figures => figures.Name == scenario);
            if (!interval.Missing.IsEmpty || figures is not { Users: > 0, Ok: 0, Failed: 0, Steps.IsEmpty: true, Http: null }
                || figures.Started >= running)
            {
                break;
            }

            running -= figures.Started;
            silence += interval.To - interval.From;
        }

        return silence;
    }
}
