using Orca.Results.Text;

namespace Orca.Hosting.Live;

/// <summary>A line for each queue, with its backlog now and a bar for each of the latest intervals.</summary>
internal static class LiveBacklogs
{
    private const string Bars = "▁▂▃▄▅▆▇█";

    public static IEnumerable<LiveLine> Lines(LiveView view, int width)
    {
        foreach (var queue in view.Course.SelectMany(point => point.Backlogs ?? []).GroupBy(one => one.Name, one => one.Value))
        {
            var line = new LiveLine().Add($" {queue.Key}").Right(Figures.Count((long)queue.Last()), 9).Add(" ");
            var top = Math.Max(1, queue.Max());
            var bars = queue.TakeLast(width - line.Width - 1).Select(backlog => Bars[(int)Math.Round(backlog / top * (Bars.Length - 1))]);
            yield return line.Add(string.Concat(bars), LiveStyles.P50);
        }
    }
}
