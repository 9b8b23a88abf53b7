using Orca.Results.Text;

namespace Orca.Outputs.Views;

/// <summary>A cell of a <see cref="Table"/>: a text, which each writer escapes, or a figure with its value.</summary>
internal sealed record Cell(string Text, Tone Tone = Tone.Plain)
{
    private const string NoValue = "–";

    public bool IsFigure { get; private init; }

    /// <summary>Gets the value by which the page sorts.</summary>
    public double? Value { get; private init; }

    /// <summary>Gets whether the true value could be higher. The text then ends with a question mark.</summary>
    public bool IsUnknown { get; private init; }

    /// <summary>Gets whether the page keeps the text's lines, and sets it in a font of fixed width.</summary>
    public bool IsCode { get; init; }

    /// <summary>Gets what the page shows instead of the text, such as a bar or a button.</summary>
    public Trusted? Html { get; init; }

    public static implicit operator Cell(string text) => new(text);

    public static Cell Figure(string text, double? value) => new(text) { IsFigure = true, Value = value };

    public static Cell Count(long count) => Figure(Figures.Count(count), count) with { Tone = count == 0 ? Tone.Faint : Tone.Plain };

    /// <summary>A count that should be 0.</summary>
    public static Cell Failures(long count) => Count(count) with { Tone = count == 0 ? Tone.Faint : Tone.Bad };

    public static Cell Rate(double perSecond, string? unit = null) => Figure(Figures.Rate(perSecond, unit), perSecond);

    public static Cell Bytes(long bytes) => Figure(Figures.Bytes(bytes), bytes);

    public static Cell Duration(TimeSpan time) => Figure(Figures.Clock(time), time.TotalSeconds);

    public static Cell Time(double? milliseconds) => Figure(Figures.Time(milliseconds), milliseconds);

    /// <summary>A percentile of times, with a question mark if it is beyond the highest known one.</summary>
    public static Cell Percentile(double? milliseconds, double percentile, double known) =>
        milliseconds is not null && percentile > known + 1e-9
            ? Figure($"{Figures.Time(milliseconds)}?", milliseconds) with { IsUnknown = true }
            : Time(milliseconds);

    /// <summary>A share from 0 to 1.</summary>
    public static Cell Share(double? share) => Figure(share is { } known ? Figures.Percent(known) : NoValue, share);

    public static Cell Share(long part, long whole) => Share(whole == 0 ? null : (double)part / whole);

    public static Cell InUnit(double? value, string unit) => Figure(value is { } known ? Figures.InUnit(known, unit) : NoValue, value);
}

/// <summary>The color or the weight of a text.</summary>
internal enum Tone
{
    Plain,
    Faint,
    Strong,
    Good,
    Doubtful,
    Bad,
}
