using Orca.Hosting.Experiments;
using Orca.Results;

namespace Orca;

/// <content>The comparison with a baseline.</content>
public sealed partial class LoadTest
{
    /// <summary>
    /// Makes <see cref="RunAsync"/> run a baseline and the target in turn. It fails if the target is slower, or fails more often.
    /// See <see cref="LoadTestResult.Comparison"/>.
    /// </summary>
    /// <param name="baseline">The baseline's absolute URL or, with <see cref="Service"/>, a git revision.</param>
    /// <param name="rounds">How many runs of each side count, 1 to 100. A finding on times takes 4.</param>
    /// <param name="tolerance">The smallest difference that matters. Default: 10% and 1 ms.</param>
    public LoadTest Against(string baseline, int rounds = ComparisonExperiment.DefaultRounds, Tolerance? tolerance = null)
    {
        ArgumentNullException.ThrowIfNull(baseline);
        if (rounds is < 1 or > ComparisonExperiment.MostRounds)
        {
            _problems.Add(new("'Against' takes 1 to 100 rounds."));
        }

        _experiment = new ComparisonExperiment(baseline, rounds, tolerance ?? new()) { HasGivenRounds = true };
        return this;
    }

    /// <summary>Compares with a baseline in five rounds, or in one if Orca starts the <see cref="Service"/> and counts its work.</summary>
    /// <param name="baseline">The baseline's absolute URL or, with <see cref="Service"/>, a git revision.</param>
    public LoadTest Against(string baseline)
    {
        ArgumentNullException.ThrowIfNull(baseline);
        _experiment = new ComparisonExperiment(baseline, ComparisonExperiment.DefaultRounds, new());
        return this;
    }
}
