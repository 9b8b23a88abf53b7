using System.Net;
using System.Text;
using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Extensions;
using Microsoft.Extensions.Hosting;
using NuGet.Packaging;

namespace Orca.TestKit;

/// <summary>A NuGet feed on loopback, with the protocols v3 and, below <c>v2</c>, v2. Each one has a new address, because NuGet caches responses by address.</summary>
internal sealed class FeedServer : IAsyncDisposable
{
    private readonly WebApplication _app;
    private readonly string _folder;
    private readonly string _base;
    private readonly Lock _lock = new();
    private readonly Dictionary<string, int> _attempts = [];
    private int _requests;

    public FeedServer(string folder)
    {
        _folder = folder;
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0));
        _app = builder.Build();
        _app.Run(ServeAsync);
        _app.Start();
        _base = $"{_app.Urls.Single()}/feed-{Guid.NewGuid()}/";
    }

    public string Index => _base + "index.json";

    /// <summary>The status for all requests, if set.</summary>
    public HttpStatusCode? Always { get; set; }

    /// <summary>The content for all packages, if set.</summary>
    public byte[]? EveryPackage { get; set; }

    /// <summary>The percentage of responses that are a 503. It affects the same requests each time.</summary>
    public int Unavailable { get; set; }

    /// <summary>The delay of each response.</summary>
    public TimeSpan Delay { get; set; }

    /// <summary>The number of responses that were a 503 because of <see cref="Unavailable"/>.</summary>
    public int Refusals { get; private set; }

    /// <summary>The required credentials, <c>user:password</c>, if set.</summary>
    public string? Credentials { get; set; }

    /// <summary>The API key that a push needs, if set.</summary>
    public string? Key { get; set; }

    /// <summary>Whether a push without an API key gets 400, and any key will do, as in Azure Artifacts.</summary>
    public bool WantsAnyKey { get; set; }

    /// <summary>The status for all pushes, if set.</summary>
    public HttpStatusCode? PushRefusal { get; set; }

    /// <summary>Returns the status with which to refuse a list of versions, or null.</summary>
    public Func<HttpStatusCode?> ListRefusal { get; set; } = () => null;

    /// <summary>The header <c>Retry-After</c> of all responses, if set.</summary>
    public string? RetryAfter { get; set; }

    /// <summary>Returns whether the feed's packages can't be found yet.</summary>
    public Func<bool> IsIndexing { get; set; } = () => false;

    /// <summary>The start of the paths that get a web page, if set.</summary>
    public string? SignInBelow { get; set; }

    /// <summary>The versions that are unlisted. If set, the feed has the registration resource, which tells that.</summary>
    public string[]? Unlisted { get; set; }

    public int Pushes { get; private set; }

    public int Requests => _requests;

    public string AsSource(string name = "web") => $"<add key=\"{name}\" value=\"{Index}\" allowInsecureConnections=\"true\" />";

    public static string AsCredentials(string password) =>
        $"""<packageSourceCredentials><web><add key="Username" value="u" /><add key="ClearTextPassword" value="{password}" /><add key="ValidAuthenticationTypes" value="basic" /></web></packageSourceCredentials>""";

    public ValueTask DisposeAsync() => _app.DisposeAsync();

    private async Task ServeAsync(HttpContext context)
    {
        var (request, response) = (context.Request, context.Response);
        Interlocked.Increment(ref _requests);
        if (Credentials is { } needed && request.Headers.Authorization != "Basic " + Convert.ToBase64String(Encoding.UTF8.GetBytes(needed)))
        {
            (response.StatusCode, response.Headers.WWWAuthenticate) = (401, "Basic realm=\"feed\"");
            return;
        }

        await Task.Delay(Delay, context.RequestAborted);
        if (HttpMethods.IsPut(request.Method))
        {
            response.StatusCode = (int)await StoreAsync(context);
            return;
        }

        (HttpStatusCode Status, byte[] Body) answer;
        lock (_lock)
        {
            answer = Answer(request.GetDisplayUrl()[_base.Length..]);
        }

        (response.StatusCode, response.ContentLength, response.Headers.RetryAfter) = ((int)answer.Status, answer.Body.Length, RetryAfter);
        await response.Body.WriteAsync(answer.Body);
    }

    private async Task<HttpStatusCode> StoreAsync(HttpContext context)
    {
        Pushes++;
        using var bytes = new MemoryStream();
        await (await context.Request.ReadFormAsync()).Files[0].CopyToAsync(bytes);
        if (Key is not null && context.Request.Headers["X-NuGet-ApiKey"] is var given && given != Key)
        {
            context.Response.Headers["X-NuGet-Warning"] = $"The key '{given}' may not push.";
            return HttpStatusCode.Unauthorized;
        }

        if (WantsAnyKey && string.IsNullOrEmpty(context.Request.Headers["X-NuGet-ApiKey"]))
        {
            return HttpStatusCode.BadRequest;
        }

        if (PushRefusal is null)
        {
            using var package = new PackageArchiveReader(bytes);
            await File.WriteAllBytesAsync(Path.Combine(_folder, $"{package.NuspecReader.GetIdentity()}.nupkg"), bytes.ToArray());
        }

        return PushRefusal ?? HttpStatusCode.Created;
    }

    private (HttpStatusCode Status, byte[] Body) Answer(string path)
    {
        if (Always is { } status)
        {
            return (status, []);
        }

        if (IsUnavailable(path))
        {
            Refusals++;
            return (HttpStatusCode.ServiceUnavailable, []);
        }

        if (SignInBelow is not null && path.StartsWith(SignInBelow, StringComparison.Ordinal))
        {
            return Ok("<html>Sign in</html>");
        }

        if (path == "index.json")
        {
            var registration = Unlisted is null ? "" : $$"""{"@id":"{{_base}}registration/","@type":"RegistrationsBaseUrl"},""";
            return Ok($$"""{"version":"3.0.0","resources":[{{registration}}{"@id":"{{_base}}flat/","@type":"PackageBaseAddress/3.0.0"},{"@id":"{{_base}}push","@type":"PackagePublish/2.0.0"}]}""");
        }

        var parts = path.Split('/');
        var files = IsIndexing() ? [] : Directory.GetFiles(_folder, "*.nupkg");
        if (parts is ["flat", var id, "index.json"])
        {
            return ListRefusal() is { } refusal ? (refusal, [])
                : GetVersions(files, id) is [_, ..] versions ? Ok($$"""{"versions":["{{string.Join("\",\"", versions)}}"]}""")
                : (HttpStatusCode.NotFound, []);
        }

        if (parts is ["registration", var registered, "index.json"])
        {
            var entries = GetVersions(files, registered)
                .Select(version => new { catalogEntry = new { id = registered, version, listed = !Unlisted!.Contains(version) } });
            return Ok(JsonSerializer.Serialize(new { items = new[] { new { lower = "0.0.0", upper = "99.0.0", items = entries } } }));
        }

        if (parts is ["v2", ..])
        {
            return Ok(path.Split('\'') is [_, var named, var rest] ? GetPage(named, GetVersions(files, named), rest.Split("&next").Length - 1) : $"""<service xml:base="{_base}v2" />""");
        }

        var nupkg = files.FirstOrDefault(file => string.Equals(Path.GetFileName(file), parts[^1], StringComparison.OrdinalIgnoreCase));
        return nupkg is null ? (HttpStatusCode.NotFound, []) : (HttpStatusCode.OK, EveryPackage ?? File.ReadAllBytes(nupkg));
    }

    private static List<string> GetVersions(string[] files, string id) =>
        [.. files.Select(file => Path.GetFileNameWithoutExtension(file).ToLowerInvariant())
            .Where(name => name.StartsWith(id + ".", StringComparison.OrdinalIgnoreCase) && char.IsDigit(name[id.Length + 1]))
            .Select(name => name[(id.Length + 1)..]).Order(StringComparer.Ordinal)];

    // Each page of v2 has one version.
    private string GetPage(string id, List<string> versions, int page) => $"""
        <feed xmlns="http://www.w3.org/2005/Atom" xmlns:d="http://schemas.microsoft.com/ado/2007/08/dataservices" xmlns:m="http://schemas.microsoft.com/ado/2007/08/dataservices/metadata">
          <entry><content src="{_base}{id}.{versions[page]}.nupkg" /><m:properties><d:Id>{id}</d:Id><d:Version>{versions[page]}</d:Version></m:properties></entry>
          <link rel="{(page + 1 < versions.Count ? "next" : "self")}" href="{_base}v2/FindPackagesById()?id='{id}'{string.Concat(Enumerable.Repeat("&amp;next", page + 1))}" />
        </feed>
        """;

    // Depends on path and attempt, not on the order of concurrent requests.
    private bool IsUnavailable(string path)
    {
        var attempt = _attempts[path] = _attempts.GetValueOrDefault(path) + 1;
        var draw = path.Aggregate(attempt * 7919, (hash, letter) => unchecked((hash * 31) + letter));
        return (uint)draw % 100 < Unavailable;
    }

    private static (HttpStatusCode Status, byte[] Body) Ok(string text) => (HttpStatusCode.OK, Encoding.UTF8.GetBytes(text));
}
