using Orca.Swarm;
using Orca.Swarm.Redis;
using Orca.TestKit;
using Orca.TestKit.Servers;

namespace Orca.Tests.Swarm.Redis;

/// <summary>One connection over a server that freezes, goes away, comes back, and forgets.</summary>
public sealed class RedisConnectionTests : IAsyncDisposable
{
    private static readonly SwarmNames Names = Named();

    private readonly RedisMembers _members = new();

    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Call_ServerFrozen_FailsWithItsTimeAndWorksOnceItGoesOn()
    {
        await using var server = await RedisServer.StartAsync();
        var store = Impatient(server);
        await UntilAsync(() => AnswersAsync(store));

        server.Freeze();
        var failures = await Task.WhenAll(EveryCallOf(store));
        await _members.Log.NextAsync("1202 The connection to Redis at 127.0.0.1", Ct);
        Assert.False(await AnswersAsync(store));
        Assert.False(_members.Connections[0].IsConnected);
        server.Thaw();
        await UntilAsync(() => AnswersAsync(store));
        await _members.Log.NextAsync("1203 Connected to Redis", Ct);

        Assert.All(failures, failure => Assert.Matches("^Redis at 127.0.0.1:[0-9]+ did not .*: no response within 2 s", failure!.ToString()));
        Assert.True(_members.Connections[0].IsConnected);
    }

    [Fact]
    public async Task Dispose_ServerFrozen_Ends()
    {
        await using var server = await RedisServer.StartAsync();
        var store = Impatient(server);
        await UntilAsync(() => AnswersAsync(store));

        server.Freeze();

        await _members.DisposeAsync();
        Assert.Contains("is closed", (await FailureAsync(store))!.ToString());
    }

    [Fact]
    public async Task Call_ServerKilledAndStartedAgain_FailsAtOnceAndWorksAgain()
    {
        await using var server = await RedisServer.StartAsync();
        var store = Impatient(server);
        await UntilAsync(() => PutAsync(store, "a", 1));

        await server.KillAsync();
        await UntilAsync(async () => !await AnswersAsync(store));
        await _members.Log.NextAsync("1202 The connection to Redis at", Ct);
        Assert.All(await Task.WhenAll(EveryCallOf(store)), Assert.NotNull);
        await server.RestartAsync();
        await UntilAsync(() => AnswersAsync(store));
        await _members.Log.NextAsync("1203 Connected to Redis at", Ct);

        await UntilAsync(async () => await ReadAsync(store, "a") == 0);
        await UntilAsync(() => PutAsync(store, "a", 2));
    }

    [Fact]
    public async Task Call_EndsAfterTheConnectionChanged_LeavesTheNewerState()
    {
        await using var server = await RedisServer.StartAsync();
        var store = Impatient(server);
        await UntilAsync(() => AnswersAsync(store));
        var (connection, oldAnswer, oldFailure) = (_members.Connections[0], new TaskCompletionSource<string>(), new TaskCompletionSource<string>());
        var answered = connection.CallAsync("answer", _ => oldAnswer.Task, Ct);

        await server.KillAsync();
        await UntilAsync(async () => !await AnswersAsync(store));
        var failed = connection.CallAsync("answer", _ => oldFailure.Task, Ct);
        oldAnswer.SetResult("late");
        await answered;
        Assert.False(connection.IsConnected);

        await server.RestartAsync();
        await UntilAsync(() => AnswersAsync(store));
        oldFailure.SetException(new TimeoutException());
        await failed;
        Assert.True(connection.IsConnected);
    }

    [Fact]
    public async Task Subscribe_ServerKilledAndStartedAgain_IsHeardAgain()
    {
        await using var server = await RedisServer.StartAsync();
        var (listener, heard) = (Impatient(server), new AsyncSignal(TimeProvider.System));
        await using var subscription = await listener.ListenAsync("before", heard, Ct);

        await server.KillAsync();
        await UntilAsync(async () => !await AnswersAsync(listener));
        await _members.Log.NextAsync("1202 The connection to Redis at", Ct);
        await using var meanwhile = await listener.ListenAsync("meanwhile", heard, Ct);
        await server.RestartAsync();
        await UntilAsync(() => AnswersAsync(listener));
        await _members.Log.NextAsync("1203 Connected to Redis at", Ct);

        using var eye = await RedisEye.OpenAsync(server.Endpoint);
        foreach (var channel in (string[])["before", "meanwhile"])
        {
            await UntilAsync(async () => await eye.ListenersAsync(channel) == 1);
            Assert.Equal(1, await eye.Database.PublishAsync(new(channel, StackExchange.Redis.RedisChannel.PatternMode.Literal), channel));
            await heard.ExpectAsync();
        }
    }

    [Fact]
    public async Task Connect_ServerIsStartedLater_SaysWhyMeanwhile()
    {
        await using var server = await RedisServer.StartAsync();
        await server.KillAsync();
        var store = Impatient(server);

        var failure = (await FailureAsync(store))!;
        await server.RestartAsync();
        await _members.Log.NextAsync("Connected to Redis at", Ct);

        Assert.Equal($"Redis at {server.Endpoint} cannot be reached: no connection; does a server listen there, without TLS?", failure.What);
        Assert.Equal("Start it, or correct Orca:Redis.", failure.Advice);
        await UntilAsync(() => AnswersAsync(store));
    }

    [Fact]
    public async Task Dispose_AfterAllThat_LeavesNoConnection()
    {
        await using var server = await RedisServer.StartAsync();
        var store = Impatient(server);
        await using var subscription = await store.ListenAsync("c", new AsyncSignal(TimeProvider.System), Ct);
        using var eye = await RedisEye.OpenAsync(server.Endpoint);
        Assert.Contains("orca-tests", await eye.ClientsAsync());
        server.Freeze();
        await UntilAsync(async () => !await AnswersAsync(store));
        await _members.Log.NextAsync("1202 The connection to Redis at", Ct);
        server.Thaw();
        await UntilAsync(() => AnswersAsync(store));
        await _members.Log.NextAsync("1203 Connected to Redis at", Ct);

        await _members.DisposeAsync();

        await UntilAsync(async () => (await eye.ClientsAsync()).Length == 0);
        Assert.Equal(0, await eye.ListenersAsync("c"));
    }

    [Fact]
    public async Task Call_ScriptsFlushedMeanwhile_GoesOn()
    {
        await using var server = await RedisServer.StartAsync();
        var store = Patient(server);
        for (var version = 1; version <= 3; version++)
        {
            Assert.Null(await ProblemOf(store.PutAsync(Names.Drones, [new("a", version, "value"u8.ToArray())], [], null, Ct)));
            Assert.Equal("+OK", await server.CommandAsync("SCRIPT", "FLUSH"));
        }
    }

    [Fact]
    public async Task Call_AKeyOfAnotherType_ReplacesIt()
    {
        await using var server = await RedisServer.StartAsync();
        var store = Patient(server);
        await server.CommandAsync("SET", Names.Drones, "what is this");

        Assert.True(await PutAsync(store, "a", 1));
        Assert.Equal(1, await ReadAsync(store, "a"));
    }

    [Theory]
    [InlineData("another")]
    [InlineData(null)]
    public async Task Connect_WrongPassword_SaysSoAndNeverShowsIt(string? password)
    {
        await using var server = await RedisServer.StartAsync("--requirepass", "right-one");
        var wrong = Patient(server, options => options.Password = password);
        var right = Patient(server, options => options.Password = "right-one");

        var failure = (await FailureAsync(wrong))!.ToString();

        Assert.Contains(password is null ? "it needs a password" : "rejected the password", failure, StringComparison.Ordinal);
        Assert.DoesNotContain("another", failure, StringComparison.Ordinal);
        Assert.True(await AnswersAsync(right));
        await _members.DisposeAsync();
        Assert.DoesNotContain(_members.Log.All, line => line.Contains("right-one", StringComparison.Ordinal) || line.Contains("another", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Connect_AsAnAclUser_WorksWhereTheClientKnowsThem()
    {
        await using var server = await RedisServer.StartAsync();
        Assert.Equal("+OK", await server.CommandAsync([.. "ACL SETUSER ann on >her-own ~orca:* &orca:* +@all -@admin -@dangerous +info +client|setname".Split(' ')]));
        Assert.Equal("+OK", await server.CommandAsync("ACL", "SETUSER", "default", "-@all", "+acl"));
        var store = Patient(server, options => (options.User, options.Password) = ("ann", "her-own"));
        var heard = new AsyncSignal(TimeProvider.System);
        await using var listening = await store.ListenAsync(Names.DronesChannel, heard, Ct);

        await heard.ExpectAsync(async () => Assert.All(await Task.WhenAll(EveryCallOf(store)), Assert.Null));
        Assert.Equal("*0", await server.CommandAsync("ACL", "LOG"));
    }

    [Fact]
    public async Task Call_ServerIsFull_SaysSoOnceAndKeepsTheConnection()
    {
        await using var server = await RedisServer.StartAsync("--maxmemory", "100kb");
        var store = Patient(server);

        for (var i = 0; i < 30; i++)
        {
            Assert.EndsWith("it is out of memory (OOM).", (await EveryCallOf(store).First())!.What);
            await Task.Delay(20, Ct);
        }

        await server.CommandAsync("CONFIG", "SET", "maxmemory", "0");
        Assert.True(await PutAsync(store, "a", 1));
        Assert.Equal(["1200", "1206"], _members.Log.All.Select(line => line[..4]).Order());
    }

    [Theory]
    [InlineData(false, "it rejected the user or the password")]
    [InlineData(true, "no connection")]
    public async Task Reconnect_PasswordChanged_SaysSoAndWorksWithTheRightOne(bool isOfHost, string reason)
    {
        await using var server = await RedisServer.StartAsync("--user", "ann", "on", ">first", "~*", "&*", "+@all");
        var configuration = StackExchange.Redis.ConfigurationOptions.Parse($"{server.Endpoint},user=ann,password=first");
        configuration.BacklogPolicy = StackExchange.Redis.BacklogPolicy.FailFast;
        await using var host = isOfHost ? await StackExchange.Redis.ConnectionMultiplexer.ConnectAsync(configuration) : null;
        var store = _members.Connect(server.Endpoint, options => (options.User, options.Password) = ("ann", "first"), host);
        await UntilAsync(() => AnswersAsync(store));
        using var admin = await RedisEye.OpenAsync(server.Endpoint);

        await admin.Database.ExecuteAsync("ACL", "SETUSER", "default", "off");
        await admin.Database.ExecuteAsync("ACL", "SETUSER", "ann", "resetpass", ">second");
        await admin.Database.ExecuteAsync("CLIENT", "KILL", "USER", "ann");
        await UntilAsync(async () => (await FailureAsync(store))?.What.Contains(reason, StringComparison.Ordinal) == true);

        // A host renews its token this way. Orca's own connection works once the old password does.
        configuration.Password = "second";
        await admin.Database.ExecuteAsync("ACL", "SETUSER", "ann", isOfHost ? "on" : ">first");
        await UntilAsync(() => AnswersAsync(store));
        Assert.Single(_members.Log.All, line => line.Contains(reason, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("main", null, null, null)]
    [InlineData("main", "data", null, null)]
    [InlineData("main", "own", "own", null)]
    [InlineData("main", "own", null, "Orca:Redis:SentinelPassword")]
    [InlineData("other", null, null, "primary named 'other'")]
    [InlineData(null, null, null, "it is a Sentinel")]
    public async Task Connect_ToASentinel_FindsThePrimaryOrSaysWhyNot(string? service, string? required, string? given, string? reason)
    {
        await using var primary = await RedisServer.StartAsync("--requirepass", "data");
        await using var sentinel = await RedisServer.StartSentinelAsync(Installed.RedisServer(), primary, $"sentinel auth-pass main data\nrequirepass \"{required}\"");
        var store = Impatient(sentinel, options => (options.ServiceName, options.Password, options.SentinelPassword) = (service, "data", given));

        var failure = await FailureAsync(store);

        Assert.True(reason is null ? failure is null : failure?.What.Contains(reason, StringComparison.Ordinal), failure?.What);
    }

    [Fact]
    public async Task Dispose_AclUserUnderSentinel_LeavesNoConnection()
    {
        await using var primary = await RedisServer.StartAsync();
        await primary.AwaitAsync("ACL SETUSER ann on >her-own ~orca:* &orca:* +@all -@admin -@dangerous +info +client|setname +role", "+OK");
        await using var sentinel = await RedisServer.StartSentinelAsync(Installed.RedisServer(), primary);
        Assert.Null(await FailureAsync(Patient(sentinel, options => (options.ServiceName, options.User, options.Password) = ("main", "ann", "her-own"))));

        await _members.DisposeAsync();

        await sentinel.AwaitAsync("INFO clients", "connected_clients:1\r");
        Assert.Equal("*0", await primary.CommandAsync("ACL", "LOG"));
    }

    [Fact]
    public async Task Database_OtherThanTheFirst_HoldsAllKeys()
    {
        await using var server = await RedisServer.StartAsync();
        var store = Patient(server, options => options.Database = 5);

        Assert.All(await Task.WhenAll(EveryCallOf(store)), Assert.Null);

        using var eye = await RedisEye.OpenAsync(server.Endpoint);
        Assert.Equal(0, (long)await eye.Database.ExecuteAsync("DBSIZE"));
        Assert.True(await eye.Connection.GetDatabase(5).KeyExistsAsync(Names.Drones));
    }

    [Fact]
    public async Task Endpoints_OneIsAway_TheOtherIsUsed()
    {
        await using var server = await RedisServer.StartAsync();
        var store = Patient(server, options => options.Endpoints.Insert(0, $"127.0.0.1:{Ports.Free()}"));

        Assert.True(await PutAsync(store, "a", 1));
    }

    [Fact]
    public async Task Endpoints_ThePrimaryDiesAndItsReplicaIsPromoted_GoesOnThere()
    {
        await using var primary = await RedisServer.StartAsync();
        await using var replica = await RedisServer.StartAsync("--replicaof", "127.0.0.1", $"{primary.Port}");
        var store = Impatient(primary, options => options.Endpoints.Insert(0, replica.Endpoint));
        await UntilAsync(() => PutAsync(store, "a", 1));
        using var eye = await RedisEye.OpenAsync(replica.Endpoint);
        await UntilAsync(async () => await eye.Database.HashExistsAsync(Names.Drones, "a"));

        await primary.KillAsync();
        Assert.Equal("+OK", await replica.CommandAsync("REPLICAOF", "NO", "ONE"));

        await UntilAsync(() => PutAsync(store, "b", 2));
        await UntilAsync(async () => await ReadAsync(store, "a") == 1);
    }

    [Fact]
    public async Task SharedConnection_IsUsedAndLeftAsItWas()
    {
        await using var server = await RedisServer.StartAsync();
        using var host = await RedisEye.OpenAsync(server.Endpoint, name: "host");
        using var eye = await RedisEye.OpenAsync(server.Endpoint);
        var (store, heard) = (Shared(server, host), new AsyncSignal(TimeProvider.System));
        await UntilAsync(async () => (await Task.WhenAll(EveryCallOf(store))).All(failure => failure is null));
        await store.ListenAsync("c", heard, Ct);
        await UntilAsync(async () => await eye.ListenersAsync("c") == 1);

        server.Freeze();
        Assert.All(await Task.WhenAll(EveryCallOf(store)), Assert.NotNull);
        server.Thaw();
        await UntilAsync(() => AnswersAsync(store));
        await server.KillAsync();
        await UntilAsync(async () => !await AnswersAsync(store));
        await _members.Log.NextAsync("1202 The connection to Redis at", Ct);
        await server.RestartAsync();
        await UntilAsync(async () => await eye.ListenersAsync("c") == 1);
        Assert.Equal(1, await eye.Database.PublishAsync(new("c", StackExchange.Redis.RedisChannel.PatternMode.Literal), "again"));
        await heard.ExpectAsync();
        await _members.DisposeAsync();

        Assert.True(await host.Database.PingAsync() > TimeSpan.Zero);
        await UntilAsync(async () => await eye.ListenersAsync("c") == 0);
    }

    public ValueTask DisposeAsync() => _members.DisposeAsync();

    // For what must work, however busy the machine is.
    private RedisSwarmStore Patient(RedisServer server, Action<RedisOptions>? configure = null) =>
        _members.Connect(server.Endpoint, options =>
        {
            (options.Timeout, options.ConnectTimeout) = (TimeSpan.FromSeconds(30), TimeSpan.FromSeconds(10));
            configure?.Invoke(options);
        });

    // For what must be noticed soon.
    private RedisSwarmStore Impatient(RedisServer server, Action<RedisOptions>? configure = null) =>
        _members.Connect(server.Endpoint, options =>
        {
            (options.Timeout, options.ConnectTimeout) = (TimeSpan.FromSeconds(2), TimeSpan.FromSeconds(3));
            configure?.Invoke(options);
        });

    private RedisSwarmStore Shared(RedisServer server, RedisEye host) =>
        _members.Connect(server.Endpoint, options => (options.Timeout, options.ConnectTimeout) = (TimeSpan.FromSeconds(2), TimeSpan.FromSeconds(3)), host.Connection);

    // Calls everything once. Returns the problem of each call that failed, and null for the others.
    private static IEnumerable<Task<Problem?>> EveryCallOf(RedisSwarmStore store)
    {
        yield return ProblemOf(store.PutAsync(Names.Drones, [new("d", 1, "1"u8.ToArray())], [("none", 0)], Names.DronesChannel, Ct));
        yield return ProblemOf(store.ReadAsync(Names.Drones, null, Ct));
        yield return ProblemOf(store.ReadAsync(Names.Drones, ["d"], Ct));
    }

    private static async Task<Problem?> ProblemOf<T>(ValueTask<Outcome<T>> call)
        where T : class => (await call).TryGet(out _, out var problems) ? null : problems[0];

    private static Task<Problem?> FailureAsync(RedisSwarmStore store) => ProblemOf(store.PutAsync(Names.Runs, [], [], null, Ct));

    private static async Task<bool> AnswersAsync(RedisSwarmStore store) => await FailureAsync(store) is null;

    private static async Task<bool> PutAsync(RedisSwarmStore store, string name, long version) =>
        (await store.PutAsync(Names.Drones, [new(name, version, "value"u8.ToArray())], [], null, Ct)).TryGet(out _, out _);

    // The version of a register; 0 if it doesn't exist, and -1 if the store doesn't answer.
    private static async Task<long> ReadAsync(RedisSwarmStore store, string name) =>
        !(await store.ReadAsync(Names.Drones, [name], Ct)).TryGet(out var registers, out _) ? -1 : registers.TryGetValue(name, out var register) ? register.Version : 0;

    private static async Task UntilAsync(Func<Task<bool>> condition)
    {
        while (!await condition())
        {
            await Task.Delay(50, Ct);
        }
    }

    private static SwarmNames Named()
    {
        Assert.True(SwarmNames.Of("", "default").TryGet(out var names, out _));
        return names;
    }
}
