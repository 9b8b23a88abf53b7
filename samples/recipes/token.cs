#:sdk Microsoft.NET.Sdk.Web
#:project ../../src/Orca.Hosting
using System.Collections.Concurrent;
using System.Text.Json.Serialization;

var builder = WebApplication.CreateSlimBuilder();
builder.WebHost.UseUrls("http://127.0.0.1:0");
builder.Logging.ClearProviders();
await using var shop = builder.Build();
var issued = new ConcurrentDictionary<string, DateTimeOffset>();
shop.MapPost("/token", () =>
{
    var token = Guid.NewGuid().ToString("n");
    issued[$"Bearer {token}"] = DateTimeOffset.UtcNow.AddSeconds(3);
    return new { access_token = token, token_type = "Bearer", expires_in = 3 };
});
shop.MapGet("/orders", (HttpRequest request) =>
    issued.GetValueOrDefault(request.Headers.Authorization.ToString()) > DateTimeOffset.UtcNow ? Results.Ok("3 orders") : Results.Unauthorized());
await shop.StartAsync();

await LoadTest.Create(args)
    .Target(shop.Urls.Single())
    .HttpHandler(user => new FreshToken(user))
    .Scenario("orders", Load.Users(20).For(seconds: 5), (user, ct) => user.Http.GetStringAsync("/orders", ct))
    .Pace("orders", TimeSpan.FromSeconds(0.2))
    .Threshold("orders http.errors < 1%")
    .RunAsync();

internal sealed record Token(
    [property: JsonPropertyName("access_token")] string AccessToken,
    [property: JsonPropertyName("expires_in")] int ExpiresIn);

internal sealed class FreshToken(VirtualUser user) : DelegatingHandler
{
    private Token? _token;
    private DateTimeOffset _renewAt;

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var now = user.Context.Clock.GetUtcNow();
        if (now >= _renewAt)
        {
            using var login = new HttpRequestMessage(HttpMethod.Post, new Uri(user.Context.Target!, "/token"));
            using var response = await base.SendAsync(login, cancellationToken);
            _token = await response.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<Token>(cancellationToken);
            _renewAt = now.AddSeconds(_token!.ExpiresIn / 2.0);
        }

        request.Headers.Authorization = new("Bearer", _token!.AccessToken);
        return await base.SendAsync(request, cancellationToken);
    }
}
