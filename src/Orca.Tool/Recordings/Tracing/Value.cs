using Orca.Tool.Recordings.Selecting;

namespace Orca.Tool.Recordings.Tracing;

/// <summary>How a test gets a value. Recorded text is only ever a <see cref="Literal"/> or a name, so it can't become code.</summary>
internal abstract class Value(params IEnumerable<Value> parts)
{
    public Value[] Parts { get; } = [.. parts];

    /// <summary>Gets the texts that it consists of.</summary>
    public Value[] Pieces => this is Joined ? Parts : [this];

    /// <summary>Gets the start of a chain of invocations.</summary>
    public Value Root => this is Invocation ? Parts[0].Root : this;

    public static implicit operator Value(string text) => new Literal(text);

    public static Value Join(params IEnumerable<Value> parts)
    {
        var flat = parts.SelectMany(part => part.Pieces).Where(part => part is not Literal { Text: "" }).ToList();
        if (flat.TrueForAll(part => part is Literal))
        {
            return string.Concat(flat.Cast<Literal>().Select(part => part.Text));
        }

        return flat is [var only] ? only : new Joined(flat);
    }

    public static Value Join(string separator, IEnumerable<Value> parts) =>
        Join(parts.SelectMany(part => new Value[] { separator, part }).Skip(1));

    /// <summary>Returns all that this value is made of, each part before its whole.</summary>
    public IEnumerable<Value> AndParts() => Parts.SelectMany(part => part.AndParts()).Append(this);

    public Value Then(string method, params IEnumerable<Value> arguments) => new Invocation(this, method, arguments);

    /// <summary>Returns a chain of invocations with another <see cref="Root"/>.</summary>
    public Value On(Value root) => this is Invocation last ? Parts[0].On(root).Then(last.Method, Parts[1..]) : root;
}

internal sealed class Literal(string text) : Value
{
    public string Text => text;
}

/// <summary>Texts, one after the other.</summary>
internal sealed class Joined(IEnumerable<Value> parts) : Value(parts);

/// <summary>A piece of Orca's own C#, with <c>{0}</c> for its first part.</summary>
internal sealed class Code(string format, params IEnumerable<Value> parts) : Value(parts)
{
    public const string Escape = "Uri.EscapeDataString({0})";

    public static Code Call { get; } = new("user.Call()");

    public static Code User { get; } = new("user");

    public static Code Page { get; } = new("page");

    public static Code Token { get; } = new("ct");

    public string Format => format;

    /// <summary>Gets whether its text needs no escapes in an address.</summary>
    public bool IsUrlSafe { get; init; }

    /// <summary>Gets the same as JSON, if it is a constant.</summary>
    public string? Json { get; init; }
}

internal sealed class Invocation(Value target, string method, IEnumerable<Value> arguments) : Value([target, .. arguments])
{
    public string Method => method;
}

/// <summary>A JSON object, or without names an array.</summary>
internal sealed class Structure(IEnumerable<Value> parts, List<string>? names = null) : Value(parts)
{
    public List<string>? Names => names;
}

/// <summary>The response of a step.</summary>
internal sealed class Reply(VisitStep step) : Value
{
    public VisitStep Step => step;
}

/// <summary>A value with a name. It is read right after its source, or else made before its first use.</summary>
internal sealed class Variable(string hint, Value? definition, VisitStep? source = null) : Value(definition is null ? [] : [definition])
{
    public static Variable Name { get; } = new("name", null);

    public static Variable Password { get; } = new("password", null);

    public string Hint => hint;

    public VisitStep? Source => source;

    /// <summary>Gets its place, if its source is JSON.</summary>
    public string? JsonPath { get; init; }
}

/// <summary>A credential without a source, which the test takes from its environment.</summary>
internal sealed class Secret(string name) : Value
{
    public string Name => name;
}
