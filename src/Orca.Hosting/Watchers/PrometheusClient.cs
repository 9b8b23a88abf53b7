using System.Globalization;
using System.Net;
using System.Net.Http.Headers;
using System.Text;
using System.Text.Json;
using Orca.Plans;
using Orca.Results;

namespace Orca.Hosting.Watchers;

/// <summary>Asks the HTTP API of Prometheus. Times are in seconds since 1970, by the server's clock.</summary>
internal sealed class PrometheusClient : IDisposable
{
    private const int MostBytes = 64 << 20;
    private const int MostErrorLength = 300;
    private const string NameLabel = "__name__";

    private readonly HttpClient _http;
    private readonly string _server;

    public PrometheusClient(PrometheusOptions options)
    {
        // A redirect could take the headers to another host.
        _http = new(new SocketsHttpHandler { AllowAutoRedirect = false, AutomaticDecompression = DecompressionMethods.GZip })
        {
            BaseAddress = new($"{options.Url!.Trim().TrimEnd('/')}/api/v1/"),
            Timeout = TimeSpan.FromSeconds(15),
            MaxResponseContentBufferSize = MostBytes,
        };
        _server = $"Prometheus at {_http.BaseAddress.Authority}";
        _http.DefaultRequestHeaders.Authorization = options switch
        {
            { Token: [_, ..] token } => new AuthenticationHeaderValue("Bearer", token.Trim()),
            { User: [_, ..] user } => new("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes($"{user}:{options.Password}"))),
            _ => null,
        };
        foreach (var (name, value) in options.Headers)
        {
            _http.DefaultRequestHeaders.TryAddWithoutValidation(name, value);
        }
    }

    /// <summary>Evaluates a query at one time. Default: the server's present.</summary>
    public Task<Outcome<List<PrometheusSeries>>> QueryAsync(string query, double? at, CancellationToken ct) =>
        SendAsync("query", query, at is { } time ? [("time", time)] : [], ct);

    /// <summary>Evaluates a query at each step from one time to another, both included.</summary>
    public Task<Outcome<List<PrometheusSeries>>> QueryAsync(string query, double from, double to, double step, CancellationToken ct) =>
        SendAsync("query_range", query, [("start", from), ("end", to), ("step", step)], ct);

    public void Dispose() => _http.Dispose();

    private static List<PrometheusSeries> Read(JsonElement data, string query)
    {
        var result = data.GetProperty("result");
        return data.GetProperty("resultType").GetString() switch
        {
            "matrix" => [.. result.EnumerateArray().Select(one => ToSeries(one, [.. one.GetProperty("values").EnumerateArray()]))],
            "vector" => [.. result.EnumerateArray().Select(one => ToSeries(one, [one.Member("value")]))],
            _ => [ToSeries(default, [result])],
        };

        // Only a query that selects by name can have two series with the same other labels.
        PrometheusSeries ToSeries(JsonElement series, JsonElement[] points)
        {
            var labels = series.Member("metric") is { ValueKind: JsonValueKind.Object } metric ? metric.EnumerateObject().ToList() : [];
            var shown = labels.Where(label => label.Name != NameLabel || query.Contains(NameLabel, StringComparison.Ordinal));
            var numbers = points.Where(point => point.ValueKind == JsonValueKind.Array);
            return new(
                PlainText.OneLine(string.Join(", ", shown.Select(label => $"{label.Name}={label.Value}"))),
                [.. numbers.Select(point => (point[0].GetDouble(), ToNumber(point[1])))]);
        }

        static double ToNumber(JsonElement value) =>
            double.TryParse(value.GetString(), CultureInfo.InvariantCulture, out var number) ? number : double.NaN;
    }

    private async Task<Outcome<List<PrometheusSeries>>> SendAsync(
        string path, string query, (string Name, double Value)[] times, CancellationToken ct)
    {
        var fields = times.ToDictionary(time => time.Name, time => time.Value.ToString("0.###", CultureInfo.InvariantCulture));
        fields["query"] = query;
        using var form = new FormUrlEncodedContent(fields);
        var status = default(HttpStatusCode);
        try
        {
            using var response = await _http.PostAsync(new Uri(path, UriKind.Relative), form, ct).ConfigureAwait(false);
            status = response.StatusCode;
            using var json = JsonDocument.Parse(await response.Content.ReadAsByteArrayAsync(ct).ConfigureAwait(false));
            return json.RootElement.Member("error").ToString() is [_, ..] error && !IsRefusal(status)
                ? new Problem($"{_server} answered: {PlainText.Cut(PlainText.OneLine(error), MostErrorLength).TrimEnd('.')}.")
                : Read(json.RootElement.GetProperty("data"), query);
        }
        catch (Exception e) when (e is JsonException or KeyNotFoundException or InvalidOperationException or IndexOutOfRangeException)
        {
            return IsRefusal(status)
                ? new Problem($"{_server} refused the login, with status {(int)status}.")
                {
                    Advice = "Set Orca__Prometheus__User and Orca__Prometheus__Password, or Orca__Prometheus__Token.",
                }
                : new Problem($"{_server} answered with status {(int)status}, and not as the API of Prometheus does.")
                {
                    Advice = "Give --prometheus the address before /api/v1, with its scheme and any prefix.",
                };
        }
        catch (Exception e) when (e is HttpRequestException or OperationCanceledException && !ct.IsCancellationRequested)
        {
            return new Problem($"{_server} didn't answer: {e.GetBaseException().Message.TrimEnd('.')}.")
            {
                Advice = "Check --prometheus or Orca:Prometheus:Url, and that the server runs.",
            };
        }

        static bool IsRefusal(HttpStatusCode status) => status is HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden;
    }
}

/// <summary>One series of an answer.</summary>
/// <param name="Labels">Its labels, such as <c>pod=shop-1</c>; empty without any.</param>
/// <param name="Points">Its values, which can be NaN.</param>
internal sealed record PrometheusSeries(string Labels, List<(double At, double Value)> Points);
