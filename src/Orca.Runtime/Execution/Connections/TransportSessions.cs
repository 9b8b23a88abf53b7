using System.Net;

namespace Orca.Execution.Connections;

/// <summary>Takes cookies and redirects away from a test's transport, which all users share.</summary>
/// <remarks>Its one container would mix their sessions, and a redirect that it follows would hide a login's cookie from its
/// user.</remarks>
internal static class TransportSessions
{
    /// <summary>Turns both off in the innermost handler. Returns false if it has sent requests, and can't be changed any more.</summary>
    public static bool TryTurnOff(HttpMessageHandler handler)
    {
        try
        {
            // Several scenarios can get the same handler. After its first request, even setting the same value throws.
            if (handler is HttpClientHandler client && (client.UseCookies || client.AllowAutoRedirect))
            {
                (client.UseCookies, client.AllowAutoRedirect) = (false, false);
            }
            else if (handler is SocketsHttpHandler sockets && (sockets.UseCookies || sockets.AllowAutoRedirect))
            {
                (sockets.UseCookies, sockets.AllowAutoRedirect) = (false, false);
            }

            return true;
        }
        catch (InvalidOperationException)
        {
            return false;
        }
    }

    /// <summary>Returns the container of the innermost handler, into which the test may put cookies for all users, or null.</summary>
    public static CookieContainer? ContainerOf(HttpMessageHandler handler) =>
        (handler as HttpClientHandler)?.CookieContainer ?? (handler as SocketsHttpHandler)?.CookieContainer;
}
