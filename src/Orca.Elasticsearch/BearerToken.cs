using Elastic.Transport;

namespace Orca.Elasticsearch;

/// <summary>Sends <see cref="ElasticsearchOptions.BearerToken"/>.</summary>
internal sealed class BearerToken(string token) : AuthorizationHeader
{
    public override string AuthScheme => "Bearer";

    public override bool TryGetAuthorizationParameters(out string value)
    {
        value = token;
        return true;
    }
}
