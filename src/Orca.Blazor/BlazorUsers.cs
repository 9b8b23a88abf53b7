using Orca.Blazor;
using Orca.Blazor.Circuits;

namespace Orca;

/// <summary>Lets virtual users open the pages of a Blazor Server application.</summary>
public static class BlazorUsers
{
    /// <summary>Opens an address in a new tab, which has a circuit whenever its page has interactive server components.</summary>
    /// <param name="user">The user.</param>
    /// <param name="address">The address, which may be relative to the target.</param>
    /// <param name="ct">The token of the start or the iteration.</param>
    /// <returns>The page, once it is interactive. It closes with its iteration, or with its user if the start has opened it.</returns>
    /// <exception cref="HttpRequestException">The page has an error status that the test doesn't expect.</exception>
    /// <exception cref="PageException">The circuit has failed, or the page needs WebAssembly.</exception>
    public static async Task<WebPage> OpenBlazorAsync(this VirtualUser user, string address, CancellationToken ct)
    {
        var page = await NewTabAsync(user, ct);
        await page.GotoAsync(address, ct);
        return page;
    }

    /// <summary>Opens an address in a new tab, and waits until the interactive page shows a text.</summary>
    /// <param name="user">The user.</param>
    /// <param name="address">The address, which may be relative to the target.</param>
    /// <param name="until">The text. What was prerendered doesn't count.</param>
    /// <param name="ct">The token of the start or the iteration.</param>
    public static async Task<WebPage> OpenBlazorAsync(this VirtualUser user, string address, string until, CancellationToken ct)
    {
        var page = await NewTabAsync(user, ct);
        await page.GotoAsync(address, until, ct);
        return page;
    }

    /// <summary>Sets what a JavaScript function returns to the server, for the rest of the tab's life.</summary>
    /// <param name="page">A page from <c>OpenBlazorAsync</c>.</param>
    /// <param name="function">The name that the server passes to <c>InvokeAsync</c>, such as <c>Radzen.createChart</c>.</param>
    /// <param name="value">Anything that JSON can hold.</param>
    public static WebPage Answer(this WebPage page, string function, object? value)
    {
        ArgumentNullException.ThrowIfNull(page);
        ArgumentException.ThrowIfNullOrWhiteSpace(function);
        var tab = page.Interactivity as BlazorTab ?? throw new PageException("This page has no circuit. Open it with OpenBlazorAsync.");
        tab.Answers.Set(function, value);
        return page;
    }

    /// <summary>Sets what a JavaScript function returns in all tabs of a user, also while they open.</summary>
    /// <param name="user">The user.</param>
    /// <param name="function">The name that the server passes to <c>InvokeAsync</c>, such as <c>Radzen.createChart</c>.</param>
    /// <param name="value">Anything that JSON can hold.</param>
    public static VirtualUser Answer(this VirtualUser user, string function, object? value)
    {
        ArgumentNullException.ThrowIfNull(user);
        ArgumentException.ThrowIfNullOrWhiteSpace(function);
        Answers.Set(user, function, value);
        return user;
    }

    /// <summary>Sets what several JavaScript functions return in all tabs of a user. <c>orca record</c> writes such a file.</summary>
    /// <param name="user">The user.</param>
    /// <param name="answers">Lines of JSON such as <c>{"Screen.isWide": true}</c>. Pass the same object each time, to read it once.</param>
    /// <exception cref="DataFileException">The file is missing or malformed.</exception>
    public static VirtualUser Answer(this VirtualUser user, DataFile answers)
    {
        ArgumentNullException.ThrowIfNull(user);
        ArgumentNullException.ThrowIfNull(answers);
        Answers.Set(user, answers);
        return user;
    }

    private static async ValueTask<WebPage> NewTabAsync(VirtualUser user, CancellationToken ct)
    {
        ArgumentNullException.ThrowIfNull(user);
        await Warmup.AwaitAsync(user, ct);
        var page = new WebPage(user, tab => new BlazorTab(user, tab, new(user)));
        user.PageMeter.CloseAfterIteration(((BlazorTab)page.Interactivity!).CloseAsync);
        return page;
    }
}
