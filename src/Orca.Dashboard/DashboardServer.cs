using System.Net;
using System.Net.Sockets;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orca.Dashboard.Access;
using Orca.Hosting;
using Orca.Hosting.Commands;
using Orca.Hosting.Configuration;

namespace Orca.Dashboard;

/// <summary>The web server of <c>orca dashboard</c>.</summary>
internal static partial class DashboardServer
{
    public const string DefaultAddress = "http://127.0.0.1:6722";

    public static bool IsAddress(string text) =>
        Uri.TryCreate(text, UriKind.Absolute, out var address) && address is { Scheme: "http" or "https", PathAndQuery: "/", UserInfo: "" } && (address.IsLoopback || IPAddress.TryParse(address.Host, out _));

    public static bool IsPath(string text) => PlainPath().IsMatch(text);

    /// <summary>Creates a server that reads no settings by itself. A setting for another application could open it to the network.</summary>
    public static WebApplicationBuilder CreateBuilder(string address)
    {
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().UseUrls(address);
        builder.Services.AddRoutingCore();
        return builder;
    }

    /// <summary>Serves the dashboard until the process is stopped. Returns the problems that keep it from starting.</summary>
    public static async Task<IReadOnlyCollection<Problem>> RunAsync(
        Uri address, string path, Action<IHostApplicationBuilder> addDashboard, CancellationToken ct)
    {
        var listen = $"{address.Scheme}://{address.Host}:{address.Port}";
        await using var app = Build(listen, addDashboard);
        if (OptionsCheck.FindAll(app.Services) is [_, ..] problems)
        {
            return problems;
        }

        var options = app.Services.GetRequiredService<IOptions<DashboardOptions>>().Value;
        if (!address.IsLoopback && (options.Token ?? options.ReadToken) is null)
        {
            return [new($"Other machines can reach {listen}, and the dashboard has no token.") { Advice = "Set Orca__Dashboard__Token, or add --token or --read-token." }];
        }

        var prefix = $"/{path.Trim('/')}".TrimEnd('/');
        Map(app, prefix);
        try
        {
            await app.StartAsync(ct);
        }
        catch (Exception e) when (e is IOException or SocketException or InvalidOperationException or System.Security.Cryptography.CryptographicException)
        {
            var advice = address.Scheme == "https" ? "Check the address, and the certificate in Kestrel__Certificates__Default__Path." : "Choose another address with --listen.";
            return [new($"The dashboard can't listen on {listen}: {e.GetBaseException().Message.Split('\n')[0].TrimEnd('.', '\r')}.") { Advice = advice }];
        }

        await GreetAsync(new(app.Urls.First()), prefix, options, app.Services.GetRequiredService<AccessGuard>());
        await app.WaitForShutdownAsync(ct);
        return [];
    }

    /// <summary>Maps the dashboard and its health address. The prefix is a path such as <c>/orca</c>, or empty.</summary>
    public static void Map(WebApplication app, string prefix)
    {
        // Some proxies pass the prefix on, and others remove it. Links need it in both cases.
        app.Use((context, next) =>
        {
            var request = context.Request;
            request.Path = request.Path.StartsWithSegments(prefix, out var rest) ? rest : request.Path;
            request.PathBase = prefix;
            return next(context);
        });
        app.UseRouting();
        app.MapOrcaDashboard();

        // Load balancers have no token, and send an IP address as the Host. An application that embeds the dashboard has its own address.
        app.MapMethods("/health", [HttpMethods.Get, HttpMethods.Head], context =>
        {
            context.Response.Headers.CacheControl = "no-store";
            return Task.CompletedTask;
        });
    }

    [GeneratedRegex(@"\A/?([A-Za-z0-9_~-][A-Za-z0-9._~-]*(/|\z))*\z")]
    private static partial Regex PlainPath();

    private static WebApplication Build(string listen, Action<IHostApplicationBuilder> addDashboard)
    {
        var builder = CreateBuilder(listen);
        builder.Configuration.AddInMemoryCollection(new ConfigurationBuilder().AddEnvironmentVariables().Build().AsEnumerable()
            .Where(setting => setting.Key.StartsWith("Orca:", StringComparison.OrdinalIgnoreCase) || setting.Key.StartsWith("Kestrel:Certificates:", StringComparison.OrdinalIgnoreCase)));
        builder.WebHost.UseKestrelHttpsConfiguration().ConfigureKestrel(kestrel => kestrel.Configure(builder.Configuration.GetSection("Kestrel")));
        ConsoleLogging.Configure(builder.Logging, LogLevel.Warning, isOnce: false);

        // This class prints the token, and reports a failed start.
        builder.Logging.AddFilter(typeof(DashboardServer).Namespace, LogLevel.Information).AddFilter(typeof(AccessGuard).FullName, LogLevel.None).AddFilter("Microsoft.Extensions.Hosting", LogLevel.Critical);
        addDashboard(builder);
        return builder.Build();
    }

    // A configured token stays out of the logs of services.
    private static async Task GreetAsync(Uri bound, string prefix, DashboardOptions options, AccessGuard guard)
    {
        if (!bound.IsLoopback && bound.Scheme == "http")
        {
            await Console.Error.WriteLineAsync("Warning: over plain HTTP, others on the network can read the token. Listen on https, or use a proxy with TLS.");
        }

        var host = bound.Host is "0.0.0.0" or "[::]" ? "localhost" : bound.Host;
        var token = options.Token is not null && Console.IsOutputRedirected ? "YOUR-TOKEN" : Uri.EscapeDataString(guard.Token);
        await Console.Out.WriteLineAsync($"Dashboard: {bound.Scheme}://{host}:{bound.Port}{prefix}/?token={token}");
    }
}
