using System.Net.Http.Json;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using Microsoft.Extensions.Time.Testing;
using Orca.Plans;
using Orca.TestKit;

namespace Orca.Tests.Execution.Logins;

/// <summary>Runs the engine on a driven clock, and holds it against the logs of <see cref="FakeProvider"/>.</summary>
public sealed class TokenTests : IDisposable
{
    private static readonly HttpAuth Client =
        new(AuthScheme.OAuth2) { Authority = FakeProvider.Origin, Client = "load", ClientSecretName = Setting.SecretName };

    private readonly FakeTimeProvider _clock = new CrowdedClock();
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Client_ManyUsersAndSlowProvider_ShareOneTokenThatNoTimeIncludes()
    {
        using var provider = new FakeProvider(_clock) { Delay = TimeSpan.FromSeconds(1) };

        await using var run = await RunAsync(provider, Client, Load.Rate(5).For(seconds: 300));

        Assert.Equal(Enumerable.Repeat<string?>("client", 1500), provider.Served.Select(request => request.User));
        Assert.All(provider.Asked.Zip(provider.Asked.Skip(1)), pair => Assert.InRange(pair.Second.At - pair.First.At, 30, 48.2));
        Assert.All(provider.Asked, asked => Assert.Equal("grant_type=client_credentials", asked.Form));
        Assert.Equal($"Basic {Convert.ToBase64String("load:S3cretOfTheDrone"u8)}", provider.Asked[0].Header);
        Assert.Equal((0, "GET /orders"), (run.Measured.ResponseOk.Max, Assert.Single(run.Measured.Endpoints).Key));
        Assert.InRange(run.Measured.Tokens!.Times.Count, provider.Asked.Count - 1, provider.Asked.Count);
        Assert.InRange(run.Measured.Tokens.Times.Min, 0.99e9, 1.2e9);
    }

    [Fact]
    public async Task Accounts_UsersThatStartInsideAnArrival_WaitOutsideAllTimes()
    {
        using var provider = new FakeProvider(_clock) { Delay = TimeSpan.FromSeconds(1) };
        RateStage load = new(5, 5, TimeSpan.FromSeconds(200)) { Users = 0 };

        await using var run = await RunAsync(provider, WithAccounts(20), load, iterate: async (user, ct) =>
        {
            await GetOrdersAsync(user, ct);
            await Task.Delay(TimeSpan.FromSeconds(0.5), _clock, ct);
        });

        Assert.Equal(1000, provider.Served.Count(request => request.Status == 200));
        Assert.InRange(provider.Asked.CountBy(asked => asked.User ?? "a used refresh token").Count(), 3, 20);
        Assert.All(provider.Asked.GroupBy(asked => asked.User), asked =>
            Assert.Equal(["password", .. Enumerable.Repeat("refresh_token", asked.Count() - 1)], asked.Select(one => one.Grant)));
        Assert.InRange(run.Measured.ResponseOk.Max, 0.49e9, 0.51e9);
        Assert.Null(run.Measured.Thinking);
        Assert.All(run.Measured.Steps.Values, step => Assert.Equal(0, step.Service.Max));
    }

    [Fact]
    [Trait("Duration", "Slow")]
    public async Task Accounts_TenThousandThatStartTogether_AreRenewedEvenly()
    {
        using var provider = new FakeProvider(_clock) { Lifetime = 300 };

        await using var run = await RunAsync(provider, WithAccounts(10_000), Load.Users(10_000).For(seconds: 290), pace: 280);

        // From 150 to 240 s, that is 111 in a second.
        var renewals = provider.Asked.Where(asked => asked.Grant == "refresh_token").ToList();
        Assert.Equal((10_000, 10_000), (renewals.Count, renewals.DistinctBy(asked => asked.User).Count()));
        Assert.InRange(renewals.CountBy(asked => (int)asked.At).Max(second => second.Value), 111, 160);
        Assert.Equal((20_000, 20_000), (provider.Served.Count, provider.Served.Count(request => request.Status == 200)));
    }

    [Fact]
    public async Task Accounts_WrongPassword_IsTriedOnceAndOnlyItsUserFails()
    {
        using var provider = new FakeProvider(_clock);
        _folder.Write("users.csv", "user,password\nann,wrong\nbob,right\n");

        await using var run = await RunAsync(provider, Client with { Accounts = "users.csv" }, Load.Users(2).For(seconds: 100));

        Assert.Single(provider.Asked, asked => asked.User == "ann");
        Assert.Equal(["bob"], provider.Served.Select(request => request.User).Distinct());
        Assert.Contains("refused the account 'ann': invalid_grant", Assert.Single(run.Measured.Starting!.Errors).Value.Sample);
        Assert.Equal(0, run.Measured.Tokens!.Lapsed);
    }

    [Theory]
    [InlineData(400, "invalid_grant")]
    [InlineData(503, "temporarily_unavailable")]
    public async Task Refresh_ThatFails_IsFollowedByThePasswordInTime(int status, string error)
    {
        using var provider = new FakeProvider(_clock)
        {
            Trouble = asked => asked.Grant == "refresh_token" ? FakeProvider.Json(status, new { error }) : null,
        };

        await using var run = await RunAsync(provider, Client with { User = "ann", Password = "right" }, Load.Users(3).For(seconds: 80));

        Assert.Equal(["password", "refresh_token", "password"], provider.Asked.Take(3).Select(asked => asked.Grant));
        Assert.Equal(["ann"], provider.Served.Select(request => request.User).Distinct());
        Assert.Equal(0, run.Measured.Tokens!.Lapsed);
    }

    [Fact]
    public async Task Accounts_OfUsersThatHaveLeft_AreNotRenewed()
    {
        using var provider = new FakeProvider(_clock);

        await using var run = await RunAsync(provider, WithAccounts(5), [Load.Users(5).For(seconds: 10), Load.Users(1).For(seconds: 200)]);

        Assert.Equal(["user0"], provider.Asked.Where(asked => asked.At > 10).Select(asked => asked.User).Distinct());
    }

    [Theory]
    [InlineData(0)]
    [InlineData(100)]
    public async Task SetUp_RefusedClient_IsAProblemAfterOneRequest(int accounts)
    {
        using var provider = new FakeProvider(_clock)
        {
            Trouble = _ => FakeProvider.Json(401, new { error = "invalid_client", error_description = $"{Setting.Secret} is wrong." }),
        };
        await using var run = Create(provider, accounts == 0 ? Client : WithAccounts(accounts), [Load.Users(100).For(seconds: 1)]);

        var problem = await run.Engine.SetUpAsync(run.Share, TestContext.Current.CancellationToken);

        Assert.Equal("The identity provider refused the client 'load': invalid_client (*** is wrong).", problem?.What);
        Assert.Single(provider.Asked);
    }

    [Fact]
    public async Task SetUp_SlowProvider_IsAProblemAtTheTimeout()
    {
        using var provider = new FakeProvider(_clock) { Delay = TimeSpan.FromHours(1) };
        await using var run = Create(provider, Client, [Load.Users(1).For(seconds: 1)]);

        Assert.Equal("POST https://shop.test/token didn't finish within 30s.", (await SetUpAsync(run, seconds: 31))?.What);
    }

    [Theory]
    [InlineData(0, 8, 12)]
    [InlineData(100, 3, 4)]
    public async Task Provider_ThatFailsLater_LeavesTheOldTokenAndGetsFewRequests(int retryAfter, int least, int most)
    {
        using var provider = new FakeProvider(_clock)
        {
            Trouble = asked => asked.At is > 1 and < 200
                ? new(System.Net.HttpStatusCode.ServiceUnavailable) { Headers = { RetryAfter = new(TimeSpan.FromSeconds(retryAfter)) } }
                : null,
        };

        await using var run = await RunAsync(provider, Client, Load.Rate(2).For(seconds: 300));

        var refused = provider.Served.Where(request => request.Status == 401).ToList();
        Assert.Equal((120, 200), (provider.Served.FindIndex(request => request.Status == 401), provider.Served[^1].Status));
        Assert.InRange(provider.Asked.Count(asked => asked.At < 200), least, most);
        Assert.Equal((refused.Count, "https://shop.test/token returned 503."), (run.Measured.Tokens!.Lapsed, run.Measured.Tokens.Lapse));
    }

    [Fact]
    public async Task Requests_ToOtherOriginsOrWithTheirOwnHeader_GetNoToken()
    {
        using var provider = new FakeProvider(_clock);

        await using var run = await RunAsync(provider, Client, Load.Iterations(1, users: 1).For(seconds: 1), iterate: async (user, ct) =>
        {
            using var client = new HttpClient(user.HttpHandler);
            await client.GetAsync($"{FakeProvider.Origin}typed", ct);
            await user.Http.GetAsync("/first?https://shop.test/same?http://shop.test/plain?https://shop.test/back", ct);
            await user.Http.GetAsync("https://other.test/", ct);
            foreach (var header in (string[])["Bearer own", ""])
            {
                using var request = new HttpRequestMessage(HttpMethod.Get, "/own");
                request.Headers.TryAddWithoutValidation("Authorization", header);
                await user.Http.SendAsync(request, ct);
            }
        });

        Assert.Equal(["client", "client", "client", null, null, null, "Bearer own", null], provider.Served.Select(request => request.User));
    }

    [Theory]
    [InlineData(true, 1)]
    [InlineData(false, 3)]
    public async Task Function_OfTheDroneOrOfEachUser_IsRenewedAndNotMeasured(bool isOfDrone, int tokens)
    {
        using var provider = new FakeProvider(_clock) { Delay = TimeSpan.FromSeconds(1) };
        var test = new FakeLoadTest
        {
            SetUp = (context, _) =>
            {
                context.UseHttpTransport(provider);
                if (isOfDrone)
                {
                    context.UseToken(GetTokenAsync);
                }

                return default;
            },
            StartUser = (user, ct) => isOfDrone ? default : user.UseTokenAsync(GetTokenAsync, ct),
            Run = GetOrdersAsync,
        };
        await using var run = new DrivenEngine(test, CreateSetting(auth: null, pace: 1), Load.Users(3).For(seconds: 200));

        await PlayAsync(run);

        Assert.Equal(tokens, provider.Served.DistinctBy(request => request.User).Count());
        Assert.All(provider.Served, request => Assert.Equal(200, request.Status));
        Assert.InRange(provider.Asked.Count, 4 * tokens, 7 * tokens);
        Assert.Equal(["(http)", "(start user)"], run.Measured.Steps.Keys.Order(StringComparer.Ordinal));
        Assert.Equal((0, "GET /orders"), (run.Measured.Steps["(start user)"].Service.Max, Assert.Single(run.Measured.Endpoints).Key));

        static ValueTask<(string, TimeSpan?)> GetTokenAsync(VirtualUser login, CancellationToken ct) => login.StepAsync("login", async _ =>
        {
            using var form = new StringContent($"username=user{login.Id}");
            using var response = await login.Http.PostAsync("/token", form, ct);
            var json = await response.Content.ReadFromJsonAsync<JsonElement>(ct);
            return (json.GetProperty("access_token").GetString()!, (TimeSpan?)TimeSpan.FromSeconds(60));
        });
    }

    [Fact]
    public async Task UseAccount_InAnIteration_SwitchesToThatAccountsToken()
    {
        using var provider = new FakeProvider(_clock) { Delay = TimeSpan.FromSeconds(1) };

        await using var run = await RunAsync(provider, Client, Load.Iterations(4, users: 1).For(seconds: 20), iterate: (user, ct) =>
        {
            user.UseAccount($"user{user.Iteration % 2}", "right");
            return user.StepAsync("orders", ct => GetOrdersAsync(user, ct));
        });

        Assert.Equal(["user0", "user1", "user0", "user1"], provider.Served.Select(request => request.User));
        Assert.Equal((3, 0, 0), (provider.Asked.Count, run.Measured.ResponseOk.Max, run.Measured.Steps["orders"].Service.Max));
    }

    [Fact]
    public async Task UseAccount_ANewOneInEachIteration_ForgetsThoseWhoseTokensHaveExpired()
    {
        using var provider = new FakeProvider(_clock) { Lifetime = 5 };
        List<WeakReference> passwords = [];

        await using var run = await RunAsync(provider, Client, Load.Rate(10).For(seconds: 100), iterate: (user, ct) =>
        {
            var password = $"right{passwords.Count}";
            passwords.Add(new(password));
            user.UseAccount($"user{passwords.Count}", password);
            return GetOrdersAsync(user, ct);
        });

        GC.Collect();
        Assert.Equal(1000, provider.Served.Count(request => request.Status == 200));
        Assert.InRange(passwords.Count(password => password.IsAlive), 0, 400);
    }

    [Fact]
    public async Task UseAccount_AWrongPasswordAmongManyAccounts_IsStillSentOnlyOnce()
    {
        using var provider = new FakeProvider(_clock) { Lifetime = 5 };
        var iteration = 0;

        await using var run = await RunAsync(provider, Client, Load.Rate(10).For(seconds: 100), iterate: (user, ct) =>
        {
            var isWrong = iteration++ % 450 == 0;
            user.UseAccount(isWrong ? "ann" : $"user{iteration}", isWrong ? "wrong" : "right");
            return GetOrdersAsync(user, ct);
        });

        Assert.Single(provider.Asked, asked => asked.User == "ann");
    }

    // With brute-force detection, Keycloak refuses a login while another of the same account is under way.
    [Fact]
    public async Task SetUp_DronesThatShareAnAccount_LogInOneAfterTheOther()
    {
        using var provider = new FakeProvider(_clock) { Delay = TimeSpan.FromSeconds(0.3) };
        var setting = CreateSetting(Client with { User = "ann", Password = "right" }, pace: 1) with { Drones = 3 };
        var load = Load.Users(3).For(seconds: 1);
        await using var first = new DrivenEngine(CreateTest(provider), setting, load);
        await using var second = new DrivenEngine(CreateTest(provider), setting with { Rank = 1 }, load);
        await using var third = new DrivenEngine(CreateTest(provider), setting with { Rank = 2 }, load);

        var problems = await Task.WhenAll(SetUpAsync(first, seconds: 0), SetUpAsync(second, seconds: 0), SetUpAsync(third, seconds: 5));

        Assert.All(problems, Assert.Null);
        Assert.Equal(3, provider.Asked.Count);
        Assert.All(provider.Asked.Zip(provider.Asked.Skip(1)), pair => Assert.InRange(pair.Second.At - pair.First.At, 0.3, 1));
    }

    [Theory]
    [InlineData(null, "/mtls/token")]
    [InlineData(Setting.SecretName, "/token")]
    public async Task SetUp_ProviderWithAnEndpointForCertificates_UsesItForAClientWithoutASecret(string? secret, string path)
    {
        using var provider = new FakeProvider(_clock);
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var certificate = new CertificateRequest("CN=load", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(_clock.Start, _clock.Start.AddYears(100));
        _folder.Write("client.pem", $"{certificate.ExportCertificatePem()}\n{key.ExportPkcs8PrivateKeyPem()}");
        var http = new HttpSettings { Auth = Client with { ClientSecretName = secret }, Certificate = "client.pem" };
        var setting = CreateSetting(auth: null, pace: 1) with { Http = http };
        await using var run = new DrivenEngine(CreateTest(provider), setting, Load.Users(1).For(seconds: 1));

        Assert.Null(await SetUpAsync(run, seconds: 5));

        Assert.Equal(path, Assert.Single(provider.Asked).Path);
    }

    [Fact]
    public async Task SetUp_ProviderWithoutThePasswordGrant_PointsToItsLoginForm()
    {
        using var provider = new FakeProvider(_clock) { Trouble = _ => FakeProvider.Json(400, new { error = "unsupported_grant_type" }) };
        await using var run = Create(provider, WithAccounts(3), [Load.Users(3).For(seconds: 1)]);

        var problem = await SetUpAsync(run, seconds: 5);

        Assert.Contains("fill in its login form", problem?.Advice);
        Assert.Single(provider.Asked);
    }

    private static async ValueTask GetOrdersAsync(VirtualUser user, CancellationToken ct) =>
        (await user.Http.GetAsync("/orders", ct)).Dispose();

    private HttpAuth WithAccounts(int count)
    {
        _folder.Write("users.csv", string.Concat(Enumerable.Range(0, count).Select(i => $"user{i},right\n").Prepend("user,password\n")));
        return Client with { Accounts = "users.csv" };
    }

    private Setting CreateSetting(HttpAuth? auth, int pace) => new()
    {
        Clock = _clock,
        HasOneThread = true,
        DataFolder = _folder.Path,
        Target = new(FakeProvider.Origin),
        Http = new() { Auth = auth },
        Pace = TimeSpan.FromSeconds(pace),
    };

    private DrivenEngine Create(
        FakeProvider provider, HttpAuth auth, LoadStage[] load, int pace = 1,
        Func<VirtualUser, CancellationToken, ValueTask>? iterate = null) =>
        new(CreateTest(provider, iterate), CreateSetting(auth, pace), load);

    private static FakeLoadTest CreateTest(FakeProvider provider, Func<VirtualUser, CancellationToken, ValueTask>? iterate = null) => new()
    {
        SetUp = (context, _) =>
        {
            context.UseHttpTransport(provider);
            return default;
        },
        Run = iterate ?? GetOrdersAsync,
    };

    private Task<DrivenEngine> RunAsync(
        FakeProvider provider, HttpAuth auth, LoadStage load, int pace = 1,
        Func<VirtualUser, CancellationToken, ValueTask>? iterate = null) =>
        PlayAsync(Create(provider, auth, [load], pace, iterate));

    private Task<DrivenEngine> RunAsync(FakeProvider provider, HttpAuth auth, LoadStage[] load) => PlayAsync(Create(provider, auth, load));

    private async Task<DrivenEngine> PlayAsync(DrivenEngine run)
    {
        Assert.Null(await SetUpAsync(run, seconds: 5));
        run.Engine.ExtendLease(long.MaxValue);
        DrivenEngine.OffContext(() => run.Engine.Start(run.Share, _clock.GetTimestamp()));
        run.Advance(run.Plan.Duration.TotalSeconds + 2, stepMs: 100);
        return run;
    }

    private static Task<Problem?> SetUpAsync(DrivenEngine run, int seconds)
    {
        Task<Problem?>? setUp = null;
        DrivenEngine.OffContext(() => setUp = run.Engine.SetUpAsync(run.Share, TestContext.Current.CancellationToken));
        for (var left = seconds; left > 0 && !setUp!.IsCompleted; left--)
        {
            run.Advance(1, stepMs: 100);
        }

        return setUp!;
    }

    /// <summary>Keeps timers of over 10 s in a queue, because the fake clock searches all its timers at each step.</summary>
    private sealed class CrowdedClock : FakeTimeProvider
    {
        private readonly PriorityQueue<LongTimer, DateTimeOffset> _timers = new();

        // The fake clock forgets a timer that is collected.
        public CrowdedClock() => Ticker = base.CreateTimer(_ => FireDue(), null, TimeSpan.Zero, TimeSpan.FromSeconds(0.1));

        public ITimer Ticker { get; }

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            if (dueTime <= TimeSpan.FromSeconds(10))
            {
                return base.CreateTimer(callback, state, dueTime, period);
            }

            var timer = new LongTimer { Fire = () => callback(state) };
            _timers.Enqueue(timer, GetUtcNow() + dueTime);
            return timer;
        }

        private void FireDue()
        {
            while (_timers.TryPeek(out _, out var due) && due <= GetUtcNow())
            {
                _timers.Dequeue().Fire?.Invoke();
            }
        }
    }

    private sealed class LongTimer : ITimer
    {
        public Action? Fire { get; set; }

        public bool Change(TimeSpan dueTime, TimeSpan period) => throw new NotSupportedException();

        public void Dispose() => Fire = null;

        public ValueTask DisposeAsync()
        {
            Dispose();
            return default;
        }
    }
}
