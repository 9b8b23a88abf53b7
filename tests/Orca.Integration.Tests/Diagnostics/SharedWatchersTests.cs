using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using Microsoft.Extensions.Time.Testing;
using Orca.Diagnostics.EventPipe;
using Orca.Diagnostics.Model;
using Orca.Diagnostics.Watching;
using Orca.Hosting.Connectors;
using Orca.Plans;
using Orca.Swarm;
using Orca.Swarm.Redis;
using Orca.TestKit.Servers;

namespace Orca.Tests.Diagnostics;

/// <summary>Several leaders want the watchers of one real Redis. The leaders have a fake clock, and the test plays the watchers.</summary>
/// <remarks><see cref="WatcherTests"/> has real watchers and services.</remarks>
public sealed class SharedWatchersTests : IAsyncLifetime
{
    // No process has this ID, so a leader asks the watchers for it.
    private const string Named = "2147483647";

    private static readonly TimeSpan Step = TimeSpan.FromSeconds(0.25);

    private readonly FakeTimeProvider _clock = new(TimeProvider.System.GetUtcNow());
    private readonly List<Service> _services = [];
    private readonly List<Run> _runs = [];
    private RedisServer _redis = null!;
    private RedisConnector _connector = null!;
    private WatchChannel _channel = null!;
    private WatchGoal _goal;

    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        _redis = await RedisServer.StartAsync();
        var options = new RedisOptions { ConnectTimeout = TimeSpan.FromMinutes(1), Timeout = TimeSpan.FromMinutes(1) };
        options.Endpoints.Add(_redis.Endpoint);
        _connector = new(Options.Create(options), NullLoggerFactory.Instance, TimeProvider.System);
        _channel = WatchChannel.Open(_connector, "default", _clock)!;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var run in _runs)
        {
            await run.Source.DisposeAsync();
        }

        await _connector.DisposeAsync();
        await _redis.DisposeAsync();
    }

    [Fact]
    public async Task Run_WatcherSeesNoneOfItsTraces_IsReleasedUntilTheLoadReachesIt()
    {
        var (shop, other) = (await AddAsync("shop"), await AddAsync("other"));
        var run = await StartAsync();

        run.Target = shop;
        await UntilAsync(() => run.Watched is ["shop"] && other.Session is null);
        var looks = other.Sessions.Count;
        await PassAsync(seconds: 20);
        Assert.Equal(looks, other.Sessions.Count);
        Assert.NotNull(shop.Session);

        run.Target = other;
        await UntilAsync(() => run.Watched.Length == 2);
        Assert.Contains(run.Gaps, gap => gap.EndsWith("Watcher other: It joined late, so earlier observations are missing."));
    }

    [Fact]
    public async Task Run_ServiceBeginsToCallAReleasedOne_WatchesThatToo()
    {
        var (shop, payments) = (await AddAsync("shop"), await AddAsync("payments"));
        var run = await StartAsync();
        run.Target = shop;
        await UntilAsync(() => run.Watched is ["shop"] && payments.Session is null);

        shop.Calls = payments;

        await UntilAsync(() => run.Watched is ["shop", "payments"]);
    }

    [Fact]
    public async Task Run_AnotherHasAllWatchersAndWaitsForItsDrones_EachGetsItsService()
    {
        var (shop, blog) = (await AddAsync("shop"), await AddAsync("blog"));
        var (first, second) = (await StartAsync(), await StartAsync());

        second.Target = blog;
        await UntilAsync(() => second.Watched is ["blog"]);
        first.Target = shop;

        await UntilAsync(() => first.Watched is ["shop"]);
        Assert.Equal(["blog"], second.Watched);
    }

    [Fact]
    public async Task Run_NamesTheProcessOfAWatcherThatAnotherOnlyTries_GetsItBeforeItsLoad()
    {
        await AddAsync("worker", Named);
        await StartAsync();

        var second = await StartAsync(Named);

        await UntilAsync(() => second.Watched is ["worker"]);
    }

    // The holder is a leader that can't renew its order for a while.
    [Theory]
    [InlineData("the order expires")]
    [InlineData("reads fail")]
    public async Task Run_WaitsForAWatcher_TakesItOnlyOnceItsLeaderIsGone(string trouble)
    {
        var shop = await AddAsync("shop", Named);
        var key = _channel.Names.Order(shop.Name);
        await HoldAsync(shop);
        var waiting = await StartAsync(Named);

        await _redis.CommandAsync(trouble == "reads fail" ? ["ACL", "SETUSER", "default", "-get"] : ["DEL", key]);
        await PassAsync(seconds: 5);
        await _redis.CommandAsync("ACL", "SETUSER", "default", "+get");
        await shop.StepAsync(_channel);
        Assert.Equal(["holder"], shop.Sessions);

        await _redis.CommandAsync("DEL", key);
        await UntilAsync(() => waiting.Watched is ["shop"]);
    }

    [Fact]
    public async Task Run_AnotherLeaderTakesItsWatcher_SaysSoAndContinuesAfterwards()
    {
        var shop = await AddAsync("shop", Named);
        var run = await StartAsync(Named);
        run.Target = shop;
        await PassAsync(seconds: 10);

        await HoldAsync(shop);
        await UntilAsync(() => run.Gaps.Any(gap => gap.Contains("Watcher shop: Another run took it", StringComparison.Ordinal)));
        await HoldAsync(shop, WatchPhase.Ended);
        await UntilAsync(() => shop.Session is not (null or "holder"));
        shop.Pending.Add(new Observation.Gap("One of the first batches.", null, IsLoss: false));

        await UntilAsync(() => run.Gaps.Contains("Watcher shop: One of the first batches."));
    }

    [Fact]
    public async Task Run_BatchesHaveAnImpossibleTimeAndTooManyBytes_NamesGapsInstead()
    {
        var shop = await AddAsync("shop", Named);
        var run = await StartAsync(Named);
        await UntilAsync(() => run.Watched is ["shop"]);

        shop.Pending.Add(new Observation.Gap("Far away.", 1e17, IsLoss: false));
        await UntilAsync(() => run.Gaps is [_, ..]);
        shop.Padding = (int)Budget.Total;
        shop.Pending.Add(new Observation.Gap("Too much.", null, IsLoss: false));
        await UntilAsync(() => run.Gaps is [_, _, ..]);

        Assert.Collection(
            run.Gaps,
            gap => Assert.Contains("impossible times or values", gap),
            gap => Assert.Contains("as much as one run allows", gap));
    }

    [Theory]
    [InlineData(true, "other", true)]
    [InlineData(true, "shop", false)]
    [InlineData(false, "other", false)]
    public async Task Start_CountingWouldSlowAnotherService_WarnsBeforeTheLoad(bool counts, string process, bool warns)
    {
        _goal = counts ? WatchGoal.Counts : WatchGoal.Diagnosis;
        await AddAsync("shop");
        await AddAsync("second", process);

        var run = await StartAsync();

        Assert.Equal(warns, $"{run.Source.Warnings}".Contains("other and shop. To avoid slowing", StringComparison.Ordinal));
    }

    private async Task<Service> AddAsync(string name, string? process = null)
    {
        var entry = new ListedWatcher(name, name, name, "2.4.0", WatchMessages.Format, [process ?? name], IsWatching: false);
        await _channel.Store.PutAsync(_channel.Names.Watchers, [new(name, 1L << 50, SwarmJson.Write(entry))], [], null, Ct);
        _services.Add(new(name));
        return _services[^1];
    }

    private async Task HoldAsync(Service service, WatchPhase phase = WatchPhase.Watching)
    {
        var order = new WatchOrder(WatchMessages.Format, "holder", service.Name, TimeSpan.FromMinutes(1)) { Phase = phase };
        await _channel.Mail.WriteAsync(_channel.Names.Order(service.Name), WatchMessages.Write(order), TimeSpan.FromHours(1), Ct);
        await service.StepAsync(_channel);
    }

    private async Task<Run> StartAsync(params string[] named)
    {
        var run = new Run(new(new EventPipeSource(findsListener: named is [], named, _clock), _channel) { Warnings = new StringWriter() });
        run.Model.Goal = _goal;
        _runs.Add(run);
        var starting = run.Source.StartAsync(run.Model, new RunPlan { Name = "test", Scenarios = [] }, Ct);
        await UntilAsync(() => starting.IsCompleted);
        Assert.Null(await starting);
        return run;
    }

    private Task PassAsync(int seconds)
    {
        var end = _clock.GetUtcNow().AddSeconds(seconds);
        return UntilAsync(() => _clock.GetUtcNow() >= end);
    }

    private async Task UntilAsync(Func<bool> isDone)
    {
        for (var step = 0; !isDone(); step++)
        {
            Assert.True(step < 1_000, "It didn't happen.");
            _clock.Advance(Step);
            _runs.ForEach(run => run.SendRequest());
            foreach (var service in _services)
            {
                await service.StepAsync(_channel);
            }

            // The leaders share this connection, so their calls have had their turn after these.
            for (var call = 0; call < 5; call++)
            {
                await _channel.Mail.ReadAsync("nothing", Ct);
            }
        }
    }

    private sealed class Run(WatcherSource source)
    {
        private TimeSpan _time;

        public WatcherSource Source => source;

        public TargetModel Model { get; } = new();

        /// <summary>Gets or sets the service that gets its load. Null before the load.</summary>
        public Service? Target { get; set; }

        public string[] Watched =>
            [.. Model.Read(DateTimeOffset.UnixEpoch, DateTimeOffset.MaxValue).Select(value => value.Service).Distinct()];

        public string[] Gaps => [.. Model.Complete(DateTimeOffset.UnixEpoch).Gaps];

        public void SendRequest()
        {
            if (Target is not null)
            {
                var trace = $"{Guid.NewGuid():n}";
                Target.Serve(trace);
                Model.AddRequests([new(trace, "test", "GET /", _time += Step, TimeSpan.FromMilliseconds(5), 200)]);
            }
        }
    }

    /// <summary>A service, and a watcher that follows orders as that of 2.4 does.</summary>
    private sealed class Service(string name)
    {
        private long _sent;
        private (byte[] Message, long Beat) _last;

        public string Name => name;

        public string? Session { get; private set; }

        public List<string> Sessions { get; } = [];

        public List<Observation> Pending { get; } = [];

        public Service? Calls { get; set; }

        /// <summary>Gets or sets the number of bytes that follow the next batch.</summary>
        public int Padding { get; set; }

        public void Serve(string trace)
        {
            if (Calls is not null)
            {
                Calls.Serve(trace);
                Pending.Add(new Observation.Span(trace, new(name, $"call {name}", name, SpanKind.Call, $"GET {Calls.Name}/", 1, 2)));
            }

            Pending.Add(new Observation.Span(trace, new(name, name, "", SpanKind.Server, "request", 0, 3)));
        }

        public async Task StepAsync(WatchChannel channel)
        {
            if (WatchMessages.ReadOrder(await channel.Mail.ReadAsync(channel.Names.Order(name), Ct)) is not { } order)
            {
                return;
            }

            Session = order.Session == Session && order.Phase != WatchPhase.Ended ? Session : null;
            if (Session is null && order.Phase == WatchPhase.Watching && order.Session != Sessions.LastOrDefault())
            {
                Sessions.Add(Session = order.Session);
                _sent = 0;
                Pending.Clear();
                Pending.Add(new Observation.Watched(name, name, "all", SharesProcess: false));
            }

            if (Session is not null && order.Taken >= _sent)
            {
                var now = ObservationSink.Seconds(channel.Clock.GetUtcNow() + channel.Watchers.StoreAhead);
                var level = new Observation.Level(name, Instrument.ProcessCpu, Signal.Cpu, new(now - 1, now, 1, 1));
                var batch = WatchMessages.Write(new WatchBatch(Session, ++_sent, WatchPhase.Watching, [.. Pending, level]));
                await SendAsync([.. batch, .. new byte[Padding]]);
                Pending.Clear();
                Padding = 0;
            }
            else if (Session is not null && order.Beat > _last.Beat + 1)
            {
                // The leader that had the watcher before can have removed this batch in place of its own.
                await SendAsync(_last.Message);
            }

            async Task SendAsync(byte[] message)
            {
                _last = (message, order.Beat);
                await channel.Mail.WriteAsync(channel.Names.Batch(name), message, TimeSpan.FromHours(1), Ct);
            }
        }
    }
}
