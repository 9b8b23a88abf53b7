using System.Collections.Concurrent;
using System.Net;
using System.Net.Http.Json;
using System.Text;
using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Orca.Hosting;
using Orca.TestKit;

namespace Orca.Tests.Runs;

/// <summary>Wherever a request carries a credential, and however its response repeats it, no output of the run has it.</summary>
public sealed class RepeatedCredentialsTests : IAsyncLifetime
{
    private const string Letters = "abcdefghkmnpqrstuvwxyzABCDEFGHKMNPQRSTUVWXYZ";

    private static readonly Dictionary<string, Action<HttpRequestMessage, VirtualUser, string>> Places = new()
    {
        ["jar"] = (_, user, secret) => user.Cookies.Set("visit", Uri.EscapeDataString(secret)),
        ["cookie"] = (request, _, secret) => request.Headers.Add("Cookie", $"lang=en; sid={Uri.EscapeDataString(secret)}"),
        ["bearer"] = (request, _, secret) => request.Headers.Authorization = new("Bearer", secret),
        ["scheme"] = (request, _, secret) => request.Headers.TryAddWithoutValidation("Authorization", $"SSWS {secret}"),
        ["basic"] = (request, _, secret) => request.Headers.Authorization = new("Basic", Base64($"ada:{secret}")),
        ["key"] = (request, _, secret) => request.Headers.Add("X-Api-Key", secret),
        ["query"] = (request, _, secret) => request.RequestUri = new($"{request.RequestUri}&api_key={Uri.EscapeDataString(secret)}"),
        ["json"] = (request, _, secret) => request.Content = JsonContent.Create(new { note = new string('x', 3000), password = secret }),
        ["text"] = (request, _, secret) => request.Content = new StringContent(JsonSerializer.Serialize(new { password = secret })),
        ["form"] = (request, _, secret) => request.Content = new FormUrlEncodedContent([new("password", secret), new("user", "ada")]),
        ["multipart"] = (request, _, secret) => request.Content = new MultipartFormDataContent
        {
            { new ByteArrayContent(new byte[100_000]), "file", "a.bin" },
            { new StringContent(secret), "password" },
        },
    };

    private static readonly Dictionary<string, Func<HttpResponse, string, Task>> Echoes = new()
    {
        ["plain"] = (response, secret) => response.WriteAsync($"Session {secret} has expired, so open it again."),
        ["url"] = (response, secret) => response.WriteAsync($"Go to /again/{WebUtility.UrlEncode(secret)}"),
        ["json"] = (response, secret) => response.WriteAsync(JsonSerializer.Serialize(new { error = $"{secret} is wrong" })),
        ["base64"] = (response, secret) => response.WriteAsync($"Rejected {Base64(secret)}"),
        ["cut-by-orca"] = (response, secret) => response.WriteAsync($"{new string('-', 2035)}{secret}"),
        ["cut-by-server"] = (response, secret) => response.WriteAsync($"Session {secret[..^4]} has expired"),
        ["header"] = (response, secret) => Task.FromResult(response.Headers["X-Error"] = secret),
        ["reason"] = (response, secret) =>
            Task.FromResult(response.HttpContext.Features.Get<IHttpResponseFeature>()!.ReasonPhrase = $"Unknown {secret}"),
        ["redirect"] = (response, secret) => RedirectAsync(response, "", secret),
        ["other-origin"] = (response, secret) =>
            RedirectAsync(response, $"http://localhost:{response.HttpContext.Connection.LocalPort}", secret),
    };

    private readonly TempFolder _folder = new();
    private readonly LogLines _log = new();
    private readonly ConcurrentQueue<string> _secrets = new();
    private WebApplication _server = null!;

    public static TheoryData<int> Runs => [.. Enumerable.Range(1, Seeds.Count(few: 2, many: 10))];

    public async ValueTask InitializeAsync()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        _server = builder.Build();
        _server.Run(async context =>
        {
            await context.Request.Body.CopyToAsync(Stream.Null, context.RequestAborted);
            var query = context.Request.Query;
            context.Response.StatusCode = int.TryParse(query["status"], out var status) ? status : 500;
            if (int.TryParse(query["n"], out var number))
            {
                await Echoes[query["echo"]!](context.Response, _secrets.ElementAt(number));
            }
        });
        await _server.StartAsync(TestContext.Current.CancellationToken);
    }

    // A plan with one iteration also has a transcript, as for --once.
    [Theory]
    [MemberData(nameof(Runs))]
    public async Task Run_FailedResponsesRepeatCredentials_NoOutputHasThem(int seed)
    {
        var (random, test) = (new Random(seed), LoadTest.Create());
        foreach (var place in Places.Keys)
        {
            var cases = Echoes.Keys.Select(echo => (Echo: echo, Number: Plant(random))).ToList();
            test.Scenario(place, Load.Iterations(seed % 2 == 1 ? 1 : 2, users: 1).For(minutes: 1), async (user, ct) =>
            {
                var last = "";
                foreach (var (echo, number) in cases.OrderBy(one => one.Echo == "plain"))
                {
                    await user.StepAsync(echo, async ValueTask (step, ct) =>
                    {
                        last = await SendAsync(user, place, echo, number, status: 500, ct);
                        user.Check($"check of {last}", false);
                        step.Fail("Rejected", last);
                    });
                }

                throw new InvalidOperationException(last);
            });
        }

        var outputs = await RunAsync(test);

        Assert.Contains("Session *** has expired, so open it again.", outputs, StringComparison.Ordinal);
        Assert.Contains("Unknown ***", outputs, StringComparison.Ordinal);
        Assert.Contains("/denied?was=***", outputs, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("iteration")]
    [InlineData("start")]
    [InlineData("stop")]
    public async Task Run_TestThrowsWithASuccessfulResponse_NoOutputHasItsCredentials(string where)
    {
        var (random, test) = (new Random(where.Length), LoadTest.Create());
        foreach (var place in Places.Keys.Where(place => place != "multipart"))
        {
            var number = Plant(random);
            async Task ThrowAsync(VirtualUser user, string now, CancellationToken ct)
            {
                if (now == where)
                {
                    throw new InvalidOperationException(await SendAsync(user, place, "plain", number, status: 200, ct));
                }
            }

            async Task<Session> StartAsync(VirtualUser user, CancellationToken ct)
            {
                await ThrowAsync(user, "start", ct);
                return new(() => ThrowAsync(user, "stop", CancellationToken.None));
            }

            var twice = Load.Iterations(2, users: 1).For(minutes: 1);
            test.Scenario(place, twice, StartAsync, (user, _, ct) => ThrowAsync(user, "iteration", ct));
        }

        Assert.Contains("Session *** has expired, so open it again", await RunAsync(test), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("log")]
    [InlineData("attachment")]
    [InlineData("stop")]
    public async Task Run_TestQuotesAResponse_NoOutputHasItsCredentials(string how)
    {
        var number = Plant(new(how.Length));
        var test = LoadTest.Create().Scenario("visit", Load.Iterations(2, users: 1).For(minutes: 1), async (user, ct) =>
        {
            Action<string> quote = how switch
            {
                "log" => text => user.Context.Logger.Log(LogLevel.Warning, default, text, null, (state, _) => state),
                "attachment" => text => user.Context.Attach("response", text),
                _ => user.Context.StopRun,
            };
            quote(await SendAsync(user, "json", "plain", number, status: 200, ct));
        });

        Assert.Contains("Session *** has expired, so open it again", await RunAsync(test), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Run_CookiesAreSettings_MessagesAndEndpointsStayWhole()
    {
        const string Message = "Open /checkout/payment again in en-US: the DarkMode of admin is accepted, 1.";
        var test = LoadTest.Create().Scenario("visit", Load.Iterations(2, users: 1).For(minutes: 1), async (user, ct) =>
        {
            using var request = new HttpRequestMessage(HttpMethod.Post, "/") { Content = JsonContent.Create(new { password = "admin" }) };
            request.Headers.Add("Cookie", "lang=en; locale=en-US; theme=DarkMode; consent=accepted; n=1; back=%2Fcheckout%2Fpayment");
            using var response = await user.Http.SendAsync(request, ct);
            throw new InvalidOperationException(Message);
        });

        Assert.Contains(Message, await RunAsync(test), StringComparison.Ordinal);
    }

    public async ValueTask DisposeAsync()
    {
        await _server.DisposeAsync();
        _folder.Dispose();
        _log.Dispose();
    }

    private static string Base64(string text) => Convert.ToBase64String(Encoding.UTF8.GetBytes(text));

    private static Task RedirectAsync(HttpResponse response, string origin, string secret)
    {
        response.Redirect($"{origin}/denied?was={Uri.EscapeDataString(secret)}");
        return Task.CompletedTask;
    }

    private int Plant(Random random)
    {
        _secrets.Enqueue($"{random.GetString(Letters, 9)}7{random.GetString("+/=&%<>?#@\"", 3)}{random.GetString(Letters, 12)}");
        return _secrets.Count - 1;
    }

    // Returns all that a test could quote. The request is disposed by then.
    private async Task<string> SendAsync(VirtualUser user, string place, string echo, int number, int status, CancellationToken ct)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, $"{_server.Urls.Single()}/?echo={echo}&n={number}&status={status}");
        Places[place](request, user, _secrets.ElementAt(number));
        using var response = await user.Http.SendAsync(request, ct);
        var header = response.Headers.TryGetValues("X-Error", out var values) ? values.Single() : "";
        return $"{await response.Content.ReadAsStringAsync(ct)} {response.ReasonPhrase} {header}";
    }

    private async Task<string> RunAsync(LoadTest test)
    {
        var result = await test
            .Target(_server.Urls.Single())
            .Results(leader => leader.Services
                .AddLogging(logging => logging.ClearProviders().AddProvider(_log).SetMinimumLevel(LogLevel.Trace))
                .PostConfigure<OrcaOptions>(options => (options.Out, options.Console) = (_folder.Path, ConsoleOutput.None)))
            .RunAsync(TestContext.Current.CancellationToken);

        var files = Directory.GetFiles(_folder.Path, "*", SearchOption.AllDirectories).Select(File.ReadAllText);
        var outputs = string.Join('\n', [.. files, .. _log.All, .. result.Problems.Select(problem => problem.ToString())]);
        var leaks = _secrets.SelectMany(secret => (string[])[secret[..8], secret[^12..^4], Base64(secret)[..12]])
            .Select(piece => outputs.IndexOf(piece, StringComparison.Ordinal)).Where(at => at >= 0);
        Assert.Empty(leaks.Select(at => outputs[Math.Max(0, at - 20)..Math.Min(outputs.Length, at + 30)]));
        return outputs;
    }

    private sealed class Session(Func<Task> stop) : IAsyncDisposable
    {
        public async ValueTask DisposeAsync() => await stop();
    }
}
