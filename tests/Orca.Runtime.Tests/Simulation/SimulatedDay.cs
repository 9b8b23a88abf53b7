using Orca.Plans;
using Orca.Results;
using Orca.Swarm;

namespace Orca.Tests.Simulation;

/// <summary>Two replicas take runs of mixed sizes and locations, while they are redeployed, killed, and frozen.</summary>
internal sealed class SimulatedDay
{
    private const int Rate = 5;

    // Long enough for a drone to decline one run, leave another, and join a third.
    private static readonly TimeSpan Settling = TimeSpan.FromSeconds(20);

    private readonly Random _dice;
    private readonly DrivenSwarm _swarm;
    private readonly Machine[] _machines;
    private readonly Order[] _orders;
    private readonly SimulatedHost[] _hosts;
    private readonly List<RunReport> _reports = [];
    private readonly HashSet<string> _endedAtAKill = [];
    private readonly HashSet<string> _faults = [];
    private TimeSpan _lastProgress;
    private int _deployments;
    private bool _isEvening;

    public SimulatedDay(int seed, Mutation mutation = Mutation.None)
    {
        _dice = new(seed);
        var loss = _dice.Next(2) == 1 ? 0.005 : 0;
        _swarm = new(new Weather(_dice, slowMs: _dice.Next(1, 50), loss, loss, messageLoss: _dice.NextDouble()), Trace, mutation);
        Trace.Time = Time;
        _swarm.Workers.WhilePreparing = _ => Task.Delay(UpTo(1.5), Time);
        _machines = [.. Enumerable.Range(1, _dice.Next(2, 6)).Select(i => new Machine($"drone-{i}", Pick("eu", "us"), _dice.Next(4) == 0))];
        _swarm.Locates = name => _machines.Single(machine => machine.Name == name).Location;
        foreach (var machine in _machines)
        {
            Trace.Note($"{machine}");
            _swarm.AddDrone(machine.Name, machine.IsOnlyForShop ? DronePolicy.Any with { AllowedTargets = new(["shop"]) } : null);
        }

        _hosts = [Deploy(), Deploy()];
        _orders = [.. Enumerable.Range(1, _dice.Next(3, 7)).Select(number => new Order(DrawPlan($"test{number}")))];
        foreach (var order in _orders)
        {
            Time.After(TimeSpan.FromSeconds(3) + UpTo(12), () => Send(order));
            Time.After(TimeSpan.FromSeconds(3) + UpTo(40), () => Send(order));
        }

        for (var troubles = _dice.Next(5); troubles > 0; troubles--)
        {
            Time.After(UpTo(40), Disturb);
        }
    }

    public Trace Trace { get; } = new();

    private SimulatedTime Time => _swarm.World.Time;

    /// <summary>Runs the day, and returns each broken law.</summary>
    public IEnumerable<string> FindFaults()
    {
        while (Time.Now < TimeSpan.FromMinutes(5) && !Array.TrueForAll(_orders, IsSettled))
        {
            _swarm.World.Run(() => false, TimeSpan.FromSeconds(0.5));
            Watch();
        }

        _isEvening = true;
        foreach (var run in _orders.Where(order => !HasQuorum(order, _machines)).SelectMany(order => order.Ids))
        {
            _ = new SwarmOverview(_swarm.Store, _swarm.Names).StopAsync(run, new StopRequest("enough") { By = "bob" }, default);
        }

        for (var second = 0; second < 60 && (second < 12 || _swarm.Entries.Any(run => !run.IsOver) || _hosts.Any(IsBusy)); second++)
        {
            _swarm.World.Run(() => false, TimeSpan.FromSeconds(1));
        }

        Array.ForEach(_orders, CheckEnd);
        return _faults.Concat(_swarm.Broken);

        bool IsSettled(Order order) => order.Document is { } run && (run.IsOver || !HasQuorum(order, _machines));

        static bool IsBusy(SimulatedHost host) => host.Runs.Any();
    }

    private static bool CanServe(Order order, Machine machine) => (!machine.IsOnlyForShop || order.Plan.Target!.Host == "shop")
        && (order.Plan.Locations.IsEmpty || order.Plan.Locations.Any(location => location.Name == machine.Location));

    private static bool HasQuorum(Order order, IEnumerable<Machine> machines)
    {
        var able = machines.Where(machine => CanServe(order, machine)).ToList();
        return able.Count >= order.Plan.Quorum.Min && order.Plan.Locations.All(one => able.Exists(machine => machine.Location == one.Name));
    }

    private RunPlan DrawPlan(string name)
    {
        var locations = Pick<string[]>([], [], [], ["eu"], ["us"], ["eu", "us"], ["eu", "us"], ["eu", "asia"]);
        var quorum = Math.Max(locations.Length, Pick(1, 1, 2, _machines.Length, _dice.Next(1, _machines.Length + 2)));
        var plan = DrivenSwarm.Plan(quorum, Rate, seconds: _dice.Next(1, 7));
        plan = plan with
        {
            Name = name,
            Target = new($"http://{Pick("shop", "shop", "search")}/"),
            Quorum = new(quorum, quorum + _dice.Next(2), TimeSpan.FromSeconds(_dice.Next(2))),
            Locations = [.. locations.Select(location => new LocationShare(location, 1.0 / locations.Length))],
            Scenarios = [plan.Scenarios[0] with { Name = name }],
        };

        Trace.Note($"{name} loads {plan.Target} with {plan.Quorum} {string.Join(' ', locations)}");

        // Only the queue timeout can save the one, and the other would block the swarm all day.
        return plan with { JoinTimeout = HasQuorum(new(plan), _machines) ? Settling : TimeSpan.FromHours(1) };
    }

    // A caller sends its request to one replica or to both, until one answers.
    private void Send(Order order)
    {
        foreach (var host in Pick(_hosts, [_hosts[0]], [_hosts[1]]).Where(host => host.Process is { IsDead: false, IsFrozen: false }))
        {
            host.Start(order.Plan, id =>
            {
                order.Ids.Add(id);
                order.Accepted ??= Time.GetUtcNow();
            });
        }

        Time.After(TimeSpan.FromSeconds(2), () =>
        {
            if (order.Ids.Count == 0)
            {
                Send(order);
            }
        });
    }

    private SimulatedHost Deploy() => new(_swarm, $"host{++_deployments}", _dice, _reports);

    private void Disturb()
    {
        var index = _dice.Next(2);
        var host = _hosts[index];
        _lastProgress = Time.Now;
        var trouble = Pick("freezes", "is killed", "stops", "stops");
        Trace.Note($"{host.Process.Name} {trouble}");
        switch (trouble)
        {
            case "freezes":
                host.Process.Freeze();
                Time.After(UpTo(8), host.Process.Thaw);
                return;
            case "is killed":
                _endedAtAKill.UnionWith(host.Runs.Where(run => _swarm.ReadRun(run) is not null && IsEnding(_swarm.DocumentOf(run))));
                host.Process.Kill();
                break;
            default:
                host.Stop();
                break;
        }

        Time.After(UpTo(3), () => _hosts[index] = _hosts[index] == host ? Deploy() : _hosts[index]);

        // Its sinks may have stored the report already, but it won't return that.
        bool IsEnding(RunDocument run) => run.Phase >= RunPhase.Draining || _isEvening;
    }

    private void Watch()
    {
        var waited = _orders.Where(order => order.IsWaiting).ToList();
        foreach (var order in _orders.Where(order => order.Ids.Count > 0 && order.Document is not { IsOver: true }))
        {
            order.Document = _swarm.DocumentOf(order.Ids.First());
        }

        var line = _orders.Where(order => order.IsWaiting && HasQuorum(order, _machines)).OrderBy(order => order.Document!.Announced);
        var busy = _orders.Where(order => order.Document is { IsOver: false }).SelectMany(order => order.Drones).ToList();
        var started = waited.FindAll(order => !order.IsWaiting);
        var first = line.FirstOrDefault();
        if (first is null || started.Count > 0 || !HasQuorum(first, _machines.Where(machine => !busy.Contains(machine.Name))))
        {
            _lastProgress = Time.Now;
        }

        Expect(Time.Now - _lastProgress < Settling, $"{first?.Plan.Name} could start, but its drones wait for other runs");
        started.ForEach(order => CheckTurn(order, first));
    }

    // A run starves if later runs can take the drones without which it can't start.
    private void CheckTurn(Order started, Order? first)
    {
        if (first is null || started.Document!.Announced - first.Accepted < TimeSpan.FromSeconds(2)
            || _machines.Any(machine => machine.IsOnlyForShop && first.Plan.Target!.Host != "shop"))
        {
            return;
        }

        var holds = _swarm.ShownDrones.Where(drone => drone.Run == first.Document!.Run).Select(drone => drone.Drone).ToList();
        var left = first.Plan.Locations.IsEmpty
            ? _machines.IntersectBy(holds, machine => machine.Name)
            : _machines.ExceptBy(started.Drones, machine => machine.Name);
        Expect(HasQuorum(first, left), $"{started.Plan.Name} has passed {first.Plan.Name}");
    }

    private void CheckEnd(Order order)
    {
        var name = order.Plan.Name;
        if (order.Ids.Count != 1 || _swarm.Entries.Where(run => run.Name == name).ToList() is not [var entry])
        {
            _faults.Add($"{name} hasn't started exactly once");
            return;
        }

        var isServed = HasQuorum(order, _machines);
        var planned = isServed ? (int)order.Plan.Duration.TotalSeconds * Rate : 0;
        var (verdict, stoppedBy) = isServed ? ("passed", null) : ("aborted", "bob");
        var arrivals = _swarm.Workers.Starts.Where(start => start.Scenario == name).Select(start => start.Number).ToList();
        var reports = _reports.FindAll(report => report.Name == name);

        // A change of the leader must cost no arrival.
        planned -= isServed && WasCutOffAtTheStart(entry.Run) ? Enumerable.Range(0, Rate).Count(first => !arrivals.Contains(first)) : 0;
        Expect((entry.Verdict, entry.StoppedBy) == (verdict, stoppedBy), $"{name} ended as {entry}: {reports.FirstOrDefault()?.Sentence}");
        Expect(arrivals.Count == planned && arrivals.Distinct().Count() == planned, $"{name} had {arrivals.Count} of {planned} arrivals");
        Expect(reports.Count == 1 || (reports.Count == 0 && _endedAtAKill.Contains(entry.Run)), $"{name} has {reports.Count} reports");
        Expect(
            reports.TrueForAll(report => (report.Totals.Started, report.StartedBy, report.StoppedBy) == (planned, "ada", stoppedBy)),
            $"the report of {name} is wrong");
    }

    // A drone that loses a call at the start gets its first lease up to a second late.
    private bool WasCutOffAtTheStart(string run)
    {
        var start = _swarm.DocumentOf(run).StartTime;
        return _swarm.Drones.Values.Any(drone => drone.LostCalls.Exists(at => (at - start)?.Duration() <= RunTimings.StartAhead));
    }

    private void Expect(bool holds, string fault)
    {
        if (!holds && _faults.Add(fault))
        {
            Trace.Note(fault);
        }
    }

    private T Pick<T>(params T[] choices) => choices[_dice.Next(choices.Length)];

    private TimeSpan UpTo(double seconds) => TimeSpan.FromSeconds(seconds * _dice.NextDouble());

    private sealed record Machine(string Name, string Location, bool IsOnlyForShop);

    private sealed class Order(RunPlan plan)
    {
        public RunPlan Plan => plan;

        public HashSet<string> Ids { get; } = [];

        public DateTimeOffset? Accepted { get; set; }

        public RunDocument? Document { get; set; }

        public bool IsWaiting => Document is { Phase: RunPhase.Announcing };

        public IEnumerable<string> Drones => Document!.Roster.Select(entry => entry.Drone);
    }
}
