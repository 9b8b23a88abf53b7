using System.Net.WebSockets;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http.Connections;
using Microsoft.AspNetCore.Http.Connections.Client;
using Microsoft.AspNetCore.SignalR.Client;
using Microsoft.AspNetCore.SignalR.Protocol;
using Microsoft.Extensions.DependencyInjection;
using Orca.SignalR;

namespace Orca;

/// <summary>Connects virtual users to SignalR hubs.</summary>
public static class HubUsers
{
    private const HttpTransportType AnyTransport =
        HttpTransportType.WebSockets | HttpTransportType.ServerSentEvents | HttpTransportType.LongPolling;

    /// <summary>Connects to a hub with the cookies and headers of <see cref="VirtualUser.Http"/>, and measures each message.</summary>
    /// <param name="user">The user. If the connection is lost, one iteration fails, and it starts again after a pause.</param>
    /// <param name="address">The hub's address, which may be relative to the target.</param>
    /// <param name="ct">The token of the start or the iteration.</param>
    /// <returns>The connection. Orca closes it when the user stops.</returns>
    public static async Task<HubConnection> ConnectHubAsync(this VirtualUser user, string address, CancellationToken ct)
    {
        var hub = user.CreateHub(address);
        try
        {
            await hub.StartAsync(ct).ConfigureAwait(false);
            return hub;
        }
        catch
        {
            await hub.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Creates the connection of <see cref="ConnectHubAsync"/> without starting it, so that you can add handlers first.</summary>
    /// <param name="user">The user.</param>
    /// <param name="address">The hub's address, which may be relative to the target.</param>
    /// <param name="transports">The transports that may be used. Default: all.</param>
    /// <param name="configure">Chooses another protocol, such as MessagePack, or timeouts.</param>
    public static HubConnection CreateHub(
        this VirtualUser user, string address, HttpTransportType transports = AnyTransport,
        Action<IHubConnectionBuilder>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(user);
        ArgumentNullException.ThrowIfNull(address);
        var url = new Uri(user.Http.BaseAddress ?? user.Context.Target!, address);
        var (meter, handler) = (new HubMeter(user, $"HUB {url.AbsolutePath}"), new HubHandler(user));
        var builder = new HubConnectionBuilder().WithUrl(url, transports, options =>
        {
            options.HttpMessageHandlerFactory = _ => handler;
            options.WebSocketFactory = (context, ct) => ConnectAsync(context, handler, ct);
        });
        configure?.Invoke(builder);

        // The services dispose the meter with the connection.
        builder.Services.AddSingleton(_ => meter);
        Wrap<IHubProtocol>(builder.Services, (inner, _) => new MeasuredProtocol(inner, meter));
        Wrap<IConnectionFactory>(
            builder.Services, (inner, services) => new MeasuredFactory(inner, services.GetRequiredService<HubMeter>(), user));
        return meter.Hub = builder.Build();
    }

    // By itself, SignalR would open the socket without the user's handler, and so without its cookies.
    internal static async ValueTask<WebSocket> ConnectAsync(WebSocketConnectionContext context, HubHandler handler, CancellationToken ct)
    {
        var socket = new ClientWebSocket();
        try
        {
            socket.Options.KeepAliveInterval = TimeSpan.Zero;
            if (handler.Client.DefaultRequestVersion.Major == 2)
            {
                // A browser uses HTTP/1.1 unless the server consents (RFC 8441). Without TLS, .NET wouldn't even try HTTP/2 then.
                socket.Options.HttpVersion = handler.Client.DefaultRequestVersion;
                socket.Options.HttpVersionPolicy =
                    context.Uri.Scheme == "wss" ? HttpVersionPolicy.RequestVersionOrLower : handler.Client.DefaultVersionPolicy;
            }

            foreach (var (name, value) in context.Options.Headers)
            {
                socket.Options.SetRequestHeader(name, value);
            }

            // A negotiation that redirects, as Azure SignalR Service does, brings its own token.
            if (context.Options.AccessTokenProvider is { } getToken && await getToken().ConfigureAwait(false) is { Length: > 0 } token)
            {
                socket.Options.SetRequestHeader("Authorization", $"Bearer {token}");
            }

            context.Options.WebSocketConfiguration?.Invoke(socket.Options);
            using var invoker = new HttpMessageInvoker(handler, disposeHandler: false);
            await socket.ConnectAsync(context.Uri, invoker, ct).ConfigureAwait(false);
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    private static void Wrap<T>(IServiceCollection services, Func<T, IServiceProvider, T> wrap)
        where T : class
    {
        var chosen = services.Last(service => service.ServiceType == typeof(T));
        services.AddSingleton(provider => wrap(
            (T)(chosen.ImplementationInstance ?? chosen.ImplementationFactory?.Invoke(provider)
                ?? ActivatorUtilities.CreateInstance(provider, chosen.ImplementationType!)),
            provider));
    }
}
