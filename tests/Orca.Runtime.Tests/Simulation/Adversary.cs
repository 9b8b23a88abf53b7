using Orca.Runs.Leading;

namespace Orca.Tests.Simulation;

/// <summary>Damages a swarm at times that the seed decides, and always repairs it again.</summary>
internal sealed class Adversary
{
    private readonly DrivenSwarm _swarm;
    private readonly Random _dice;
    private readonly Trace _trace;
    private readonly List<SimulatedProcess> _leaders = [];
    private readonly Action[] _deeds;
    private int _standBys;
    private int _spares;

    public Adversary(DrivenSwarm swarm, Random dice, Trace trace)
    {
        (_swarm, _dice, _trace) = (swarm, dice, trace);
        _deeds =
        [
            () => Kill(AnyDrone()),
            () => Kill(AnyDrone()),
            () => Stop(AnyDrone()),
            () => Stop(AnyDrone()),
            () => StandStill(AnyDrone()),
            () => StandStill(AnyDrone()),
            () => Flicker(AnyDrone()),
            () => Flicker(AnyDrone()),
            () => KillAfterRepeats(AnyDrone()),
            () => KillAfterRepeats(AnyDrone()),
            () => Freeze(AnyDrone(), 12),
            () => Freeze(_leaders[^1], 20),
            () => Deafen(AnyDrone(), 12),
            () => Deafen(_leaders[^1], 12),
            () => Disconnect([AnyDrone()], 12),
            () => Disconnect([AnyDrone()], 12),
            () => Disconnect([_leaders[^1]], 20),
            () => Disconnect([_leaders[^1]], 20),
            () => Disconnect([.. _swarm.Drones.Values, .. _leaders], 8),
            KillLeader,
            LetTwoTakeOver,
            Wipe,
            () => { Wipe(); KillLeader(); },
            () => { Wipe(); Kill(AnyDrone()); },
            TakeStoreAway,
            SetStoreBack,
            FillStore,
            () => StartNamesake(AnyDrone()),
        ];
    }

    /// <summary>The results of all leaders that have ended.</summary>
    public List<RunResult> Results { get; } = [];

    public bool HaveAllLeadersEnded => Results.Count == _leaders.Count;

    public void Watch(SimulatedProcess leader, Task<RunResult> result)
    {
        _leaders.Add(leader);
        _ = leader.Start(() => CollectAsync(result));
    }

    /// <summary>Plans a number of deeds between two times.</summary>
    public void Plan(int deeds, TimeSpan from, TimeSpan to)
    {
        for (var i = 0; i < deeds; i++)
        {
            _swarm.World.Time.After(from + (_dice.NextDouble() * (to - from)), () => _deeds[_dice.Next(_deeds.Length)]());
        }
    }

    /// <summary>Plans replacements of drones until a time. Every second one comes together with a failure of Redis or the leader.</summary>
    public void PlanReplacements(int count, TimeSpan to)
    {
        Action[] failures =
            [KillLeader, KillLeader, Wipe, TakeStoreAway, SetStoreBack, FillStore, () => Freeze(_leaders[^1], 6), LetTwoTakeOver];
        for (var i = 0; i < count; i++)
        {
            var at = _dice.NextDouble() * to;
            _swarm.World.Time.After(at, Replace);
            if (_dice.Next(2) == 0)
            {
                _swarm.World.Time.After(at + Seconds(8), failures[_dice.Next(failures.Length)]);
            }
        }
    }

    /// <summary>Starts a leader that takes over when the run has lost its own.</summary>
    public void StandBy()
    {
        var (result, process) = _swarm.StandBy($"standby-{++_standBys}");
        Watch(process, result);
    }

    private async Task CollectAsync(Task<RunResult> result)
    {
        try
        {
            Results.Add(await result);
        }
        catch (Exception e)
        {
            _swarm.Broken.Add($"A leader broke: {e}");
        }
    }

    private SimulatedProcess AnyDrone() => _swarm.Drones.Values.ElementAt(_dice.Next(_swarm.Drones.Count));

    private void Kill(SimulatedProcess drone)
    {
        Note($"kills {drone.Name}");
        drone.Kill();
        MayRestart(drone);
    }

    private void Stop(SimulatedProcess drone)
    {
        Note($"stops {drone.Name}");
        drone.Stop();
        MayRestart(drone);
    }

    // The new drone comes before or after the end of the old one, and may not last either.
    private void Replace()
    {
        var (old, spare) = (_swarm.Drones.Values.Where(drone => !drone.IsDead).ToList(), $"spare-{++_spares}");
        if (old.Count > 0)
        {
            var (drone, kills) = (old[_dice.Next(old.Count)], _dice.Next(3) == 0);
            var locate = _swarm.Locates;
            _swarm.Locates = name => locate(name == spare ? drone.Name : name);
            After(3, $"{(kills ? "kills" : "stops")} {drone.Name} for {spare}", kills ? drone.Kill : drone.Stop);
        }

        After(_dice.Next(2) == 0 ? 1 : 6, $"starts {spare}", () =>
        {
            var process = _swarm.AddDrone(spare);
            if (_dice.Next(6) == 0)
            {
                After(8, $"kills {spare}", process.Kill);
            }
        });
    }

    private void MayRestart(SimulatedProcess drone)
    {
        if (_dice.Next(2) == 0)
        {
            _swarm.World.Time.After(Seconds(5), () =>
            {
                if (drone.IsDead)
                {
                    Note($"restarts {drone.Name}");
                    _swarm.AddDrone(drone.Name);
                }
            });
        }
    }

    // Unless another leader is standing by, one starts with the run's ID.
    private void KillLeader()
    {
        var leader = _leaders[^1];
        Note($"kills {leader.Name}");
        leader.Kill();
        _swarm.World.Time.After(Seconds(5), StandBy);
    }

    // What one of them writes arrives late, when the other one may already have lost a drone.
    private void LetTwoTakeOver()
    {
        Note("kills all leaders, and starts two");
        _leaders.ForEach(leader => leader.Kill());
        StandBy();
        StandBy();
        Disconnect([AnyDrone()], 12);
        var late = _leaders[^_dice.Next(1, 3)];
        late.BeforeDecision = _ => HoldUp(late);
    }

    private void Wipe()
    {
        Note("wipes the store");
        _swarm.Wipe();
    }

    // It's empty when it returns.
    private void TakeStoreAway()
    {
        Note("takes the store away");
        _swarm.IsAway = true;
        _swarm.Wipe();
        After(_dice.Next(3) == 0 ? 10 : 1, "returns the store", () => _swarm.IsAway = false);
    }

    private void FillStore()
    {
        Note("fills the store");
        _swarm.IsFull = true;
        After(10, "frees the store", () => _swarm.IsFull = false);
    }

    // The earlier one continues its load while its lease lasts, and looks as if it had been restarted.
    private void StartNamesake(SimulatedProcess drone)
    {
        Note($"starts a second {drone.Name}");
        _swarm.AddDrone(drone.Name);
        Disconnect([drone], 6);
    }

    private void SetStoreBack()
    {
        var copy = _swarm.Copy();
        After(3, "sets the store back", () => _swarm.SetBackTo(copy));
    }

    // The test's process stands still, while the drone itself works.
    private void StandStill(SimulatedProcess drone)
    {
        Note($"freezes the test of {drone.Name}");
        _swarm.Workers.StandingStill.Add(drone.Name);
        After(10, $"thaws the test of {drone.Name}", () => _swarm.Workers.StandingStill.Remove(drone.Name));
    }

    private void Freeze(SimulatedProcess process, double atMost)
    {
        Note($"freezes {process.Name}");
        process.Freeze();
        After(atMost, $"thaws {process.Name}", process.Thaw);
    }

    // It sends, but receives nothing.
    private void Deafen(SimulatedProcess process, double atMost)
    {
        Note($"deafens {process.Name}");
        process.IsDeaf = true;
        After(atMost, $"lets {process.Name} hear again", () => process.IsDeaf = false);
    }

    private void Disconnect(IReadOnlyList<SimulatedProcess> processes, double atMost)
    {
        var names = string.Join(", ", processes.Select(process => process.Name));
        Note($"disconnects {names}");
        foreach (var process in processes)
        {
            process.IsCutOff = true;
        }

        After(atMost, $"reconnects {names}", () =>
        {
            foreach (var process in processes)
            {
                process.IsCutOff = false;
            }
        });
    }

    // Disconnected until a leader is about to declare it lost. It's back while that decision is on its way, and disconnected again when it arrives.
    private void Flicker(SimulatedProcess drone)
    {
        Note($"disconnects {drone.Name} until it's about to be lost");
        drone.IsCutOff = true;
        foreach (var leader in _leaders)
        {
            leader.BeforeDecision = isLoss =>
            {
                if (isLoss)
                {
                    Return(leader);
                }
            };
        }

        _swarm.World.Time.After(TimeSpan.FromSeconds(7), () => Return(null));

        void Return(SimulatedProcess? leader)
        {
            if (drone.IsCutOff)
            {
                _leaders.ForEach(other => other.BeforeDecision = null);
                drone.IsCutOff = false;
                _swarm.World.Time.After(leader is null ? Seconds(1) : HoldUp(leader), () => Disconnect([drone], 8));
            }
        }
    }

    // Freezes a leader just before it sends a decision. Returns for how long.
    private TimeSpan HoldUp(SimulatedProcess leader)
    {
        leader.BeforeDecision = null;
        leader.HeldUp = TimeSpan.FromSeconds(1.5 + (_dice.NextDouble() * 3.5));
        Note($"holds {leader.Name} up for {leader.HeldUp.TotalSeconds:0.0} s");
        leader.Freeze();
        _swarm.World.Time.After(leader.HeldUp, leader.Thaw);
        _swarm.World.Do(() => leader.HeldUp = TimeSpan.Zero);
        return leader.HeldUp;
    }

    // Everything that it sends for a second arrives again after its death. In half of the cases, no one leads at that time.
    private void KillAfterRepeats(SimulatedProcess drone)
    {
        Note($"repeats what {drone.Name} sends");
        drone.IsEchoed = true;
        var killsLeaders = _dice.Next(2) == 0;
        _swarm.World.Time.After(TimeSpan.FromSeconds(1.2), () => drone.IsEchoed = false);
        _swarm.World.Time.After(TimeSpan.FromSeconds(2.4), () =>
        {
            Note($"kills {drone.Name}");
            drone.Kill();
            if (killsLeaders)
            {
                _leaders.ForEach(leader => leader.Kill());
                KillLeader();
            }
        });
    }

    private void After(double atMost, string what, Action repair) => _swarm.World.Time.After(Seconds(atMost), () =>
    {
        Note(what);
        repair();
    });

    private void Note(string what) => _trace.Note("ADVERSARY " + what);

    private TimeSpan Seconds(double atMost) => TimeSpan.FromSeconds(0.5 + (_dice.NextDouble() * atMost));
}
