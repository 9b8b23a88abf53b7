using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json;

namespace Orca.Plans.FileFormat;

/// <summary>Reads <c>locations</c>: shares by name, or a list of names such as <c>eu</c> and <c>eu=70%</c>.</summary>
/// <remarks>Layers merge objects key by key, so only a list can replace the locations of a lower layer.</remarks>
internal static class LocationReader
{
    private const string Key = "locations";
    private const string ShareAdvice = "Write 0.1% to 100%, such as eu=70%.";

    // Three times 33.3% is meant as the whole.
    private const decimal LeastShare = 0.001m;
    private const decimal Tolerance = 0.0011m;

    public static ImmutableArray<LocationShare> Read(PlanSection root)
    {
        if (root.Node.Find(Key) is not { } node)
        {
            return [];
        }

        if (node.Kind is not (JsonValueKind.Object or JsonValueKind.Array))
        {
            root.AddWrongType(node, Key, "locations", "Write { \"eu\": \"70%\", \"asia\": \"30%\" }, or [\"eu\", \"asia\"].");
            return [];
        }

        if (node.Members.Count + node.Items.Count is > PlanLimits.MaxLocations and var count)
        {
            root.Problems.Add(Key, node.Source, $"{count} locations are more than the maximum of {PlanLimits.MaxLocations}");
            return [];
        }

        List<Entry?> read =
        [
            .. node.Members.Select(member => ReadEntry(root, member.Value, PlanPath.Join(Key, member.Key), member.Key)),
            .. node.Items.Select((item, i) => ReadEntry(root, item, PlanPath.Item(Key, i), key: null)),
        ];
        if (read.Count == 0 || read.Contains(null))
        {
            return [];
        }

        List<Entry> entries = [.. read.OfType<Entry>()];
        var (given, open) = (entries.Sum(entry => entry.Share ?? 0), entries.Count(entry => entry.Share is null));
        if (FindFault(entries, given, open) is var (what, advice))
        {
            root.Problems.Add(Key, node.Source, what, advice);
            return [];
        }

        return [.. entries.Select(entry => new LocationShare(entry.Name, ToDouble(entry.Share ?? ((1 - given) / open))))];
    }

    /// <summary>Returns what is wrong with a text such as <c>eu=70%</c>, as the rest of a sentence that begins with it, or null.</summary>
    public static string? Check(string text)
    {
        var (name, share) = Split(text);
        if (!NameRules.IsLocation(name))
        {
            return $"has no valid name. {NameRules.LocationAdvice}";
        }

        if (share?.Contains('=', StringComparison.Ordinal) == true)
        {
            return "has several shares. Give each location separately.";
        }

        return share is not null && ParseShare(share) is null ? $"has no valid share. {ShareAdvice}" : null;
    }

    private static Entry? ReadEntry(PlanSection root, PlanNode value, string path, string? key)
    {
        if (value.Kind is not (JsonValueKind.String or JsonValueKind.Number))
        {
            root.AddWrongType(value, path, key is null ? "a location" : "a share", key is null ? "Write \"eu=70%\"." : ShareAdvice);
            return null;
        }

        var (name, share) = key is null ? Split(value.Text) : (key.Trim(), value.Text);
        if (!NameRules.IsLocation(name))
        {
            root.Problems.Add(path, value.Source, $"'{Redaction.ForDisplay(name)}' isn't a valid name", NameRules.LocationAdvice);
            return null;
        }

        if (share is not null && ParseShare(share) is null)
        {
            root.Problems.Add(path, value.Source, $"'{Redaction.ForDisplay(share)}' isn't a valid share", ShareAdvice);
            return null;
        }

        return new(name, share is null ? null : ParseShare(share));
    }

    private static (string What, string Advice)? FindFault(List<Entry> entries, decimal given, int open)
    {
        if (entries.CountBy(entry => entry.Name).FirstOrDefault(name => name.Value > 1).Key is { } twice)
        {
            return ($"The location '{twice}' is named twice", "Name it once, with its whole share.");
        }

        var sum = string.Create(CultureInfo.InvariantCulture, $"The shares of the locations add up to {100 * given:0.###}%");
        if (open == 0)
        {
            return Math.Abs(given - 1) <= Tolerance ? null : (sum, "Make them add up to 100%, or leave them out for equal shares.");
        }

        return (1 - given) / open >= LeastShare
            ? null
            : ($"{sum}, which leaves nothing for '{entries.Find(entry => entry.Share is null)!.Name}'", "Lower them, or remove it.");
    }

    private static (string Name, string? Share) Split(string text) =>
        text.Split('=', 2) is [var name, var share] ? (name.Trim(), share) : (text.Trim(), null);

    private static decimal? ParseShare(string text)
    {
        var (digits, whole) = text.Trim() is [.. var percent, '%'] ? (percent, 100) : (text, 1);
        return ValueText.TryParse(digits, out decimal number, out _) && number / whole is >= LeastShare and <= 1 ? number / whole : null;
    }

    // A cast can miss the nearest double.
    private static double ToDouble(decimal share) =>
        double.Parse(share.ToString(CultureInfo.InvariantCulture), CultureInfo.InvariantCulture);

    private sealed record Entry(string Name, decimal? Share);
}
