namespace Orca.Results.Series;

/// <summary>The series of each location. They follow from its merged histograms, and include the warm-up like all charts.</summary>
internal static class LocationSeries
{
    public const int Count = 7;

    // The page shows the first at first.
    private static readonly int[] Percentiles = [95, 50, 99];

    public static IEnumerable<SeriesValue> Of(IEnumerable<LocationWork> parts) =>
        from part in parts
        group part by part.Name into location
        from value in Of(location.Aggregate((sum, part) => sum.Plus(part)))
        select value with { Owner = location.Key };

    private static IEnumerable<SeriesValue> Of(LocationWork work)
    {
        var times = work.Active ?? work.Response;
        foreach (var percentile in times.Count == 0 ? [] : Percentiles)
        {
            var time = TimeStatistics.Milliseconds(times.ValueAt(percentile));
            yield return new(RunSeries.Locations, $"response time p{percentile}", RunSeries.Milliseconds, SeriesKind.Peak, time);
        }

        yield return Amount("iterations", work.Response.Count);
        yield return Amount("failed iterations", work.Failed);
        if (work.Requests > 0)
        {
            yield return Amount("requests", work.Requests);
            yield return Amount("failed requests", work.FailedRequests);
        }
    }

    private static SeriesValue Amount(string name, long count) => new(RunSeries.Locations, name, "", SeriesKind.Count, count);
}
