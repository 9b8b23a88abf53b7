using System.Net.Http.Headers;
using System.Text.RegularExpressions;
using Orca.Execution.Logins;
using Orca.Execution.Users;
using Orca.Measurement;

namespace Orca.Execution.Http;

/// <summary>The token of one user: puts it into requests to the target, and notes when it has expired. Thread-safe.</summary>
/// <param name="user">The user.</param>
/// <param name="token">The token, which the user holds while it has this object.</param>
/// <param name="isSentByTest">Whether the test puts it into its requests itself, as a <c>.http</c> file does.</param>
internal sealed partial class UserToken(SimulatedUser user, Token token, bool isSentByTest = false)
{
    private const string Header = "Authorization";

    public Token Token => token;

    /// <summary>Returns whether the target has refused a request's bearer token because of its age, as far as that shows.</summary>
    public static bool WasExpired(HttpRequestMessage request, HttpResponseMessage response, DateTimeOffset now)
    {
        if (Read(request.Headers, Header)?.Split(' ', 2, StringSplitOptions.TrimEntries) is not [var scheme, var value]
            || !scheme.Equals("Bearer", StringComparison.OrdinalIgnoreCase))
        {
            return false;
        }

        // The target's clock decides. RFC 6750 leaves the description free, and "invalid or expired" says nothing.
        return IssuedToken.ReadExpiry(value) <= (response.Headers.Date ?? now).ToUnixTimeSeconds()
            || (Read(response.Headers, "WWW-Authenticate") is { } challenge
                && challenge.Contains("expired", StringComparison.OrdinalIgnoreCase)
                && !challenge.Contains(" or ", StringComparison.OrdinalIgnoreCase));
    }

    /// <summary>Returns the target's reason for refusing a token (RFC 6750, section 3), or null.</summary>
    public static string? ReadRefusal(HttpResponseMessage response) =>
        Description().Match(Read(response.Headers, "WWW-Authenticate") ?? "") is { Success: true } found ? found.Groups[1].Value : null;

    /// <summary>Adds the token to a request, unless it has its own header. Returns false if the first token is still to come.</summary>
    /// <remarks>An empty header asks for none. A redirect to another origin removes the header for good.</remarks>
    public bool TryAddTo(HttpRequestMessage request)
    {
        if (!Origins.AreSame(request.RequestUri!, user.Load.Http.Target))
        {
            return true;
        }

        if (!isSentByTest && Read(request.Headers, Header) is { } own)
        {
            _ = own.Length == 0 && request.Headers.Remove(Header);
            return true;
        }

        if (token.Current is not { } current)
        {
            return isSentByTest;
        }

        if (current.HasExpired(user.Load.Run.Clock.Now))
        {
            NoteLapse(token.Failure ?? "The request for a new one hadn't finished.");
        }

        _ = isSentByTest || request.Headers.TryAddWithoutValidation(Header, current.Header);
        return true;
    }

    public bool IsWithheldFrom(HttpRequestMessage request) =>
        !isSentByTest && !Origins.AreSame(request.RequestUri!, user.Load.Http.Target) && Read(request.Headers, Header) is null;

    /// <summary>Waits for a valid token. That time counts in no step and no iteration.</summary>
    public async Task WaitAsync(CancellationToken ct)
    {
        var (clock, scope) = (user.Load.Run.Clock, new StepUse(user.CurrentStep));
        var thought = user.Activity.ThinkTime(clock.Now);
        user.Activity.BeginThink(scope);
        try
        {
            await token.EnsureAsync().WaitAsync(ct);
        }
        catch (TokenException e) when (e.Fault is TokenFault.Provider or TokenFault.Client && user.Load.IsUnderLoad(clock.Now))
        {
            NoteLapse(e.Message);
            throw;
        }
        finally
        {
            user.Activity.EndThink(scope, isCanceled: false);
            user.LeaveOut(user.Activity.ThinkTime(clock.Now) - thought);
        }
    }

    private static string? Read(HttpHeaders headers, string name) =>
        headers.NonValidated.TryGetValues(name, out var values) ? values.ToString() : null;

    [GeneratedRegex("""error_description ?= ?"((?>\\.|[^"\\])+)""", RegexOptions.IgnoreCase)]
    private static partial Regex Description();

    private void NoteLapse(string why)
    {
        if (!user.IsMuted && user.PartAt(user.Load.Run.Clock.Now) == MeasuredPart.Measured)
        {
            user.Load.Recorder.Rare.TokenLapsed(why);
        }
    }
}
