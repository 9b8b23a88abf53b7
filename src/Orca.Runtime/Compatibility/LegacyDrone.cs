using System.Net.Sockets;
using System.Text.RegularExpressions;
using Orca.Measurement.Histograms;

namespace Orca.Measurement;

/// <summary>Makes up for what drones before 2.3 don't send.</summary>
internal static partial class LegacyDrone
{
    /// <summary>Returns an endpoint's total times, with those that such drones leave out: of handshakes and unread bodies.</summary>
    /// <remarks>Which times to the first byte are theirs is unknown. Taking the longest never makes an endpoint look too fast.</remarks>
    public static Histogram CompleteTimes(HttpMeasurement http)
    {
        var broken = http.Broken - http.Cut;
        var (all, ended) = (http.FirstByte, Math.Max(0, http.Total.Count - broken));
        if (ended >= all.Count)
        {
            return http.Total;
        }

        List<(int, long)> counts = [];
        foreach (var (index, count) in all.Counts.ToList())
        {
            counts.Add((index, Math.Clamp(ended, 0, count)));
            ended -= count;
        }

        var shortest = new Histogram(all.Precision, EncodedCounts.Of(counts));
        shortest.Recount();
        return http.Total.Plus(all.Since(shortest));
    }

    /// <summary>Reads the facts out of the sample of a failed iteration or step.</summary>
    public static ErrorFacts ReadThrown(string sample)
    {
        const string At = "\nat ";
        var place = sample.LastIndexOf(At, StringComparison.Ordinal);
        return new()
        {
            Message = place < 0 ? sample : sample[..place],
            Place = place < 0 ? null : sample[(place + At.Length)..],
            Cause = Status().Match(sample) is { Success: true } status ? status.Groups[1].Value : null,
        };
    }

    /// <summary>Reads the facts out of the sample of a failed request.</summary>
    public static ErrorFacts ReadRequest(string sample)
    {
        var lines = sample.Split('\n', 2);
        var message = lines.ElementAtOrDefault(1) ?? "";
        var cause = message switch
        {
            "The response ended prematurely, after its headers." => ErrorFacts.AfterHeaders,
            _ when message.Contains("refused", StringComparison.OrdinalIgnoreCase) => nameof(SocketError.ConnectionRefused),
            _ => null,
        };
        return new() { Request = lines[0], Message = message, Cause = cause };
    }

    [GeneratedRegex(": ([1-9][0-9]{2})")]
    private static partial Regex Status();
}
