using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using Microsoft.Extensions.Configuration;
using Orca.Isolation;
using Orca.TestKit;

namespace Orca.Tests.Hosting.Programs;

/// <summary>Programs that a drone runs to collect their tests. Each method is the entry point of one.</summary>
public sealed class LoadTestProgramTests
{
    private static readonly List<string> Events = [];

    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    [Fact]
    public async Task StartAsync_ProgramWithALoadTest_HandsOverItsTestsAndEndsWithTheRun()
    {
        Events.Clear();

        var program = Workshop.Good(await StartAsync(nameof(Shop), ("users", "7")));

        Assert.Equal(["browse", "visit"], program.Tests.Keys.Order());
        Assert.Equal(typeof(VisitLoadTest), program.Tests["visit"].Type);
        Assert.Equal(["created for 7 users"], Events);

        await program.DisposeAsync();

        Assert.Equal(["created for 7 users", "disposed"], Events);
    }

    [Fact]
    public async Task StartAsync_TimesAsParameters_AreInUtcUnlessTheyNameAZone()
    {
        Events.Clear();

        await StartAsync(nameof(Times), ("due", "2026-05-01 08:00"), ("utc", "2026-05-01T08:00:00Z"), ("plain", "2026-05-01 08:00"));

        Assert.Equal(["2026-05-01T08:00:00.0000000+00:00", "2026-05-01T08:00:00.0000000Z", "2026-05-01T08:00:00.0000000"], Events);
    }

    [Fact]
    public async Task StartAsync_ProgramThatThrows_IsAProblem() => Assert.StartsWith(
        "The program Orca.Hosting.Tests didn't get to LoadTest.RunAsync: InvalidOperationException: no shop",
        Workshop.OnlyProblem(await StartAsync(nameof(Broken))).What,
        StringComparison.Ordinal);

    [Fact]
    public async Task StartAsync_ProgramWithoutALoadTest_IsAProblem() =>
        Assert.EndsWith("It ended before that.", Workshop.OnlyProblem(await StartAsync(nameof(Empty))).What, StringComparison.Ordinal);

    private static Task<Outcome<LoadTestProgram>> StartAsync(string main, params (string Name, string Value)[] parameters) => LoadTestProgram.StartAsync(
        typeof(LoadTestProgramTests).GetMethod(main, BindingFlags.Static | BindingFlags.NonPublic)!,
        new ConfigurationBuilder().AddInMemoryCollection(parameters.Select(parameter => KeyValuePair.Create(parameter.Name, (string?)parameter.Value))).Build(),
        Ct);

    [SuppressMessage("Usage", "VSTHRD002", Justification = "A program's entry point may be synchronous.")]
    private static void Shop(string[] args)
    {
        var test = LoadTest.Create(args);
        var users = test.Parameter("users", 2);
        using var shop = new Resource(users);
        test.Scenario("browse", Load.Users(users).For(seconds: 1), (_, _) => ValueTask.CompletedTask)
            .Scenario<VisitLoadTest>("visit", Load.Users(users).For(seconds: 1))
            .SetUp(_ => throw new InvalidOperationException("The setup runs only where the run was started."))
            .RunAsync(Ct).GetAwaiter().GetResult();
        Events.Add("after the run");
    }

    private static void Times(string[] args)
    {
        var test = LoadTest.Create(args);
        Events.Add($"{test.Parameter("due", DateTimeOffset.MinValue):O}");
        Events.Add($"{test.Parameter("utc", DateTime.MinValue):O}");
        Events.Add($"{test.Parameter("plain", DateTime.MinValue):O}");
    }

    private static void Broken() => throw new InvalidOperationException("no shop");

    private static void Empty()
    {
    }

    private sealed class Resource : IDisposable
    {
        public Resource(int users) => Events.Add($"created for {users} users");

        public void Dispose() => Events.Add("disposed");
    }
}
