using System.Buffers.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;
using Microsoft.Extensions.Configuration;
using Orca.Plans;

namespace Orca.Execution.Requests;

/// <summary>Carries requests to the drones, in parameters that reports leave out.</summary>
internal static class RequestParameters
{
    private const string Key = Redaction.PrivatePrefix + "requests";
    private const string LoginKey = Redaction.PrivatePrefix + "has-login";

    // With the usual escapes, a text outside ASCII would outgrow the plan.
    private static readonly RequestJsonContext Compact =
        new(new(RequestJsonContext.Default.Options) { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping });

    public static IEnumerable<(string Key, string Value)> Write(RequestTemplate[] requests, Dictionary<string, DataColumn>? columns = null)
    {
        var json = JsonSerializer.SerializeToUtf8Bytes(new(requests, columns), Compact.RequestDocument);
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
        return JsonSerializer.Deserialize(json, RequestJsonContext.Default.RequestDocument)!;
    }

    /// <summary>Returns the class of the test. Only one with a login starts its users, because a start shows in the report.</summary>
    public static Type ChooseTest(RunPlan plan) =>
        plan.Parameters.ContainsKey(LoginKey) ? typeof(LoginRequestsTest) : typeof(RequestsTest);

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
