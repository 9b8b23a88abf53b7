using System.Globalization;

namespace Orca.Plans;

/// <summary>The unit of time in which a rate was written: <c>min</c>, <c>h</c>, or <c>d</c>. Null stands for seconds.</summary>
internal static class RateUnit
{
    private const int Decimals = 6;

    private static readonly (string? Name, int Seconds)[] Units = [("min", 60), ("h", 3_600), ("d", 86_400)];

    /// <summary>Returns the unit of a text such as <c>3600/hour</c>.</summary>
    public static string? Of(string rate) => rate.Split('/') is [_, var unit] && DurationText.TryParse($"1{unit.Trim()}", out var time)
        ? Array.Find(Units, known => known.Seconds == time.TotalSeconds).Name
        : null;

    /// <summary>Returns the unit of the longest rate stage.</summary>
    public static string? Of(IEnumerable<LoadStage> stages) => stages.OfType<RateStage>().MaxBy(stage => stage.Duration)?.Unit;

    public static int SecondsOf(string? unit) => Math.Max(1, Array.Find(Units, known => known.Name == unit).Seconds);

    /// <summary>Returns the shortest number that means a rate in a unit: 0.027778/s are 100/h, not 100.0008.</summary>
    public static decimal Count(decimal perSecond, string? unit)
    {
        var seconds = SecondsOf(unit);
        return Enumerable.Range(0, Decimals).Select(decimals => decimal.Round(perSecond * seconds, decimals))
            .FirstOrDefault(count => PerSecond(count, unit) == perSecond, perSecond * seconds);
    }

    public static decimal PerSecond(decimal count, string? unit) => decimal.Round(count / SecondsOf(unit), Decimals);

    public static string Write(decimal perSecond, string? unit) =>
        string.Create(CultureInfo.InvariantCulture, $"{Count(perSecond, unit):0.######}/{unit ?? "s"}");
}
