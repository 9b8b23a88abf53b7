#:sdk Orca.Sdk@3.0.0
#:package Orca.Pages@3.0.0
using System.Text.Json;
using System.Web;

var test = LoadTest.Create(args).Target("http://localhost:5490/");
var provider = test.Parameter("provider", "http://localhost:5001");
await test.Scenario("orders", Load.Users(20).For(minutes: 10), StartAsync, (user, _, ct) => user.Http.GetStringAsync("/orders", ct))
    .Pace("orders", TimeSpan.FromSeconds(1))
    .RunAsync();

async Task<long> StartAsync(VirtualUser user, CancellationToken ct)
{
    Dictionary<string, string>? refresh = null;
    await user.UseTokenAsync(async (login, ct) =>
    {
        (var form, refresh) = (refresh, null);
        var response = form is null ? null : await RedeemAsync(login, form, ct);
        if (response is not { IsSuccessStatusCode: true })
        {
            response = await RedeemAsync(login, await SignInAsync(login, ct), ct);
        }

        var json = await response.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<JsonElement>(ct);
        if (json.TryGetProperty("refresh_token", out var next))
        {
            refresh = new() { ["grant_type"] = "refresh_token", ["refresh_token"] = next.GetString()! };
        }

        return (json.GetProperty("access_token").GetString()!, TimeSpan.FromSeconds(json.GetProperty("expires_in").GetInt32()));
    }, ct);
    return user.Id;
}

Task<HttpResponseMessage> RedeemAsync(VirtualUser login, Dictionary<string, string> form, CancellationToken ct) =>
    login.Http.PostAsync($"{provider}/token", new FormUrlEncodedContent(form.Append(new("client_id", "web"))), ct);

async Task<Dictionary<string, string>> SignInAsync(VirtualUser login, CancellationToken ct)
{
    var (verifier, challenge) = login.NewPkce();
    var callback = new Uri(login.Context.Target!, "/callback").AbsoluteUri;
    login.Cookies.Clear();
    var page = await login.OpenPageAsync(
        $"{provider}/auth?client_id=web&response_type=code&scope=openid+orders&redirect_uri={Uri.EscapeDataString(callback)}"
        + $"&code_challenge={challenge}&code_challenge_method=S256", ct);
    await page.Fill("login", $"user{login.Id}").Fill("password", "S3cret-pw").ClickAsync("Sign-in", ct);
    await page.ClickAsync("Continue", ct);
    var code = HttpUtility.ParseQueryString(page.Address.Query)["code"] ?? throw new InvalidOperationException("The login gave no code.");
    return new() { ["grant_type"] = "authorization_code", ["code"] = code, ["code_verifier"] = verifier, ["redirect_uri"] = callback };
}
