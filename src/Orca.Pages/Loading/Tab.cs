using System.Globalization;
using System.Net;
using System.Text.RegularExpressions;
using Orca.Pages.Failures;
using Orca.Pages.Forms;
using Orca.Pages.Html;

namespace Orca.Pages.Loading;

/// <summary>Carries out navigations: it loads a page and those that it forwards to, judges each, and loads the assets.</summary>
internal sealed partial class Tab(VirtualUser user)
{
    // A later refresh is usually the end of a session, which a user that goes on never sees.
    private const int MaxRefreshSeconds = 5;

    private PageSource? _page;

    public PageSource Page => _page!;

    public FormInput Input { get; private set; } = new();

    public Answer Answer { get; private set; } = new(0, null, [], []);

    public int Status => Answer.Status;

    public string? Refusal { get; private set; }

    public async Task NavigateAsync(Navigation first, bool mayBeRefused, CancellationToken ct)
    {
        (var isRetry, Refusal) = (Refusal is not null, null);
        var (next, keepsDocument) = (first, true);
        for (var forwards = 0; next is not null; forwards++)
        {
            if (forwards > Limits.Forwards)
            {
                throw Limits.Exceeded(first.Address, Limits.Forwards, "refreshes in a row");
            }

            var answer = await PageRequest.SendAsync(user, next, first.Address, mayBeRefused, ct);
            var before = _page;
            keepsDocument &= answer.IsEnhanced;
            Answer = answer with { IsEnhanced = keepsDocument };
            if (answer.Page is not null || _page is null)
            {
                (_page, Input) = (answer.Page ?? new(next.Address, default), new());
            }

            Refusal = answer.Page is null || Status >= 500 ? null : first.Posted?.FindRefusal(Page, isRetry);
            Judge(first, mayBeRefused);
            if (answer.Page is null || first.IsCall)
            {
                return;
            }

            await AssetLoader.LoadAsync(user, Page, answer.IsEnhanced ? before : null, ct);
            next = FollowStream() ?? (Refusal is null ? Actions.PostItself(Page) ?? Refresh(Page, answer.Refresh) : null);
        }

        if (first.Body is null && Page.Outline.HasPassword && WasSentToLogin(first.Address))
        {
            user.PageMeter.SentToLogin(Page.Address);
        }
    }

    /// <summary>Returns where a streamed page redirects to. Its status is 200 even if it has failed, so this throws then.</summary>
    private Navigation? FollowStream()
    {
        switch (Page.StreamEnd)
        {
            case { Type: StreamEnd.Error, Text: var message } when !user.PageMeter.Expects(500):
                throw new StreamedPageException($"{Page.Address.AbsolutePath} failed while it was streamed: {Quotes.Of(message, 200)}.");
            case { Type: StreamEnd.NotFound } when !user.PageMeter.Expects(404):
                throw new StreamedPageException($"{Page.Address.AbsolutePath} was streamed, and ended as not found.");
            case { Type: not StreamEnd.Error } end when Page.Resolve(end.Text) is { } to:
                return new(to, Page.Referrer) { IsEnhanced = end.IsEnhanced && Page.IsWithinBase(to), IsAutomatic = true };
            default:
                return null;
        }
    }

    private void Judge(Navigation navigation, bool mayBeRefused)
    {
        if (mayBeRefused && Status < 500)
        {
            Refusal ??= Status >= 400 ? ShownText.Of(Page.Tree.Document) : null;
            return;
        }

        if (Status >= 400 && user.PageMeter.Expects(Status))
        {
            return;
        }

        if (Refusal is not null)
        {
            throw new FormRefusedException(navigation.Posted!.Describe(Refusal, navigation.Fields));
        }

        if (Status >= 400)
        {
            throw new HttpRequestException($"{Page.Address.AbsolutePath} has an error status: {Status}.", null, (HttpStatusCode)Status);
        }

        if (navigation.IsCall && Page.Outline.HasPassword && WasSentToLogin(navigation.Address))
        {
            throw new PageException($"The call ended on the log-in page {Page.Place}.");
        }
    }

    /// <summary>Returns where a page forwards to, by its header or its tag.</summary>
    public static Navigation? Refresh(PageSource page, string? header)
    {
        if ((header ?? page.Outline.Refresh) is not { } content || RefreshContent().Match(content) is not { Success: true } match)
        {
            return null;
        }

        var (seconds, text) = (int.Parse(match.Groups[1].Value, CultureInfo.InvariantCulture), match.Groups[2].Value.Trim(' ', '\'', '"'));
        var to = text.Length == 0 ? page.Address : page.Resolve(text);
        return to is not null && seconds <= (to == page.Address ? 0 : MaxRefreshSeconds)
            ? new(to, page.Referrer) { IsAutomatic = true }
            : null;
    }

    // A password field alone could be a box in the header of any page.
    private bool WasSentToLogin(Uri requested)
    {
        var (from, to) = (requested.AbsolutePath, Page.Address.AbsolutePath);
        var leadsBack = Uri.UnescapeDataString(Page.Address.Query).Contains("=" + from, StringComparison.Ordinal);
        return from != to && !SessionPath().IsMatch(from) && (leadsBack || SessionPath().IsMatch(to));
    }

    [GeneratedRegex(@"^\s*([0-9]{1,9})(?:\.[0-9]*)?(?:$|[\s;,]+(?:url\s*=)?(.*))", RegexOptions.IgnoreCase)]
    private static partial Regex RefreshContent();

    [GeneratedRegex(@"(\b|_)((log|sign)[-_]?(in|on|out|off)|auth|authorize|sso)\b",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex SessionPath();
}
