using System.Collections.Immutable;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Logging.Abstractions;
using Orca.Execution.Engine;
using Orca.Execution.Scenarios;
using Orca.Plans;
using Orca.Plans.Schedule;
using Orca.Tool.Recordings.Tracing;
using Orca.Tool.Scripts;

namespace Orca.Tool.Recordings.Rehearsing;

/// <summary>Plays a script once, as a virtual user of Orca's own engine that may send only to some hosts.</summary>
/// <param name="Name">The account's name.</param>
/// <param name="Password">Its password.</param>
/// <param name="Hosts">The addresses whose hosts and ports it may send to.</param>
/// <param name="DataFolder">The test's folder <c>data</c>.</param>
internal sealed record Player(string Name, string Password, List<Uri> Hosts, string DataFolder)
{
    public static string? FindSecret(string name) => Environment.GetEnvironmentVariable($"Orca__Secrets__{name}");

    public async Task<Replay> PlayAsync(TracedVisit visit, ImmutableHashSet<string> allowed, CancellationToken ct)
    {
        var (headers, language, target) = (ImmutableDictionary<string, string>.Empty, visit.Script.Language, visit.Script.Plan.Target);
        var scenario = new Scenario
        {
            Name = "rehearsal",
            Test = "rehearsal",
            MaxUsers = 1,
            Load = [new IterationsStage(1, 1, TimeSpan.FromHours(2))],
            Http = new()
            {
                Assets = false,
                Headers = language is null ? headers : headers.Add("Accept-Language", language),
            },
        };
        var plan = new RunPlan { Name = scenario.Name, Target = target, Seed = 1, Grace = TimeSpan.Zero, Scenarios = [scenario] };
        var test = new OneVisit(user => new ScriptRun(visit, user, this, allowed).RunAsync(ct));
        await using var engine = new LoadEngine(new LoadEngineOptions
        {
            RunId = plan.Name,
            Plan = plan,
            Tests = [new(scenario, test, new ConfigurationBuilder().Build(), NullLogger.Instance)],
            Drone = new(0, 1),
            Recorder = new(plan.Precision, [scenario.Name]),
            Targets = new([.. Hosts.Select(host => $"{host.Host}:{host.Port}")]),
            Clock = TimeProvider.System,
            Logger = NullLogger.Instance,
        });
        var share = new Share(0, TimeSpan.Zero, SlotSet.ForRank(0, 1));
        if (await engine.SetUpAsync(share, ct) is { } problem)
        {
            return new(visit) { Difference = new(new(0, StepPart.Action), problem.What) { IsFinal = true } };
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

    private sealed class OneVisit(Func<VirtualUser, Task<Replay>> play) : ILoadTest
    {
        private readonly TaskCompletionSource<Task<Replay>> _played = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task<Replay> Played => _played.Task.Unwrap();

        public async ValueTask RunAsync(VirtualUser user, CancellationToken ct)
        {
            var playing = play(user);
            _played.TrySetResult(playing);
            await playing;
        }
    }
}
