using System.Text.Encodings.Web;
using Microsoft.AspNetCore.Authentication;
using Microsoft.Extensions.Options;

namespace WebHost;

/// <summary>Signs in with a team's token, from a header or a cookie. Replace it with your company's login.</summary>
public sealed class SampleLogin(Teams teams, IOptionsMonitor<AuthenticationSchemeOptions> options, ILoggerFactory log, UrlEncoder encoder)
    : AuthenticationHandler<AuthenticationSchemeOptions>(options, log, encoder)
{
    public const string Name = "sample-login";

    public static async Task SignInAsync(HttpContext context)
    {
        var form = await context.Request.ReadFormAsync();
        context.Response.Cookies.Append(Name, $"{form["token"]}", new() { HttpOnly = true, SameSite = SameSiteMode.Strict });
        context.Response.Redirect("/load/");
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
        return (isBrowser ? Results.Redirect("/") : Results.Unauthorized()).ExecuteAsync(Context);
    }
}
