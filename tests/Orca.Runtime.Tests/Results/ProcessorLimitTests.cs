using Orca.Measurement;
using Orca.Measurement.Wire;
using Orca.Plans;
using Orca.Plans.FileFormat;
using Orca.Results;
using Orca.TestKit;

namespace Orca.Tests.Results;

public sealed class ProcessorLimitTests
{
    [Theory]
    [InlineData(0, 0.98, "one CPU")]
    [InlineData(0.5, 0.49, "0.5 CPUs")]
    public void Finish_DroneAtItsLimitOnAnIdleMachine_SaysHowManyAreNeeded(double quota, double used, string limit)
    {
        var run = new FakeRun(FakeRun.Plan(FakeRun.Open("pay", 2_000, 1)));
        run.Drones[0].Iterate(1_000).MachineShare = 0.06;
        run.Drones[0][0].Missed = 1_000;
        var snapshot = run.Drones[0].Cut(1, final: true);
        snapshot = snapshot with { Health = snapshot.Health with { Processors = 1, Quota = quota, Processor = TimeSpan.FromSeconds(used) } };
        Assert.True(SnapshotCodec.Decode(SnapshotCodec.Encode(snapshot)).TryGet(out var received, out _));
        run.Ledger.Add(received);

        var sentence = run.Complete(1).Sentence;

        Assert.Equal($"Drone d1 used 98% of the {limit} that it may use.", sentence.Text);
        Assert.StartsWith("This plan needs about 4 drones", sentence.Advice, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(0.02, 4, "stood still for 4 s.")]
    [InlineData(0.95, 0, "used 95% of the one CPU that it may use.")]
    public void Finish_OverdueSnapshotsWithinMoments_HaveTheUsageOfThePause(double share, int suspended, string ending)
    {
        var run = new FakeRun(FakeRun.Plan(FakeRun.Open("pay", 1_000, 6)));
        double[] takenAt = [1, 5, 5.001, 5.002, 5.003, 6];
        var (used, before) = (0.0, 0.0);
        run.Drones[0].Iterate(2_000)[0].Missed = 4_000;
        foreach (var (i, at) in takenAt.Index())
        {
            used += (at - before) * (at - before < 0.01 ? 1 : share);
            before = at;
            var snapshot = run.Drones[0].Cut(i + 1, final: at == 6);
            var health = snapshot.Health with { Processor = TimeSpan.FromSeconds(used), Elapsed = TimeSpan.FromSeconds(at) };
            health = health with { Processors = 1, Suspended = TimeSpan.FromSeconds(i > 0 ? suspended : 0) };
            run.Ledger.Add(snapshot with { Health = health });
        }

        var report = run.Complete(6);

        Assert.EndsWith(ending, report.Sentence.Text, StringComparison.Ordinal);
        Assert.Equal(Enumerable.Repeat(share, 6), report.Intervals.Select(interval => Math.Round(interval.Drones.Single().Cpu, 2)));
    }

    [Theory]
    [InlineData(0, 0.5, "The test process of drone d2 stood still for 4 s.")]
    [InlineData(2, 0, "The test process of drones d1, d2 stood still for up to 4 s.")]
    [InlineData(0, 5, "was busy: 97% of its CPU time")]
    public void Finish_SuspendedOnABusyMachine_NamesEachDroneUnlessThreadsWereBlockedLonger(int first, double blocked, string words)
    {
        var run = new FakeRun(FakeRun.Plan(FakeRun.Open("pay", 1_000, 10)), drones: 2);
        foreach (var (drone, suspended) in run.Drones.Zip([first, 4]))
        {
            drone.Iterate(3_000).MachineShare = 0.97;
            drone[0].Missed = 2_000;
            var snapshot = drone.Cut(10, final: true);
            var health = snapshot.Health with { Suspended = TimeSpan.FromSeconds(suspended), Blocked = TimeSpan.FromSeconds(blocked) };
            run.Ledger.Add(snapshot with { Health = health });
        }

        Assert.Contains(words, run.Complete(10).Sentence.Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(7, "Machine 'box' was busy while the drones were behind: 100% of its CPU time was in use, 75% of that by Orca.")]
    [InlineData(2, "The drones didn't keep up, though machine 'box' had spare CPU time (76% in use).")]
    public void Finish_MachineIsFullInOneSecond_IsBlamedOnlyIfTheDronesWaitedThen(int full, string sentence)
    {
        var run = new FakeRun(FakeRun.Plan(FakeRun.Open("pay", 900, 10)), drones: 3, host: "box");
        var busy = TimeSpan.Zero;
        for (var second = 1; second <= 10; second++)
        {
            busy += TimeSpan.FromSeconds(second == full ? 2 : 1.47);
            foreach (var drone in run.Drones)
            {
                // On a full machine, threads seem blocked too.
                drone.BlockedShare = 0.05;
                drone.Iterate(200).SchedulingDelay(50, second == 7 ? 90 : 0.1)[0].Missed += 100;
                var snapshot = drone.Cut(second, final: second == 10);
                run.Ledger.Add(snapshot with { Health = snapshot.Health with { MachineBusy = busy } });
            }
        }

        Assert.Equal(sentence, run.Complete(10).Sentence.Text);
    }

    [Theory]
    [InlineData(false, "box", "77% of that by Orca.", "Run the drones on more machines")]
    [InlineData(false, null, "26% of that by Orca.", "Close other programs")]
    [InlineData(true, "box", "26% of that by Orca.", "Close other programs")]
    public void Finish_ThreeDronesOnBusyMachines_AddsTheProcessesOfOneMachine(bool isLocal, string? host, string ending, string advice)
    {
        var run = new FakeRun(FakeRun.Plan(FakeRun.Open("pay", 900, 10)), drones: 3, isLocal, host: host);
        foreach (var drone in run.Drones)
        {
            drone.Iterate(2_000).MachineShare = 0.97;
            drone[0].Missed = 1_000;
            run.Ledger.Add(drone.Cut(10, final: true));
        }

        var sentence = run.Complete(10).Sentence;

        Assert.EndsWith(ending, sentence.Text, StringComparison.Ordinal);
        Assert.StartsWith(advice, sentence.Advice, StringComparison.Ordinal);
    }

    [Fact]
    public void Finish_SpareTookOverOnTheSameBusyMachine_DoesNotAddItToTheDroneThatItReplaced()
    {
        var run = new FakeRun(FakeRun.Plan(FakeRun.Open("pay", 900, 10)), drones: 3, host: "box");
        run.Ledger.FollowRoster([new(run.Started.Drones[2], IsLost: false) { Replaces = "d2" }]);
        foreach (var drone in run.Drones)
        {
            drone.Iterate(2_000).MachineShare = 0.97;
            drone[0].Missed = 1_000;
        }

        Assert.EndsWith("52% of that by Orca.", run.Finish(10).Sentence.Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("pay p99 < 50ms", 100, 0.099, Verdict.Invalid)]
    [InlineData("pay rate > 200/s", 100, 0.099, Verdict.Invalid)]
    [InlineData("pay p99 < 50ms", 1_000, 0.099, Verdict.Invalid)]
    [InlineData("pay p99 < 50ms", 1_000, 0.03, Verdict.Failed)]
    public void Finish_ShortRunUsedUpItsQuota_DoesNotBlameTheTargetForThatDelay(string threshold, int time, double used, Verdict verdict)
    {
        var plan = FakeRun.Plan(FakeRun.Closed("pay", 8, 1)) with { Thresholds = [Workshop.Good(ThresholdText.Parse(threshold))] };
        var run = new FakeRun(plan);
        var snapshot = run.Drones[0].Iterate(8_000 / time, time).UserTime(8).SchedulingDelay(50, 90).Cut(1, final: true);
        run.Ledger.Add(snapshot with { Health = snapshot.Health with { Quota = 0.1, Processor = TimeSpan.FromSeconds(used) } });

        Assert.Equal(verdict, run.Complete(1).Verdict);
    }

    [Theory]
    [InlineData(160, "Much of that went into 160 TLS handshakes.")]
    [InlineData(20, "This plan needs")]
    public void Finish_FullDroneWithHandshakes_NamesThemIfTheyAreMany(int handshakes, string advice)
    {
        var run = new FakeRun(FakeRun.Plan(FakeRun.Open("pay", 2_000, 1)));
        run.Drones[0].Iterate(1_000)[0].Missed = 1_000;
        var connections = run.Drones[0][0].Connections = new(run.Started.Plan.Precision);
        for (var i = 0; i < handshakes; i++)
        {
            connections.Connect.Record(100_000);
            connections.Tls.Record(6_000_000);
        }

        var snapshot = run.Drones[0].Cut(1, final: true);
        run.Ledger.Add(snapshot with { Health = snapshot.Health with { Processors = 1, Processor = TimeSpan.FromSeconds(0.98) } });

        Assert.StartsWith(advice, run.Complete(1).Sentence.Advice, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(700, 1.0, "Interrupted", Verdict.Invalid)]
    [InlineData(700, 1.0, "503", Verdict.Failed)]
    [InlineData(50, 1.0, "Interrupted", Verdict.Failed)]
    public void Finish_StuckUsers_AreTheTargetsFaultUnlessTheDroneWasBusy(int late, double inUse, string outcome, Verdict verdict)
    {
        var scenario = FakeRun.Open("pay", 2_000, 1) with { Http = new() { Connections = ConnectionMode.PerIteration } };
        var run = new FakeRun(FakeRun.Plan(scenario) with { Target = new("https://shop.test/"), Grace = TimeSpan.FromSeconds(3) });
        var drone = run.Drones[0].Iterate(2_000, late: late).Requests("buy", 2_000, outcome);
        drone.MachineShare = inUse;
        var stuck = drone[0].Stuck["buy"] = new(run.Started.Plan.Precision) { Canceled = 1_000 };
        stuck.Since.Record(100);
        run.Ledger.Add(drone.Cut(1, final: true));

        var report = run.Complete(1);

        Assert.Equal(verdict, report.Verdict);
        Assert.Equal(verdict == Verdict.Invalid, report.Sentence.Advice?.Contains("TLS handshake", StringComparison.Ordinal) == true);
    }
}
