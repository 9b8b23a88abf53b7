using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json;

namespace Orca.Plans.FileFormat;

/// <summary>Reads typed values from a JSON object of the plan. Adds a problem for each value that has the wrong type or is out of range.</summary>
internal sealed class PlanSection(PlanNode node, string path, PlanProblems problems)
{
    public PlanNode Node { get; } = node;

    public string Path { get; } = path;

    public PlanProblems Problems { get; } = problems;

    public string PathOf(string key) => PlanPath.Join(Path, key);

    public bool Has(string key) => Node.Find(key) is not null;

    /// <summary>Adds a problem for each unknown key. Returns whether it found any.</summary>
    public bool RejectUnknownKeys(ImmutableArray<string> known)
    {
        var unknown = Node.Members.Where(member => !known.Contains(member.Key)).ToList();
        foreach (var (key, value) in unknown)
        {
            Problems.Add(PathOf(key), value.Source, $"'{Redaction.ForDisplay(key)}' isn't a known key", Problems.IsFull ? null : NearestName.Advice(key, known));
        }

        return unknown.Count > 0;
    }

    public void AddMissing(string key, string advice) => Problems.Add(PathOf(key), Node.Source, $"'{key}' is missing", advice);

    /// <summary>Adds a problem with the value of a key.</summary>
    public void Reject(string key, string what, string advice) => Problems.Add(PathOf(key), Node.Find(key)?.Source, what, advice);

    public string? Text(string key, int maxLength = PlanLimits.MaxNameLength) =>
        Node.Find(key) is { } value ? ParseText(value, PathOf(key), maxLength) : null;

    public string? ParseText(PlanNode value, string path, int maxLength)
    {
        if (value.Kind != JsonValueKind.String)
        {
            AddWrongType(value, path, "text", "Write it in double quotes.");
        }
        else if (string.IsNullOrWhiteSpace(value.Text))
        {
            Problems.Add(path, value.Source, "The text is empty", "Write some text, or remove the key.");
        }
        else if (value.Text.Length > maxLength)
        {
            Problems.Add(path, value.Source, $"The text has {value.Text.Length} characters; the maximum is {maxLength}");
        }
        else if (value.Text.Any(char.IsControl))
        {
            Problems.Add(path, value.Source, "The text contains a control character", "Remove line breaks, tabs, and other control characters.");
        }
        else
        {
            return value.Text;
        }

        return null;
    }

    public TimeSpan? Time(string key, TimeSpan min, TimeSpan max)
    {
        if (Node.Find(key) is not { } value)
        {
            return null;
        }

        if (value is not { Kind: JsonValueKind.String } and not { Kind: JsonValueKind.Number, Text: "0" })
        {
            AddWrongType(value, PathOf(key), "a duration", DurationText.Advice);
        }
        else if (!ValueText.TryParse(value.Text, out TimeSpan time, out _) || time < TimeSpan.Zero)
        {
            Problems.Add(PathOf(key), value.Source, $"'{Redaction.ForDisplay(value.Text)}' isn't a duration", DurationText.Advice);
        }
        else if (time < min || time > max)
        {
            Problems.Add(
                PathOf(key),
                value.Source,
                $"'{Redaction.ForDisplay(value.Text)}' is out of range",
                $"Write a duration from {DurationText.Format(min)} to {DurationText.Format(max)}.");
        }
        else
        {
            return time;
        }

        return null;
    }

    public long? Long(string key, long min, long max) =>
        Node.Find(key) is { } value ? ParseLong(value, PathOf(key), min, max) : null;

    public int? Int(string key, int min, int max) => (int?)Long(key, min, max);

    public long? ParseLong(PlanNode value, string path, long min, long max)
    {
        var advice = string.Create(CultureInfo.InvariantCulture, $"Write a whole number from {min} to {max}.");
        if ((value.Kind == JsonValueKind.String && ValueText.TryParse(value.Text, out long whole, out _) ? whole : NumberOf(value, path, "a whole number", advice)) is not { } number)
        {
            return null;
        }

        if (number == decimal.Floor(number) && number >= min && number <= max)
        {
            return (long)number;
        }

        Problems.Add(path, value.Source, $"{Redaction.ForDisplay(value.Text)} is {(number == decimal.Floor(number) ? "out of range" : "not a whole number")}", advice);
        return null;
    }

    public decimal? Rate(string key)
    {
        var advice = $"Write arrivals per second from 0 to {PlanLimits.MaxRate:0}, with at most six decimals, or a text such as \"100/min\".";
        if (Node.Find(key) is not { } value)
        {
            return null;
        }

        if (value.Kind is not (JsonValueKind.Number or JsonValueKind.String))
        {
            AddWrongType(value, PathOf(key), "a rate", advice);
            return null;
        }

        if (ValueText.TryParseRate(value.Text, out var rate, out _) && rate <= PlanLimits.MaxRate)
        {
            return rate;
        }

        Problems.Add(PathOf(key), value.Source, $"{Redaction.ForDisplay(value.Text)} isn't a valid rate", advice);
        return null;
    }

    public double? Fraction(string key, int max)
    {
        var advice = $"Write a share from 0 to {max}, such as 0.01 for 1%.";
        if (Node.Find(key) is not { } value || (ShareInText(value) ?? NumberOf(value, PathOf(key), "a share", advice)) is not { } share)
        {
            return null;
        }

        if (share >= 0 && share <= max)
        {
            return double.Parse(value.Kind == JsonValueKind.Number ? value.Text : ValueText.Format(share), NumberStyles.Float, CultureInfo.InvariantCulture);
        }

        Problems.Add(PathOf(key), value.Source, $"{Redaction.ForDisplay(value.Text)} is out of range", advice);
        return null;
    }

    public bool? Flag(string key)
    {
        if (Node.Find(key) is not { } value)
        {
            return null;
        }

        if (ValueText.TryParse(value.Text, out bool isOn, out _))
        {
            return isOn;
        }

        AddWrongType(value, PathOf(key), "true or false", null);
        return null;
    }

    public T? Word<T>(string key)
        where T : struct, Enum
    {
        if (Node.Find(key) is not { } value)
        {
            return null;
        }

        var words = PlanValue.Words<T>();
        if (value.Kind != JsonValueKind.String)
        {
            AddWrongType(value, PathOf(key), "a word", $"Use one of: {string.Join(", ", words.Select(word => word.Word))}.");
            return null;
        }

        foreach (var (word, meaning) in words)
        {
            if (word.Equals(value.Text.Trim(), StringComparison.OrdinalIgnoreCase))
            {
                return meaning;
            }
        }

        Problems.Add(PathOf(key), value.Source, $"'{Redaction.ForDisplay(value.Text)}' isn't a known value", NearestName.Advice(value.Text, [.. words.Select(word => word.Word)]));
        return null;
    }

    public PlanSection? Section(string key) =>
        Node.Find(key) is { } value ? ParseSection(value, PathOf(key)) : null;

    public PlanSection? ParseSection(PlanNode value, string path)
    {
        if (value.Kind == JsonValueKind.Object)
        {
            return new PlanSection(value, path, Problems);
        }

        AddWrongType(value, path, "an object", "Write it as { … }.");
        return null;
    }

    /// <summary>Gets the items of an array with their paths. Adds a problem and returns none if the value isn't an array or has too many items.</summary>
    public IReadOnlyList<(PlanNode Node, string Path)> Items(string key, int max)
    {
        if (Node.Find(key) is not { } value)
        {
            return [];
        }

        if (value.Kind != JsonValueKind.Array)
        {
            AddWrongType(value, PathOf(key), "an array", "Write it as [ … ].");
            return [];
        }

        if (value.Items.Count > max)
        {
            Problems.Add(PathOf(key), value.Source, $"{value.Items.Count} items are more than the maximum of {max}");
            return [];
        }

        return [.. value.Items.Select((item, i) => (item, PlanPath.Item(PathOf(key), i)))];
    }

    public void AddWrongType(PlanNode value, string path, string wanted, string? advice) =>
        Problems.Add(path, value.Source, $"Expected {wanted}, found {value.Describe()}", value.Kind == JsonValueKind.Null ? "Remove the key to use its default." : advice);

    private static decimal? ShareInText(PlanNode value)
    {
        var (digits, whole) = value.Text.TrimEnd() is [.. var percent, '%'] ? (percent, 100) : (value.Text, 1);
        return value.Kind == JsonValueKind.String && ValueText.TryParse(digits, out decimal number, out _) ? number / whole : null;
    }

    private decimal? NumberOf(PlanNode value, string path, string wanted, string advice)
    {
        if (value.Kind != JsonValueKind.Number)
        {
            AddWrongType(value, path, wanted, advice);
            return null;
        }

        if (value.Text.Length <= 40 && decimal.TryParse(value.Text, NumberStyles.Float, CultureInfo.InvariantCulture, out var number))
        {
            return number;
        }

        Problems.Add(path, value.Source, $"{Redaction.ForDisplay(value.Text)} is out of range", advice);
        return null;
    }
}
