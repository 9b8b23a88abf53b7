using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using Orca.Pages;
using Orca.Pages.Html;
using Orca.Pages.Values;

namespace Orca;

/// <summary>Lets virtual users open pages.</summary>
public static class PageUsers
{
    /// <summary>Opens an address in a new tab, with the cookies and headers of <see cref="VirtualUser.Http"/>.</summary>
    /// <param name="user">The user.</param>
    /// <param name="address">The address, which may be relative to the target.</param>
    /// <param name="ct">The token of the start or the iteration.</param>
    /// <exception cref="HttpRequestException">The page has an error status that the test doesn't expect.</exception>
    public static async Task<WebPage> OpenPageAsync(this VirtualUser user, string address, CancellationToken ct)
    {
        ArgumentNullException.ThrowIfNull(user);
        var page = new WebPage(user);
        await page.GotoAsync(address, ct);
        return page;
    }

    /// <summary>Begins a request that a page's script would send.</summary>
    /// <param name="user">The user.</param>
    public static WebCall Call(this VirtualUser user) => new(user);

    /// <summary>Reads the calls that a recorded test keeps in a data file.</summary>
    /// <param name="file">The file, such as <c>test.Data("calls.jsonl")</c>.</param>
    /// <exception cref="DataFileException">The file is missing or malformed.</exception>
    public static CallList ReadCalls(this DataFile file) => new(file);

    /// <summary>Returns a new <c>code_verifier</c> for an OAuth log-in, and its <c>code_challenge</c> by the method S256.</summary>
    /// <param name="user">The user.</param>
    public static (string Verifier, string Challenge) NewPkce(this VirtualUser user)
    {
        var verifier = RandomNumberGenerator.GetHexString(64, lowercase: true);
        return (verifier, ChallengeOf(verifier));
    }

    /// <summary>Returns a cookie's value without its percent escapes, as a script reads a token.</summary>
    /// <param name="user">The user.</param>
    /// <param name="name">The cookie's name.</param>
    /// <param name="address">An address that gets the cookie. Default: the target.</param>
    /// <exception cref="PageException">The user has no such cookie.</exception>
    public static string ReadCookie(this VirtualUser user, string name, string address = "") => Uri.UnescapeDataString(
        user.Cookies.Get(name, Addresses.Resolve(user.Http.BaseAddress, address))
        ?? throw new PageException($"No response has set the cookie '{name}'."));

    /// <summary>Returns a text with a suffix of 16 small letters and digits that no other call has, on any drone or in any run.</summary>
    /// <param name="user">The user.</param>
    /// <param name="text">The start of the text.</param>
    public static string Unique(this VirtualUser user, string text)
    {
        // Not seeded, because a repeated run must not collide with what the last one stored. An endpoint folds such a suffix to {id}.
        const string Digits = "0123456789";
        var letters = RandomNumberGenerator.GetString(Digits + "abcdefghijklmnopqrstuvwxyz", 14);
        return text + RandomNumberGenerator.GetString(Digits, 2) + letters;
    }

    /// <summary>Returns a text with a random ending, for a field with rules. The shorter the ending, the sooner one repeats.</summary>
    /// <param name="user">The user.</param>
    /// <param name="text">The start of the text.</param>
    /// <param name="like">An example, such as <c>AB-123</c>. Its letters from A to Z and its digits are replaced by others.</param>
    public static string Unique(this VirtualUser user, string text, string like) => text + string.Concat(like.Select(c => c switch
    {
        >= 'a' and <= 'z' => (char)RandomNumberGenerator.GetInt32('a', 'z' + 1),
        >= 'A' and <= 'Z' => (char)RandomNumberGenerator.GetInt32('A', 'Z' + 1),
        >= '0' and <= '9' => (char)RandomNumberGenerator.GetInt32('0', '9' + 1),
        _ => c,
    }));

    /// <summary>Returns a value unchanged. If the iteration then fails, its message says that the value is from a recording.</summary>
    /// <param name="user">The user.</param>
    /// <param name="name">What the value is, such as <c>boatId</c>.</param>
    /// <param name="value">The value.</param>
    public static T Recorded<T>(this VirtualUser user, string name, T value)
    {
        user.PageMeter.SentAsRecorded($"{name} {Quotes.Of($"{value}")}");
        return value;
    }

    /// <summary>Does something as a step, unless the test is already in one.</summary>
    internal static Task InStepAsync(this VirtualUser user, string name, Func<Task> act) =>
        user.PageMeter.IsInStep ? act() : user.StepAsync(name, _ => new ValueTask(act())).AsTask();

    /// <summary>Returns a text without the suffixes of <see cref="Unique(VirtualUser, string)"/>, as the name of a step.</summary>
    internal static string Fold(string text) => UniqueSuffix.Pattern().Replace(text, "{id}");

    internal static string ChallengeOf(string verifier) => Base64Url.EncodeToString(SHA256.HashData(Encoding.UTF8.GetBytes(verifier)));
}
