using System.Text.RegularExpressions;
using Orca.Tool.Recordings.Reading;
using Orca.Tool.Recordings.Words;

namespace Orca.Tool.Recordings.Selecting;

/// <summary>Finds what a recording lacks, and what no test can repeat.</summary>
internal static partial class Gaps
{
    public const string NoFrames = "The recording lacks the WebSocket messages of its Blazor circuit.";

    private const string Incomplete = "Values and proofs may be missing. Use 'orca record'.";

    /// <summary>Returns whether a request belongs to a lasting connection, also to one that falls back to polling.</summary>
    public static bool IsOfStream(Exchange exchange) =>
        exchange.Kind == ExchangeKind.Stream || StreamAddress().IsMatch(exchange.Address.PathAndQuery);

    public static bool HasFrames(Recording recording) => recording.Exchanges.Exists(exchange => exchange.Frames is not []);

    /// <summary>Returns whether a circuit has used long polling, or the file has left its messages out.</summary>
    public static bool LacksFrames(Recording recording) => HasFrames(recording)
        ? recording.Exchanges.Exists(exchange => exchange.Writes && SocketFrame.AreKept(exchange.Address.AbsolutePath))
        : recording.Exchanges.Exists(IsOfCircuit);

    public static bool IsLoginOfBrowser(Field header, VisitStep step) =>
        header.Name.Equals("Authorization", StringComparison.OrdinalIgnoreCase)
        && (step.IsPage || header.Value.Split(' ')[0] is "Digest" or "NTLM" or "Negotiate");

    public static bool LacksCredentials(Recording recording) => recording.Typed is null && !recording.Exchanges.Exists(
        exchange => exchange.Cookies.Count + exchange.SetCookies.Count > 0 || exchange.Headers.ValueOf("Authorization") is not "");

    /// <summary>Returns a problem if nothing useful is left.</summary>
    public static Problem? Refuse(Recording recording, Visit visit)
    {
        var writes = visit.Steps.Exists(step => step.Request.Writes);
        if (LacksFrames(recording) && !writes && visit.Steps.Count(step => step.IsPage) <= 1)
        {
            return new(NoFrames) { Advice = "Use 'orca record' or Chrome's export, and let the application use WebSockets." };
        }

        var lacksBodies = visit.Steps.Exists(step => step.Response is { Content: null, IsCut: false });
        return writes && visit.Steps.TrueForAll(step => step.Content is "") && lacksBodies
            ? new("The recording has no response bodies, so Orca can't find forms and tokens.")
            {
                Advice = "Export it with content (in Playwright, content: 'embed'), or use 'orca record'.",
            }
            : null;
    }

    public static IEnumerable<string> Describe(Recording recording, Visit visit, bool logsIn)
    {
        var streams = recording.Exchanges.Where(exchange => exchange.Kind == ExchangeKind.Stream && !IsOfCircuit(exchange))
            .Select(exchange => $"{new VisitStep([exchange], isPage: false)}");
        List<string> notes =
        [
            .. Sentences.Listing("WebSockets and events, left out", streams, "docs/guide/streams.md shows how to add them."),
            .. About("No response body", step => step.Response is { Content: null, IsCut: false }, Incomplete),
            .. About("A response that the browser cut short", step => step.Response.IsCut, Incomplete),
            .. About("No request body", step => step.Request.Body is { IsMissing: true }, "Add it to the test."),
            .. About("A CAPTCHA", step => Sends(step, Captcha()), "It can't be replayed. Turn it off for the test."),
            .. About("A second factor", step => Sends(step, SecondFactor()), "It can't be replayed. Use accounts without one."),
        ];
        if (LacksCredentials(recording) && logsIn)
        {
            notes.Add("The file has no cookies and no Authorization header, so Orca has guessed where tokens go. "
                + "If the test fails, export it with sensitive data, or use 'orca record'.");
        }

        if (visit.Steps.Exists(step => step.Request.Headers.Exists(header => IsLoginOfBrowser(header, step))))
        {
            notes.Add("The browser itself logged in. Run the test with --auth and --account, as docs/guide/logins.md shows.");
        }
        else if (!logsIn && recording.Typed?.ValueOf("password") is [_, ..])
        {
            notes.Add("No request that succeeded has the password as you typed it. Add the log-in to the test.");
        }
        else if (!logsIn && visit.Steps[0].Request.Cookies.Count > 0)
        {
            notes.Add("The visit began with cookies, which are never replayed. If you were logged in, record the log-in too.");
        }

        return notes;

        IEnumerable<string> About(string title, Func<VisitStep, bool> applies, string advice) =>
            Sentences.Listing(title, visit.Steps.Where(applies).Select(step => $"{step}"), advice);
    }

    private static bool Sends(VisitStep step, Regex name) =>
        step.Request.Values.Exists(field => field.Value is not ("" or "false") && name.IsMatch(field.Name));

    private static bool IsOfCircuit(Exchange exchange) => exchange.Address.AbsolutePath.Contains("/_blazor");

    [GeneratedRegex(@"/_blazor\b|[?&](negotiateVersion|EIO)=")]
    private static partial Regex StreamAddress();

    [GeneratedRegex("captcha|turnstile", Shapes.AnyCase)]
    private static partial Regex Captcha();

    [GeneratedRegex(@"(\b|_)(t?otp|mfa|2fa)|two_?factor_?code|one_?time_?(code|pass)|passcode|authenticatorData", Shapes.AnyCase)]
    private static partial Regex SecondFactor();
}
