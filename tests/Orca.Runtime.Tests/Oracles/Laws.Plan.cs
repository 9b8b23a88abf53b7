using Orca.Plans;

namespace Orca.Tests.Oracles;

// The part of law 18 about the schedule: pauses, and the arrivals of each stage.
internal sealed partial class Laws
{
    private bool HasPauses => script.Load.Any(stage => stage is PauseStage);

    private void ScheduleIsThePlans()
    {
        UnmeasuredScenarioIsNamed();
        StagesGetTheirArrivals();
        if (HasPauses && RanToItsEnd && AllStarted && HasRowsLeft && _reference.Finished.Count > 0 && _reference.Span > 0)
        {
            PausesLowerNoOpenRate();
            PausesLowerNoClosedRate();
            PausesHideNoBacklog();
        }
    }

    private void StagesGetTheirArrivals()
    {
        if (!script.IsOpen || !_case.Changes.IsEmpty || !RanToItsEnd || !AllStarted || !_reference.AllEnded
            || report.Completeness.Scenarios.Any(load => load.Missed > 0) || script.MaxUsers < 1_000)
        {
            return;
        }

        var due = _reference.Iterations.ConvertAll(_reference.DueOf);
        foreach (var (stage, from, to) in _reference.Stages)
        {
            var arrivals = due.Count(at => at >= from && at < to);
            Expect(stage is not PauseStage || arrivals == 0, 18, "A pause has an arrival", $"{arrivals} from {from} s to {to} s.");
            if (stage is RateStage { Arrivals: ArrivalPattern.Uniform } rate)
            {
                // The generator writes whole numbers for a second or a minute.
                var planned = (decimal.Round(60 * rate.From) + decimal.Round(60 * rate.To)) * (decimal)(to - from) / 120;
                Expect(!decimal.IsInteger(planned) || arrivals == planned, 18, "A stage doesn't get its whole number of arrivals",
                    $"{arrivals} for {planned} from {from} s to {to} s.");
            }
        }
    }

    private void PausesLowerNoOpenRate()
    {
        if (!script.IsOpen || !IsTargetHealthy || !_reference.AllEnded || _case.Target.Jitter >= 1 || _case.Target.Caches)
        {
            return;
        }

        foreach (var (name, reported, count) in Rates(_reference.Finished))
        {
            var asked = count / _reference.Span;
            Expect(IsNear(reported, asked, 0.001), 18, "A pause has a part in an open rate", $"{name}: {reported} for {asked}.");
        }
    }

    private void PausesLowerNoClosedRate()
    {
        var stages = script.Load.OfType<UsersStage>().SelectMany(stage => (int[])[stage.From, stage.To]);
        if (!script.IsClosed || stages.Distinct().Count() > 1 || !_case.Changes.IsEmpty || !_reference.AllEnded)
        {
            return;
        }

        var done = _reference.Iterations.Sum(visit => visit.Time == 0
            ? (_reference.IsMeasured(visit.Began) ? 1 : 0)
            : _reference.LoadTime(visit.Began, visit.Ended) / visit.Time);
        var (reported, rate) = (Number(work["rate"]), done / _reference.Span);
        Expect(IsNear(reported, rate, 0.001), 18, "A pause has a part in a closed rate", $"{reported} for {rate}.");
    }

    // What the target works off in a pause is no more its rate than what it works off after the end.
    private void PausesHideNoBacklog()
    {
        if (!script.IsOpen || !IsAlone || !_case.Changes.IsEmpty || script.LogsIn || _case.Target.Capacity == 0
            || script.AllActs.Any(act => act is Think or Call or Get { Handling: Handling.Forget }))
        {
            return;
        }

        var (reported, most) = (work["endpoints"]!.AsArray().Sum(endpoint => Number(endpoint!["rate"])), _case.Target.Capacity);
        var sent = run.Target.Log.Count(line => _reference.IsMeasured(line.Arrived)) / _reference.Span;
        Expect(sent < 2 * most || _reference.Span < 3 || reported < 1.5 * most || IsUnsureOfBacklog,
            18, "Work that a pause finished counts in a rate", $"{reported} of a capacity of {most}.");
    }
}
