using System.Text.Encodings.Web;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Http.Extensions;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.Extensions.Options;

namespace WebHost;

/// <summary>Signs in with a team's token, from a header or a cookie. Replace it with your company's login.</summary>
public sealed class SampleLogin(Teams teams, IOptionsMonitor<AuthenticationSchemeOptions> options, ILoggerFactory log, UrlEncoder encoder)
    : AuthenticationHandler<AuthenticationSchemeOptions>(options, log, encoder)
{
    public const string Name = "sample-login";

    /// <summary>Adds this login. If the configuration names a provider of OpenID Connect, people sign in there instead.</summary>
    public static void AddTo(WebApplicationBuilder builder)
    {
        if (!builder.Configuration.GetSection("Authentication:Schemes:OpenIdConnect").Exists())
        {
            builder.Services.AddAuthentication().AddScheme<AuthenticationSchemeOptions, SampleLogin>(Name, null);
            return;
        }

        builder.Services.AddAuthentication("either")
            .AddScheme<AuthenticationSchemeOptions, SampleLogin>(Name, null)
            .AddCookie(cookie => cookie.ForwardChallenge = "OpenIdConnect")
            .AddOpenIdConnect(login => (login.SignInScheme, login.ResponseType) = ("Cookies", "code"))
            .AddPolicyScheme("either", null, either => either.ForwardDefaultSelector =
                http => http.Request.Headers.Authorization.Count > 0 ? Name : "Cookies");
    }

    public static async Task SignInAsync(HttpContext context)
    {
        var form = await context.Request.ReadFormAsync();

        // With Strict, a link on another site would arrive without the cookie.
        context.Response.Cookies.Append(Name, $"{form["token"]}", new() { HttpOnly = true, SameSite = SameSiteMode.Lax });
        var wanted = $"{context.Request.Query["returnUrl"]}";
        context.Response.Redirect(RedirectHttpResult.IsLocalUrl(wanted) ? wanted : "/load/");
    }

    protected override Task<AuthenticateResult> HandleAuthenticateAsync()
    {
        var token = $"{Request.Headers.Authorization}".Split(' ') is ["Bearer", var bearer] ? bearer : Request.Cookies[Name];
        return Task.FromResult(teams.All.FirstOrDefault(team => team.Value.Token == token).Key is { } name
            ? AuthenticateResult.Success(new(Teams.CreateUser(name, team: name), Name))
            : AuthenticateResult.NoResult());
    }

    protected override Task HandleChallengeAsync(AuthenticationProperties properties)
    {
        var isBrowser = $"{Request.Headers.Accept}".Contains("text/html", StringComparison.Ordinal);
        var signIn = $"/?returnUrl={Uri.EscapeDataString(Request.GetEncodedPathAndQuery())}";
        return (isBrowser ? Results.Redirect(signIn) : Results.Unauthorized()).ExecuteAsync(Context);
    }
}
