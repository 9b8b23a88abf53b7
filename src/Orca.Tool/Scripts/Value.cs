using System.Runtime.CompilerServices;
using System.Text;
using Orca.Execution.Requests;

namespace Orca.Tool.Scripts;

/// <summary>How a test gets a value. It equals only itself, because two new IDs differ, although they are described alike.</summary>
internal abstract record Value
{
    /// <summary>Gets the texts that it consists of.</summary>
    public Value[] Pieces => this is Joined joined ? joined.Texts : [this];

    /// <summary>Gets a text that is the same for two values that are described alike, also in two scripts.</summary>
    public string Key => this switch
    {
        Literal literal => literal.Text,
        Constant constant => constant.Json,
        Variable variable => $"{{{variable.Hint}}}",
        Extraction extraction => $"{extraction.Step} {extraction.Kind} {string.Join(' ', Parts.Select(part => part?.Key))}",
        _ => string.Concat(Parts.Select(part => part?.Key)),
    };

    private IEnumerable<Value?> Parts => this switch
    {
        Joined joined => [.. joined.Texts],
        Structure structure => [.. structure.Names?.Where(name => name is not Literal) ?? [], .. structure.Items],
        Computed computed => [.. computed.Arguments],
        Encoded encoded => [encoded.Text],
        Extraction extraction => [extraction.Within, .. extraction.Arguments],
        Variable variable => [variable.Definition],
        Captured captured => [captured.Fallback],
        SentFile file => [file.Bytes],
        _ => [],
    };

    public static implicit operator Value(string text) => new Literal(text);

    public static implicit operator Value(int number) => new Constant(ValueText.Format(number));

    public static Value Join(params IEnumerable<Value> parts)
    {
        List<Value> flat = [];
        var text = new StringBuilder();
        foreach (var part in parts.SelectMany(part => part.Pieces))
        {
            if (part is Literal literal)
            {
                text.Append(literal.Text);
                continue;
            }

            flat.AddRange(text.ToString(), part);
            text.Clear();
        }

        if (flat is [])
        {
            return text.ToString();
        }

        flat.Add(text.ToString());
        flat.RemoveAll(part => part is Literal { Text: "" });
        return flat is [var only] ? only : new Joined([.. flat]);
    }

    public static Value Join(string separator, IEnumerable<Value> parts) =>
        Join(parts.SelectMany(part => new Value[] { separator, part }).Skip(1));

    /// <summary>Returns all that this value is made of, each part before its whole.</summary>
    public IEnumerable<Value> AndParts() => Parts.SelectMany(part => part?.AndParts() ?? []).Append(this);

    public virtual bool Equals(Value? other) => ReferenceEquals(this, other);

    public override int GetHashCode() => RuntimeHelpers.GetHashCode(this);
}

internal sealed record Literal(string Text) : Value;

/// <summary>A number without an exponent, true, false, or null, as JSON has it.</summary>
internal sealed record Constant(string Json) : Value;

/// <summary>Texts, one after the other.</summary>
internal sealed record Joined(Value[] Texts) : Value;

/// <summary>A JSON object, or without names an array.</summary>
internal sealed record Structure(Value[] Items, Value[]? Names = null) : Value;

internal sealed record Encoded(Value Text, PartEncoding Encoding) : Value;

internal sealed record Computed(Function Function, params Value[] Arguments) : Value;

/// <summary>A random value or a time, as a function of a <c>.http</c> file describes it.</summary>
internal sealed record Generated(RequestPart Description) : Value;

/// <summary>A value that the handler of a <c>.http</c> file has set for the user, and what stands in for it until then.</summary>
internal sealed record Captured(string Name, Value? Fallback) : Value;

/// <summary>A credential, which the test takes from its environment.</summary>
internal sealed record Secret(string Name) : Value;

/// <summary>A value that the command line of the test can set. A comment says what it is for.</summary>
internal sealed record TestParameter(string Name, string Default, string Comment) : Value;

/// <summary>A file in a form. A script can send one without a name.</summary>
internal sealed record SentFile(string? Name, Value Bytes, string Type) : Value;

/// <summary>A value in the response of the step with a number. <see cref="Within"/> is the selector of a part of a page.</summary>
internal sealed record Extraction(int Step, ExtractionKind Kind, params Value[] Arguments) : Value
{
    public Value? Within { get; init; }

    /// <summary>Gets the parsed JSON path, if the step is a <see cref="RequestStep"/>.</summary>
    public JsonStep[]? Path { get; init; }
}

/// <summary>A value with a name. It is read right after its source, or else made before its first use.</summary>
internal sealed record Variable(string Hint, Value? Definition) : Value
{
    public static Variable Name { get; } = new("name", null);

    public static Variable Password { get; } = new("password", null);

    /// <summary>Gets the number of the step whose response has it.</summary>
    public int? Source => (Definition as Extraction)?.Step;

    /// <summary>Gets its place in the recording, if that is JSON.</summary>
    public string? JsonPath { get; init; }
}

/// <summary>The places in a response, each with its arguments.</summary>
internal enum ExtractionKind
{
    Body,
    Header, // name
    FirstHeader, // name
    Query, // name
    Json, // path, and perhaps a text of the wanted item
    Attribute, // selector, name
    Match, // pattern
    MatchInPath, // pattern
    MatchInHeader, // pattern, name
}

/// <summary>What a test can compute, each with its arguments.</summary>
internal enum Function
{
    Target,
    Cookie, // name, and perhaps its address
    DataFile, // name
    FileAtPath, // path
    Unique, // start of the text
    UniqueLike, // start of the text, example of its ending
    Recorded, // name, value
    OpenPage,
    NewGuid,
    NewGuidDigits,
    NewHex, // length
    NewPkce,
    Verifier, // PKCE
    Challenge, // PKCE
    UnixSeconds,
    UnixMilliseconds,
    IsoSeconds,
    IsoMilliseconds,
    Suffix, // text, length

    // These convert one value.
    ToSlug,
    ToHtml,
    ToBase64,
    ToBytes,
    ToInteger,
    ToJson,
    FromBase64,
    FromJson,
}
