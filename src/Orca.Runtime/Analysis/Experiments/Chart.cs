using Orca.Results.Text;

namespace Orca.Analysis.Experiments;

/// <summary>Draws lines and dots as SVG. Positions are in percent, so the chart fits any width while its text keeps its size.</summary>
internal sealed record Chart(string Title, ChartAxis X, ChartAxis Y, IReadOnlyList<ChartLine> Lines)
{
    public int Height { get; init; } = 180;

    /// <summary>Gets a place on the horizontal axis to mark with a line and a text.</summary>
    public (double X, string Text)? Mark { get; init; }

    public void Write(Markup page)
    {
        page.Add($"<figure class=\"card\"><header><h3>{Title}</h3>");
        foreach (var line in Lines.Where(line => line is { Name.Length: > 0, Points.Count: > 0 }).DistinctBy(line => line.Name))
        {
            var symbol = line.Symbol ?? (line.IsDashed ? "╍╍" : "━━");
            page.Add($"<p><b aria-hidden=\"true\" style=\"color:var(--{line.Color})\">{symbol}</b> {line.Name}</p>");
        }

        page.Add($"</header><div class=\"drawn\"><svg width=\"100%\" height=\"{Height}\" role=\"img\" aria-label=\"{Title}\">");
        WriteAxes(page);
        foreach (var line in Lines)
        {
            WriteLine(page, line);
        }

        if (Mark is var (value, text) && X.Place(value) is var at)
        {
            var (offset, anchor) = at > 50 ? (-8, "end") : (8, "start");
            page.Add($"<line x1=\"{at}%\" x2=\"{at}%\" y2=\"100%\" stroke=\"var(--ink)\"/>");
            page.Add($"<text class=\"called\" x=\"{at}%\" y=\"14\" dx=\"{offset}\" text-anchor=\"{anchor}\">{text}</text>");
        }

        page.Add($"</svg></div></figure>");
    }

    private double Top(double value) => Math.Round(100 - Y.Place(value), 2);

    private void WriteAxes(Markup page)
    {
        foreach (var tick in X.Ticks)
        {
            page.Add($"<line x1=\"{X.Place(tick)}%\" x2=\"{X.Place(tick)}%\" y2=\"100%\" stroke=\"var(--soft)\"/>");
            page.Add($"<text x=\"{X.Place(tick)}%\" y=\"100%\" dy=\"20\" text-anchor=\"middle\">{X.Format(tick)}</text>");
        }

        foreach (var tick in Y.Ticks)
        {
            page.Add($"<line y1=\"{Top(tick)}%\" y2=\"{Top(tick)}%\" x2=\"100%\" stroke=\"var(--soft)\"/>");
            page.Add($"<text x=\"-8\" y=\"{Top(tick)}%\" dy=\"4\" text-anchor=\"end\">{Y.Format(tick)}</text>");
        }
    }

    private void WriteLine(Markup page, ChartLine line)
    {
        if (line is { Symbol: null, Points.Count: > 1 })
        {
            var points = Svg.Points(line.Points.Select(point => (X.Place(point.X), Top(point.Y))));
            var dashes = Trusted.If(line.IsDashed, " stroke-dasharray=\"6 3\"");
            page.Add($"<svg {Svg.Stretched}><polyline points=\"{points}\" stroke=\"var(--{line.Color})\"{dashes}/></svg>");
            return;
        }

        foreach (var (x, y) in line.Points)
        {
            page.Add($"<text x=\"{X.Place(x)}%\" y=\"{Top(y)}%\" dy=\"4\" text-anchor=\"middle\" "
                + $"style=\"fill:var(--{line.Color});font-size:15px\">{line.Symbol ?? "●"}"
                + $"<title>{X.Format(x)}: {Y.Format(y)}</title></text>");
        }
    }
}

/// <summary>A line of a chart. Its color is the name of a variable in the style sheet.</summary>
internal sealed record ChartLine(string Name, string Color, IReadOnlyList<(double X, double Y)> Points)
{
    public bool IsDashed { get; init; }

    /// <summary>Gets the character to draw at each point instead of a line, or null.</summary>
    public string? Symbol { get; init; }
}

/// <summary>An axis that begins and ends at round values.</summary>
internal sealed record ChartAxis(double[] Ticks, Func<double, double> Scale, Func<double, string> Format)
{
    private const int MostSteps = 5;

    private static readonly int[] RoundFactors = [1, 2, 5, 10];

    public static ChartAxis Linear(IEnumerable<double> values, Func<double, string> format)
    {
        var most = values.Where(value => value is > 1e-9 and < 1e9).DefaultIfEmpty(1).Max();
        var step = RoundFactors.Select(factor => factor * Math.Pow(10, Math.Floor(Math.Log10(most / MostSteps))))
            .First(round => round >= most / MostSteps);
        return new([.. Enumerable.Range(0, (int)Math.Ceiling(most / step) + 1).Select(i => i * step)], value => value, format);
    }

    public static ChartAxis Logarithmic(IEnumerable<double> values, Func<double, string> format)
    {
        var powers = values.Where(value => value > 0).DefaultIfEmpty(1).Select(value => (int)Math.Floor(Math.Log10(value))).ToList();
        var ticks = Enumerable.Range(powers.Min(), powers.Max() - powers.Min() + 2).Select(power => Math.Pow(10, power));
        return new([.. ticks], Math.Log10, format);
    }

    /// <summary>Gets the position of a value, in percent.</summary>
    public double Place(double value) =>
        Math.Round(100 * Math.Clamp((Scale(value) - Scale(Ticks[0])) / (Scale(Ticks[^1]) - Scale(Ticks[0])), 0, 1), 2);
}
