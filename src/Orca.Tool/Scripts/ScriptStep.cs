using Orca.Execution.Requests;

namespace Orca.Tool.Scripts;

/// <summary>A step of a test: what it prepares, what it sends, and how it checks the response.</summary>
internal abstract record ScriptStep
{
    /// <summary>Gets the number by which an <see cref="Extraction"/> names its response.</summary>
    public int Number { get; init; }

    /// <summary>Gets how long the user thinks before it, or null.</summary>
    public Pause? Pause { get; init; }

    /// <summary>Gets whether it is sent together with the step before.</summary>
    public bool IsAlongside { get; init; }

    /// <summary>Gets an error status that is no failure from here on.</summary>
    public int? Expected { get; init; }

    /// <summary>Gets the cookies that the user sets before it.</summary>
    public List<NamedValue> Cookies { get; init; } = [];

    public List<NamedValue> Headers { get; init; } = [];

    /// <summary>Gets the text that an interactive page shows when the step is done, or null.</summary>
    public Value? Awaited { get; init; }

    public List<Check> Checks { get; init; } = [];

    /// <summary>Gets the tokens of the log-in of which this response has a later value, for the next iteration.</summary>
    public List<Variable> Renews { get; init; } = [];

    /// <summary>Gets what a person should know about the values that Orca isn't sure of.</summary>
    public List<Remark> Remarks { get; init; } = [];

    /// <summary>Gets why a person must check the step, or null. Until then, the test fails before it.</summary>
    public string? Stop { get; init; }

    /// <summary>Gets the values that it sends, with their parts.</summary>
    public IEnumerable<Value> Sent => Cookies.Select(cookie => cookie.Value).Concat(OwnValues).SelectMany(value => value?.AndParts() ?? []);

    public IEnumerable<Value> Values => Sent.Concat(Checks.SelectMany(check => check.Arguments).SelectMany(value => value.AndParts()));

    private IEnumerable<Value?> OwnValues => this switch
    {
        OpenStep open => [open.Address, Awaited],
        ClickStep click => [.. click.Inputs.SelectMany(input => input.Values.Prepend(input.Within)), click.Within, click.Text, Awaited],
        CallStep call => [.. Headers.Concat(call.Body?.Parts ?? []).SelectMany(each => each.Values), call.Address],
        RequestStep request => [request.Address, .. Headers.Select(header => header.Value), .. request.Body],
        _ => [],
    };
}

/// <summary>A comment between steps. A heading has an empty line before it.</summary>
internal sealed record NoteStep(string Text, bool IsHeading = false) : ScriptStep;

/// <summary>Opens a page by its address.</summary>
internal sealed record OpenStep(Value Address, bool InNewTab) : ScriptStep;

/// <summary>Fills in fields of the open page, and clicks a text. Without one, it presses Enter.</summary>
internal sealed record ClickStep(List<Input> Inputs, Value? Within, Value? Text) : ScriptStep
{
    /// <summary>Gets the key that it presses instead, in the field with that text.</summary>
    public string? Key { get; init; }

    /// <summary>Gets whether it only sends the fields to a circuit, and waits.</summary>
    public bool OnlyWaits { get; init; }

    public bool IsRefused { get; init; }
}

/// <summary>Sends what a page's script sent. The topic is a word for what it is about, such as <c>orders</c>.</summary>
internal sealed record CallStep(string Method, Value Address, CallBody? Body, bool OpensPage, string? Topic) : ScriptStep
{
    /// <summary>The header that stands for the page whose script calls: an address, or <see cref="Function.OpenPage"/>.</summary>
    public const string Caller = "Referer";

    /// <summary>Gets what a polled response has at last, or null if the call is sent once.</summary>
    public Until? Until { get; init; }
}

/// <summary>A JSON path, and perhaps its value.</summary>
internal sealed record Until(Value[] Arguments, double EverySeconds)
{
    public double TimeoutSeconds => Math.Max(30, Math.Round(100 * EverySeconds));
}

/// <summary>The least and the most seconds of a random pause.</summary>
internal sealed record Pause(double Least, double Most);

internal sealed record Remark(RemarkKind Kind, string Text)
{
    public string Title => Kind switch
    {
        RemarkKind.AsRecorded => "As recorded",
        RemarkKind.ByPosition => "By position",
        _ => "Guessed",
    };
}

/// <summary>Sends a request of a <c>.http</c> file. Its template has no parts, only its name, method, options, and handler.</summary>
internal sealed record RequestStep(RequestTemplate Template, Value Address, Value[] Body) : ScriptStep
{
    /// <summary>Gets the name of its endpoint, or null if the address gives it.</summary>
    public string? Endpoint { get; init; }
}

/// <summary>What goes into the field with a label: a text, a switch, several choices, or a <see cref="SentFile"/>.</summary>
internal sealed record Input(Value? Within, string Label, params Value[] Values);

/// <summary>A header, a cookie, or a field.</summary>
internal sealed record NamedValue(string Name, Value Value)
{
    /// <summary>Gets how the test makes a name that has an ID in it, such as <c>order[7][note]</c>, or null.</summary>
    public Value? TracedName { get; init; }

    public Value SentName => TracedName ?? Name;

    public Value[] Values => TracedName is null ? [Value] : [TracedName, Value];
}

/// <summary>The fields of a form, or else one part without a name. The type is null if it is the usual one of its kind.</summary>
internal sealed record CallBody(BodyKind Kind, string? Type, params NamedValue[] Parts);

internal sealed record Check(CheckKind Kind, params Value[] Arguments)
{
    public Trust Trust { get; init; }

    /// <summary>Gets the selector of the part of a page that it is about, or null.</summary>
    public Value? Within { get; init; }

    public string KeyAt(int step) => $"{step} {Kind} {string.Join(' ', Arguments.Select(argument => argument.Key))}";
}

/// <summary>What it means if a check fails in a rehearsal.</summary>
internal enum Trust
{
    /// <summary>The visit has failed.</summary>
    Firm,

    /// <summary>If the visit works otherwise, the check is wrong.</summary>
    Likely,

    /// <summary>The same, and a test has the check only after a rehearsal.</summary>
    Tentative,
}

internal enum RemarkKind
{
    AsRecorded,
    ByPosition,
    Guessed,
}

internal enum BodyKind
{
    Form,
    Multipart,
    Json,
    Raw,
}

/// <summary>What a response must have. Each but a redirect has one argument, and a JSON path can also have a value.</summary>
internal enum CheckKind
{
    Status,
    Path,
    Text,
    Content,
    Json,
    Match,
    Redirect,
}

/// <summary>A part of the step with a number. The omissions of a script are at <see cref="End"/>.</summary>
internal sealed record Position(int Step, StepPart Part)
{
    public static Position End { get; } = new(int.MaxValue, StepPart.Action);
}

internal enum StepPart
{
    Stop,
    Remarks,
    Action,
    Checks,
    Values,
}
