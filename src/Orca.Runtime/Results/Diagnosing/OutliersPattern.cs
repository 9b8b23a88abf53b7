using Orca.Measurement;
using Orca.Measurement.Histograms;
using Orca.Results.Text;

namespace Orca.Results.Diagnosing;

/// <summary>Finds endpoints whose times fall into two groups: most are fast, and now and then one is far slower.</summary>
internal static class OutliersPattern
{
    public const string Kind = "outliers";

    private const int FewestSlow = 5;
    private const double LeastShare = 0.002;
    private const double MostShare = 0.25;
    private const double LeastFactor = 8;
    private const double LeastTime = 100;

    /// <summary>Returns a finding for each such endpoint or, without HTTP, each such step, the costliest first.</summary>
    public static IEnumerable<DiagnosisFinding> Find(
        ScenarioTimeline timeline, DiagnosisFinding? stall, Func<int, string, double, bool> areOfSomeDrones)
    {
        var stalled = (stall?.To - stall?.From)?.TotalMilliseconds ?? double.MaxValue;
        return
            from subject in Subjects(timeline)
            let split = Split(subject.Times)
            where split is not null && split.Slow < stalled / 2 && !areOfSomeDrones(timeline.Index, subject.Key, split.Slow / 2)
            let moments = FindMoments(timeline, subject.Endpoint, split)
            where moments.Count > 0
            orderby split.Count * split.Slow descending
            select Describe(subject, split) with { From = moments[0].From, To = moments[^1].To };
    }

    private static IEnumerable<Subject> Subjects(ScenarioTimeline timeline)
    {
        if (timeline.Report.Detail?.Measured[timeline.Index] is not { } work)
        {
            return [];
        }

        if (work.Endpoints.Count > 0)
        {
            return
                from endpoint in timeline.Scenario.Measured.Endpoints
                where endpoint.Name != NameTable.OtherName
                let name = endpoint.Name + timeline.Of(timeline.Iterations, "in")
                select new Subject(endpoint.Name, name, work.Endpoints[endpoint.Name].Times, endpoint);
        }

        // A step can contain think time.
        return work.Thinking is not null
            ? []
            : timeline.Steps.Select(
                step => new Subject(step.Step!, timeline.Of(step)[" of ".Length..], work.Steps[step.Step!].Service, null));
    }

    /// <summary>Looks for a slow group with an almost empty range below it. A long tail has no such range.</summary>
    private static Groups? Split(Histogram times)
    {
        if (times.Max < Math.Max(LeastTime * 1e6, LeastFactor * times.ValueAt(50)))
        {
            return null;
        }

        foreach (var percentile in (double[])[90, 95, 97.5, 99, 99.5, 99.75, 99.9])
        {
            var slow = MedianOfTop(CountFrom(times.ValueAt(percentile) / 2));
            var count = CountFrom(slow / 2);
            var (share, between) = ((double)count / times.Count, CountFrom(slow / 5) - count);
            var fast = times.ValueAt(50 * (1 - share));
            if (count >= FewestSlow && share is >= LeastShare and <= MostShare && between <= 0.15 * count
                && slow >= Math.Max(LeastTime * 1e6, LeastFactor * fast))
            {
                return new(count, share, TimeStatistics.Milliseconds(MedianOfTop(count)), TimeStatistics.Milliseconds(fast));
            }
        }

        return null;

        long CountFrom(long time) => times.Counts.CountAfter(times.Layout.IndexOf(time) - 1);

        long MedianOfTop(long count) => times.ValueAt(100 - (50.0 * count / times.Count));
    }

    /// <summary>Returns the intervals in which a few were slow among fast ones; none if the slow ones belong to one slow period.</summary>
    private static List<Moment> FindMoments(ScenarioTimeline timeline, EndpointStatistics? endpoint, Groups split)
    {
        var points = timeline.Iterations.Points;
        var usual = points.Count == 0 ? 0 : ScenarioTimeline.Quantile(points.Select(point => point.Times.P50), 0.25);
        var slow = points.FindAll(point => point.Times.Max >= usual + (split.Slow / 2));
        var mixed = slow.Where(point => point.Times.P50 < usual + (split.Slow / 2)).Select(point => point.Moment)
            .Where(moment => 4 * moment.OwnDelay < split.Slow && !moment.IsDroneFull).ToList();

        // If another endpoint can have made those iterations slow, only the slowest requests tell when this one was.
        var isAlone =
            !timeline.Scenario.Measured.Endpoints.Any(other => other.Name != endpoint?.Name && other.Times?.P90 >= split.Slow / 2);
        var starts = (endpoint?.Slowest ?? []).Select(request => request.At.TotalMilliseconds).Order().ToList();
        var isSpread = isAlone || starts.Zip(starts.Skip(1)).Count(pair => pair.Second - pair.First > Math.Max(1_000, split.Slow)) >= 2;
        return isSpread && mixed.Count >= 3 && mixed.Count >= 0.6 * slow.Count ? mixed : [];
    }

    private static DiagnosisFinding Describe(Subject subject, Groups split)
    {
        var share = Figures.Percent(Math.Round(split.Share, split.Share < 0.095 ? 3 : 2));
        var timing = subject.Endpoint?.ServerTimings
            .Where(one => one.Times.Max >= split.Slow / 2 && one.Times.P50 < split.Slow / 5).MinBy(one => one.Times.Mean);
        string?[] evidence =
        [
            DescribeAddresses(subject.Endpoint, split),
            timing is null ? null : $"By Server-Timing, '{timing.Name}' took up to {Figures.Time(timing.Times.Max)}, "
                + $"and usually {Figures.Time(timing.Times.P50)}.",
            $"{Figures.Count(split.Count)} of {Figures.Count(subject.Times.Count)} were slow, at several times of the run.",
        ];
        return new()
        {
            Kind = Kind,
            Text = $"{share} of {subject.Name} took about {Figures.Time(split.Slow)}, and the rest {Figures.Time(split.Fast)}.",
            Evidence = [.. evidence.OfType<string>()],
        };
    }

    private static string? DescribeAddresses(EndpointStatistics? endpoint, Groups split)
    {
        var slowest = (endpoint?.Slowest ?? []).Where(request => request.Time >= split.Slow / 2 && request.Time <= 2 * split.Slow)
            .ToList();
        var addresses = slowest.Select(request => request.Address).Distinct(StringComparer.Ordinal).ToList();
        if (slowest.Count < 3 || addresses.TrueForAll(address => endpoint!.Name.EndsWith(address, StringComparison.Ordinal)))
        {
            return null;
        }

        return addresses is [var only]
            ? $"The {slowest.Count} slowest all went to {only}."
            : $"The slowest went to {Phrases.List(addresses.Take(3))}.";
    }

    private sealed record Subject(string Key, string Name, Histogram Times, EndpointStatistics? Endpoint);

    /// <summary>The number and share of the slow group, and the medians of both groups in milliseconds.</summary>
    private sealed record Groups(long Count, double Share, double Slow, double Fast);
}
