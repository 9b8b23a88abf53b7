using Orca.Measurement;

namespace Orca.Results.Facts;

/// <summary>The iterations of a scenario that the end of the grace period cut while they took their usual time.</summary>
/// <param name="Count">Their number.</param>
/// <param name="InRate">How many iterations they would have added to the rate's count.</param>
internal readonly record struct CutWork(long Count, double InRate)
{
    // Fewer finished iterations show that the others weren't late, but not that they would have finished.
    private const int FewestFinished = 5;

    // What histograms, the clocks, and chance can add to a time or a count.
    private const double Slack = 0.1;

    private const int Samples = 100;

    /// <summary>Gets how long after the end they were cut.</summary>
    public TimeSpan Grace { get; private init; }

    public static CutWork Find(JudgedWork judged, int scenario, RunWindow measured)
    {
        var (work, planned) = (judged.Measured[scenario], judged.Planned[scenario]);
        if (work.Interrupted == 0 || work.ResponseOk.Count == 0)
        {
            return default;
        }

        var stuck = judged.Stuck.Find(users => users.Scenario == planned.Scenario.Name);
        var usual = planned.IsOpenOnly
            ? OfArrivals(judged, scenario, measured, cut: Math.Max(0, work.Interrupted - (stuck?.Canceled.Stuck ?? 0)))
            : stuck is null ? OfUsers(work) : default;
        return usual with { InRate = work.ResponseOk.Count < FewestFinished ? 0 : usual.InRate, Grace = judged.Plan.Grace };
    }

    // The times of the first arrivals say how many the grace period must cut. A backlog shows in fewer that finished.
    private static CutWork OfArrivals(JudgedWork judged, int scenario, RunWindow measured, long cut)
    {
        var work = judged.Measured[scenario];
        var expected = work.Started * ExpectCutShare(judged, scenario, measured);

        // An arrival that was only this late because of its think time says nothing about the target.
        var areQueued = work.Interrupted - work.InterruptedThinking > 1 + (Slack * work.Interrupted) && !AreSteady(work);
        var thought = work.Thinking is null || areQueued ? 0 : Math.Clamp(work.Interrupted - (work.Edges?.OverdueCut ?? 0), 0, cut);
        var hasEnoughFinished = work.Finished + 1 >= (1 - Slack) * (work.Started - Math.Max(expected, thought));
        if (!hasEnoughFinished || expected < 0.5)
        {
            return new(thought, thought);
        }

        var count = cut <= ((1 + Slack) * expected) + 1 ? cut : Math.Max(thought, (long)expected);
        return new(count, count);
    }

    private static double ExpectCutShare(JudgedWork judged, int scenario, RunWindow measured)
    {
        var (work, planned) = (judged.Measured[scenario], judged.Planned[scenario]);
        var times = work.FirstArrivals.Count > 0 ? work.FirstArrivals : work.Active();
        var thinking = work.ResponseOk.Mean - work.Active(ok: true).Mean;
        var all = Math.Max(1, planned.Arrivals(measured.From, measured.To));
        var beginning = planned.Scenario.FirstArrivals(measured.From);
        var first = planned.Arrivals(beginning.From, beginning.To);
        var cuts = Enumerable.Range(0, Samples).Select(step => CountCut(times.ValueAt(100 * (step + 0.5) / Samples))).ToList();
        return cuts.Sum(cut => cut * Weigh(cut)) / cuts.Sum(Weigh) / all;

        // A time that only some of the first arrivals could reach also stands for the others, which were cut.
        double Weigh(long cut) => 1.0 / Math.Max(1, Math.Min(first, all - cut));

        long CountCut(long time)
        {
            var from = measured.To + judged.Plan.Grace - TimeSpan.FromTicks((long)((time + thinking) / 100));
            return from < measured.To ? planned.Arrivals(from > measured.From ? from : measured.From, measured.To) : 0;
        }
    }

    // In a queue, each time is longer than the one before, so none is usual.
    private static bool AreSteady(ScenarioMeasurement work) =>
        work.Active(ok: true) is var times && times.ValueAt(90) <= 2 * times.ValueAt(10);

    // As each iteration of a user, they count by the part that lies inside its time. Each of those users must have finished one.
    private static CutWork OfUsers(ScenarioMeasurement work)
    {
        if (work.Edges is not { CutTimes: { Count: > 0 } times } edges || work.Finished < times.Count || !AreSteady(work))
        {
            return default;
        }

        var count = times.Count - times.CountAbove((long)((1 + Slack) * work.Active(ok: true).Max));
        var inside = 100.0 * edges.CutTicks * count / times.Count;
        return new(count, Math.Min(count, inside / Math.Max(1, work.ResponseOk.Mean)));
    }
}
