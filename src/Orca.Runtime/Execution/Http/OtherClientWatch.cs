using Orca.Execution.Users;

namespace Orca.Execution.Http;

/// <summary>Sees the requests that the code of any user in this process sends through .NET's handlers, and not through Orca's.</summary>
internal static class OtherClientWatch
{
    // The end of a request doesn't say which one it is. .NET raises all its events in one async method, with which this value ends.
    private static readonly AsyncLocal<OtherRequest?> Running = new();

    private static readonly Lazy<HttpEvents> Events = new(() => new(_ => UserLoop.Current?.Load.WatchesOtherClients == true, Take));

    /// <summary>Gets whether .NET raises its events. Its switch for trace headers turns them off for the whole process.</summary>
    public static bool CanSee => AppContext.TryGetSwitch("System.Net.Http.EnableActivityPropagation", out var isOn)
        ? isOn
        : Environment.GetEnvironmentVariable("DOTNET_SYSTEM_NET_HTTP_ENABLEACTIVITYPROPAGATION")?.ToUpperInvariant()
            is not ("0" or "FALSE");

    /// <summary>Begins to listen, for as long as the process lives.</summary>
    public static void Start() => _ = Events.Value;

    private static void Take(string name, object? data)
    {
        switch (name)
        {
            case HttpEvents.Request:
                var request = HttpEvents.Read<HttpRequestMessage>(data, "Request");
                Running.Value = request is { RequestUri.IsAbsoluteUri: true } && UserLoop.Current is { IsMuted: false } user
                    ? new(user, request)
                    : null;
                break;
            case HttpEvents.Exception:
                Running.Value?.Error = HttpEvents.Read<Exception>(data, "Exception");
                break;
            default:
                Running.Value?.Returned(HttpEvents.Read<HttpResponseMessage>(data, "Response"));
                break;
        }
    }
}
