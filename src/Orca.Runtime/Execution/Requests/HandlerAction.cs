namespace Orca.Execution.Requests;

/// <summary>What a statement of a response handler does. The tool translates the script, so drones get only this data.</summary>
internal sealed record HandlerAction(ActionKind Kind, string Text = "", Formula? Value = null)
{
    /// <summary>The error kind of a step whose assertion doesn't hold.</summary>
    public const string AssertionFailed = "Assertion";

    /// <summary>Gets the actions of a test, or those for a condition that holds.</summary>
    public HandlerAction[]? Then { get; init; }

    public HandlerAction[]? Else { get; init; }

    /// <summary>Returns actions with all those inside them.</summary>
    public static IEnumerable<HandlerAction> Flatten(IEnumerable<HandlerAction>? actions) =>
        (actions ?? []).SelectMany(action => Flatten(action.Then).Concat(Flatten(action.Else)).Prepend(action));
}

/// <summary>The kinds of actions. Drones get the numbers, so add new kinds at the end.</summary>
internal enum ActionKind
{
    /// <summary>Sets the user's value with the name in the text.</summary>
    Capture,

    /// <summary>Sets the handler's own variable with the name in the text.</summary>
    Assign,
    If,

    /// <summary>A check with the name in the text. It passes if all its assertions hold.</summary>
    Test,

    /// <summary>Unless the value is true, fails the step with the text, and ends the test.</summary>
    Assert,
}

/// <summary>An expression of a response handler. Its value is JSON, and null if it is missing.</summary>
internal sealed record Formula(Operation Operation, string Text = "", Formula[]? Arguments = null)
{
    public static Formula Call(Operation function, params Formula[] arguments) => new(function, "", arguments);

    /// <summary>Creates the formula that follows a path from this value.</summary>
    public Formula Follow(IEnumerable<JsonStep> path) => path.Aggregate(this, (parent, step) =>
        Call(Operation.Member, parent, step.Name is null ? new(Operation.Json, $"{step.Index}") : new(Operation.Text, step.Name)));

    public IEnumerable<Formula> Flatten() => (Arguments ?? []).SelectMany(argument => argument.Flatten()).Prepend(this);
}

/// <summary>The kinds of formulas. Drones get the numbers, so add new kinds at the end.</summary>
internal enum Operation
{
    Text,

    /// <summary>A number, true, false, or null.</summary>
    Json,
    Captured,
    Variable,
    Status,
    MediaType,
    Header,
    Body,
    BodyText,
    SentHeader,
    SentBody,
    Not,

    // The functions of RequestValues with these names.
    Member,
    HasMember,
    And,
    Or,
    OrElse,
    Choose,
    IsSame,
    IsAlike,
    IsLess,
    IsAtMost,
    IsArray,
    Includes,
    StartsWith,
    Plus,
    TypeOf,
    AsNumber,
    ParseJson,
    WriteJson,
    TypeOfMember,

    /// <summary>The first of the headers with a name. <see cref="Header"/> joins them.</summary>
    FirstHeader,

    // More functions of RequestValues, from format 3 on.
    Split,
    Slice,
    Substring,
    Replace,
    Trim,
}
