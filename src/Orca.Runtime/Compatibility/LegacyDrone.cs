using Orca.Measurement.Histograms;

namespace Orca.Measurement;

/// <summary>Makes up for what drones before 2.3 don't send.</summary>
internal static class LegacyDrone
{
    /// <summary>Returns an endpoint's total times, with those that such drones leave out: of handshakes and unread bodies.</summary>
    /// <remarks>Which times to the first byte are theirs is unknown. Taking the longest never makes an endpoint look too fast.</remarks>
    public static Histogram CompleteTimes(HttpMeasurement http)
    {
        var broken = http.Broken - http.CountErrors(kind => kind == HttpMeasurement.Interrupted);
        var (all, ended) = (http.FirstByte, Math.Max(0, http.Total.Count - broken));
        if (ended >= all.Count)
        {
            return http.Total;
        }

        var shortest = new Histogram(all.Precision);
        for (var index = all.NextIndex(0); index >= 0 && ended > 0; index = all.NextIndex(index + 1))
        {
            var count = Math.Min(ended, all.CountAt(index));
            shortest.PageOrNew(index / Histogram.PageSize)[index % Histogram.PageSize] = count;
            ended -= count;
        }

        shortest.Recount();
        return http.Total.Plus(all.Since(shortest));
    }
}
