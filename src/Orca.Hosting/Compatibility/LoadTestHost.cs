using System.Collections.Immutable;
using System.ComponentModel;
using System.Diagnostics;
using System.Reflection;
using System.Text.Json;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Logging;
using Orca.Execution;
using Orca.Execution.Engine;
using Orca.Execution.Scenarios;
using Orca.Isolation;
using Orca.Measurement;
using Orca.Packages;
using Orca.Plans;
using Orca.Plans.Schedule;
using Orca.Results;

namespace Orca.Hosting;

/// <summary>Runs a test class on the engine, without a leader or a report. Use <see cref="LoadTest"/>.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class LoadTestHost
{
    private static readonly TimeProvider Clock = TimeProvider.System;
    private static readonly TimeSpan TearDownLimit = TimeSpan.FromSeconds(30);

    /// <summary>Runs a few iterations of a test. The test's exceptions become part of the result.</summary>
    public static async Task<RunOnceResult> RunOnceAsync<TTest>(Action<RunOnceOptions>? configure = null, CancellationToken ct = default)
        where TTest : class, ILoadTest
    {
        var options = new RunOnceOptions();
        configure?.Invoke(options);
        options.Validate();
        ct.ThrowIfCancellationRequested();
        var result = new RunOnceResult(typeof(TTest).GetCustomAttribute<LoadTestAttribute>()?.Name ?? TestNames.Kebab(typeof(TTest).Name));
        using var limit = CreateLimit(options.TimeLimit, options.LimitClock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(ct, limit.Token);

        // Leaves the caller's synchronization context, as on a drone.
        await Task.Run(() => RunAsync(typeof(TTest), options, result, either.Token), CancellationToken.None).ConfigureAwait(false);
        ct.ThrowIfCancellationRequested();
        return result;
    }

    private static async Task RunAsync(Type type, RunOnceOptions options, RunOnceResult result, CancellationToken ct)
    {
        var stage = new IterationsStage(options.Iterations, Math.Min(options.Users, options.Iterations), PlanLimits.MaxScenarioDuration);
        var scenario = new Scenario { Name = result.Test, Test = result.Test, Load = [stage], MaxUsers = options.Users, Connections = options.Connections };
        var plan = new RunPlan { Name = result.Test, Target = options.Target, Seed = options.Seed, Grace = TimeSpan.FromSeconds(1), Scenarios = [scenario] };
        var parameters = new ConfigurationBuilder().AddInMemoryCollection(options.Parameters!).AddInMemoryCollection(options.Secrets!).Build();
        using var loggers = new LoggerFactory([new RunOnceLog(options, result)]);
        var found = options.Startup is null ? TestRegistration.FromClass(type) : new TestRegistration(type, options.Startup);
        if (!found.TryGet(out var registration, out var problems)
            || !(await ConstructedTest.CreateAsync(scenario, registration with { Services = [.. options.Services] }, parameters, Clock, loggers)).TryGet(out var constructed, out problems))
        {
            result.Add(problems[0], ct, "The test's services come from options.UseStartup and options.Services.");
            return;
        }

        await using var test = constructed;
        var state = new Dictionary<string, string>();
        var engine = new LoadEngineOptions
        {
            RunId = $"once-{Guid.NewGuid():n}",
            Plan = plan,
            Tests = [new(scenario, test.Test, parameters, test.Logger)],
            Drone = new(0, 1),
            SwarmState = state,
            DataFolder = DataFolder.OfThisProgram,
            Recorder = new(plan.Precision, [scenario.Name]),
            Clock = Clock,
            Logger = loggers.CreateLogger<LoadEngine>(),
        };
        if (await CallAsync(nameof(ISwarmSetup.SetUpSwarmAsync), async (setup, context) => state[scenario.Name] = (await setup.SetUpSwarmAsync(context, ct))!, ct))
        {
            await RunEngineAsync(engine, options, result, ct);
            using var tearDown = CreateLimit(TearDownLimit, Clock);
            await CallAsync(nameof(ISwarmSetup.TearDownSwarmAsync), (setup, context) => setup.TearDownSwarmAsync(context, tearDown.Token).AsTask(), tearDown.Token);
        }

        async Task<bool> CallAsync(string hook, Func<ISwarmSetup, LoadTestContext, Task> call, CancellationToken limit)
        {
            var context = new ScenarioContext(engine, engine.Tests[0]);
            try
            {
                await (test.Test is ISwarmSetup setup ? Task.Run(() => call(setup, context), limit).WaitAsync(limit) : Task.CompletedTask);
                return true;
            }
            catch (Exception e)
            {
                result.FirstException ??= limit.IsCancellationRequested ? null : e.ToString();
                result.Add(new($"{hook} of test '{result.Test}' failed with {e.GetType().Name}: {e.Message}"), limit);
                return false;
            }
            finally
            {
                await context.CloseHttpAsync();
            }
        }
    }

    private static async Task RunEngineAsync(LoadEngineOptions engineOptions, RunOnceOptions options, RunOnceResult result, CancellationToken ct)
    {
        await using var engine = new LoadEngine(engineOptions);
        var share = new Share(0, TimeSpan.Zero, SlotSet.ForRank(0, 1));
        result.Add(await engine.SetUpAsync(share, ct), ct);
        var start = Clock.GetTimestamp();
        if (result.Problems.IsEmpty)
        {
            engine.Start(share, start);
            engine.ExtendLease(long.MaxValue);

            // An engine keeps running when it is done, because it could get the share of a lost drone.
            while (!engine.IsDone && !engine.Completion.IsCompleted && !ct.IsCancellationRequested)
            {
                await Task.Delay(TimeSpan.FromMilliseconds(5), Clock, CancellationToken.None);
            }

            engine.Stop();
            await engine.Completion;
        }

        var span = Clock.GetElapsedTime(start);
        using var tearDown = CreateLimit(TearDownLimit, Clock);
        var (stopped, tornDown) = (await engine.StopUsersAsync(tearDown.Token), await engine.TearDownTestsAsync(tearDown.Token));
        result.Add(stopped ?? tornDown, tearDown.Token);
        var snapshot = engineOptions.Recorder.Cut(new("once", "once", 0, 1, span, true), new() { SchedulingDelay = new(engineOptions.Plan.Precision) });

        var work = WorkStatistics.Create(snapshot.Scenarios[0].Measured, span, withSteps: true);
        result.Work = work with
        {
            Errors = RemoveLocations(work.Errors),
            Steps = [.. work.Steps.Where(step => (step.Ok + step.Failed > 0 && step.Name != StepMeasurement.StartUser) || step.Http is not null).Select(step => step with { Errors = RemoveLocations(step.Errors) })],
        };
        result.Attachments = snapshot.Attachments.ToImmutableSortedDictionary(attachment => attachment.Name, attachment => JsonElement.Parse(attachment.Json), StringComparer.Ordinal);
        if (work.Finished < options.Iterations && result.Problems.IsEmpty)
        {
            result.Add(new($"{options.Iterations - work.Finished} of {options.Iterations} iterations didn't finish."), ct);
        }
    }

    // Callers compare samples with the messages of their exceptions.
    private static ImmutableArray<ErrorStatistics> RemoveLocations(ImmutableArray<ErrorStatistics> errors) =>
        [.. errors.Select(error => error with { Sample = error.Sample?.Split("\nat ")[0] })];

    private static CancellationTokenSource CreateLimit(TimeSpan limit, TimeProvider clock) =>
        new(Debugger.IsAttached ? Timeout.InfiniteTimeSpan : limit, clock);
}
