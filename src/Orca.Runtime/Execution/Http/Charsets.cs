using System.Collections.Concurrent;
using System.Net.Http.Headers;
using System.Runtime.CompilerServices;
using System.Text;

namespace Orca.Execution.Http;

/// <summary>Lets a test read responses in charsets that .NET doesn't know by default, such as windows-1252. Thread-safe.</summary>
/// <remarks>
/// <see cref="HttpContent"/> only asks the providers of the whole process. This provider recognizes the string instances that it has put
/// into responses, not their text, so other code in the host finds no more encodings than before.
/// </remarks>
internal sealed class Charsets : EncodingProvider
{
    private const int MaxLabels = 256;

    private static readonly Lazy<Charsets> Registered = new(() =>
    {
        var charsets = new Charsets();
        Encoding.RegisterProvider(charsets);
        return charsets;
    });

    private readonly ConcurrentDictionary<string, string> _labels = new(StringComparer.Ordinal);
    private readonly ConditionalWeakTable<string, Encoding> _encodings = [];

    /// <summary>Makes a body readable as text. Its bytes stay as they are.</summary>
    public static void MakeReadable(HttpContent content, string contentType)
    {
        // Servers send this, but .NET then takes the whole header for invalid.
        if (contentType.EndsWith(';'))
        {
            content.Headers.Remove("Content-Type");
            content.Headers.TryAddWithoutValidation("Content-Type", contentType.TrimEnd(';'));
        }

        if (contentType.Contains('=', StringComparison.Ordinal) && !contentType.EndsWith("=utf-8", StringComparison.OrdinalIgnoreCase)
            && content.Headers.ContentType is { CharSet: { } label } type)
        {
            label = label.Trim('"');
            type.CharSet = label.Length > 0 && label.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_' or '.' or '\'') ? Registered.Value.Adopt(label) : null;
        }
    }

    /// <summary>Returns the encoding of a body. Reading <c>ContentType</c> would rewrite the header that a redirect sends again.</summary>
    public static Encoding Of(HttpContent content) => Find(
        content.Headers.NonValidated.TryGetValues("Content-Type", out var text)
        && MediaTypeHeaderValue.TryParse($"{text}".TrimEnd(';'), out var type)
            ? type.CharSet
            : null);

    public override Encoding? GetEncoding(int codepage) => null;

    public override Encoding? GetEncoding(string name) =>
        name is not null && _encodings.TryGetValue(name, out var encoding) ? encoding : null;

    /// <summary>Returns the encoding that .NET has for a label, or UTF-8 if it has none.</summary>
    private static Encoding Find(string? label)
    {
        var name = label?.Trim('"', '\'') ?? "utf-8";
        try
        {
            return CodePagesEncodingProvider.Instance.GetEncoding(name) ?? Encoding.GetEncoding(name);
        }
        catch (Exception e) when (e is ArgumentException or NotSupportedException)
        {
            return Encoding.UTF8;
        }
    }

    private string Adopt(string label)
    {
        if (!_labels.TryGetValue(label, out var own))
        {
            own = new(label.AsSpan());
            _encodings.Add(own, Find(label));
            if (_labels.Count < MaxLabels)
            {
                _labels.TryAdd(label, own);
            }
        }

        return own;
    }
}
