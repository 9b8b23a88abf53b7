using System.Diagnostics.CodeAnalysis;
using System.Text.RegularExpressions;
using System.Web;
using Orca.Pages.Html;
using Orca.Pages.Values;

namespace Orca;

// What a script would read in a response, and the proofs that don't depend on what a page shows.
public sealed partial class WebPage
{
    /// <summary>Returns a value of a JSON response as text.</summary>
    /// <param name="path">Its place, such as <c>order.id</c>, <c>items[0].id</c>, or <c>items[*].id</c>.</param>
    /// <param name="containing">A text in the item that <c>[*]</c> stands for. Default: any item.</param>
    /// <exception cref="PageException">The response has no such value.</exception>
    public string Json(string path, string? containing = null) =>
        (JsonPath.Parse(Content) is { } json ? JsonPath.Read(json, path, containing) : null) ?? throw Lacks($"value '{path}'");

    /// <summary>Returns a header of the response.</summary>
    /// <param name="name">The header's name.</param>
    /// <exception cref="PageException">The response has no such header.</exception>
    public string Header(string name) => _tab.Answer.Header(name) ?? throw Lacks($"header '{name}'");

    /// <summary>Returns a field in the query or the fragment of the address, or of the latest redirect that had it.</summary>
    /// <param name="name">The field's name.</param>
    /// <exception cref="PageException">No address had it.</exception>
    public string Query(string name) => _tab.Answer.Addresses.SelectMany(address => address.AbsoluteUri.Split('?', '#').Skip(1))
        .Select(query => HttpUtility.ParseQueryString(query)[name]).LastOrDefault(value => value is not null)
        ?? throw new PageException($"No '{name}' in the address of {Page.Place}.");

    /// <summary>Returns what a regular expression captures in the source, without the escapes of scripts, HTML, and addresses.</summary>
    /// <param name="pattern">The expression, with one group.</param>
    /// <param name="text">A text to search in place of the source, such as the address or a header.</param>
    /// <exception cref="PageException">Nothing matches.</exception>
    public string Match([StringSyntax(StringSyntaxAttribute.Regex)] string pattern, string? text = null) =>
        Escapes.Match(text ?? Find().Source(), pattern) ?? throw Lacks($"match for '{pattern}'");

    /// <summary>Fails the iteration unless the source has a text, escaped or not. For HTML, prefer <see cref="EnsureText"/>.</summary>
    /// <param name="text">The text.</param>
    /// <exception cref="PageException">The source doesn't have it.</exception>
    public WebPage EnsureContent(string text) => Escapes.Contains(Find().Source(), text) ? this : throw Lacks($"text {Quotes.Of(text)}");

    /// <summary>Fails the iteration unless a JSON response has a value.</summary>
    /// <param name="path">Its place, as for <see cref="Json"/>. One such as <c>items[]</c> asks for a list, which may be empty.</param>
    /// <param name="value">The value as text, such as <c>true</c>. Default: any but null.</param>
    /// <exception cref="PageException">It has none, or another.</exception>
    public WebPage EnsureJson(string path, string? value = null) =>
        HasJson(path, value) ? this : throw Lacks(value is null ? $"value '{path}'" : $"{Quotes.Of(value)} at '{path}'");

    /// <summary>Fails the iteration unless the response has a status.</summary>
    /// <param name="status">The status.</param>
    /// <exception cref="PageException">It has another.</exception>
    public WebPage EnsureStatus(int status) =>
        Status == status ? this : throw new PageException($"Expected the status {status}, but got {Status} from {Page.Place}.");

    /// <summary>Fails the iteration unless the navigation has ended at a path. Case doesn't matter.</summary>
    /// <param name="path">The path, in which <c>*</c> stands for one segment, as in <c>/orders/*</c>.</param>
    /// <exception cref="PageException">It has ended elsewhere.</exception>
    public WebPage EnsurePath(string path) =>
        Regex.IsMatch(Address.AbsolutePath, $"^{Regex.Escape(path).Replace(@"\*", "[^/]+")}$", RegexOptions.IgnoreCase)
            ? this
            : throw new PageException($"Expected to end on {path}, but ended on {Page.Place}. It shows {Quotes.Of(Text, 160)}.");

    /// <summary>Fails the iteration unless the navigation was redirected, as a form is that the application has accepted.</summary>
    /// <exception cref="PageException">It wasn't.</exception>
    public WebPage EnsureRedirect() => _tab.Answer.Addresses.Count > 1
        ? this
        : throw new PageException($"Expected a redirect from {_tab.Page.Place}. It shows {Quotes.Of(Text, 160)}.");

    internal bool HasJson(string path, string? value) =>
        JsonPath.Parse(Content) is { } json && (value is null ? JsonPath.Has(json, path) : JsonPath.Read(json, path) == value);

    private PageException Lacks(string what) => new($"No {what} in the response of {Page.Place}. It has {Quotes.Of(Text, 160)}.");
}
