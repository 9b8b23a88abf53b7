namespace Orca.Pages.Html;

/// <summary>The page that causes a request, and its policy on what the request may tell about it.</summary>
internal sealed record Referrer(Uri Page, string Policy = "strict-origin-when-cross-origin")
{
    private const int MaxLength = 4096;

    /// <summary>Applies the last valid policy of a list, if it has one.</summary>
    public Referrer With(string? policies) =>
        policies?.ToLowerInvariant().Split(',', StringSplitOptions.TrimEntries).LastOrDefault(IsPolicy) is { } policy
            ? this with { Policy = policy }
            : this;

    /// <summary>Returns the <c>Referer</c> header, or null.</summary>
    public string? RefererFor(Uri to)
    {
        var origin = Page.Origin() + "/";
        var whole = Page.Origin() + Page.PathAndQuery is { Length: <= MaxLength } address ? address : origin;
        return Policy switch
        {
            "no-referrer" => null,
            "origin" => origin,
            "unsafe-url" => whole,
            "same-origin" => to.HasOriginOf(Page) ? whole : null,
            not "origin-when-cross-origin" when IsDowngrade(to) => null,
            "strict-origin" => origin,
            "no-referrer-when-downgrade" => whole,
            _ => to.HasOriginOf(Page) ? whole : origin,
        };
    }

    /// <summary>Returns the <c>Origin</c> header of a POST.</summary>
    public string OriginFor(Uri to) => RefererFor(to) is null ? "null" : Page.Origin();

    private bool IsDowngrade(Uri to) => Page.Scheme == "https" && to.Scheme != "https";

    private static bool IsPolicy(string name) => name is "no-referrer" or "no-referrer-when-downgrade" or "same-origin" or "origin"
        or "strict-origin" or "origin-when-cross-origin" or "strict-origin-when-cross-origin" or "unsafe-url";
}
