using System.Buffers.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;
using Microsoft.Extensions.Configuration;
using Orca.Plans;

namespace Orca.Execution.Requests;

/// <summary>Carries requests to the drones, in parameters that reports leave out.</summary>
/// <remarks>
/// Format 1 is an array of requests. Drones of 2.1 skip members that they don't know, so requests that need more travel in an object with
/// the number of their format, which those drones reject. Raise the number for each addition that an older drone must not skip.
/// </remarks>
internal static class RequestParameters
{
    private const string Key = Redaction.PrivatePrefix + "requests";
    private const string LoginKey = Redaction.PrivatePrefix + "has-login";
    private const int Format = 4;

    // With the usual escapes, a text outside ASCII would outgrow the plan.
    private static readonly RequestJsonContext Compact =
        new(new(RequestJsonContext.Default.Options) { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping });

    public static IEnumerable<(string Key, string Value)> Write(RequestTemplate[] requests, Dictionary<string, DataColumn>? columns = null)
    {
        var format = columns is not null ? 4 : FindFormat(requests);
        var json = format == 1
            ? JsonSerializer.SerializeToUtf8Bytes(requests, Compact.RequestTemplateArray)
            : JsonSerializer.SerializeToUtf8Bytes(new(format, requests, columns), Compact.RequestDocument);
        var pieces = Base64Url.EncodeToChars(json).Chunk(PlanLimits.MaxTextLength);
        var secrets = FindSecrets(requests).Where(secret => secret.Length <= PlanLimits.MaxTextLength).Distinct();

        // The value of a parameter with such a name is masked wherever the target repeats it.
        return pieces.Select((piece, i) => ($"{Key}:{i}", new string(piece)))
            .Concat(secrets.Take(PlanLimits.MaxParameters / 2).Select((secret, i) => ($"{Redaction.PrivatePrefix}{i}-secret", secret)))
            .Concat(requests.Any(request => request.IsLogin) ? [(LoginKey, "true")] : []);
    }

    public static RequestDocument Read(IConfiguration parameters)
    {
        var json = Base64Url.DecodeFromChars(string.Concat(parameters.GetSection(Key).GetChildren().Select(piece => piece.Value)));
        if (json is [(byte)'[', ..])
        {
            return new(1, JsonSerializer.Deserialize(json, RequestJsonContext.Default.RequestTemplateArray)!);
        }

        return JsonSerializer.Deserialize(json, RequestJsonContext.Default.RequestDocument) is { Format: <= Format } document
            ? document
            : throw new NotSupportedException($"The requests need a later version of Orca than {OrcaVersion.Number}. Update this drone.");
    }

    /// <summary>Returns the class of the test. Only one with a login starts its users, because a start shows in the report.</summary>
    public static Type ChooseTest(RunPlan plan) =>
        plan.Parameters.ContainsKey(LoginKey) ? typeof(LoginRequestsTest) : typeof(RequestsTest);

    private static int FindFormat(RequestTemplate[] requests)
    {
        if (requests.All(IsOfFirstFormat))
        {
            return 1;
        }

        return requests.Any(CutsTexts) ? 3 : 2;
    }

    private static bool CutsTexts(RequestTemplate request) => request.GetFormulas().Any(formula => formula.Operation >= Operation.Split);

    private static bool IsOfFirstFormat(RequestTemplate request) =>
        request is { IsLogin: false, IgnoresRedirects: false, IgnoresCookies: false, Timeout: null, Expected: null, Handler: null }
        && request.GetParts().All(part => part is { Kind: PartKind.Text }
            or { Kind: <= PartKind.ResponseJson, Months: 0, Milliseconds: 0, Shared: 0, Encoding: PartEncoding.None });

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

internal sealed record RequestDocument(int Format, RequestTemplate[] Requests, Dictionary<string, DataColumn>? Columns = null);

[JsonSourceGenerationOptions(DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault, MaxDepth = 1536)]
[JsonSerializable(typeof(RequestDocument))]
[JsonSerializable(typeof(RequestTemplate[]))]
internal sealed partial class RequestJsonContext : JsonSerializerContext;
