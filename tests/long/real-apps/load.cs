#:sdk Orca.Sdk@3.0.0
#:package Grpc.Net.Client@2.83.0
using System.Net;
using System.Net.Http.Json;
using System.Text.Json;
using System.Text.RegularExpressions;
using Grpc.Core;
using Grpc.Net.Client;

// The jobs that tests/long/real-apps/run runs. Each is written as a new user would: none calls EnsureSuccessStatusCode.
var test = LoadTest.Create(args).Target("http://127.0.0.1:8000/");
var job = test.Parameter("job", "admin");
var password = test.Parameter("password", "");
var load = Load.Iterations(test.Parameter("iterations", 20), test.Parameter("users", 4)).For(minutes: 2);

_ = job switch
{
    "admin" => test.Scenario("app", load, LogInToAdminAsync, (user, _, ct) => SaveGroupAsync(user, sendsToken: true, ct)),
    "no-csrf" => test.Scenario("app", load, LogInToAdminAsync, (user, _, ct) => SaveGroupAsync(user, sendsToken: false, ct)),
    "api" => test.Scenario("app", load, async (user, ct) =>
    {
        await LogInToApiAsync(user, ct);
        await user.Http.GetAsync($"/posts/{1 + (user.Iteration % 3)}", ct);
        await user.Http.PatchAsJsonAsync("/posts/1", new { title = "Tea" }, ct);
        await user.Http.GetAsync("/export.bin", ct);
    }),
    "expired" => test.Scenario("app", load, LogInToApiAsync, (user, _, ct) => user.Http.GetAsync("/posts/1", ct)).Pace("app", TimeSpan.FromSeconds(1)),
    "broken" => test.Scenario("app", load, async (user, ct) =>
    {
        await user.StepAsync("home", ct => user.Http.GetAsync("/tags", ct));

        // json-server answers 500 to an ID that exists.
        await user.StepAsync("broken", ct => user.Http.PostAsJsonAsync("/tags", new { id = 1 }, ct));
    }),
    "rejected" => test.Scenario("app", load, (user, ct) => user.Http.PostAsJsonAsync("/login", new { mail = "load@example.com", password }, ct)),
    "gone" => test.Scenario("app", load, async (user, ct) =>
    {
        // A check excuses no status.
        using var response = await user.Http.GetAsync("/tags/9", ct);
        user.Check("gone", response.StatusCode == HttpStatusCode.NotFound);
    }),
    "etcd" => test.Scenario("app", load, (user, ct) => CallEtcdAsync(user, user.Iteration % 2, ct)),
    "etcd-errors" => test.Scenario("app", load, (user, ct) => CallEtcdAsync(user, user.Iteration % 6, ct)),
    _ => throw new ArgumentException($"Unknown job '{job}'."),
};

await test.Threshold("app http.errors < 1%").RunAsync();

async Task<bool> LogInToAdminAsync(VirtualUser user, CancellationToken ct) => user.Check("logged in", await user.StepAsync("login", async ct =>
{
    var page = await SubmitAsync(user, "/admin/login/?next=/admin/", new() { ["username"] = "load", ["password"] = password }, sendsToken: true, ct);
    return page.Contains("Site administration", StringComparison.Ordinal);
}));

async Task<string?> LogInToApiAsync(VirtualUser user, CancellationToken ct)
{
    using var response = await user.Http.PostAsJsonAsync("/login", new { email = "load@example.com", password }, ct);
    var token = (await response.Content.ReadFromJsonAsync<JsonElement>(ct)).GetProperty("accessToken").GetString();
    user.Http.DefaultRequestHeaders.Authorization = new("Bearer", token);
    return token;
}

static Task SaveGroupAsync(VirtualUser user, bool sendsToken, CancellationToken ct) =>
    SubmitAsync(user, "/admin/auth/group/1/change/", new() { ["name"] = $"Group {user.Iteration}" }, sendsToken, ct);

static async Task<string> SubmitAsync(VirtualUser user, string address, Dictionary<string, string> fields, bool sendsToken, CancellationToken ct)
{
    var page = await user.Http.GetStringAsync(address, ct);
    if (sendsToken)
    {
        fields["csrfmiddlewaretoken"] = Regex.Match(page, "name=\"csrfmiddlewaretoken\" value=\"(\\w+)\"").Groups[1].Value;
    }

    using var form = new FormUrlEncodedContent(fields);
    using var response = await user.Http.PostAsync(address, form, ct);
    return await response.Content.ReadAsStringAsync(ct);
}

static async Task CallEtcdAsync(VirtualUser user, long call, CancellationToken ct)
{
    using var channel = GrpcChannel.ForAddress(user.Context.Target!, new() { HttpClient = user.Http });

    // These Protobuf messages are short enough to write as bytes.
    byte[] key = [0x0A, 3, .. "tea"u8], lease = [0x18, 1], futureRevision = [0x20, 0xFF, 0xFF, 0x7F];
    await (call switch
    {
        0 => Call("Put", key),
        1 => Call("Range", key),
        2 => Call("Range", []), // InvalidArgument
        3 => Call("Range", [.. key, .. futureRevision]), // OutOfRange
        _ => Call("Put", [.. key, .. lease]), // NotFound
    });

    AsyncUnaryCall<byte[]> Call(string name, byte[] message)
    {
        var bytes = Marshallers.Create<byte[]>(sent => sent, received => received);
        var method = new Method<byte[], byte[]>(MethodType.Unary, "etcdserverpb.KV", name, bytes, bytes);
        return channel.CreateCallInvoker().AsyncUnaryCall(method, null, new(cancellationToken: ct), message);
    }
}
