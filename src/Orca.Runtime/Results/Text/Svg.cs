namespace Orca.Results.Text;

/// <summary>Draws the shapes of SVG that the pages share. Positions are in percent.</summary>
internal static class Svg
{
    /// <summary>Gets the attributes that stretch a drawing over its element.</summary>
    public static Trusted Stretched => new("viewBox=\"0 0 100 100\" preserveAspectRatio=\"none\"");

    public static string Points(params IEnumerable<(double X, double Y)> points) =>
        string.Join(' ', points.Select(point => FormattableString.Invariant($"{point.X:0.##},{point.Y:0.##}")));

    /// <summary>Draws a line that ends at the right edge, and fills what is below it.</summary>
    public static Trusted Area(List<(double X, double Y)> points, Trusted ofLine = default) => new(
        $"<polygon points=\"{Points([(points[0].X, 100), .. points, (100, 100)])}\"/><polyline{ofLine.Markup} points=\"{Points(points)}\"/>");
}
