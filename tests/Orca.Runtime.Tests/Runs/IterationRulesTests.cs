using System.Collections.Immutable;
using Orca.Packages;
using Orca.Plans;
using Orca.Plans.Schedule;
using Orca.Runs.Leading;
using Orca.Swarm;
using Orca.Tests.Execution;

namespace Orca.Tests.Runs;

/// <summary>Real engines follow the leader's decisions on stages that end early, and on iterations of stopped drones.</summary>
public sealed class IterationRulesTests
{
    private const double Step = 0.1;

    private readonly List<(long Number, double At)> _started = [];
    private readonly List<DrivenEngine> _drones = [];
    private readonly Dictionary<int, double> _leavesAt = [];
    private RunDocument _document = null!;

    public static TheoryData<int> Seeds => [.. Enumerable.Range(1, 20)];

    [Theory]
    [InlineData(0, 1.7)]
    [InlineData(3, 3)]
    public async Task EndStage_IterationsAreDone_TheNextStageBeginsButNotInTheWarmUp(double warmUp, double next)
    {
        await StartAsync(2, warmUp, Load.Iterations(5, users: 2).For(seconds: 30), Load.Rate(10).For(seconds: 2));

        await RunAsync();

        Assert.Equal(Enumerable.Range(0, 20).Select(i => Math.Round(next + (i / 10.0), 1)), _started.Skip(5).Select(one => one.At));
        Assert.Equal(next + 2, _document.Ended!.AtMs / 1000, 0.001);
    }

    [Fact]
    public async Task EndStage_SeveralStages_EachBeginsAfterTheOneBefore()
    {
        var iterations = Load.Iterations(3, users: 1).For(seconds: 30);
        await StartAsync(2, warmUp: 0, iterations, Load.Pause(seconds: 2), iterations, Load.Users(1).For(seconds: 0.5));

        await RunAsync();

        Assert.Equal([0, 0.2, 0.4, 3.7, 3.9, 4.1, 5.4, 5.6, 5.8], _started.Select(one => one.At));
        Assert.Equal(TimeSpan.FromSeconds(0.5), _drones[0].Measured.UserTime);
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public async Task HandOver_DronesAreStoppedAtAnyTime_EachIterationRunsOnce(int seed)
    {
        var random = new Random(seed);
        var (drones, users) = (random.Next(2, 5), random.Next(1, 7));
        var (first, second) = (random.Next(1, 20 * users), random.Next(1, 10));
        await StartAsync(drones, warmUp: 0, Load.Iterations(first, users).For(seconds: 60), Load.Iterations(second, 2).For(seconds: 60));
        var stops = Enumerable.Range(0, drones).Except([random.Next(drones)]).ToDictionary(rank => rank, _ => random.Next(1, 50));

        await RunAsync(stops);

        Assert.Equal(Enumerable.Range(0, first + second), _started.Select(one => (int)one.Number).Order());
    }

    [Fact]
    public void PartOf_TwoLeftoversOfASlot_TheFirstCounts()
    {
        Leftover[] leftovers = [new(0, 0, "64:1"), new(0, 0, "64:2", 7), new(0, 0, "64:1,2,3,4", 5), new(0, 1, "no slots", 9)];

        var parts = Leftover.PartOf(leftovers, SlotSet.Parse("64:1,2,3"));

        Assert.Equal([new(0, 0, "64:2", 7), new(0, 0, "64:3", 5)], parts);
    }

    private static string NameOf(int rank) => MemberRecord.NameOf($"d{rank}", "1");

    private async Task StartAsync(int drones, double warmUp, params LoadStage[] load)
    {
        for (var rank = 0; rank < drones; rank++)
        {
            var index = rank;
            var test = new FakeLoadTest
            {
                Run = async (user, ct) =>
                {
                    _started.Add((user.Iteration, Math.Round(_drones[index].RunTime.TotalSeconds, 1)));
                    await Task.Delay(TimeSpan.FromSeconds(0.21), user.Context.Clock, ct);
                },
            };
            _drones.Add(new(test, new Setting { Rank = rank, Drones = drones, WarmUp = TimeSpan.FromSeconds(warmUp) }, load));
            await _drones[rank].StartedAsync();
        }

        _document = new()
        {
            Run = "r",
            Announced = DateTimeOffset.UnixEpoch,
            Leader = "l",
            Phase = RunPhase.Running,
            Spec = EncodedSpec.Of(new(_drones[0].Plan)),
            Lock = new PackageLock { Root = new("P", "1.0.0"), Packages = [], Hash = "" },
            Roster = [.. _drones.Select((_, rank) => new RosterEntry($"d{rank}", "1", "host", rank, RosterState.Active))],
            Shares = [.. _drones.Select((drone, rank) => new ShareEntry(NameOf(rank), 0, 0, drone.Share.Slots))],
        };
    }

    // A drone is stopped just before the leader decides, so it can leave without what the leader then gives it.
    private async Task RunAsync(Dictionary<int, int>? stops = null)
    {
        for (var step = 1; _document.Ended is null; step++)
        {
            Assert.InRange(step * Step, 0, 40);
            foreach (var rank in (stops ?? []).Where(stop => stop.Value == step).Select(stop => stop.Key))
            {
                var last = _document.Shares.Last(share => share.Member == NameOf(rank));
                var at = _drones[rank].RunTime + RunTimings.HandoverDelay;
                DrivenEngine.OffContext(() => _drones[rank].Engine.Update(new(last.Epoch + 1, at, SlotSet.Create(last.Slots.Total, []))));
                _leavesAt[rank] = at.TotalMilliseconds + (rank / 1000.0);
            }

            _drones.ForEach(drone => drone.Advance(Step));
            while (_document.Ended is null && RunDecisions.Decide(GetStatus()) is { } decision)
            {
                _document = decision.Next;
                DrivenEngine.OffContext(Obey);
            }
        }

        Assert.True(_document.Ended.IsDone);
        foreach (var drone in _drones)
        {
            await drone.DisposeAsync();
        }
    }

    private void Obey()
    {
        foreach (var (rank, drone) in _drones.Index())
        {
            drone.Engine.Follow(_document.AllChanges);
            foreach (var share in _document.Shares.Where(share => share.Member == NameOf(rank) && !_leavesAt.ContainsKey(rank)))
            {
                drone.Engine.Update(new(share.Epoch, TimeSpan.FromMilliseconds(share.FromMs), share.Slots) { Leftovers = share.Leftovers });
            }
        }
    }

    private RunStatus GetStatus() => new()
    {
        Document = _document,
        Version = 1,
        Plan = _drones[0].Plan,
        RunTime = _drones[0].RunTime,
        Members = _drones.Select((drone, rank) => new MemberView(Describe(drone, rank), 1, TimeSpan.Zero, TimeSpan.Zero, IsFinal: false))
            .ToImmutableDictionary(member => member.Name),
        SinceLastStep = TimeSpan.Zero,
        InTouchFor = TimeSpan.MaxValue,
        Time = DateTimeOffset.UnixEpoch,
    };

    private MemberRecord Describe(DrivenEngine drone, int rank) => new()
    {
        Drone = $"d{rank}",
        Life = "1",
        Since = 0,
        Host = "host",
        State = MemberState.Armed,
        LeavesAtMs = _leavesAt.TryGetValue(rank, out var at) ? at : null,
        Leftovers = drone.Engine.Progress!.Leftovers,
        BlocksDone = drone.Engine.Progress.BlocksDone,
        BlocksDoneAt = 1,
        DoneAt = drone.Engine.IsDone ? 1 : 0,
    };
}
