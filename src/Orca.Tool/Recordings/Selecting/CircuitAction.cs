using Orca.Pages.Html;
using Orca.Tool.Recordings.Reading;

namespace Orca.Tool.Recordings.Selecting;

/// <summary>What a person did in a Blazor circuit: some fields, and then a click on a text, or a key in a field.</summary>
/// <remarks>Without a text, it submits the filled form, or only waits for what the fields bring about.</remarks>
internal sealed record CircuitAction(List<CircuitFill> Fills, Aim? Aim)
{
    public string? Key { get; init; }

    public bool OnlyWaits { get; init; }

    /// <summary>Gets whether it brought validation messages.</summary>
    public bool IsRefused { get; init; }

    public override string ToString() => (Aim, Key) switch
    {
        (null, _) => $"the input to {Quotes.Of(Fills is [.., var last] ? last.Aim.Name : "a form")}",
        (_, null) => $"the click on {Quotes.Of(Aim.Name)}",
        _ => $"{Key} in {Quotes.Of(Aim.Name)}",
    };
}

/// <summary>The name by which a test finds an element, and the selector of the part of the page in which it looks, or null.</summary>
internal sealed record Aim(string? Within, string Name);

/// <summary>A field as it was before it was filled, and its values.</summary>
internal sealed record CircuitFill(Aim Aim, Control Control, List<Field> Values);

/// <summary>The text of an interactive page before and after a step, and short texts that it has gained, the best first.</summary>
internal sealed record Renders(string Before, string After, List<string> NewTexts)
{
    public bool Adds(string text) => After.AsSpan().Count(text) > Before.AsSpan().Count(text);
}
