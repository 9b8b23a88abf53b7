using System.Text.RegularExpressions;
using AngleSharp.Dom;
using Orca.Pages.Html;

namespace Orca.Pages.Forms;

/// <summary>Works out the request that a browser sends for an action on a page. It sends nothing.</summary>
internal sealed partial class Actions(PageTree tree, FormInput input, bool usesLibraries = true)
{
    private PageSource Page => tree.Source;

    /// <summary>Returns the request of a page that only passes on a log-in, as those of OpenID Connect and SAML do, or null.</summary>
    public static Navigation? PostItself(PageSource page)
    {
        if (page.Outline is not { HasForm: true, HasLink: false } || !page.Contains(".submit"u8)
            || page.Tree is not { Forms: [var form] } tree)
        {
            return null;
        }

        var asksNothing = !tree.Controls.Exists(control => control.IsField) && tree.Controls.Count(control => control.IsButton) <= 1;
        var hasMessage = tree.Controls.Exists(
            control => control.Name is "code" or "id_token" or "error" or "response_type" or "SAMLRequest" or "SAMLResponse" or "wresult");

        // No library hears of a script's call of submit().
        var actions = new Actions(tree, new(), usesLibraries: false);
        return asksNothing && hasMessage ? actions.Submit(form, button: null) with { IsAutomatic = true } : null;
    }

    /// <summary>Returns the request of a link or a button, or null for a reset button or a link to a place on the page.</summary>
    public Navigation? Click(IElement element, string text)
    {
        if (Libraries.Request(new(tree, input, element, Quotes.Of(text)) { UsesLibraries = usesLibraries }) is { } scripted)
        {
            return scripted;
        }

        var (button, href) = (tree.Controls.Find(control => control.Element == element), element.GetAttribute("href")?.Trim());
        var postBack = PostBack.In(Uri.UnescapeDataString(href ?? "")) ?? PostBack.In(element.GetAttribute("onclick"));
        if (button is { Submits: true, Form: { } form } && postBack is not { IsDirect: true })
        {
            return Submit(form, button, postBack);
        }

        if (postBack is not null && (button?.Form ?? tree.Controls.Find(IsOfWebForms)?.Form) is { } ofServer)
        {
            return Submit(ofServer, button: null, postBack);
        }

        if (StaysOnPage(button, href))
        {
            return null;
        }

        if (button is not null || href is null or ['#', ..] || Page.Resolve(href) is not { } address)
        {
            throw NeedsScript(Quotes.Of(text));
        }

        return BlazorEnhancement.Takes(Page, element, address) ? BlazorEnhancement.Get(Page, address) : new(address, ReferrerOf(element));
    }

    private bool StaysOnPage(Control? button, string? href) =>
        (href is ['#', _, ..] && tree.Document.All.Any(place => (place.Id ?? place.GetAttribute("name")) == href[1..]))
        || (button is { Type: "reset", Form: not null } && !button.Has("onclick"));

    /// <summary>Returns the request of the Enter key, which presses a form's first button.</summary>
    /// <param name="form">The form, or a field in none that has a request of htmx.</param>
    public Navigation Enter(IElement form)
    {
        if (input.LastFilled(tree) is { } last && last.Form == form && PostBack.In(last["onchange"] ?? last["onclick"]) is { } automatic)
        {
            return Submit(form, button: null, automatic);
        }

        var button = tree.Controls.Find(control => control.Form == form && control.Submits);
        if (button is { IsDisabled: true })
        {
            throw new PageException($"The form's first button is disabled on {Page.Place}. Use ClickAsync with another one.");
        }

        return Libraries.Request(new(tree, input, button?.Element ?? form, "The form") { UsesLibraries = usesLibraries })
            ?? (form.LocalName == "form" ? Submit(form, button) : throw NeedsScript("The field"));
    }

    private static bool IsOfWebForms(Control control) => control.Name is "__EVENTTARGET" or "__VIEWSTATE";

    private static void Set(List<Entry> entries, Entry entry)
    {
        var at = entries.FindIndex(other => other.Name == entry.Name);
        entries.RemoveAll(other => other.Name == entry.Name);
        entries.Insert(Math.Max(0, at), entry);
    }

    private Navigation Submit(IElement form, Control? button, PostBack? postBack = null)
    {
        var (action, method) = (postBack?.Action ?? Setting("action"), Setting("method")?.ToLowerInvariant());
        if (method == "dialog" || (string.IsNullOrWhiteSpace(action) ? Page.Address : Page.Resolve(action)) is not { } address)
        {
            throw NeedsScript("The form");
        }

        if (BlazorEnhancement.Takes(Page, form, button))
        {
            var fields = input.EntriesOf(tree, form, button: null, "UTF-8");
            var enhanced = BlazorEnhancement.Submit(Page, address, fields, button, method == "post", Setting("enctype"));
            return enhanced with { Posted = method == "post" ? new(tree, form, input) : null };
        }

        var encoding = Charset.OfForm(form)?.AsciiCompatible() ?? Page.Encoding;
        var entries = input.EntriesOf(tree, form, button, Charset.NameOf(encoding));
        if (postBack is not null && button is null)
        {
            Set(entries, new("__EVENTARGUMENT", postBack.Argument, "text"));
            Set(entries, new("__EVENTTARGET", postBack.Target, "text"));
        }

        var navigation = new Navigation(address, Page.Referrer) { Fields = entries };
        return method == "post"
            ? navigation with { Body = FormBody.Of(entries, Setting("enctype"), encoding), Posted = new(tree, form, input) }
            : navigation with { Address = address.WithQuery(FormBody.Query(entries, encoding)) };

        string? Setting(string name) => button?["form" + name] ?? form.GetAttribute(name);
    }

    private Referrer ReferrerOf(IElement element) => Page.Referrer.With(
        element.GetAttribute("rel")?.Contains("noreferrer", StringComparison.OrdinalIgnoreCase) == true
            ? "no-referrer"
            : element.GetAttribute("referrerpolicy"));

    private PageException NeedsScript(string what) => new(
        $"{what} on {Page.Address.AbsolutePath} sends no request without JavaScript, which Orca doesn't run. Send it with page.Call().");

    /// <summary>A script of Web Forms that submits the form. One that isn't direct lets a submit button do its usual work.</summary>
    private sealed partial record PostBack(string Target, string Argument, string? Action, bool IsDirect)
    {
        public static PostBack? In(string? script)
        {
            // Inside setTimeout, the quotes are escaped.
            if (script is null || Call().Match(script.Replace("\\'", "'").Replace("\\\"", "\"")) is not { Success: true } call)
            {
                return null;
            }

            var (name, values) = (call.Groups["name"].Value, call.Groups["value"].Captures.Select(value => value.Value).ToList());
            var action = values.ElementAtOrDefault(name == "WebForm_PostBackOptions" ? 4 : 2);
            return new(values[0], values[1].Replace(@"\\", @"\"), action is "" or "null" ? null : action, name == "__doPostBack");
        }

        // The last name is that of Mono.
        [GeneratedRegex("""
            (?<name>__doPostBack|WebForm_PostBackOptions|WebForm_DoPostback)\(
            (?>\s*('(?<value>[^']*)'|"(?<value>[^"]*)"|(?<value>\w+))\s*,?){2,8}
            """, RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture)]
        private static partial Regex Call();
    }
}
