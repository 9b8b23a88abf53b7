using System.Text.Json.Nodes;
using Orca.Analysis.Trends;

namespace Orca.ChangesBench;

/// <summary>Reads the steady stretches in a <c>dev/bench/data.js</c> of github-action-benchmark.</summary>
internal static class PublicSeries
{
    public const int Runs = 40;

    // A large repository must not outweigh the others.
    private const int MostSeries = 12, MostStretches = 6;

    // Shorter times have too few digits.
    private const double FewestNanoseconds = 100;

    /// <summary>Returns the stretches of each series that has any. Each is divided by its median.</summary>
    public static List<List<double[]>> Read(string path)
    {
        var text = File.ReadAllText(path);
        var suites = JsonNode.Parse(text[text.IndexOf('{')..(text.LastIndexOf('}') + 1)])!["entries"]!.AsObject();

        // Go's results are listed twice.
        var series = from suite in suites
                     from run in suite.Value!.AsArray()
                     from result in run["benches"]!.AsArray()
                     let time = ReadNanoseconds(result)
                     where time >= FewestNanoseconds && !$"{result["name"]}".Contains(" - ns/op")
                     group time by $"{suite.Key} {result["name"]}";
        return [.. series.Where(times => times.Count() >= Runs).Take(MostSeries).Select(FindStretches).Where(found => found.Count > 0)];
    }

    // No detector decides what is steady: the median of each ten runs is within 10% of that of all.
    private static List<double[]> FindStretches(IEnumerable<double> times) =>
    [
        .. from stretch in times.Chunk(Runs).Take(MostStretches)
           let median = ChangePoints.Median(stretch)
           where stretch.Length == Runs && stretch.Chunk(10).All(ten => Math.Abs((ChangePoints.Median(ten) / median) - 1) <= 0.1)
           select Array.ConvertAll(stretch, time => time / median),
    ];

    private static double ReadNanoseconds(JsonNode result)
    {
        var value = double.TryParse($"{result["value"]}", System.Globalization.CultureInfo.InvariantCulture, out var number) ? number : 0;
        return $"{result["unit"]}".Split()[0] switch
        {
            "ns" or "ns/iter" or "ns/op" => value,
            "us" => value * 1e3,
            "ms" => value * 1e6,
            "ops/sec" or "iter/sec" => 1e9 / value,
            _ => 0,
        };
    }
}
