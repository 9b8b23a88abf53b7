using Orca.Analysis.Trends;
using Orca.ChangesBench;
using Perfolizer.Mathematics.Cpd;

if (args is not [var folder, "orca" or "ed-pelt" or "rqq-pelt", var count] || !int.TryParse(count, out var tests) || tests < 1)
{
    Console.Error.WriteLine("Usage: dotnet run -c Release --project bench/changes -- FOLDER orca|ed-pelt|rqq-pelt TESTS");
    return 2;
}

var series = Directory.GetFiles(folder, "*.js").Order(StringComparer.Ordinal).SelectMany(PublicSeries.Read).ToList();
var stretches = series.SelectMany(found => found).ToList();
var spread = ChangePoints.Median([.. stretches.Select(Score.GetSpread)]);
Console.WriteLine($"{series.Count} series, {stretches.Count} stretches, median spread {spread:P1}");
if (args[1] == "orca")
{
    Print("Orca", runs => MetricChange.FindByCause(runs).Where(cause => cause[0].IsWorse).Select(cause => cause[0].First));
    return 0;
}

PeltChangePointDetector pelt = args[1] == "ed-pelt" ? EdPeltChangePointDetector.Instance : RqqPeltChangePointDetector.Instance;
Dictionary<string, int[]> known = [];
foreach (var distance in (int[])[3, 4])
{
    foreach (var factor in (double[])[1, 1.18, 1.25, 1.35])
    {
        Print($"{args[1]}, {distance} runs apart, from a factor of {factor}", runs =>
            Enumerable.Range(0, runs[0].Count).SelectMany(step => FindRises(runs.Select(run => run[step]), distance, factor)));
    }
}

return 0;

void Print(string name, Detector detector)
{
    var score = new Score(stretches, detector);
    var found = $"{score.FindSteps(0.3):P1} of the steps of 30%, and {score.FindSteps(0.5):P1} of those of 50%";
    Console.WriteLine($"{name}: finds {found}; false alarms in {score.RaiseAlarms(tests):P2} of the nights");
}

// Perfolizer gets only the medians of runs without failures, which spares it false alarms.
IEnumerable<int> FindRises(IEnumerable<FinalFigures> step, int distance, double factor)
{
    var runs = step.Index().Where(run => run.Item.Find(MetricChange.Failures) is not > 0).ToArray();
    var times = Array.ConvertAll(runs, run => run.Item.Values["p50_ms"]);
    var key = $"{distance} {times.Length} {times.Sum()}";
    if (!known.TryGetValue(key, out var starts))
    {
        var ends = times.Length < 2 * distance ? [] : pelt.GetChangePointIndexes(times, distance);
        known[key] = starts = [0, .. ends.Select(end => end + 1), times.Length];
    }

    var levels = starts.Zip(starts[1..], (start, end) => ChangePoints.Median(times.AsSpan(start..end))).ToList();
    return Enumerable.Range(1, levels.Count - 1).Where(i => levels[i] > factor * levels[i - 1]).Select(i => runs[starts[i]].Index);
}
