using System.Collections.Concurrent;
using System.Net;
using System.Net.Http.Json;
using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Orca.Measurement;
using Orca.Plans;
using Orca.Results.Facts;
using static Orca.Tests.Execution.Http.HttpRun;

namespace Orca.Tests.Execution.Http;

/// <summary>Each test holds for Orca's client, for its handler, and for a client of the test. The server's log is the witness.</summary>
public abstract class AnyClientTests : IAsyncLifetime
{
    private const string Errors = """{"data":null,"errors":[{"message":"Not allowed"}]}""";

    private readonly ConcurrentQueue<string> _log = new();
    private readonly SemaphoreSlim _arrived = new(0);
    private readonly SemaphoreSlim _proceed = new(0);
    private WebApplication _server = null!;
    private HttpClient? _shared;

    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync() => _server = await KestrelAsync(AnswerAsync);

    public async ValueTask DisposeAsync()
    {
        _shared?.Dispose();
        await _server.DisposeAsync();
        _arrived.Dispose();
        _proceed.Dispose();
        GC.SuppressFinalize(this);
    }

    [Fact]
    public async Task Send_RedirectsNamesAndBodies_AreEndpointsWithTheServersCounts()
    {
        var measured = await RunAsync(async (user, http) =>
        {
            await user.StepAsync("open", ct => http.GetAsync("/moved", ct));
            user.NameNextRequest("save");
            await http.PostAsJsonAsync($"/items/{user.Iteration}", new { name = "tea" }, Ct);
            http.Send(new(HttpMethod.Put, $"/items/{user.Iteration}"), Ct);
        }, iterations: 4);

        Assert.Equal(["GET /items: 4 × 200", "GET /moved: 4 × 302", "PUT /items/{id}: 4 × 200", "save: 4 × 200"], Rows(measured));
        Assert.Equal((16, 8, 4, 0), (_log.Count, measured.Steps["open"].Http!.Requests, measured.Passed, measured.OtherClients.Count));
        Assert.Equal((4 * 14, 4 * 5), (measured.Endpoints["save"].Http.BytesSent, measured.Endpoints["save"].Http.BytesReceived));
    }

    [Theory]
    [InlineData("/status/401", "401", "HTTP 401")]
    [InlineData("/status/503", "503", "HTTP 503")]
    [InlineData("/hang", "timeout", "TimeoutException")]
    [InlineData("/hang", "no-response", "TimeoutException")]
    [InlineData("/cut", "no-response", "HttpRequestException.ResponseEnded")]
    [InlineData("/graphql", "graphql", "GraphQL")]
    [InlineData("/chunked/graphql", "graphql", "GraphQL")]
    [InlineData("/br/graphql", "graphql", "GraphQL")]
    public async Task Send_SwallowedFailure_FailsStepsAndIterationUnlessExpected(string path, string outcome, string kind)
    {
        var measured = await RunAsync(async (user, http) =>
        {
            user.Expect(user.Iteration == 0 ? ["404"] : [outcome]);
            await user.StepAsync("outer", async _ => await user.StepAsync("call", async _ => await SwallowAsync(http, path)));
            user.Check("went on", true);
        }, iterations: 2);

        var row = Assert.Single(measured.Endpoints).Value;
        Assert.All([measured.Errors, measured.Steps["outer"].Errors, measured.Steps["call"].Errors],
            errors => Assert.Equal($"{kind}×1", errors.Text()));
        Assert.Equal((2, 2, 2, 1), (_log.Count, row.Http.Requests, row.Times.Count, row.Http.Failed));
    }

    [Fact]
    public async Task Send_BodyClosedDuringARead_IsATimeout()
    {
        var measured = await RunAsync(async (_, http) =>
        {
            using var response = await http.GetAsync("/chunked/stalls", HttpCompletionOption.ResponseHeadersRead, Ct);
            var reading = (await response.Content.ReadAsStreamAsync(Ct)).ReadAsync(new byte[10], Ct).AsTask();
            Assert.False(reading.IsCompleted);
        });

        Assert.Equal("TimeoutException×1", measured.Errors.Text());
    }

    [Fact]
    public async Task Send_BodiesBreakAfterTheirStepRanAgain_FailEachStep()
    {
        var measured = await RunAsync(async (user, http) =>
        {
            var first = await user.StepAsync("open", ct => http.GetStreamAsync("/chunked/cut", ct));
            var second = await user.StepAsync("open", ct => http.GetStreamAsync("/chunked/cut", ct));
            _proceed.Release(2);
            await Assert.ThrowsAnyAsync<IOException>(
                () => Task.WhenAll(first.CopyToAsync(Stream.Null, Ct), second.CopyToAsync(Stream.Null, Ct)));
        });

        Assert.Equal((0, 2), measured.Steps["open"].Outcomes);
    }

    [Fact]
    public async Task Send_LazyBodyDisposedBeforeTheErrorIsRead_IsSerializedOnce()
    {
        var (times, text) = (0, "");

        var measured = await RunAsync(async (_, http) =>
        {
            var content = JsonContent.Create(Enumerable.Range(0, 1).Select(_ => ++times));
            var request = new HttpRequestMessage(HttpMethod.Post, "/status/500") { Content = content };
            using var response = await http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, Ct);
            request.Dispose();
            text = await response.Content.ReadAsStringAsync(Ct);
        });

        Assert.Equal((1, "hello", "HTTP 500×1"), (times, text, measured.Errors.Text()));
        Assert.Contains("> [1]", measured.Requests().Errors["500"].Example, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Send_ExpectsTimeouts_FailsByABrokenBody()
    {
        var measured = await RunAsync((_, http) => SwallowAsync(http, "/cut"), new() { Expect = ["timeout"] });

        Assert.Equal(1, measured.Failed);
    }

    [Fact]
    public async Task Send_QueryToAnyPath_IsGraphQlUnlikeOtherJson()
    {
        var measured = await RunAsync(async (_, http) =>
        {
            await http.PostAsJsonAsync("/errors/api", new { id = "17" }, Ct);
            await http.PostAsJsonAsync("/errors/api", new { query = "{ orders { id } }" }, Ct);
            await http.PostAsJsonAsync("/errors/import", new { query = "tea" }, Ct);
        });

        Assert.Equal(["POST /errors/api: 2 × 200, 1 failed", "POST /errors/import: 1 × 200"], Rows(measured));
        Assert.EndsWith("Not allowed", measured.Errors["GraphQL"].Sample, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Send_ErrorWhoseBodyNobodyReads_FailsItsStep()
    {
        var measured = await RunAsync(async (user, http) =>
            await user.StepAsync("call", ct => http.GetAsync("/status/403", HttpCompletionOption.ResponseHeadersRead, ct)));

        Assert.Equal((1, 1, 0), (measured.Failed, measured.Steps["call"].Failed, measured.Steps["call"].FailedLate));
    }

    [Theory]
    [InlineData("/late")]
    [InlineData("/br/late")]
    public async Task Send_BodyAfterItsHeaders_IsTimedToItsEnd(string path)
    {
        var measured = await RunAsync((_, http) => http.GetAsync(path, Ct));

        var http = Assert.Single(measured.Endpoints).Value.Http;
        Assert.True(http.Total.Min >= 90_000_000);
        Assert.Equal(0, http.Unread);
    }

    [Fact]
    public async Task Send_NotAwaited_FailsItsStepAndIterationOnceAfterward()
    {
        var left = Task.CompletedTask;

        var measured = await RunAsync(async (user, http) =>
        {
            if (user.Iteration == 1)
            {
                _proceed.Release(2);
                await left;
            }

            // A new handler of .NET starts its first request on another thread, maybe after the step has ended.
            await http.GetAsync("/", Ct);
            await user.StepAsync("outer", async _ => await user.StepAsync("call", _ =>
            {
                left = user.Iteration == 0 ? Task.WhenAll(http.GetAsync("/held/500", Ct), http.GetAsync("/held/500", Ct)) : left;
                return ValueTask.CompletedTask;
            }));
        }, iterations: 2);

        Assert.Equal((1, 1, "HTTP 500×1", 0), (measured.Passed, measured.Failed, measured.Errors.Text(), measured.Strays));
        Assert.All(["outer", "call"], step => Assert.Equal((1, 1), measured.Steps[step].Outcomes));
    }

    [Fact]
    public async Task Send_ServerRepeatsCredentials_MasksThoseOfBodyAndPath()
    {
        var measured = await RunAsync(async (user, http) =>
        {
            using var reply = await http.PostAsJsonAsync("/echo/Zx9Qm2Lp7Vt4Rk8Wn3Yb6Hd1", new { clientSecret = "Zq8-hunter-4471" }, Ct);
            var text = await reply.Content.ReadAsStringAsync(Ct);
            using var secrets = ((Orca.Execution.Users.SimulatedUser)user).HideSecrets();
            Assert.Equal("""/echo/*** {"clientSecret":"***"}""", SecretScope.Mask.Hide(text));
        });

        Assert.Equal("HTTP 400×1", measured.Errors.Text());
    }

    [Theory]
    [InlineData("nothing", "GET /orders")]
    [InlineData("logs in first", "GET /orders")]
    [InlineData("expects", null)]
    [InlineData("logs in", null)]
    [InlineData("posts a password", null)]
    public async Task Send_RedirectedToLogin_IsUnreachedUnlessExpectedOrAnswered(string does, string? unreached)
    {
        var measured = await RunAsync(async (user, http) =>
        {
            user.Expect(does == "expects" ? 302 : 301);
            await (does == "logs in first" ? http.PostAsJsonAsync("/login", "wrong", Ct) : Task.CompletedTask);
            await http.GetAsync("/orders", Ct);
            await (does == "logs in" ? http.PostAsJsonAsync("/login", "ada", Ct) : Task.CompletedTask);
            await (does == "posts a password" ? http.PostAsync("/session", new StringContent("password=sesame"), Ct) : Task.CompletedTask);
        }, iterations: 3);

        Assert.Equal(unreached, LoginPages.FindUnreached(measured).SingleOrDefault());
    }

    [Fact]
    public async Task Send_ToAnotherNameOfLoopback_CountsForTheTarget()
    {
        var measured = await RunAsync((_, http) => http.GetAsync($"http://localhost:{_server.Address().Port}/status/500", Ct));

        Assert.Equal(["GET /status/{id}: 1 × 500, 1 failed"], Rows(measured));
        Assert.Equal((1, 1), (measured.Failed, measured.ReachedTarget));
    }

    /// <summary>Returns the client that all users share, or null for that of each user.</summary>
    protected abstract HttpClient? CreateClient(LoadTestContext context);

    private static string[] Rows(ScenarioMeasurement measured) =>
    [
        .. from row in measured.Endpoints.OrderBy(row => row.Key, StringComparer.Ordinal)
           let responses = string.Join(", ", row.Value.Http.Statuses.Select(status => $"{status.Value} × {status.Key}"))
           select $"{row.Key}: {responses}{(row.Value.Http.Failed > 0 ? $", {row.Value.Http.Failed} failed" : "")}",
    ];

    private Task<ScenarioMeasurement> RunAsync(
        Func<VirtualUser, HttpClient, Task> run, HttpSettings? settings = null, int iterations = 1) =>
        HttpRun.RunAsync(_server.Address(), (user, _) => run(user, _shared ?? user.Http), settings, iterations, setUp: context =>
        {
            _shared = CreateClient(context);
            _shared?.BaseAddress = _server.Address();
        });

    private async Task SwallowAsync(HttpClient http, string path)
    {
        using var limit = new CancellationTokenSource();
        var sending = http.PostAsync(path, new StringContent("{}"), limit.Token);
        if (path == "/hang")
        {
            await _arrived.WaitAsync(Ct);
            await limit.CancelAsync();
        }

        await Task.WhenAny(sending);
    }

    private async Task AnswerAsync(HttpContext context)
    {
        var (path, response) = (context.Request.Path.Value!, context.Response);
        var sent = await new StreamReader(context.Request.Body).ReadToEndAsync(Ct);
        _log.Enqueue(path);
        var body = Encoding.UTF8.GetBytes(path switch
        {
            _ when path.Contains("graphql", StringComparison.Ordinal) || path.StartsWith("/errors", StringComparison.Ordinal) => Errors,
            _ when path.StartsWith("/echo", StringComparison.Ordinal) => $"{path} {sent}",
            _ => "hello",
        });
        switch (path.Split('/'))
        {
            case [_, "moved" or "orders"]:
                response.Redirect(path == "/moved" ? "/items" : "/login");
                break;
            case [_, "hang"]:
                _arrived.Release();
                await Task.Delay(Timeout.Infinite, context.RequestAborted);
                break;
            case [_, "status" or "held", var status]:
                await (path.StartsWith("/held", StringComparison.Ordinal) ? _proceed.WaitAsync(Ct) : Task.CompletedTask);
                response.StatusCode = int.Parse(status, System.Globalization.CultureInfo.InvariantCulture);
                break;
            case [_, "echo", _]:
                response.StatusCode = 400;
                break;
            case [_, "br", _]:
                response.Headers.ContentEncoding = "br";
                body = Compress(body, 'b');
                break;
            default:
                response.ContentLength = path.StartsWith("/chunked", StringComparison.Ordinal) ? null
                    : body.Length * (path == "/cut" ? 2 : 1);
                break;
        }

        await response.Body.FlushAsync(Ct);
        if (path == "/chunked/cut")
        {
            await _proceed.WaitAsync(Ct);
            context.Abort();
        }

        await Task.Delay(path.Split('/')[^1] switch { "late" => 100, "stalls" => Timeout.Infinite, _ => 0 }, context.RequestAborted);
        await response.Body.WriteAsync(body, Ct);
    }

    public sealed class OfUser : AnyClientTests
    {
        protected override HttpClient? CreateClient(LoadTestContext context) => null;
    }

    public sealed class OnSharedHandler : AnyClientTests
    {
        protected override HttpClient CreateClient(LoadTestContext context) => new(context.SharedHttpHandler);
    }

    public sealed class OfTest : AnyClientTests
    {
        protected override HttpClient CreateClient(LoadTestContext context) =>
            new(new SocketsHttpHandler { AutomaticDecompression = DecompressionMethods.All });
    }
}
