using System.Net;

namespace Orca.Execution.Http;

/// <summary>Follows redirects by RFC 9110, section 15.4, which advises dropping all credentials at another origin.</summary>
internal static class HttpRedirect
{
    /// <summary>Returns whether a header must not reach another origin than the one that it was set for.</summary>
    public static bool IsForOneOrigin(string header) =>
        header.Equals("Host", StringComparison.OrdinalIgnoreCase) || Credentials.IsName(header);

    /// <summary>Lists the headers that a request loses in a redirect to another origin.</summary>
    public static List<(string Name, string Value)> ListLost(HttpRequestMessage request) =>
        [.. request.Headers.NonValidated.Where(header => IsForOneOrigin(header.Key)).Select(header => (header.Key, $"{header.Value}"))];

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
            ListLost(request).ForEach(header => request.Headers.Remove(header.Name));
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
