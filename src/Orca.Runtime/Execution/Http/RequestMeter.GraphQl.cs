using System.Net;
using Orca.Measurement;

namespace Orca.Execution.Http;

/// <content>Whether a successful response reports GraphQL errors.</content>
internal sealed partial class RequestMeter
{
    // Searching the body of a request costs time. So an endpoint is left alone if this many of its first requests aren't GraphQL.
    private const int SearchedRequests = 16;

    /// <summary>Gets whether the response is the result of a GraphQL request, whose errors the test doesn't expect.</summary>
    public bool ChecksGraphQl { get; private set; }

    private bool IsGraphQl(HttpResponseMessage response)
    {
        if (response.StatusCode is not (>= HttpStatusCode.OK and < HttpStatusCode.Ambiguous) || IsOpenEnded)
        {
            return false;
        }

        var endpoint = FindEndpoint(_request!);
        ref var without = ref user.Load.Http.WithoutGraphQl[endpoint];
        if (without >= SearchedRequests && !http.SendsGraphQl)
        {
            return false;
        }

        var isGraphQl = http.SendsGraphQl
            || GraphQlResponse.IsAskedFor(_request!.RequestUri!.PathAndQuery, RequestText.SentText(_request));
        without = isGraphQl ? int.MinValue : without + (endpoint == NameTable.Other ? 0 : 1);
        return isGraphQl && !_expected.ContainsGraphQl;
    }

    private string? FindGraphQlError(bool isComplete)
    {
        if (!ChecksGraphQl || Body?.ReadCopy() is not { } body)
        {
            return null;
        }

        // Without a query, the same address often serves an editor or the schema.
        var hasQuery = _request!.Content is not null || _request.RequestUri!.Query.Contains("query=", StringComparison.Ordinal);
        return GraphQlResponse.FindError(body)
            ?? (hasQuery && isComplete ? GraphQlResponse.FindOtherContent(body, Body.Headers.ContentType?.MediaType) : null);
    }
}
