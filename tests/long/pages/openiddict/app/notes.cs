#:sdk Microsoft.NET.Sdk.Web
#:package Microsoft.AspNetCore.Authentication.OpenIdConnect@10.0.15
#:package OpenIddict.Server.AspNetCore@7.9.0
#:property PublishAot=false
// Two servers: an application with ASP.NET Core's handler for OpenID Connect, and OpenIddict. Their addresses are the arguments.
using System.Net;
using System.Security.Claims;
using Microsoft.AspNetCore.Antiforgery;
using Microsoft.AspNetCore.Mvc;
using OpenIddict.Abstractions;
using OpenIddict.Server;
using OpenIddict.Server.AspNetCore;

var (notesAddress, issuerAddress) = (args[0], args[1]);

var builder = CreateBuilder("issuer");
builder.Services.AddAuthentication("issuer").AddCookie("issuer");
builder.Services.AddOpenIddict().AddServer(server =>
{
    server.SetAuthorizationEndpointUris("connect/authorize").SetTokenEndpointUris("connect/token");
    server.AllowAuthorizationCodeFlow().RequireProofKeyForCodeExchange().AddEphemeralEncryptionKey().AddEphemeralSigningKey();
    server.UseAspNetCore().EnableAuthorizationEndpointPassthrough().DisableTransportSecurityRequirement();

    // This mode needs no database for the only client.
    server.EnableDegradedMode();
    server.AddEventHandler<OpenIddictServerEvents.ValidateAuthorizationRequestContext>(handler => handler.UseInlineHandler(Validate));
    server.AddEventHandler<OpenIddictServerEvents.ValidateTokenRequestContext>(handler => handler.UseInlineHandler(Validate));
});
var issuer = builder.Build();
issuer.UseAntiforgery();
issuer.MapGet("/connect/authorize", (ClaimsPrincipal user) => Results.SignIn(
    Principal(user.Identity!.Name!).SetScopes("openid"), null, OpenIddictServerAspNetCoreDefaults.AuthenticationScheme))
    .RequireAuthorization();
issuer.MapGet("/Account/Login", (HttpContext context) => Login(context, ""));
issuer.MapPost("/Account/Login", (HttpContext context, [FromForm] string name, [FromForm] string password) =>
    File.ReadLines("users.csv").Skip(1).Contains($"{name},{password}")
        ? Results.SignIn(Principal(name))
        : Login(context, "The name or the password is wrong."));

builder = CreateBuilder("notes");
builder.Services.AddAuthentication("notes").AddCookie("notes", cookie => cookie.ForwardChallenge = "oidc").AddOpenIdConnect("oidc", oidc =>
{
    (oidc.Authority, oidc.ClientId, oidc.ResponseType, oidc.RequireHttpsMetadata) = (issuerAddress, "notes", "code", false);
    oidc.Scope.Remove("profile");
});
var notes = builder.Build();
notes.UseAntiforgery();
notes.MapGet("/", (HttpContext context) => Form(
    context,
    File.Exists(Store(context)) ? File.ReadAllText(Store(context)) : "No notes yet.",
    "<label>Title <input name=title></label> <button>Save</button>")).RequireAuthorization();
notes.MapPost("/", (HttpContext context, [FromForm] string title) =>
{
    File.AppendAllLines(Store(context), [title]);
    return Results.Redirect("/");
}).RequireAuthorization();

await Task.WhenAll(issuer.RunAsync(issuerAddress), notes.RunAsync(notesAddress));

ValueTask Validate(OpenIddictServerEvents.BaseValidatingContext context)
{
    if (context.Transaction.Request?.RedirectUri != $"{notesAddress}/signin-oidc")
    {
        context.Reject(OpenIddictConstants.Errors.InvalidClient);
    }

    return default;
}

static WebApplicationBuilder CreateBuilder(string name)
{
    var builder = WebApplication.CreateBuilder();
    builder.Logging.SetMinimumLevel(LogLevel.Warning);
    builder.Services.AddAuthorization().AddAntiforgery(tokens => tokens.Cookie.Name = $"{name}.antiforgery");
    return builder;
}

static ClaimsPrincipal Principal(string name) => new(new ClaimsIdentity([new("sub", name)], "password", "sub", "role"));

static string Store(HttpContext context) => Path.Combine("notes", context.User.FindFirstValue(ClaimTypes.NameIdentifier)!);

static IResult Login(HttpContext context, string message) => Form(
    context, message,
    "<label>Name <input name=name></label> <label>Password <input name=password type=password></label> <button>Log in</button>");

static IResult Form(HttpContext context, string text, string fields)
{
    var tokens = context.RequestServices.GetRequiredService<IAntiforgery>().GetAndStoreTokens(context);
    var token = $"""<input type="hidden" name="{tokens.FormFieldName}" value="{tokens.RequestToken}">""";
    return Results.Content(
        $"<!doctype html><p>{WebUtility.HtmlEncode(text)}</p><form method=post>{token}{fields}</form>", "text/html; charset=utf-8");
}
