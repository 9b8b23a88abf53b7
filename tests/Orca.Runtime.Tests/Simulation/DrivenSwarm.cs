using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Orca.Packages;
using Orca.Plans;
using Orca.Results;
using Orca.Runs.Drones;
using Orca.Runs.Leading;
using Orca.Swarm;
using Orca.TestKit;

namespace Orca.Tests.Simulation;

/// <summary>Leaders and drones in a simulated world, each in a separate process, with workers that only count. They share the in-memory store.</summary>
internal sealed class DrivenSwarm
{
    private readonly Weather? _weather;
    private readonly ILogger _log;
    private readonly Dictionary<string, SimulatedProcess> _drones = new(StringComparer.Ordinal);
    private readonly Mutation _mutation;
    private int _lives;

    public DrivenSwarm(Weather? weather = null, ILogger? log = null, Mutation mutation = Mutation.None)
    {
        (_weather, _log, _mutation) = (weather, log ?? NullLogger.Instance, mutation);
        Assert.True(SwarmNames.Of("", "driven").TryGet(out var names, out _));
        Names = names;
        Store = new(World.Time);
        Workers = new(World.Time);
    }

    public SwarmNames Names { get; }

    public SimulatedWorld World { get; } = new();

    public InMemorySwarmStore Store { get; private set; }

    public List<SimulatedStore.Listener> Listeners { get; } = [];

    public SimulatedWorkers Workers { get; }

    public IReadOnlyDictionary<string, SimulatedProcess> Drones => _drones;

    /// <summary>Whether the store is away: it executes nothing.</summary>
    public bool IsAway { get; set; }

    /// <summary>Whether the store is full: it answers, but rejects writes.</summary>
    public bool IsFull { get; set; }

    /// <summary>The snapshots that the store has taken since it last lost data, and when, by member.</summary>
    public Dictionary<string, List<(long Sequence, TimeSpan At)>> Acknowledged { get; } = new(StringComparer.Ordinal);

    /// <summary>Whether the store has ever lost data.</summary>
    public bool HasLostData => DataLosses.Count > 0;

    /// <summary>When the store has lost data.</summary>
    public List<TimeSpan> DataLosses { get; } = [];

    /// <summary>The process of each life of a drone, by member.</summary>
    public Dictionary<string, SimulatedProcess> Members { get; } = new(StringComparer.Ordinal);

    /// <summary>The processes that ended with an exception.</summary>
    public List<string> Broken { get; } = [];

    /// <summary>Rewrites each register on its way to the store.</summary>
    public Func<Register, Register> Rewrite { get; set; } = register => register;

    /// <summary>Gives a drone its location, by its name.</summary>
    public Func<string, string?> Locates { get; set; } = _ => null;

    /// <summary>Called when a run document was sent to the store.</summary>
    public Action? DocumentPut { get; set; }

    /// <summary>Called with each register that a process has read.</summary>
    public Action<SimulatedProcess, Register>? RegisterRead { get; set; }

    public bool IsAnnounced => ReadRun() is not null;

    public RunDocument Document => DocumentOf("run-1");

    /// <summary>The drones that <c>orca swarm</c> shows.</summary>
    public ListedDrone[] ShownDrones => Workshop.Good(Now(new ValueTask<Outcome<ListedDrone[]>>(new SwarmOverview(Store, Names).GetDronesAsync(World.Time, default))));

    public RunEntry[] Entries => Workshop.Good(Now<Outcome<RunEntry[]>>(new(new SwarmOverview(Store, Names).GetRunsAsync(default))));

    public WaitingLine Line =>
        Workshop.Good(Now<Outcome<WaitingLine>>(new(new SwarmOverview(Store, Names).GetLineAsync(Entries, default))));

    /// <summary>The term of the run's leader: how many leaders the run has had.</summary>
    public long Term => RunVersion.GetTerm(ReadRun()!.Value.Version);

    /// <summary>A plan with open load.</summary>
    public static RunPlan Plan(int quorum, decimal rate = 100, int seconds = 10) => new()
    {
        Name = "driven",
        Package = new("Driven.Tests", "1.0.0"),
        Quorum = Quorum.Exactly(quorum),
        Seed = 1,
        Grace = TimeSpan.FromSeconds(5),
        Scenarios =
        [
            new Scenario { Name = "open", Test = "open", MaxUsers = 1_000, Load = [new RateStage(rate, rate, TimeSpan.FromSeconds(seconds))] },
        ],
    };

    /// <summary>The document as a leader sees it.</summary>
    public RunDocument DocumentOf(string id) => RunHistory.Join(
        StoredDocumentOf(id), Read(id, RunHistory.RegisterName) is { } history ? SwarmJson.Read<RetiredMember[]>(history)! : []);

    /// <summary>The document as drones see it.</summary>
    public RunDocument StoredDocumentOf(string id) => ReadRun(id) is { } run && SwarmJson.ReadRun(run).TryGet(out var document, out _)
        ? document
        : throw new InvalidOperationException("There is no run document.");

    /// <summary>Starts a drone's process. If it was killed before, this is a new life.</summary>
    public SimulatedProcess AddDrone(string id, DronePolicy? policy = null)
    {
        var process = _drones[id] = World.NewProcess(id);
        var life = $"life-{++_lives}";
        Members[MemberRecord.NameOf(id, life)] = process;
        var drone = new Drone(new DroneOptions
        {
            Drone = id,
            Life = life,
            Host = "host-" + id,
            Location = Locates(id),
            Names = Names,
            Store = Connect(process),
            Workers = _mutation == Mutation.None ? Workers : new MutatedWorkers(Workers, _mutation),
            Policy = policy ?? DronePolicy.Any,
            Clock = new WrongClock(World.Time, jumps: true),
            Logger = _log,
        });
        _ = process.Start(() => WatchAsync(process, drone));
        return process;
    }

    public void AddDrones(int count)
    {
        for (var i = 1; i <= count; i++)
        {
            AddDrone($"drone-{i}");
        }
    }

    /// <summary>Asks the run's leader to stop, as <c>orca stop</c> does.</summary>
    public void RequestStop(string by)
    {
        var person = World.NewProcess(by);
        _ = person.Start(() => new SwarmOverview(Connect(person), Names).StopAsync("run-1", by, CancellationToken.None));
    }

    /// <summary>Asks the run's leader to change the load, as <c>orca load</c> does.</summary>
    public Task<Outcome<LoadChange>> ChangeLoadAsync(string scenario, string load, string by = "ada")
    {
        var person = World.NewProcess(by);
        return person.Start(() => new SwarmOverview(Connect(person), Names).ChangeLoadAsync("run-1", scenario, load, by, World.Time, CancellationToken.None));
    }

    /// <summary>Removes all data, as when Redis restarts without persistence.</summary>
    public void Wipe() => SetBackTo([]);

    /// <summary>Copies all data, for <see cref="SetBackTo"/>.</summary>
    public Dictionary<string, Register[]> Copy() => ((string[])[Names.Runs, Names.Drones, Names.Run("run-1"), Names.Snapshots("run-1"), Names.Log("run-1")])
        .ToDictionary(hash => hash, hash => Now(Store.ReadAsync(hash, null, default)).TryGet(out var registers, out _) ? registers.Values.ToArray() : []);

    /// <summary>Returns to an older state, as when a replica that is behind replaces the primary.</summary>
    public void SetBackTo(Dictionary<string, Register[]> copy)
    {
        DataLosses.Add(World.Time.Now);
        Acknowledged.Clear();
        Store = new(World.Time);
        foreach (var (hash, registers) in copy)
        {
            Now(Store.PutAsync(hash, registers, [], null, default));
        }
    }

    /// <summary>Executes a call, unless the store is away.</summary>
    public Outcome<T>? Execute<T>(Func<Outcome<T>> step)
        where T : class => IsAway ? default(Outcome<T>?) : step();

    public Outcome<StoreReply> Put(string hash, Register[] registers, (string Name, long Version)[] guards, string? channel)
    {
        if (IsFull && registers.Length > 0)
        {
            return new Problem("Redis is out of memory.");
        }

        var read = guards.Where(guard => guard.Name == "run").Select(guard => (long?)guard.Version).FirstOrDefault();
        var before = read is null ? null : RunVersionOf(Now(Store.PutAsync(hash, [], [], null, default)));
        if (_mutation == Mutation.SilenceNotCompared)
        {
            guards = [.. guards.Where(guard => !guard.Name.StartsWith(MemberRecord.Prefix, StringComparison.Ordinal))];
        }
        else if (_mutation == Mutation.MovesNotCompared)
        {
            guards = [.. guards.Where(guard => !guard.Name.StartsWith(MemberRecord.MovePrefix, StringComparison.Ordinal))];
        }
        else if (_mutation == Mutation.LeadersNotCompared)
        {
            guards = [.. guards.Where(guard => guard.Name != "run")];
        }

        if (_mutation == Mutation.VersionsNotCompared && hash == Names.Snapshots("run-1"))
        {
            Now(Store.PutAsync(hash, [.. registers.Select(register => register with { Version = long.MaxValue, Value = default })], [], null, default));
        }

        var reply = Now(Store.PutAsync(hash, [.. registers.Select(Rewrite)], guards, null, default));
        if (read != before && RunVersionOf(reply) != before)
        {
            Broken.Add($"a leader that had read the run document {read} replaced {before}");
        }

        if (registers.Any(register => register.Name == "run") && IsAnnounced)
        {
            DocumentPut?.Invoke();
        }

        if (hash == Names.Snapshots("run-1"))
        {
            foreach (var register in registers)
            {
                Acknowledged.TryAdd(register.Name, []);
                Acknowledged[register.Name].Add((register.Version, World.Time.Now));
            }
        }

        Listeners.Where(listener => listener.Channel == channel).ToList().ForEach(listener => listener.Signal());
        return reply;

        static long? RunVersionOf(Outcome<StoreReply> outcome) => outcome.TryGet(out var answer, out _) ? answer.Run : null;
    }

    public (Leader Run, Task<RunResult> Result, SimulatedProcess Process) Lead(
        RunPlan plan, int? drones = null, string id = "run-1", IRunSink[]? sinks = null, RunTerms? terms = null) =>
        Lead(new RunSpec(plan), drones, id, sinks, terms);

    public (Leader Run, Task<RunResult> Result, SimulatedProcess Process) Lead(
        RunSpec spec, int? drones = null, string id = "run-1", IRunSink[]? sinks = null, RunTerms? terms = null)
    {
        var process = World.NewProcess("leader");
        var options = CreateLeaderOptions(process) with { LocalDrones = drones, RunId = id, Sinks = sinks ?? [] };

        // The loops of the sinks begin with the leader.
        using var context = new ContextScope(process);
        var run = new Leader(options, new PreparedRun(spec, CreateLock(), []) { Terms = terms });
        return (run, process.Start(() => run.RunAsync(CancellationToken.None)), process);
    }

    /// <summary>Starts a leader that takes over the run when it has lost its own.</summary>
    public (Task<RunResult> Result, SimulatedProcess Process) StandBy(string leader)
    {
        var process = World.NewProcess(leader);
        var run = new Leader(CreateLeaderOptions(process) with { StandsBy = true }, prepared: null);
        return (process.Start(() => run.RunAsync(CancellationToken.None)), process);
    }

    /// <summary>
    /// Follows the run to its end, as the dashboard does, and returns the last report that it had while the run went on.
    /// </summary>
    public Task<RunReport?> FollowAsync()
    {
        var process = World.NewProcess("follower");
        return process.Start(async () =>
        {
            await using var follower = new RunFollower(CreateLeaderOptions(process));
            while (follower.Progress is not { Document.IsOver: true })
            {
                await Task.Delay(follower.Period, World.Time);
                await follower.ReadAsync(CancellationToken.None);
            }

            return follower.Progress.Report;
        });
    }

    public Task<RunResult> LeadToItsEndAsync(RunPlan plan, int? drones = null) => World.RunAsync(Lead(plan, drones).Result, TimeSpan.FromMinutes(5));

    /// <summary>Gets the result of a call of the store in memory, which never waits.</summary>
    [SuppressMessage("Usage", "VSTHRD002", Justification = "The call has completed.")]
    public static T Now<T>(ValueTask<T> call) => call.Result;

    public Register? ReadRun(string id = "run-1") => Read(id, "run");

    private Register? Read(string id, string name) =>
        Now(Store.ReadAsync(Names.Run(id), [name], default)).TryGet(out var registers, out _) && registers.TryGetValue(name, out var found)
            ? found
            : null;

    private async Task WatchAsync(SimulatedProcess process, Drone drone)
    {
        try
        {
            await drone.RunAsync(process.Stopping);
            process.Kill();
        }
        catch (Exception e)
        {
            Broken.Add($"{process.Name} broke: {e}");
        }
    }

    public LeaderOptions CreateLeaderOptions(SimulatedProcess process) => new()
    {
        Leader = process.Name,
        RunId = "run-1",
        Names = Names,
        Store = Connect(process),
        Sinks = [],
        Clock = new WrongClock(World.Time, jumps: false),
        Random = new Random(process.Name.Sum(letter => letter)),
        Logger = _log,
    };

    private SimulatedStore Connect(SimulatedProcess process) => new(this, process, _weather);

    public static PackageLock CreateLock() => new()
    {
        Root = new("Driven.Tests", "1.0.0"),
        Packages = [new LockedPackage("Driven.Tests", "1.0.0", Convert.ToBase64String(new byte[64]), ImmutableArray<string>.Empty, [])],
        Hash = new string('0', 128),
    };
}
