using Orca.Pages.Html;

namespace Orca.Pages.Forms;

/// <summary>The request that a browser sends for an action. With a body, it is a POST.</summary>
internal sealed record Navigation(Uri Address, Referrer? From = null)
{
    public FormBody? Body { get; init; }

    /// <summary>Gets what a form sends, or null for a link.</summary>
    public List<Entry>? Fields { get; init; }

    public PostedForm? Posted { get; init; }

    public ScriptRequest? Script { get; init; }

    /// <summary>Gets whether a script reads the response, so that nothing more is loaded.</summary>
    public bool IsCall { get; init; }

    /// <summary>Gets whether blazor.web.js fetches it, and merges the response into the tab's document.</summary>
    public bool IsEnhanced { get; init; }

    /// <summary>Gets whether a page causes it without a person's action.</summary>
    public bool IsAutomatic { get; init; }
}

/// <summary>What a script chooses for its request, and a link or a form can't.</summary>
internal sealed record ScriptRequest(HttpMethod Method, IReadOnlyList<(string Name, string Value)> Headers);

/// <summary>A name and a value that a form sends, with the type of their control.</summary>
internal sealed record Entry(string Name, string Value, string Type, Upload? File = null)
{
    /// <summary>Lists entries for the transcript. Hidden fields are often tokens, so it has only their names.</summary>
    public static string Describe(List<Entry>? entries) => entries is null or [] ? "" : " with " + string.Join(", ", entries.Select(
        entry => entry.Type switch
        {
            "hidden" => $"{entry.Name} (hidden)",
            "password" => $"{entry.Name}='***'",
            _ => $"{entry.Name}={Quotes.Of(entry.Value)}",
        }));
}

internal sealed record Upload(string Name, ReadOnlyMemory<byte> Content, string ContentType)
{
    public const string AnyType = "application/octet-stream";

    public static Upload None { get; } = new("", default, AnyType);
}
