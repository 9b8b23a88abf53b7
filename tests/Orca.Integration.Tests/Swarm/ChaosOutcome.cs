using System.Globalization;
using Orca.Results;

namespace Orca.Tests.Swarm;

/// <summary>What a run came to under whom the ground was shaken, held against the target's own log.</summary>
internal sealed record ChaosOutcome(ProcessSwarm Swarm, RunReport Report, IReadOnlyList<long> PerSecond, long Requests)
{
    public static ChaosOutcome Of(ProcessSwarm swarm)
    {
        var reading = swarm.Target.Read();
        return new(swarm, swarm.Report(), reading.RequestsPerSecond, reading.Requests);
    }

    /// <summary>Seconds of the load in which the target had less than half of what was asked for.</summary>
    public int Gap => PerSecond.SkipWhile(count => count == 0).Take(Swarm.Seconds).Count(count => count < Swarm.Rate / 2);

    /// <summary>Never more than were due: at no time, and in all. What was late may come at once. A second's edge may fall anywhere.</summary>
    public ChaosOutcome AssertNeverTooMuch()
    {
        var start = (Report.StartTime!.Value - Swarm.TargetBegan).TotalSeconds;
        var sum = 0L;
        for (var second = 0; second < PerSecond.Count; second++)
        {
            sum += PerSecond[second];
            Assert.InRange(sum, 0, (long)Math.Clamp(Swarm.Rate * (second + 2 - start), 0, Swarm.Planned));
        }

        return this;
    }

    public ChaosOutcome AssertExact()
    {
        Assert.Equal(Requests, Report.Totals.Started);
        return this;
    }

    /// <summary>Redis is named as the cause, no drone is lost, and the load continues until the end without a burst.</summary>
    public ChaosOutcome AssertOutage()
    {
        Assert.Matches("^Redis was away from [.0-9]+s to [.0-9]+s, so .* were not started.$", Report.Sentence.Text);
        Assert.Equal((Verdict.Invalid, InvalidCause.Medium), (Report.Verdict, Assert.Single(Report.Reasons).Cause));
        Assert.DoesNotContain(Report.Drones, drone => drone.Lost);
        var after = PerSecond.SkipWhile(count => count == 0).SkipWhile(count => count > 0).Where(count => count > 0).ToList();
        Assert.True(after.Count > 2, Report.Sentence.Text);
        Assert.All(after.Take(2), count => Assert.InRange(count, 1, Swarm.Rate * 5 / 4));
        TestContext.Current.TestOutputHelper!.WriteLine(Report.Sentence.Text);
        return AssertExact();
    }

    /// <summary>Of a drone that was killed, what it did since its last snapshot is not known.</summary>
    public ChaosOutcome AssertExactButForTheLastSnapshot()
    {
        Assert.InRange(Report.Totals.Started, Requests - (2 * Swarm.Rate / 3) - (Swarm.Rate / 3), Requests);
        return this;
    }

    /// <summary>Prints what the failure cost, as a row of a table.</summary>
    public void Tell(string what) => TestContext.Current.TestOutputHelper!.WriteLine(string.Create(
        CultureInfo.InvariantCulture,
        $"| {what} | {Swarm.Planned:N0} | {Requests:N0} | {Report.Totals.Started:N0} | {Swarm.Planned - Requests:N0} | {Gap} s |"));
}
