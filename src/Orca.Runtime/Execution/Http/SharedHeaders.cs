using System.Net.Http.Headers;
using System.Runtime.CompilerServices;

namespace Orca.Execution.Http;

/// <summary>Gives the clients of one user the same default headers, so that a token which a step sets on its client isn't lost.</summary>
internal static class SharedHeaders
{
    public static HttpClient WithHeadersOf(this HttpClient client, HttpClient owner)
    {
        try
        {
            HeadersOf(client) = owner.DefaultRequestHeaders;
        }
        catch (MissingFieldException)
        {
            // HttpClient has no public way to do this. On a .NET without this field, a step's requests still get the owner's headers.
        }

        return client;
    }

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_defaultRequestHeaders")]
    private static extern ref HttpRequestHeaders? HeadersOf(HttpClient client);
}
