using Orca.Execution.Requests;

namespace Orca.Tool.Scripts;

/// <summary>A step of a test: what it prepares, what it sends, and how it checks the response.</summary>
internal abstract record ScriptStep
{
    /// <summary>Gets the number by which an <see cref="Extraction"/> names its response.</summary>
    public int Number { get; init; }

    /// <summary>Gets the seconds that the user thinks before it.</summary>
    public int Pause { get; init; }

    /// <summary>Gets whether it is sent together with the step before.</summary>
    public bool IsAlongside { get; init; }

    /// <summary>Gets an error status that is no failure from here on.</summary>
    public int? Expected { get; init; }

    /// <summary>Gets the cookies that the user sets before it.</summary>
    public List<NamedValue> Cookies { get; init; } = [];

    public List<NamedValue> Headers { get; init; } = [];

    public List<Check> Checks { get; init; } = [];

    /// <summary>Gets the tokens of the log-in of which this response has a later value, for the next iteration.</summary>
    public List<Variable> Renews { get; init; } = [];

    /// <summary>Gets words for a person about the values that are sent as recorded, or null.</summary>
    public string? WithoutSource { get; init; }

    /// <summary>Gets the values that it sends, with their parts.</summary>
    public IEnumerable<Value> Sent => Cookies.Select(cookie => cookie.Value).Concat(OwnValues).SelectMany(value => value?.AndParts() ?? []);

    public IEnumerable<Value> Values => Sent.Concat(Checks.SelectMany(check => check.Arguments).SelectMany(value => value.AndParts()));

    private IEnumerable<Value?> OwnValues => this switch
    {
        OpenStep open => [open.Address],
        ClickStep click => [.. click.Inputs.SelectMany(input => input.Values.Prepend(input.Within)), click.Within, click.Text],
        CallStep call => [.. Headers.Concat(call.Body?.Parts ?? []).Select(each => each.Value), call.Address],
        RequestStep request => [request.Address, .. Headers.Select(header => header.Value), .. request.Body],
        _ => [],
    };
}

/// <summary>Opens a page by its address.</summary>
internal sealed record OpenStep(Value Address, bool InNewTab) : ScriptStep;

/// <summary>Fills in fields of the open page, and clicks a text. Without one, it presses Enter.</summary>
internal sealed record ClickStep(List<Input> Inputs, Value? Within, Value? Text) : ScriptStep;

/// <summary>Sends what a page's script sent. The topic is a word for what it is about, such as <c>orders</c>.</summary>
internal sealed record CallStep(string Method, Value Address, CallBody? Body, bool OpensPage, string? Topic) : ScriptStep;

/// <summary>Sends a request of a <c>.http</c> file. Its template has no parts, only its name, method, options, and handler.</summary>
internal sealed record RequestStep(RequestTemplate Template, Value Address, Value[] Body) : ScriptStep;

/// <summary>What goes into the field with a label: a text, a switch, several choices, or a <see cref="SentFile"/>.</summary>
internal sealed record Input(Value? Within, string Label, params Value[] Values);

/// <summary>A header, a cookie, or a field.</summary>
internal sealed record NamedValue(string Name, Value Value);

/// <summary>The fields of a form, or else one part without a name. The type is null if it is the usual one of its kind.</summary>
internal sealed record CallBody(BodyKind Kind, string? Type, params NamedValue[] Parts);

internal sealed record Check(CheckKind Kind, params Value[] Arguments);

internal enum BodyKind
{
    Form,
    Multipart,
    Json,
    Raw,
}

/// <summary>What a response must have. Each has one argument, and a JSON path can also have a value.</summary>
internal enum CheckKind
{
    Status,
    Path,
    Text,
    Content,
    Json,
}
