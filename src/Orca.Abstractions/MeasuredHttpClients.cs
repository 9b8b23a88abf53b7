using System.Collections;
using Microsoft.Extensions.DependencyInjection;

namespace Orca;

/// <summary>Measures the clients of <c>IHttpClientFactory</c>.</summary>
public static class MeasuredHttpClients
{
    /// <summary>Sends the requests of all clients through the <see cref="VirtualUser.HttpHandler"/> of the user that makes the call.</summary>
    /// <param name="services">The services, after a call of <c>AddHttpClient</c>.</param>
    /// <remarks>
    /// Call it before the users start. The clients keep their delegating handlers, and Orca's handler replaces the primary one.
    /// Requests outside a user, as in a setup, use the client's primary handler and aren't measured.
    /// </remarks>
    /// <exception cref="InvalidOperationException">The services have no <c>IHttpClientFactory</c>.</exception>
    public static IServiceCollection MeasureHttpClients(this IServiceCollection services)
    {
        ArgumentNullException.ThrowIfNull(services);

        // The test brings its own version of Microsoft.Extensions.Http, which a drone loads in isolation, so this assembly can't reference it.
        var options = TypeBeside("System.Net.Http.IHttpClientFactory", "Microsoft.Extensions.Http.HttpClientFactoryOptions");
        var extensions = TypeBeside("Microsoft.Extensions.Options.IOptionsMonitor`1", "Microsoft.Extensions.DependencyInjection.OptionsServiceCollectionExtensions");
        var actions = options.GetProperty("HttpMessageHandlerBuilderActions")!;
        Action<object> configure = client => ((IList)actions.GetValue(client)!).Add(new Action<object>(WrapPrimaryHandler));
        extensions.GetMethod("PostConfigureAll")!.MakeGenericMethod(options).Invoke(null, [services, configure]);
        return services;

        Type TypeBeside(string service, string name) =>
            services.FirstOrDefault(registered => registered.ServiceType.FullName == service)?.ServiceType.Assembly.GetType(name)
            ?? throw new InvalidOperationException("The services have no IHttpClientFactory. Call MeasureHttpClients after AddHttpClient.");
    }

    private static void WrapPrimaryHandler(object builder)
    {
        var primary = builder.GetType().GetProperty("PrimaryHandler")!;
        primary.SetValue(builder, new CallerHandler((HttpMessageHandler)primary.GetValue(builder)!, ownsUnmeasured: true));
    }
}
