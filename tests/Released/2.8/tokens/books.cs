#:sdk Orca.Sdk@2.8.0
using System.Text.Json;

var test = LoadTest.Create(args);

// orca.json gets the client's token with OAuth 2 instead.
if (test.Parameter("function", true))
{
    test.Token((login, ct) => FetchAsync(
        login, new() { ["grant_type"] = "client_credentials", ["client_id"] = "load", ["client_secret"] = "example-secret" }, ct));
}

await test
    .Scenario("client", Load.Iterations(6, users: 2).For(minutes: 5), (user, ct) => user.Http.GetStringAsync("/books", ct))
    .Scenario("reader", Load.Iterations(4, users: 2).For(minutes: 5), StartAsync, (user, _, ct) => user.Http.GetStringAsync("/books", ct))
    .Threshold("errors < 1%")
    .RunAsync();

static async Task<long> StartAsync(VirtualUser user, CancellationToken ct)
{
    await user.UseTokenAsync((login, ct) => FetchAsync(
        login, new() { ["grant_type"] = "password", ["username"] = $"reader{login.Id}", ["password"] = "example-password" }, ct), ct);
    return user.Id;
}

static async ValueTask<(string, TimeSpan?)> FetchAsync(VirtualUser login, Dictionary<string, string> form, CancellationToken ct)
{
    (form["scope"], form["audience"]) = ("books", "library");
    using var response = await login.Http.PostAsync("/books/token", new FormUrlEncodedContent(form), ct);
    var json = await response.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<JsonElement>(ct);
    return (json.GetProperty("access_token").GetString()!, TimeSpan.FromSeconds(json.GetProperty("expires_in").GetInt32()));
}
