using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net.Http.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Orca.Measurement;
using Orca.Plans;
using Orca.Results.Facts;
using static Orca.Tests.Execution.Http.HttpRun;

namespace Orca.Tests.Execution.Http;

/// <summary>The server answers with the status at the end of the path, and its log is the witness.</summary>
public sealed class OtherClientTests : IAsyncLifetime
{
    private readonly ConcurrentQueue<string> _log = new();
    private readonly HttpClient _other = new();
    private WebApplication _server = null!;

    private Uri Target => _server.Address();

    public async ValueTask InitializeAsync()
    {
        _server = await KestrelAsync(async context =>
        {
            var body = await new StreamReader(context.Request.Body).ReadToEndAsync(context.RequestAborted);
            _log.Enqueue($"{context.Request.Path} {body} {string.Join('|', context.Request.Headers)}");
            context.Response.Headers.Location = "/s200";
            context.Response.StatusCode = int.TryParse(context.Request.Path.Value![^3..], out var status) ? status : 200;
            await Task.Delay(context.Request.Query.ContainsKey("hang") ? Timeout.Infinite : 0, context.RequestAborted);
        });
        _other.BaseAddress = Target;
    }

    public async ValueTask DisposeAsync()
    {
        _other.Dispose();
        await _server.DisposeAsync();
    }

    [Fact]
    public async Task Send_ClientWrapsAFailedHandshakeInAStep_IsExplainedByTheRequest()
    {
        var secure = new UriBuilder(Target) { Scheme = "https" }.Uri;
        var measured = await RunAsync(secure, async (user, _) => await user.StepAsync("call", async _ =>
        {
            await SwallowAsync(secure);
            throw new InvalidOperationException("The channel is faulted.");
        }));

        var cause = FailureCause.Find(measured.Errors, measured.Steps.Values, failed: 1, isDown: true, measured);

        Assert.Equal(("HttpRequestException.SecureConnectionError", "share-handler"), (cause.Kind, cause.Advice.Code));
    }

    [Fact]
    public async Task Send_CanceledAndAnsweredBeforeTheTestThrows_IsExplainedByTheException()
    {
        var measured = await RunAsync(Target, async (user, _) => await user.StepAsync("call", async _ =>
        {
            user.Expect("timeout");
            await SwallowAsync(new(Target, "/poll?hang"));
            await SwallowAsync(new(Target, "/poll"));
            throw new InvalidOperationException("The cart is empty.");
        }));

        var cause = FailureCause.Find(measured.Errors, measured.Steps.Values, failed: 1, isDown: true, measured);

        Assert.Contains("InvalidOperationException: The cart is empty", cause.What);
    }

    [Fact]
    public async Task Send_CanceledBesideAnAnswerOfItsEndpoint_FailsItsIteration()
    {
        var measured = await RunAsync(Target, async (_, _) =>
        {
            await SwallowAsync(new(Target, "/poll"));
            await SwallowAsync(new(Target, "/poll?hang"));
        });

        Assert.Equal("TimeoutException×1", measured.Errors.Text());
        Assert.Matches(@"within (\d+ ms|[1-9][\d.]* s)", measured.Endpoints["GET /poll"].Http.Errors["TimeoutException"].Sample);
    }

    [Fact]
    public async Task Send_AfterAFailedRequestWithAKey_LeavesThatKeyMasked()
    {
        var measured = await RunAsync(Target, async (user, ct) =>
        {
            user.Http.DefaultRequestHeaders.Add("X-Api-Key", "s3cr3t-4711-key");
            await user.Http.GetAsync("/s503", ct);
            await Task.WhenAll(Enumerable.Range(0, 20).Select(_ => _other.GetAsync("/s200", ct)));
            await user.StepAsync("quote", (step, _) =>
            {
                using var secrets = ((Orca.Execution.Users.SimulatedUser)user).HideSecrets();
                Assert.Equal("got ***", SecretScope.Mask.Hide("got s3cr3t-4711-key"));
                return ValueTask.CompletedTask;
            });
        });

        Assert.Equal("HTTP 503×1", measured.Errors.Text());
    }

    [Fact]
    public async Task Send_FromWorkThatTheStartBegan_IsAStray()
    {
        var (go, heartbeat) = (new TaskCompletionSource(), Task.CompletedTask);

        var measured = await RunAsync(
            Target,
            (_, _) => go.TrySetResult() ? heartbeat : Task.CompletedTask,
            start: (_, _) => Task.FromResult(heartbeat = BeatAsync()));

        Assert.Equal((1, 1, 1), (measured.Passed, measured.Strays, measured.Endpoints["GET /s500"].Http.Failed));

        async Task BeatAsync()
        {
            await go.Task;
            await _other.GetAsync("/s500", TestContext.Current.CancellationToken);
        }
    }

    [Theory]
    [InlineData(true, 0)]
    [InlineData(false, 1)]
    public async Task Send_ErrorOfAnotherHost_FailsOnlyWithoutATarget(bool hasTarget, int failed)
    {
        var measured = await RunAsync(hasTarget ? new("http://127.0.0.1:1/") : null!, (_, ct) => _other.GetAsync("/s500", ct));

        Assert.Equal([$"GET {Target.Authority}/s500: 1 × 500, 1 failed"], Rows(hasTarget ? measured.OtherClients : measured.Endpoints));
        Assert.Equal(Target.Authority, measured.OtherHost);
        Assert.Equal((failed, failed), (measured.Failed, measured.Requests.Sum(http => http.Requests)));
    }

    [Fact]
    public async Task Send_FromWorkThatAnEarlierIterationStarted_IsAStray()
    {
        var (go, background) = (new TaskCompletionSource(), Task.CompletedTask);

        var measured = await RunAsync(Target, async (user, ct) =>
        {
            await _other.GetAsync("/s200", ct);
            background = user.Iteration == 0 ? FlushAsync() : background;
            await (user.Iteration == 1 && go.TrySetResult() ? background : Task.CompletedTask);
        }, iterations: 2);

        Assert.Equal(["GET /s200: 2 × 200", "POST /s500: 1 × 500, 1 failed"], Rows(measured.Endpoints));
        Assert.Equal((2, 1), (measured.Passed, measured.Strays));

        async Task FlushAsync()
        {
            await go.Task;
            await _other.PostAsync("/s500", null, TestContext.Current.CancellationToken);
        }
    }

    [Fact]
    public async Task Send_ByTheHostASetupAndAnotherRun_IsInNoOtherRows()
    {
        var arrived = new SemaphoreSlim(0);
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Task<ScenarioMeasurement>[] runs = [StartAsync("/tea"), StartAsync("/cake")];

        await arrived.WaitAsync(TestContext.Current.CancellationToken);
        await arrived.WaitAsync(TestContext.Current.CancellationToken);
        await _other.GetAsync("/host/s500", TestContext.Current.CancellationToken);
        done.SetResult();

        Assert.Equal([["GET /tea: 1 × 200"], ["GET /cake: 1 × 200"]], (await Task.WhenAll(runs)).Select(run => Rows(run.Endpoints)));
        Assert.Equal(5, _log.Count);
        arrived.Dispose();

        Task<ScenarioMeasurement> StartAsync(string path) => RunAsync(
            Target,
            async (_, ct) =>
            {
                arrived.Release();
                await done.Task;
                await _other.GetAsync(path, ct);
            },
            setUp: _ => _other.Send(new(HttpMethod.Get, "/setup/s500")));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Send_WatchedOrIgnored_SendsTheSameBytes(bool isInActivity)
    {
        var watched = await PassAsync(Target, SendAsync);
        var ignored = await PassAsync(Target, SendAsync, new() { OtherClients = OtherClientMode.Ignore });

        Assert.Equal((1, 0), (watched.Endpoints.Count, ignored.Endpoints.Count));
        Assert.Single(_log.Select(line => line.Split("traceparent")[0]).Distinct());
        Assert.All(_log, line => Assert.Equal(isInActivity, line.Contains("traceparent", StringComparison.Ordinal)));

        async Task SendAsync(VirtualUser user, CancellationToken ct)
        {
            Activity.Current = null;
            using var activity = isInActivity ? new Activity("call").Start() : null;
            using var content = JsonContent.Create("tea");
            using var response = await _other.PostAsync("/s200", content, ct);
            Assert.Same(content, response.RequestMessage!.Content);
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Send_ThroughTheSharedHandler_CountsOnceAsTheCallersRequest(bool hasTransport)
    {
        HttpClient? shared = null;

        var measured = await RunAsync(
            Target,
            async (user, ct) =>
            {
                user.Cookies.Set("user", $"{user.Id}");
                await user.StepAsync("call", async ct => await shared!.GetAsync($"/user/{user.Id}", ct));
                shared!.Send(new(HttpMethod.Get, $"/user/{user.Id}"), ct);
            },
            iterations: 6,
            users: 3,
            setUp: context =>
            {
                if (hasTransport)
                {
                    context.UseHttpTransport(new SocketsHttpHandler());
                }

                new HttpClient(context.SharedHttpHandler).Dispose();
                shared = new(context.SharedHttpHandler) { BaseAddress = Target };
                shared.Send(new(HttpMethod.Get, "/setup"));
            });

        Assert.Empty(measured.OtherClients);
        Assert.Equal((13, 12, 6), (_log.Count, measured.Requests.Sum(http => http.Requests), measured.Steps["call"].Http!.Requests));
        Assert.All(_log.Skip(1), line => Assert.Contains($"user={line[6]}", line));
    }

    [Fact]
    public async Task Send_ForAToken_CountsNowhere()
    {
        var measured = await PassAsync(Target, async (user, ct) =>
            await user.UseTokenAsync(async (_, ct) => ($"{(await _other.GetAsync("/s500", ct)).StatusCode}", TimeSpan.FromHours(1)), ct));

        Assert.Single(_log);
        Assert.Empty(measured.Endpoints);
    }

    [Fact]
    public async Task Send_ManyPathsOfAnotherHost_StaysWithinTheLimitOfEndpoints()
    {
        var measured = await RunAsync(
            new("http://127.0.0.1:1/"), (user, ct) => _other.GetAsync($"/x{user.Id}y{user.Iteration}z", ct), iterations: 10_000, users: 8);

        Assert.Equal(EndpointTable.Cap + 1, measured.OtherClients.Count);
        Assert.Equal((10_000, 10_000), (_log.Count, measured.OtherClients.Values.Sum(row => row.Http.Requests)));
    }

    private static string[] Rows(Dictionary<string, EndpointMeasurement> rows) =>
    [
        .. from row in rows
           orderby row.Key
           let responses = string.Join(", ", row.Value.Http.Statuses.Select(status => $"{status.Value} × {status.Key}"))
           select $"{row.Key}: {responses}{(row.Value.Http.Failed > 0 ? $", {row.Value.Http.Failed} failed" : "")}",
    ];

    private async Task SwallowAsync(Uri address)
    {
        using var limit = new CancellationTokenSource(address.Query == "?hang" ? 50 : Timeout.Infinite);
        await Task.WhenAny(_other.GetAsync(address, limit.Token));
    }
}
