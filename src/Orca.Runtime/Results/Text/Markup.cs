using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Unicode;

namespace Orca.Results.Text;

/// <summary>Builds HTML from interpolated strings. All inserted values are escaped, except <see cref="Trusted"/> ones.</summary>
internal sealed class Markup
{
    private static readonly HtmlEncoder Encoder = HtmlEncoder.Create(UnicodeRanges.All);

    private readonly StringBuilder _text = new();

    /// <summary>Appends a line. Inserted values are escaped for use in text and in attributes with double quotes.</summary>
    public void Add([InterpolatedStringHandlerArgument("")] MarkupHandler line)
    {
        _ = line;
        _text.Append('\n');
    }

    /// <summary>Escapes text for HTML.</summary>
    public static string Escape(string text) => Encoder.Encode(text);

    public override string ToString() => _text.ToString();

    internal void AppendMarkup(string markup) => _text.Append(markup);

    internal void AppendEscaped(string? text) => _text.Append(Encoder.Encode(text ?? ""));
}

/// <summary>Appends the parts of an interpolated string: literals unchanged, and values escaped.</summary>
[InterpolatedStringHandler]
internal readonly ref struct MarkupHandler(int literalLength, int formattedCount, Markup markup)
{
    /// <summary>The expected length. Not used, but the compiler requires the parameters.</summary>
    public int Expected { get; } = literalLength + formattedCount;

    public void AppendLiteral(string literal) => markup.AppendMarkup(literal);

    public void AppendFormatted(string? text) => markup.AppendEscaped(text);

    public void AppendFormatted(double? value) => markup.AppendEscaped(value?.ToString("R", CultureInfo.InvariantCulture));

    public void AppendFormatted(Trusted part) => markup.AppendMarkup(part.Markup);

    public void AppendFormatted<T>(T value)
        where T : IFormattable => AppendFormatted(value, null);

    public void AppendFormatted<T>(T value, string? format)
        where T : IFormattable => markup.AppendEscaped(value.ToString(format, CultureInfo.InvariantCulture));
}
