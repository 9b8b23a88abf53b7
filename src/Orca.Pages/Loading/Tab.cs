using System.Globalization;
using System.Net;
using System.Text.RegularExpressions;
using Orca.Execution.Http;
using Orca.Pages.Failures;
using Orca.Pages.Forms;
using Orca.Pages.Html;

namespace Orca.Pages.Loading;

/// <summary>Carries out navigations: it loads a page and those that it forwards to, judges each, and loads the assets.</summary>
internal sealed partial class Tab(VirtualUser user)
{
    // A later refresh is usually the end of a session, which a user that goes on never sees.
    private const int MaxRefreshSeconds = 5;

    private const int MostPassed = 10;

    private PageSource? _page;
    private PageSource? _before;
    private Action? _compress;

    public PageSource Page => _page!;

    public FormInput Input { get; private set; } = new();

    public Answer Answer { get; private set; } = new(0, null, [], []);

    public int Status => Answer.Status;

    public string? Refusal { get; private set; }

    /// <summary>Gets the fragment of the last navigation, which outlasts its redirects.</summary>
    public string Fragment { get; private set; } = "";

    /// <summary>Gets the pages that the last navigation showed until a delayed refresh: the first ones, and the latest.</summary>
    public List<PageSource> Passed { get; } = [];

    /// <summary>Searches the page. After a click, a missing text is described by what that has changed.</summary>
    public Finder Find(string? within) =>
        new(Page, Input, within) { LinesBefore = _before is { } before ? () => ShownText.Lines(before.Tree.Document) : null };

    public async Task NavigateAsync(Navigation first, bool mayBeRefused, CancellationToken ct)
    {
        (var isRetry, Refusal, Fragment) = (Refusal is not null, null, first.Fragment);
        _before = first.From is null ? null : _page;
        Passed.Clear();
        user.PageMeter.BeforeLongThinking = _compress ??= CompressPageOf(new(this));
        var (next, keepsDocument) = (first.Update is null ? first : await UpdateAsync(first, mayBeRefused, isRetry, ct), true);
        for (var (forwards, waits) = (0, 0); next is not null; forwards++)
        {
            if (next.Delay > 0)
            {
                await PassAsync(next.Delay, first, ++waits);
                forwards = 0;
            }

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
            Judge(first, Page, mayBeRefused);
            if (answer.Page is null || next.IsCall)
            {
                return;
            }

            await AssetLoader.LoadAsync(user, Page, answer.IsEnhanced ? before : null, ct);
            next = FollowStream() ?? (Refusal is null ? Actions.PostItself(Page) ?? Refresh(Page, answer.Refresh) : null);
        }

        await LoadFramesAsync(ct);
        NoteUnprompted();
        NoteLogin(first);
    }

    private void NoteLogin(Navigation first)
    {
        var opensPage = first is { Body: null, IsCall: false } or { IsBoosted: true };

        // A password field alone could be a box in the header of any page.
        if (opensPage && Page.Outline.HasPassword && LoginAddresses.WasSentToLogin(first.Address, Page.Address, isPathEnough: true))
        {
            user.PageMeter.SentToLogin(Page.Address);
        }
    }

    /// <summary>Sends a library's request, and those that it triggers. Returns the navigation that they lead to, or null.</summary>
    private async Task<Navigation?> UpdateAsync(Navigation first, bool mayBeRefused, bool isRetry, CancellationToken ct)
    {
        var (edit, next) = (new PageEdit(Page, Input), first);
        for (var requests = 0; next is { Update: { } update }; requests++)
        {
            if (requests == Limits.Requests)
            {
                throw Limits.Exceeded(first.Address, Limits.Requests, "requests for one action");
            }

            Transcribe(next.Note);
            Answer = await PageRequest.SendAsync(user, next, next.Address, mayBeRefused, ct);
            var (before, received) = (Page, Answer.ForScript());
            var response = received.Page;
            if (Status >= 400)
            {
                Refusal = Status < 500 ? next.Posted?.FindRefusal(response, isRetry) : null;
                Judge(next, response, mayBeRefused);
            }

            update(edit, received);
            (_page, Input) = (edit.Page, edit.Input);
            if (Status < 400)
            {
                Refusal ??= (Page == before ? edit.Dropped : Page) is { } after ? next.Posted?.FindRefusal(after, isRetry, response) : null;
                Judge(next, response, mayBeRefused);
            }

            await AssetLoader.LoadAsync(user, Page, before, ct);
            next = edit.Next();
        }

        // A page that a library shows whole forwards as any other does.
        return next ?? (Page == Answer.Page && Refusal is null ? Actions.PostItself(Page) ?? Refresh(Page, header: null) : null);
    }

    private async Task LoadFramesAsync(CancellationToken ct)
    {
        if (!Page.Outline.HasWaitingFrame || !user.PageMeter.UsesLibraries)
        {
            return;
        }

        var edit = new PageEdit(Page, Input);
        await FrameLoader.LoadAsync(user, edit, ct);
        (_page, Input) = (edit.Page, edit.Input);
    }

    // A person reads the page while it waits, so the wait is think time, and the test can read that page too.
    private ValueTask PassAsync(int seconds, Navigation first, int waits)
    {
        if (waits > Limits.Requests)
        {
            throw Limits.Exceeded(first.Address, Limits.Requests, "refreshes with a delay");
        }

        if (Passed.Count == MostPassed)
        {
            Passed.RemoveAt(MostPassed - 1);
        }

        Passed.Add(Page);
        user.PageMeter.Transcribe(() => $"refresh after {seconds} s");
        return user.ThinkAsync(TimeSpan.FromSeconds(seconds));
    }

    // The user must not keep a tab alive that the test has left.
    private static Action CompressPageOf(WeakReference<Tab> tab) => () =>
    {
        if (tab.TryGetTarget(out var open))
        {
            open._before = null;
            open._page?.Compress();
        }
    };

    private void Transcribe(string? note)
    {
        if (note is not null)
        {
            user.PageMeter.Transcribe(() => note);
        }
    }

    private void NoteUnprompted()
    {
        if (Page.Outline.HtmxScript is not null)
        {
            user.PageMeter.Transcribe(() => $"left out of htmx's requests without a click: {Quotes.List(HtmxPage.Unprompted(Page), "")}");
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

    private void Judge(Navigation navigation, PageSource response, bool mayBeRefused)
    {
        if (mayBeRefused && Status < 500)
        {
            Refusal ??= Status >= 400 ? ShownText.Of(response.Tree.Document) : null;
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
            throw new HttpRequestException($"{response.Address.AbsolutePath} has an error status: {Status}.", null, (HttpStatusCode)Status);
        }

        if (navigation is { IsCall: true, IsBoosted: false } && response.Outline.HasPassword
            && LoginAddresses.WasSentToLogin(navigation.Address, response.Address, isPathEnough: navigation.Update is null))
        {
            throw new PageException($"The call ended on the log-in page {response.Place}.") { IsAtLogin = true };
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
            ? new(to, page.Referrer) { IsAutomatic = true, Delay = seconds }
            : null;
    }

    [GeneratedRegex(@"^\s*([0-9]{1,9})(?:\.[0-9]*)?(?:$|[\s;,]+(?:url\s*=)?(.*))", RegexOptions.IgnoreCase)]
    private static partial Regex RefreshContent();
}
