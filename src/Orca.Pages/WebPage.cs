using AngleSharp.Dom;
using Orca.Pages.Forms;
using Orca.Pages.Html;
using Orca.Pages.Loading;

namespace Orca;

/// <summary>A tab of a browser. It runs no JavaScript, and changes as it navigates. Not thread-safe.</summary>
/// <remarks>Each navigation is a step, with its redirects and assets, unless the test is already in a step.</remarks>
public sealed partial class WebPage
{
    private readonly VirtualUser _user;
    private readonly Tab _tab;
    private string? _within;
    private bool _expectsRefusal;
    private double _pause;

    internal WebPage(VirtualUser user) => (_user, _tab) = (user, new(user));

    /// <summary>Gets the page's address, after all redirects.</summary>
    public Uri Address => new(Page.Address.AbsoluteUri);

    /// <summary>Gets the status of the last navigation, such as 200.</summary>
    public int Status => _tab.Status;

    /// <summary>Gets the page's title, or an empty text.</summary>
    public string Title => ShownText.Collapse(Page.Tree.Document.Title);

    /// <summary>Gets the text that the page shows, on one line, without the values of fields.</summary>
    public string Text => ShownText.Of(Page.Tree.Document);

    /// <summary>Gets the page's source, for a value inside a script.</summary>
    /// <remarks>It is empty for a call's download that is binary, or larger than a page may be.</remarks>
    public string Content => Page.Content;

    /// <summary>Gets the page's message if the last navigation was a form that it refused, or else <see langword="null"/>.</summary>
    public string? Refusal => Active is { } active ? active.Refusal : _tab.Refusal;

    /// <summary>Opens an address, as if it were typed.</summary>
    /// <param name="address">The address, which may be relative to the target.</param>
    /// <param name="ct">The token of the start or the iteration.</param>
    /// <exception cref="HttpRequestException">The page has an error status that the test doesn't expect.</exception>
    public Task GotoAsync(string address, CancellationToken ct) => RunAsync(new(GestureKind.Open, address, Until: null), ct);

    /// <summary>Types a text, or chooses an option or a radio button by its text or value. A password is a secret from then on.</summary>
    /// <remarks>It also sets a read-only field, as a date picker would. Name a group of choices by its <c>legend</c>.</remarks>
    /// <param name="field">The field's label, name, ID, or placeholder.</param>
    /// <param name="value">The text or the choice. For a checkbox, <c>true</c> or <c>false</c>.</param>
    /// <exception cref="PageException">The page has no such field or choice, or has several.</exception>
    public WebPage Fill(string field, string value)
    {
        ArgumentNullException.ThrowIfNull(value);
        return Fill(field, [value]);
    }

    /// <summary>Checks or clears a checkbox.</summary>
    /// <param name="field">The field's label, name, or ID.</param>
    /// <param name="isChecked">Whether to check it.</param>
    public WebPage Fill(string field, bool isChecked) => Fill(field, isChecked ? "true" : "false");

    /// <summary>Chooses these options of a list, or these checkboxes of one name, and no others.</summary>
    /// <param name="field">The field's label, name, or ID.</param>
    /// <param name="values">The texts or values of the choices.</param>
    public WebPage Fill(string field, IReadOnlyList<string> values)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(field);
        ArgumentNullException.ThrowIfNull(values);
        if (Active is { } active)
        {
            active.Fill(new(field, TakeWithin(), values));
            return this;
        }

        var controls = Find().Field(field);
        if (controls[0].Type == "password" && values is [var password])
        {
            _user.PageMeter.FilledPassword(controls[0].Name, password);
        }

        _tab.Input.Fill(field, controls, values);
        return this;
    }

    /// <summary>Chooses a file to upload. If the field takes several, each call adds one.</summary>
    /// <param name="field">The field's label, name, or ID.</param>
    /// <param name="fileName">The file's name, such as <c>photo.png</c>.</param>
    /// <param name="content">The file's bytes.</param>
    /// <param name="contentType">The file's media type, such as <c>image/png</c>.</param>
    public WebPage SetInputFile(string field, string fileName, ReadOnlyMemory<byte> content, string contentType = Upload.AnyType)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(field);
        ArgumentException.ThrowIfNullOrEmpty(fileName);
        ArgumentException.ThrowIfNullOrEmpty(contentType);
        var file = new Upload(fileName, content, contentType);
        if (Active is { } active)
        {
            active.Fill(new(field, TakeWithin(), [], file));
            return this;
        }

        _tab.Input.Attach(field, Find().Field(field)[0], file);
        return this;
    }

    /// <summary>Follows a link, or submits a form with a button. Of several buttons, it takes the one in the filled form.</summary>
    /// <remarks>In Blazor, the text can also be an <c>aria-label</c>, a <c>title</c>, or a CSS selector with . or # or [.</remarks>
    /// <param name="text">The whole text, or the value, name, or ID. It names the step.</param>
    /// <param name="ct">The token of the start or the iteration.</param>
    /// <exception cref="PageException">The page has no such link or button, has several, or refuses the form.</exception>
    public Task ClickAsync(string text, CancellationToken ct) => RunAsync(new(GestureKind.Click, Needed(text), Until: null), ct);

    /// <summary>Submits the filled form, as the Enter key does. If none is filled, it submits the only one.</summary>
    /// <remarks>For a filled field outside any form, it sends that field's htmx request.</remarks>
    /// <param name="ct">The token of the start or the iteration.</param>
    /// <exception cref="PageException">The page has no form, has several, or refuses the form.</exception>
    public Task SubmitAsync(CancellationToken ct) => RunAsync(new(GestureKind.Submit, "", Until: null), ct);

    /// <summary>Begins a request that a script of this page would send, with the page's <c>Origin</c> and <c>Referer</c>.</summary>
    /// <remarks>Its address is still relative to the target, and its response doesn't change this page.</remarks>
    public WebCall Call() => new(_user, Page.Referrer);

    /// <summary>Lets the page refuse the next form without failing, also with a status of 4xx. See <see cref="Refusal"/>.</summary>
    public WebPage ExpectRefusal()
    {
        _expectsRefusal = true;
        return this;
    }

    /// <summary>Lets the user think before the next navigation. The time isn't a part of its step.</summary>
    /// <param name="seconds">The time, as for <see cref="VirtualUser.ThinkAsync(TimeSpan)"/>.</param>
    public WebPage Think(double seconds)
    {
        _pause = seconds;
        return this;
    }

    /// <summary>Lets the user think for a random time before the next navigation, so that users don't march in step.</summary>
    /// <param name="seconds">The shortest time.</param>
    /// <param name="upTo">The longest time, in seconds.</param>
    public WebPage Think(double seconds, double upTo)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(upTo, seconds);
        return Think(upTo == seconds ? seconds : seconds + ((upTo - seconds) * _user.Random.NextDouble()));
    }

    /// <summary>Narrows the next call to a part of the page.</summary>
    /// <param name="css">A CSS selector, such as <c>main</c> or <c>tr:contains('Lisbon')</c>.</param>
    public WebPage Within(string css)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(css);
        _within = _within is null ? css : $":is({_within}) :is({css})";
        return this;
    }

    /// <summary>Fails the iteration unless the page shows a text. Case matters, and the values of fields don't count.</summary>
    /// <remarks>Text in <c>noscript</c> or in a closed <c>dialog</c> doesn't count. That of a page before its refresh does.</remarks>
    /// <param name="text">The text.</param>
    /// <exception cref="PageException">The page doesn't show it.</exception>
    public WebPage EnsureText(string text)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(text);
        FindInPassed(finder => finder.Shows(text)).EnsureText(text);
        return this;
    }

    /// <summary>Returns the text or an attribute of the first element that matches a selector.</summary>
    /// <param name="css">A CSS selector.</param>
    /// <param name="attribute">The attribute. An <c>href</c>, <c>src</c>, or <c>action</c> is made absolute. Default: the text.</param>
    /// <exception cref="PageException">The page has no such element.</exception>
    public string Read(string css, string? attribute = null) => Values(css, attribute).FirstOrDefault()
        ?? throw new PageException($"No element '{css}'{(attribute is null ? "" : $" with '{attribute}'")} on {Page.Place}.");

    /// <summary>Returns the text or an attribute of each element that matches a selector.</summary>
    /// <inheritdoc cref="Read" path="/param"/>
    public IReadOnlyList<string> ReadAll(string css, string? attribute = null) => [.. Values(css, attribute)];

    private IEnumerable<string> Values(string css, string? attribute)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(css);
        return FindInPassed(finder => finder.Elements(css).Any()).Elements(css)
            .Select(element => ValueOf(element, attribute)).OfType<string>();
    }

    private string? ValueOf(IElement element, string? attribute)
    {
        if (attribute is null)
        {
            return element.LocalName is "script" or "textarea" ? element.TextContent : ShownText.Of(element);
        }

        var value = element.GetAttribute(attribute);
        return value is not null && attribute is "href" or "src" or "action" ? Page.Resolve(value)?.AbsoluteUri ?? value : value;
    }

    private Finder Find() => Active?.Find(TakeWithin()) ?? _tab.Find(TakeWithin());

    private string? TakeWithin()
    {
        (var within, _within) = (_within, null);
        return within;
    }

    private Task RunOrdinaryAsync(Gesture gesture, CancellationToken ct)
    {
        var (text, until) = (gesture.Text, gesture.Until);
        switch (gesture.Kind)
        {
            case GestureKind.Open:
                var to = Resolve(_user, text);
                return NavigateAsync(_user.PageMeter.NameOf(to), "open", new(to) { Fragment = Addresses.FragmentOf(text) }, until, ct);
            case GestureKind.Click:
                var (tree, element) = Find().Clickable(text);
                if (ActionsOn(tree).Click(element, text) is { } clicked)
                {
                    var fragment = Addresses.FragmentOf(element.GetAttribute("href"));
                    return NavigateAsync(PageUsers.Fold(text), "click", clicked with { Fragment = fragment }, until, ct);
                }

                _tab.Input.ResetBy(tree, element);
                _ = until is null ? this : EnsureText(until);
                return Task.CompletedTask;
            default:
                var submitted = gesture.Kind == GestureKind.Press ? PressOrdinary(gesture) : Enter(Find().Form());
                return NavigateAsync($"Submit {_user.PageMeter.NameOf(submitted.Address)}", verb: null, submitted, until, ct);
        }

        Navigation Enter((PageTree Tree, IElement Form) found) => ActionsOn(found.Tree).Enter(found.Form);
    }

    private Actions ActionsOn(PageTree tree) => new(tree, _tab.Input, _user.PageMeter.UsesLibraries);

    /// <summary>Searches this page, unless only one that was shown before a refresh has what is wanted.</summary>
    private Finder FindInPassed(Func<Finder, bool> has)
    {
        var (within, current) = (_within, Find());
        var passed = Enumerable.Reverse(_tab.Passed).Select(page => new Finder(page, new(), within));
        return _tab.Passed is [] ? current : passed.Prepend(current).FirstOrDefault(finder => finder.HasPart() && has(finder), current);
    }

    internal static ValueTask ThinkAsync(VirtualUser user, double seconds) =>
        seconds == 0 ? default : user.ThinkAsync(TimeSpan.FromSeconds(seconds));

    internal static Uri Resolve(VirtualUser user, string address)
    {
        ArgumentNullException.ThrowIfNull(address);
        return Addresses.Resolve(user.Http.BaseAddress, address)
            ?? throw new PageException($"{Quotes.Of(address)} isn't an HTTP address. Pass one such as '/login'.");
    }

    internal async Task NavigateAsync(string name, string? verb, Navigation navigation, string? until, CancellationToken ct)
    {
        var mayBeRefused = _expectsRefusal && navigation.Fields is not null;
        (_within, _expectsRefusal) = (null, _expectsRefusal && !mayBeRefused);
        (var pause, _pause) = (_pause, 0);
        await ThinkAsync(_user, pause);
        await _user.InStepAsync(name, LoadAsync);

        async Task LoadAsync()
        {
            _user.PageMeter.Transcribe(() => (verb is null ? "submit" : $"{verb} '{name}'") + Entry.Describe(navigation.Fields));
            await _tab.NavigateAsync(navigation, mayBeRefused, ct);
            if (Interactivity is not null)
            {
                await Interactivity.ArriveAsync(name, until, ct);
                return;
            }

            if (_tab.Page.Outline.HasCircuit && !navigation.IsCall)
            {
                _user.PageMeter.LeftCircuit(_tab.Page.Address);
            }

            if (until is not null)
            {
                EnsureText(until);
            }
        }
    }
}
