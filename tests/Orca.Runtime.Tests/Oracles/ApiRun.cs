using Orca.Execution.Engine;
using Orca.Measurement;
using Orca.Measurement.Wire;
using Orca.Plans;
using Orca.Plans.Schedule;
using Orca.Results;
using Orca.Results.Merging;
using Orca.Results.Reporting;
using Orca.TestKit;
using Orca.Tests.Execution;
using Orca.Tests.Execution.Logins;
using Orca.Tests.Results;
using Orca.Tests.Simulation;

namespace Orca.Tests.Oracles;

/// <summary>Loads a simulated API with real engines and a real ledger. An iteration has a step for each path.</summary>
internal sealed class ApiRun(SimulatedTime time, HttpMessageHandler api)
{
    public static readonly HttpAuth Client =
        new(AuthScheme.OAuth2) { Authority = FakeProvider.Origin, Client = "load", ClientSecret = "S3cret" };

    public static readonly HttpAuth Account = Client with { User = "ann", Password = "right" };

    public HttpAuth Auth { get; init; } = Client;

    public int Drones { get; init; } = 1;

    public LoadStage Stage { get; init; } = Load.Rate(10).For(seconds: 30);

    public string[] Limits { get; init; } = [];

    /// <summary>Gets whether an error status throws in the test.</summary>
    public bool Throws { get; init; } = true;

    public string[] Paths { get; init; } = ["orders"];

    public RunReport Run()
    {
        RunReport? report = null;
        DrivenEngine.OffContext(() => report = Lead());
        return report!;
    }

    private RunReport Lead()
    {
        var setting = new Setting { Target = new(FakeProvider.Origin), Http = new() { Auth = Auth }, Drones = Drones };
        setting = Stage is UsersStage ? setting with { Pace = TimeSpan.FromSeconds(0.5) } : setting;
        var service = api as SimulatedService;
        var traces = service is null ? null : new TraceSettings { PerEndpoint = true };
        var plan = DrivenEngine.PlanOf(setting, Stage) with { Thresholds = Thresholds.Parse(Limits), Traces = traces };
        var drones = Enumerable.Range(0, Drones).Select(rank => SetUp(plan, setting with { Rank = rank })).ToList();
        var ledger = new RunLedger(new()
        {
            RunId = "run-1",
            Swarm = "default",
            Plan = plan,
            Packages = [new("Oracle", "1.0.0", "abc=")],
            Drones = [.. drones.Select((drone, rank) => new ReportedDrone(drone.Name, "life", rank, "host"))],
            StartTime = time.GetUtcNow(),
        });
        drones.ForEach(drone => drone.Engine.Start(drone.Share, time.GetTimestamp()));
        var start = time.Now;
        var isOver = false;
        for (var at = plan.Interval; !isOver; at += plan.Interval)
        {
            time.After(start + at - time.Now, () => { });
            RunUntil(() => time.Now >= start + at);
            isOver = drones.TrueForAll(drone => drone.Engine.Completion.IsCompleted);
            drones.ForEach(drone => ledger.Add(Cut(drone, at, isOver)));
            var closed = ledger.CloseIntervals([.. drones.Select(drone => new MemberKey(drone.Name, "life"))], at);
            service?.Expect(closed);
        }

        var load = ledger.EndLoad(new() { EndTime = time.GetUtcNow(), RunTime = plan.Duration });
        return ledger.Complete(load, service?.Count(load));
    }

    private static Snapshot Cut(Drone drone, TimeSpan at, bool isFinal)
    {
        var header = new SnapshotHeader(drone.Name, "life", 0, (long)at.TotalSeconds, at, isFinal);
        var snapshot = drone.Recorder.Cut(header, new() { SchedulingDelay = new(drone.Recorder.Precision) });
        return Workshop.Good(SnapshotCodec.Decode(SnapshotCodec.Encode(snapshot)));
    }

    private Drone SetUp(RunPlan plan, Setting setting)
    {
        var test = new FakeLoadTest
        {
            SetUp = (context, _) =>
            {
                context.UseHttpTransport(api);
                return default;
            },
            Run = async (user, ct) =>
            {
                foreach (var path in Paths)
                {
                    await user.StepAsync(path.Replace('/', '-'), _ => GetAsync(user, path, ct));
                }
            },
        };
        var recorder = new Recorder(plan.Precision, [DrivenEngine.Scenario], SecretMask.None.Hide);
        var options = DrivenEngine.OptionsOf(plan, test, setting, recorder, time);
        var engine = new LoadEngine(options with { Dispatcher = new DrivenDispatcher(time) { HasOneThread = true } });
        var share = new Share(0, default, SlotSet.ForRank(setting.Rank, Drones));
        var setUp = engine.SetUpAsync(share, default);
        RunUntil(() => setUp.IsCompleted);
        Assert.Null(DrivenSwarm.Now(new ValueTask<Problem?>(setUp)));
        engine.ExtendLease(long.MaxValue);
        return new($"d{setting.Rank}", engine, recorder, share);
    }

    private async ValueTask GetAsync(VirtualUser user, string path, CancellationToken ct)
    {
        using var response = await user.Http.GetAsync(path, ct);
        if (Throws)
        {
            response.EnsureSuccessStatusCode();
        }
    }

    private void RunUntil(Func<bool> isDone)
    {
        while (!isDone())
        {
            Assert.True(time.FireNext(TimeSpan.FromMinutes(10)), "The run doesn't end.");
        }
    }

    private sealed record Drone(string Name, LoadEngine Engine, Recorder Recorder, Share Share);
}
