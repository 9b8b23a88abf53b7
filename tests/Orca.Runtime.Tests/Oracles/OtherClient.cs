using System.Diagnostics;

namespace Orca.Tests.Oracles;

internal static class OtherClient
{
    /// <summary>
    /// Returns a client that raises .NET's events around a simulated target, with the handler that does so around sockets.
    /// </summary>
    public static HttpClient Of(HttpMessageHandler target, string address = "http://shop.test/")
    {
        var type = typeof(HttpClient).Assembly.GetType("System.Net.Http.DiagnosticsHandler", throwOnError: true)!;
        var constructor = type.GetConstructors().Single();
        var arguments = constructor.GetParameters().Select(parameter => parameter.ParameterType switch
        {
            var wanted when wanted == typeof(HttpMessageHandler) => target,
            var wanted when wanted == typeof(DistributedContextPropagator) => DistributedContextPropagator.CreateNoOutputPropagator(),
            var wanted => wanted.IsValueType ? Activator.CreateInstance(wanted) : null,
        });
        return new((HttpMessageHandler)constructor.Invoke([.. arguments]))
        {
            BaseAddress = new(address),
            Timeout = Timeout.InfiniteTimeSpan,
        };
    }
}
