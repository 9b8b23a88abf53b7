using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;
using Orca.Plans;

namespace Orca.Execution.Requests;

/// <summary>Writes the requests of a URL or a .http file for the drones, and reads them there.</summary>
internal static class RequestCodec
{
    // With the usual escapes, a text outside ASCII would be six times as long.
    private static readonly RequestJsonContext Compact =
        new(new(RequestJsonContext.Default.Options) { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping });

    public static RequestSet Encode(RequestTemplate[] requests, Dictionary<string, DataColumn>? columns = null) => new(
        JsonSerializer.SerializeToUtf8Bytes(new(requests, columns), Compact.RequestDocument),
        requests.Any(request => request.IsLogin),
        [.. FindSecrets(requests).Union(FindPiecesOfSecretAddresses(requests))]);

    public static RequestDocument Decode(RequestSet requests) =>
        JsonSerializer.Deserialize(requests.Json, RequestJsonContext.Default.RequestDocument)!;

    // The name of an endpoint has only pieces of an address.
    private static IEnumerable<string> FindPiecesOfSecretAddresses(RequestTemplate[] requests) =>
        requests.SelectMany(request => request.Url).SelectMany(part => part.Fallback ?? [part]).Where(part => part.Secret is not null)
            .SelectMany(part => part.Text.Split('/', '?', '&', '=').Append(part.Text.Split('?')[0])).Where(piece => piece.Length > 0);

    private static IEnumerable<string> FindSecrets(RequestTemplate[] requests)
    {
        var texts = requests.SelectMany(request => request.GetParts()).Where(part => part.Kind == PartKind.Text);
        var headers = requests.SelectMany(request => request.Headers)
            .Where(header => Credentials.IsName(header.Name) && header.Value.All(part => part.Kind == PartKind.Text));
        return texts
            .SelectMany(part => part.Secret is null
                ? Credentials.FindNamed(part.Text).Select(found => part.Text[found])
                : [part.Text, part.Unencoded ?? part.Text])
            .Concat(headers.Select(header => string.Concat(header.Value.Select(part => part.Text))));
    }
}

internal sealed record RequestDocument(RequestTemplate[] Requests, Dictionary<string, DataColumn>? Columns = null);

[JsonSourceGenerationOptions(DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault, MaxDepth = 1536)]
[JsonSerializable(typeof(RequestDocument))]
internal sealed partial class RequestJsonContext : JsonSerializerContext;
