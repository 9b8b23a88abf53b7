using Orca.Results.Text;

namespace Orca.Hosting.Live;

/// <summary>The first lines of the live view: the plan's name, phase, remaining time, and totals.</summary>
internal static class LiveHead
{
    public static IEnumerable<LiveLine> Lines(LiveView view, int width)
    {
        var plan = view.Started.Plan;
        var whole = view.Length;
        var at = view.Elapsed < TimeSpan.Zero ? TimeSpan.Zero : view.Elapsed > whole ? whole : view.Elapsed;
        var (phase, style) = view.Elapsed < TimeSpan.Zero ? ("starting", LiveStyles.Faint)
            : view.Draining ? ("draining", LiveStyles.Doubtful)
            : view.Elapsed < plan.WarmUp ? ("warming up", LiveStyles.Doubtful)
            : ("running", LiveStyles.Good);
        yield return Name(view, at, phase, style, width);

        var bar = Math.Max(0, width - 2);
        var share = plan.Iterations is { } count ? (double)view.Finished / count : at / whole;
        var done = double.IsFinite(share) ? (int)Math.Round(bar * Math.Min(share, 1)) : 0;
        yield return new LiveLine().Add(" ").Add(new string('━', done), style).Add(new string('─', bar - done), LiveStyles.Faint);

        // On a narrow terminal, leaves out zeros first, then the numbers that other lines also show.
        var lines = (LiveLine[])[Counts(view, withZeros: true), Counts(view, withZeros: false), Shares(view)];
        yield return lines.FirstOrDefault(line => line.Width <= width) ?? lines[^1];
        if (view.Requests > 0)
        {
            var failed = view.FailedRequests;
            yield return new LiveLine().Add(" ").Add(Figures.Count(view.Requests), LiveStyles.Strong).Add(" requests   ")
                .Add(failed == 0 ? "0 failed" : $"{Figures.Count(failed)} failed ({Figures.Percent((double)failed / view.Requests)})", failed == 0 ? LiveStyles.Faint : LiveStyles.Bad)
                .Add(view.Last?.Total.Http is { } now && now.Requests > now.Broken ? $"   now {RequestText.ListResponses([now])}" : "", LiveStyles.Faint);
        }
    }

    private static LiveLine Name(LiveView view, TimeSpan at, string phase, string style, int width)
    {
        var plan = view.Started.Plan;
        var elapsed = Figures.Clock(TimeSpan.FromSeconds(Math.Floor(at.TotalSeconds)));
        var rest = TimeSpan.FromSeconds(Math.Ceiling((view.Length - at).TotalSeconds));
        var (gone, left) = plan.Iterations is { } count
            ? (elapsed, Figures.Count(Math.Max(0, count - view.Finished), "iteration"))
            : ($"{elapsed} of {Figures.Clock(view.Length)}", Figures.Clock(rest));
        var time = view.Elapsed < TimeSpan.Zero ? $"in {Figures.Clock(TimeSpan.FromSeconds(Math.Ceiling(-view.Elapsed.TotalSeconds)))}"
            : view.Draining && !plan.Queues.IsEmpty ? "waiting for messages"
            : view.Draining ? "running iterations end"
            : $"{gone} · {left} left";
        var name = Column.OneLine(plan.Name);
        var end = new LiveLine().Add(phase, style).Add($" · {time} ");
        if (name.Length + end.Width + 3 > width)
        {
            // If both don't fit, the name matters more than the total time.
            end = width > 50 ? new LiveLine().Add(phase, style).Add($" · {left} left ")
                : width > 30 ? new LiveLine().Add($"{left} left ", style)
                : LiveLine.Empty;
        }

        return new LiveLine().Add(" ").Add(Column.Fit(name, Math.Max(8, width - end.Width - 3)), LiveStyles.Title).Beside(end, Math.Max(0, width - end.Width));
    }

    private static LiveLine Counts(LiveView view, bool withZeros)
    {
        var line = Drones(view).Add("   users ").Add(Figures.Count(view.Last?.Total.Users ?? 0), LiveStyles.Strong);
        if (view.Asked > 0)
        {
            line.Add("   load ").Add(Figures.Count(view.Arrived), LiveStyles.Strong).Add($" of {Figures.Count(view.Asked)} due ").Add($"({Delivered(view)})", DeliveredStyle(view));
        }

        return AddFailureCounts(line.Add("   done ").Add(Figures.Count(view.Finished), LiveStyles.Strong), view, withZeros);
    }

    private static LiveLine Shares(LiveView view)
    {
        var line = Drones(view);
        if (view.Asked > 0)
        {
            line.Add("   load ").Add(Delivered(view), DeliveredStyle(view));
        }

        return AddFailureCounts(line, view, withZeros: false);
    }

    private static LiveLine Drones(LiveView view)
    {
        var all = view.Started.Drones.Length;
        return new LiveLine().Add(" ").Add($"{all - view.Lost.Count}", LiveStyles.Strong).Add(view.Lost.Count > 0 ? $" of {all}" : "").Add(all == 1 ? " drone" : " drones");
    }

    private static LiveLine AddFailureCounts(LiveLine line, LiveView view, bool withZeros)
    {
        foreach (var (count, outcome, style) in (IEnumerable<(long, string, string)>)[(view.Failed, "failed", LiveStyles.Bad), (view.Dropped, "dropped", LiveStyles.Doubtful), (view.Missed, "missed", LiveStyles.Doubtful)])
        {
            if (count > 0 || withZeros)
            {
                line.Add($"   {Figures.Count(count)} {outcome}", count == 0 ? LiveStyles.Faint : style);
            }
        }

        return view.IsBehind ? line.Add($"   metrics of {Figures.Clock(view.Last!.To)}", LiveStyles.Doubtful) : line;
    }

    private static string Delivered(LiveView view) => Figures.Percent(Math.Min((double)view.Arrived / view.Asked, 1));

    private static string DeliveredStyle(LiveView view) => view.Arrived < 0.99 * view.Asked ? LiveStyles.Doubtful : LiveStyles.Good;
}
