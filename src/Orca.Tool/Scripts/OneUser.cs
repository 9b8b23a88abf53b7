using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Logging.Abstractions;
using Orca.Execution.Engine;
using Orca.Execution.Scenarios;
using Orca.Plans;
using Orca.Plans.Schedule;

namespace Orca.Tool.Scripts;

/// <summary>Runs a rehearsal as a virtual user of Orca's own engine that may send only to some hosts.</summary>
/// <param name="Target">The target.</param>
/// <param name="Http">How the user sends requests.</param>
/// <param name="Hosts">The addresses whose hosts and ports it may send to.</param>
/// <param name="DataFolder">The test's folder <c>data</c>.</param>
internal sealed record OneUser(Uri? Target, HttpSettings Http, List<Uri> Hosts, string DataFolder)
{
    public static string? FindSecret(string name) =>
        new ConfigurationBuilder().AddEnvironmentVariables("Orca__Secrets__").Build()[name];

    public static bool HasSecret(string name) => !string.IsNullOrEmpty(FindSecret(name));

    /// <summary>Returns what a function makes of the user, or why the user can't start.</summary>
    public async Task<Outcome<T>> RunAsync<T>(Func<VirtualUser, Task<T>> play, CancellationToken ct)
        where T : class
    {
        var scenario = new Scenario
        {
            Name = "rehearsal",
            Test = "rehearsal",
            MaxUsers = 1,
            Load = [new IterationsStage(1, 1, TimeSpan.FromHours(2))],
            Http = Http with { Assets = false },
        };
        var plan = new RunPlan { Name = scenario.Name, Target = Target, Seed = 1, Grace = TimeSpan.Zero, Scenarios = [scenario] };
        var test = new OneVisit<T>(play);
        await using var engine = new LoadEngine(new LoadEngineOptions
        {
            RunId = plan.Name,
            Plan = plan,
            Tests = [new(scenario, test, new ConfigurationBuilder().Build(), NullLogger.Instance)],
            Drone = new(0, 1),
            Recorder = new(plan.Precision, [scenario.Name]),
            DataFolder = Path.GetFullPath(DataFolder),
            Secrets = Http.Secrets.Distinct().Where(HasSecret).ToDictionary(name => name, name => FindSecret(name)!),
            Targets = new([.. Hosts.Select(host => $"{host.Host}:{host.Port}")]),
            Clock = TimeProvider.System,
            Logger = NullLogger.Instance,
        });
        var share = new Share(0, TimeSpan.Zero, SlotSet.ForRank(0, 1));
        if (await engine.SetUpAsync(share, ct) is { } problem)
        {
            return problem;
        }

        engine.Start(share, TimeProvider.System.GetTimestamp());
        engine.ExtendLease(long.MaxValue);
        try
        {
            return await test.Played.WaitAsync(ct);
        }
        finally
        {
            engine.Stop();
            await engine.Completion;
            await engine.TearDownAsync(CancellationToken.None);
        }
    }

    private sealed class OneVisit<T>(Func<VirtualUser, Task<T>> play) : ILoadTest
    {
        private readonly TaskCompletionSource<Task<T>> _played = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task<T> Played => _played.Task.Unwrap();

        public async ValueTask RunAsync(VirtualUser user, CancellationToken ct)
        {
            var playing = play(user);
            _played.TrySetResult(playing);
            await playing;
        }
    }
}
