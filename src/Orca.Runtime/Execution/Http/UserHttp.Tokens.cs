using Orca.Execution.Logins;
using Orca.Execution.Users;

namespace Orca.Execution.Http;

/// <summary>Which bearer token a user has.</summary>
internal sealed partial class UserHttp
{
    private UserToken? _token;

    /// <summary>Gets or sets the token from the login of a <c>.http</c> file, if nothing renews it.</summary>
    public HeldToken? UnrenewedToken { get; set; }

    /// <summary>Holds a token in place of the last one.</summary>
    public void UseToken(Token? token, bool isSentByTest = false)
    {
        token?.Hold();
        Interlocked.Exchange(ref _token, token is null ? null : new(_user, token, isSentByTest))?.Token.Release();
    }

    /// <summary>Gets a first token from the test's function, and only then holds it, so that the function can't wait for itself.</summary>
    public async ValueTask UseTokenAsync(TokenFunction getToken, CancellationToken ct)
    {
        ArgumentNullException.ThrowIfNull(getToken);
        if (_user.Load.Http.Target == Origins.NoTarget || Login is not null)
        {
            throw new InvalidOperationException("A token needs a target, and no other login. Name the target, and remove --auth.");
        }

        var token = _user.Load.Http.Tokens.Create(getToken, _user);
        await new UserToken(_user, token).WaitAsync(ct);
        UseToken(token);
    }

    public Task WaitForTokenAsync(CancellationToken ct) => _token?.WaitAsync(ct) ?? Task.CompletedTask;

    /// <summary>Notes a request that has failed with 401, if its token had expired, or is one that Orca renews.</summary>
    public void Refused(HttpRequestMessage request, HttpResponseMessage response)
    {
        var isOfLogin = UnrenewedToken?.IsIn(request) == true;
        if ((isOfLogin && UnrenewedToken!.HasExpired(_user.Load.Run.Clock.Now))
            || UserToken.WasExpired(request, response, _user.Context.Clock.GetUtcNow()))
        {
            _user.Load.Recorder.Rare.TokenExpired(isOfLogin, isRenewed: _token is not null);
        }
        else if (_token is { } held && held.Token.IsValidIn(request, out var isReplaced))
        {
            using var secrets = Recent.Hide(request, hasFailed: true);
            _user.Load.Recorder.Rare.TokenRefused(isReplaced, UserToken.ReadRefusal(response));
        }
        else if (_token?.IsWithheldFrom(request) == true)
        {
            _user.Load.Recorder.Rare.TokenWithheld($"{request.RequestUri!.Scheme}://{request.RequestUri.Authority}");
        }
    }

    private async Task<HttpResponseMessage> MeasureWithFirstTokenAsync(
        UserToken token, HttpRequestMessage request, UserStep? step, string? endpoint, bool isDirect, CancellationToken ct)
    {
        await token.WaitAsync(ct);
        return await MeasureAsync(request, step, endpoint, isDirect, ct);
    }
}
