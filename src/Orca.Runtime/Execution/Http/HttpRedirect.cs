using System.Net;

namespace Orca.Execution.Http;

/// <summary>Follows redirects as curl and browsers do (RFC 9110, section 15.4).</summary>
internal static class HttpRedirect
{
    private static readonly string[] OriginHeaders = ["Authorization", "Proxy-Authorization", "Cookie", "Host"];

    /// <summary>Returns whether a header must not reach another origin than the one that it was set for.</summary>
    public static bool IsForOneOrigin(string header) => OriginHeaders.Contains(header, StringComparer.OrdinalIgnoreCase);

    /// <summary>Returns the address that a response redirects to, or null if it names none that HTTP can reach.</summary>
    public static Uri? Destination(Uri from, HttpResponseMessage response)
    {
        if (!IsRedirect(response.StatusCode) || response.Headers.Location is not { } location
            || !Uri.TryCreate(from, location, out var to) || (to.Scheme is not ("http" or "https") && to.Scheme != from.Scheme))
        {
            return null;
        }

        return from.Fragment.Length > 0 && to.Fragment.Length == 0 ? new UriBuilder(to) { Fragment = from.Fragment }.Uri : to;
    }

    /// <summary>Changes a request to the one that a redirect asks for.</summary>
    public static void Follow(HttpRequestMessage request, HttpStatusCode status, Uri to)
    {
        if (!Origins.AreSame(request.RequestUri!, to))
        {
            Array.ForEach(OriginHeaders, header => request.Headers.Remove(header));
        }

        request.RequestUri = to;
        if (BecomesGet(status, request.Method))
        {
            request.Method = HttpMethod.Get;
            request.Content = null;
            request.Headers.Remove("Expect");
            if (request.Headers.TransferEncodingChunked == true)
            {
                request.Headers.TransferEncodingChunked = false;
            }
        }
    }

    private static bool IsRedirect(HttpStatusCode status) => status is
        HttpStatusCode.MultipleChoices or HttpStatusCode.MovedPermanently or HttpStatusCode.Found or HttpStatusCode.SeeOther
        or HttpStatusCode.TemporaryRedirect or HttpStatusCode.PermanentRedirect;

    private static bool BecomesGet(HttpStatusCode status, HttpMethod method) => status switch
    {
        HttpStatusCode.MovedPermanently or HttpStatusCode.Found or HttpStatusCode.MultipleChoices => method == HttpMethod.Post,
        HttpStatusCode.SeeOther => method != HttpMethod.Get && method != HttpMethod.Head,
        _ => false,
    };
}
