#:sdk Microsoft.NET.Sdk.Web
#:property PublishAot=false
#:package Grpc.AspNetCore.HealthChecks@2.85.0
#:package Microsoft.AspNetCore.Authentication.JwtBearer@10.0.*
#:package Microsoft.AspNetCore.Identity.EntityFrameworkCore@10.0.*
#:package Microsoft.AspNetCore.OpenApi@10.0.*
#:package Microsoft.EntityFrameworkCore.InMemory@10.0.*
#:package OpenIddict.Server.AspNetCore@7.*
#:package OpenIddict.EntityFrameworkCore@7.*
// With --role provider, OpenIddict. Otherwise, an API that takes the tokens of --openiddict, of --oidc, and of its own MapIdentityApi.
// Tokens live for --seconds. Each request adds a line of JSON to the file --log.
using System.Collections.Concurrent;
using System.Net.WebSockets;
using System.Security.Claims;
using System.Text.Json;
using Microsoft.AspNetCore;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Identity;
using Microsoft.AspNetCore.Identity.EntityFrameworkCore;
using Microsoft.AspNetCore.SignalR;
using Microsoft.EntityFrameworkCore;
using OpenIddict.Abstractions;
using static OpenIddict.Abstractions.OpenIddictConstants;

const string Scheme = OpenIddict.Server.AspNetCore.OpenIddictServerAspNetCoreDefaults.AuthenticationScheme;
var builder = WebApplication.CreateBuilder(args);
builder.Logging.SetMinimumLevel(LogLevel.Warning);
builder.Services.AddDbContext<Store>(options => options.UseInMemoryDatabase("store").UseOpenIddict());
var lifetime = TimeSpan.FromSeconds(builder.Configuration.GetValue<int>("seconds"));
var log = TextWriter.Synchronized(new StreamWriter(builder.Configuration["log"]!) { AutoFlush = true });
await (builder.Configuration["role"] == "provider" ? await CreateProviderAsync() : CreateApi()).RunAsync();

// The start of a client's ID chooses its trouble.
async Task<WebApplication> CreateProviderAsync()
{
    builder.Services.AddOpenIddict()
        .AddCore(core => core.UseEntityFrameworkCore().UseDbContext<Store>())
        .AddServer(server => server
            .SetTokenEndpointUris("connect/token").AllowClientCredentialsFlow().AllowPasswordFlow().AllowRefreshTokenFlow()
            .RegisterScopes("orders").SetAccessTokenLifetime(lifetime).SetRefreshTokenReuseLeeway(TimeSpan.Zero)
            .AddEphemeralEncryptionKey().AddEphemeralSigningKey().DisableAccessTokenEncryption()
            .UseAspNetCore().EnableTokenEndpointPassthrough().DisableTransportSecurityRequirement());
    builder.Services.Configure<OpenIddict.Server.OpenIddictServerOptions>(options => options.IgnoreScopePermissions = true);
    var app = builder.Build();
    var served = new ConcurrentDictionary<string, bool>();
    UseLog(app, context => context.GetOpenIddictServerRequest() is { } asked
        ? new { client = asked.ClientId, grant = asked.GrantType, user = asked.Username }
        : null);
    app.UseAuthentication();
    app.MapPost("connect/token", async (HttpContext context) =>
    {
        var asked = context.GetOpenIddictServerRequest()!;
        await Task.Delay(asked.ClientId!.StartsWith("slow", StringComparison.Ordinal) ? 1000 : 0);
        if (asked.ClientId.StartsWith("outage", StringComparison.Ordinal) && !served.TryAdd(asked.ClientId, true))
        {
            return Results.StatusCode(503);
        }

        if (asked.IsPasswordGrantType() && asked.Password != $"S3cret-{asked.Username}")
        {
            return Results.Forbid(authenticationSchemes: [Scheme]);
        }

        var identity = new ClaimsIdentity(Scheme).SetClaim(Claims.Subject, asked.Username ?? asked.ClientId);
        var principal = asked.IsRefreshTokenGrantType()
            ? (await context.AuthenticateAsync(Scheme)).Principal!
            : new ClaimsPrincipal(identity.SetScopes(asked.GetScopes()).SetResources("api"));
        return Results.SignIn(principal, authenticationScheme: Scheme);
    });

    await using var scope = app.Services.CreateAsyncScope();
    foreach (var client in app.Configuration["clients"]!.Split(' '))
    {
        await scope.ServiceProvider.GetRequiredService<IOpenIddictApplicationManager>().CreateAsync(new OpenIddictApplicationDescriptor
        {
            ClientId = client,
            ClientSecret = "S3cret+of:the/client",
            Permissions =
            {
                Permissions.Endpoints.Token, Permissions.GrantTypes.ClientCredentials, Permissions.GrantTypes.Password,
                Permissions.GrantTypes.RefreshToken,
            },
        });
    }

    return app;
}

WebApplication CreateApi()
{
    foreach (var provider in (string[])["openiddict", "oidc"])
    {
        builder.Services.AddAuthentication().AddJwtBearer(provider, options =>
        {
            (options.Authority, options.Audience, options.RequireHttpsMetadata) = (builder.Configuration[provider], "api", false);
            options.TokenValidationParameters.ClockSkew = TimeSpan.Zero;
        });
    }

    builder.Services.AddAuthorization().AddOpenApi().AddIdentityApiEndpoints<IdentityUser>().AddEntityFrameworkStores<Store>();
    builder.Services.Configure<PasswordHasherOptions>(options => options.IterationCount = 1);
    builder.Services.Configure<Microsoft.AspNetCore.Authentication.BearerToken.BearerTokenOptions>(
        IdentityConstants.BearerScheme, options => options.BearerTokenExpiration = lifetime);
    builder.Services.AddSignalR();
    builder.Services.AddGrpc();
    builder.Services.AddGrpcHealthChecks().AddCheck("api", () => new(Microsoft.Extensions.Diagnostics.HealthChecks.HealthStatus.Healthy));
    var app = builder.Build();
    UseLog(app, context => new { run = context.Request.Headers["X-Run"].ToString(), user = context.User.Identity?.Name });
    app.UseWebSockets().UseAuthentication().UseAuthorization();
    app.MapOpenApi();
    app.MapIdentityApi<IdentityUser>().ExcludeFromDescription();
    app.MapGet("/callback", () => Results.Content("<title>Notes</title>", "text/html")).ExcludeFromDescription();
    app.MapGet("/orders", async (int? wait) =>
    {
        await Task.Delay(wait ?? 0);
        return "3 orders";
    }).RequireAuthorization(policy => policy.AddAuthenticationSchemes("openiddict", "oidc").RequireAuthenticatedUser());

    var streams = app.MapGroup("").ExcludeFromDescription()
        .RequireAuthorization(policy => policy.AddAuthenticationSchemes("openiddict").RequireAuthenticatedUser());
    streams.MapGrpcHealthChecksService();
    streams.MapHub<EchoHub>("/hub");
    streams.Map("/socket", async context =>
    {
        using var socket = await context.WebSockets.AcceptWebSocketAsync();
        await socket.ReceiveAsync(new byte[16], context.RequestAborted);
        await socket.CloseOutputAsync(WebSocketCloseStatus.NormalClosure, null, context.RequestAborted);
    });

    var notes = new ConcurrentDictionary<Guid, (string? Owner, Note Note)>();
    var group = app.MapGroup("/notes").RequireAuthorization(policy =>
        policy.AddAuthenticationSchemes(IdentityConstants.BearerScheme, "openiddict").RequireAuthenticatedUser());
    group.MapPost("", (Note note, ClaimsPrincipal user) =>
    {
        var stored = note with { Id = Guid.NewGuid() };
        notes[stored.Id!.Value] = (user.Identity!.Name, stored);
        return stored;
    });
    group.MapGet("{id:guid}", (Guid id, ClaimsPrincipal user) =>
        notes.TryGetValue(id, out var found) && found.Owner == user.Identity!.Name ? Results.Ok(found.Note) : Results.NotFound())
        .Produces<Note>();
    group.MapDelete("{id:guid}", (Guid id) => notes.TryRemove(id, out _) ? Results.NoContent() : Results.NotFound()).Produces(204);
    return app;
}

void UseLog(WebApplication app, Func<HttpContext, object?> describe) => app.Use(async (context, next) =>
{
    var at = TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds() / 1e3;
    await next(context);
    var line = JsonSerializer.SerializeToNode(describe(context) ?? new { })!;
    (line["at"], line["status"], line["request"]) = (at, context.Response.StatusCode, $"{context.Request.Method} {context.Request.Path}");
    log.WriteLine(line.ToJsonString());
});

internal sealed record Note(Guid? Id, string Text);

internal sealed class EchoHub : Hub
{
    public string Echo(string text) => $"{text} {Context.User?.Identity?.IsAuthenticated}";
}

internal sealed class Store(DbContextOptions<Store> options) : IdentityDbContext(options);
