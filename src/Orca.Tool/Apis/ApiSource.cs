using System.Text;
using System.Text.RegularExpressions;
using Orca.Plans;

namespace Orca.Tool.Apis;

/// <summary>Gets the text of an OpenAPI document, from a file or with one request.</summary>
internal static partial class ApiSource
{
    private const int MostMegabytes = 20;
    private const int MostBytes = MostMegabytes * 1_000_000;
    private const string SaveIt = "Or save the document as a file, and name that and --target.";

    /// <summary>Returns whether a source is a document. Only its name tells, so that other URLs get no request.</summary>
    public static bool IsDocument(string source) =>
        AddressOf(source) is { } address ? DocumentAddress().IsMatch(address.AbsolutePath) : DocumentFile().IsMatch(source);

    public static Uri? AddressOf(string source) =>
        Uri.TryCreate(source, UriKind.Absolute, out var address) && address.Scheme is "http" or "https" ? address : null;

    public static Outcome<string> Read(string file)
    {
        try
        {
            if (new FileInfo(file).Length > MostBytes)
            {
                return TooLarge(file);
            }

            using var reader = UnicodeFile.Open(file);
            return reader.ReadToEnd();
        }
        catch (DecoderFallbackException)
        {
            return new Problem($"{file} isn't UTF-8 text.") { Advice = "Save it as UTF-8." };
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return new Problem($"Can't read {file}: {e.Message}") { Advice = "Correct the path." };
        }
    }

    /// <summary>Follows no redirect, because that could take the headers to another host.</summary>
    public static async Task<Outcome<string>> FetchAsync(Uri address, IReadOnlyDictionary<string, string> headers, CancellationToken ct)
    {
        var shown = Redaction.ForDisplayOfAddress(address.AbsoluteUri);
        using var handler = new SocketsHttpHandler { AllowAutoRedirect = false };
        using var http = new HttpClient(handler) { Timeout = TimeSpan.FromSeconds(60), MaxResponseContentBufferSize = MostBytes };
        http.DefaultRequestHeaders.TryAddWithoutValidation("Accept", "application/json, application/yaml, */*");
        headers.ToList().ForEach(header => http.DefaultRequestHeaders.TryAddWithoutValidation(header.Key, header.Value));
        try
        {
            using var response = await http.GetAsync(address, ct);
            if (!response.IsSuccessStatusCode)
            {
                var to = response.Headers.Location is { } location ? $", to {Redaction.ForDisplayOfAddress($"{location}")}" : "";
                return new Problem($"{shown} answered {(int)response.StatusCode}{to}.")
                {
                    Advice = $"Correct the address, or add the login with --header. {SaveIt}",
                };
            }

            using var reader = new StreamReader(await response.Content.ReadAsStreamAsync(ct));
            return await reader.ReadToEndAsync(ct);
        }
        catch (HttpRequestException e) when (e.HttpRequestError == HttpRequestError.ConfigurationLimitExceeded)
        {
            return TooLarge(shown);
        }
        catch (Exception e) when (e is HttpRequestException or OperationCanceledException && !ct.IsCancellationRequested)
        {
            return new Problem($"Can't get {shown}: {e.GetBaseException().Message.TrimEnd('.')}.")
            {
                Advice = $"Start the service. {SaveIt}",
            };
        }
    }

    private static Problem TooLarge(string source) =>
        new($"{source} exceeds the limit of {MostMegabytes} MB.") { Advice = "Export only the part of the API that you want to test." };

    [GeneratedRegex(@"openapi|swagger|api-?docs?\b|(\.ya?ml|/schema/?)$", RegexOptions.IgnoreCase)]
    private static partial Regex DocumentAddress();

    [GeneratedRegex(@"\.(json|ya?ml)$", RegexOptions.IgnoreCase)]
    private static partial Regex DocumentFile();
}
