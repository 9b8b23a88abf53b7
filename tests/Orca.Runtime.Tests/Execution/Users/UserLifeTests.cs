using Orca.Plans;

namespace Orca.Tests.Execution.Users;

public sealed class UserLifeTests
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);
    private static readonly Setting ShortGrace = new() { Grace = Second };

    [Fact]
    public async Task RampDown_LongIterations_AreInterruptedAfterTheGrace()
    {
        var test = new Connected((user, _) => user.StepAsync("wait", _ => user.ThinkAsync(60 * Second)));
        await using var engine = await new DrivenEngine(test, ShortGrace, Users(10, 1), Users(2, 2), Users(5, 1)).StartedAsync();

        engine.Advance(1.99);
        Assert.Equal((10, 0), (test.Open, engine.Measured.Interrupted));
        engine.Advance(0.02);
        Assert.Equal((2, 8), (test.Open, engine.Measured.Interrupted));
        Assert.Equal(8, test.Tokens.Count(token => token.IsCancellationRequested));
        engine.Advance(1.5);
        Assert.Equal((5, 13, 8), (test.Open, engine.Measured.Started, engine.Measured.Interrupted));

        engine.Advance(2);
        await Task.WhenAny(Task.WhenAll(test.Tokens.Select(token => Task.Delay(Timeout.Infinite, token)))).WaitAsync(30 * Second, TestContext.Current.CancellationToken);
        Assert.Equal((0, 13), (engine.Measured.Finished, engine.Measured.Interrupted));
        Assert.True(engine.Measured.Steps["wait"] is { Ok: 0, Failed: 0, Service.Count: 0, Interrupted: 13 });
    }

    [Theory]
    [InlineData(1.5, 2, 6)]
    [InlineData(60, 0.5, 3)]
    public async Task RampDown_UserIsWantedAgain_StartsAgainIfItsIterationHadEnded(double iteration, double pause, int starts)
    {
        var test = new Connected((user, _) => user.ThinkAsync(iteration * Second));
        await using var engine = await new DrivenEngine(test, ShortGrace, Users(3, 1), Load.Pause(seconds: pause), Users(3, 5)).StartedAsync();

        engine.Advance(4);

        Assert.Equal((starts, 3, 0), (test.Opened, test.Open, engine.Measured.Interrupted));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Scenario_EndsBeforeTheRun_CancelsItsUsersAfterTheGrace(bool isOpen)
    {
        var test = new Connected((user, _) => user.ThinkAsync(60 * Second));
        await using var engine = await new DrivenEngine(test, ShortGrace with { RunLasts = 9 * Second }, isOpen ? new RateStage(4, 4, Second) : Users(4, 1)).StartedAsync();

        engine.Advance(1.99);
        Assert.Equal(0, engine.Measured.Interrupted);
        engine.Advance(0.02);

        Assert.Equal(4, engine.Measured.Interrupted);
    }

    [Theory]
    [InlineData(0, 8)]
    [InlineData(0.3, 8)]
    [InlineData(1.77, 4)]
    public async Task Pace_IterationsFail_HoldsAndDoesNotDelayTheEnd(double iteration, int expected)
    {
        var test = new Connected(async (user, _) =>
        {
            user.Restart();
            await user.ThinkAsync(iteration * Second);
            throw new IOException();
        });
        await using var engine = await new DrivenEngine(test, new Setting { Pace = Second }, Users(2, 3.5)).StartedAsync();

        engine.Advance(3.6);

        Assert.True(engine.Engine.Completion.IsCompletedSuccessfully);
        Assert.Equal((expected, expected, expected), (engine.Measured.Started, engine.Measured.Finished, test.Opened));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Restart_InEverySecondIteration_ReplacesStateAndClient(bool isOpen)
    {
        var clients = new HashSet<HttpClient>();
        var test = new Connected((user, _) =>
        {
            clients.Add(user.Http);
            if (user.Iteration % 2 == 1)
            {
                user.Restart();
            }

            return default;
        });
        await using var engine = await new DrivenEngine(test, new Setting { MaxUsers = 1 }, isOpen ? new RateStage(6, 6, Second) : new IterationsStage(6, 1, Second)).StartedAsync();

        engine.Advance(1.1);

        Assert.Null(await engine.Engine.TearDownAsync(TestContext.Current.CancellationToken));
        Assert.Equal((6, 3, 3, 0), (engine.Measured.Finished, clients.Count, test.Opened, test.Open));
    }

    [Fact]
    public void Pace_InAPlan_IsWrittenOnlyIfSetAndNeedsUsers()
    {
        var builder = new RunPlanBuilder("plan").Scenario("closed", Users(1, 1)).Scenario("open", new RateStage(1, 1, Second));
        Assert.True(builder.Build().TryGet(out var plan, out _));
        Assert.DoesNotContain("pace", PlanFile.Write(plan), StringComparison.Ordinal);

        builder.Pace("closed", 2 * Second);
        Assert.True(builder.Build().TryGet(out plan, out _));
        Assert.Contains("\"pace\": \"2s\"", PlanFile.Write(plan), StringComparison.Ordinal);

        builder.Pace("open", Second);
        Assert.False(builder.Build().TryGet(out _, out var problems));
        Assert.Contains("the rate decides", problems[0].What, StringComparison.Ordinal);

        builder.Pace("closd", Second);
        Assert.False(builder.Build().TryGet(out _, out problems));
        Assert.Contains("closed", problems[0].Advice, StringComparison.Ordinal);
    }

    private static UsersStage Users(int users, double seconds) => new(users, users, seconds * Second);

    /// <summary>A test whose users keep a stream in a tuple.</summary>
    private sealed class Connected(Func<VirtualUser, CancellationToken, ValueTask> run) : LoadTest<(Stream Stream, long Id)>
    {
        private readonly System.Collections.Concurrent.ConcurrentBag<Stream> _streams = [];

        public int Opened => _streams.Count;

        public int Open => _streams.Count(stream => stream.CanRead);

        public List<CancellationToken> Tokens { get; } = [];

        protected override ValueTask<(Stream Stream, long Id)> StartUserAsync(VirtualUser user, CancellationToken ct)
        {
            var stream = new MemoryStream();
            _streams.Add(stream);
            return new((stream, user.Id));
        }

        protected override ValueTask RunAsync(VirtualUser user, (Stream Stream, long Id) state, CancellationToken ct)
        {
            Tokens.Add(ct);
            return run(user, ct);
        }
    }
}
