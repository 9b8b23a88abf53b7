using System.Security.Cryptography;

namespace Orca.Swarm;

/// <summary>Shows a swarm from outside, and stops its runs.</summary>
internal sealed class SwarmOverview(ISwarmStore store, SwarmNames names)
{
    public ISwarmStore Store => store;

    public SwarmNames Names => names;

    /// <summary>Checks whether the store answers. Returns a problem, or null.</summary>
    public async Task<Problem?> ReachAsync(CancellationToken ct) =>
        (await store.PutAsync(names.Runs, [], [], null, ct)).TryGet(out _, out var problems) ? null : problems[0];

    /// <summary>Returns the drones that are alive, by name, whatever their protocol version.</summary>
    /// <remarks>Without a clock, it doesn't wait for drones of another protocol to show that they are alive.</remarks>
    public async Task<Outcome<ListedDrone[]>> GetDronesAsync(TimeProvider? clock, CancellationToken ct) =>
        (await store.PutAsync(names.Drones, [], [], null, ct)).TryGet(out var reply, out var problems)
            ? await GetDronesAsync(reply.Time, clock, ct)
            : problems;

    private async Task<Outcome<ListedDrone[]>> GetDronesAsync(DateTimeOffset now, TimeProvider? clock, CancellationToken ct)
    {
        if (!(await store.ReadAsync(names.Drones, null, ct)).TryGet(out var drones, out var problems))
        {
            return problems;
        }

        // Each drone writes the store's time every second.
        var since = (now - RunTimings.LostAfter).ToUnixTimeMilliseconds();
        var alive = drones.Values.Where(drone => drone.Version >= since).ToList();

        // A drone of another protocol may not write the time. It's alive if its entry changes.
        string[] unsure = [.. drones.Values.Where(drone => drone.Version < since && SwarmJson.Read<ListedDrone>(drone)?.Mismatch is not null).Select(drone => drone.Name)];
        if (unsure.Length > 0 && clock is not null)
        {
            await Task.Delay(RunTimings.SeenWithin, clock, ct);
            if (!(await store.ReadAsync(names.Drones, unsure, ct)).TryGet(out var later, out problems))
            {
                return problems;
            }

            alive.AddRange(later.Values.Where(drone => !drone.Value.Span.SequenceEqual(drones[drone.Name].Value.Span)));
        }

        return alive.Select(drone => SwarmJson.Read<ListedDrone>(drone)).OfType<ListedDrone>().OrderBy(drone => drone.Drone, StringComparer.Ordinal).ToArray();
    }

    public Task<Outcome<ListedWatcher[]>> GetWatchersAsync(TimeProvider clock, CancellationToken ct) =>
        new WatcherList(store, names, clock).ReadAsync(ct);

    /// <summary>Returns the recent runs of this protocol, the last changed first.</summary>
    public async Task<Outcome<RunEntry[]>> GetRunsAsync(CancellationToken ct) =>
        (await store.ReadAsync(names.Runs, null, ct)).TryGet(out var runs, out var problems)
            ? SwarmJson.ReadOwn<RunEntry>(runs.Values).OrderByDescending(run => run.Changed).ToArray()
            : problems;

    /// <summary>Returns the line, including the listed runs that their leaders haven't put into it yet.</summary>
    public async Task<Outcome<WaitingLine>> GetLineAsync(IEnumerable<RunEntry> listed, CancellationToken ct)
    {
        if (!(await store.PutAsync(names.Line, [], [], null, ct)).TryGet(out var reply, out var problems)
            || !(await store.ReadAsync(names.Line, null, ct)).TryGet(out var stored, out problems)
            || !(await GetDronesAsync(reply.Time, clock: null, ct)).TryGet(out var drones, out problems))
        {
            return problems;
        }

        var runs = SwarmJson.ReadOwn<RunDemand>(stored.Values).ToList();
        var since = reply.Time - RunTimings.PlaceKept;
        var shown = runs.Where(run => run.Seen >= since).Select(run => run.Run).ToHashSet(StringComparer.Ordinal);
        foreach (var entry in listed.Where(entry => !entry.IsOver && !shown.Contains(entry.Run)))
        {
            if (await ReadIfLedAsync(entry.Run, since, ct) is var (register, seen)
                && SwarmJson.ReadRun(register).TryGet(out var document, out _)
                && document.ReadPlan().TryGet(out var plan, out _))
            {
                runs.Insert(0, RunDemand.Of(document, plan, seen));
            }
        }

        return new WaitingLine(runs, drones, reply.Time);
    }

    /// <summary>Returns a run's document and its leader's last heartbeat, or null if there was none since a time.</summary>
    public async Task<(Register Run, DateTimeOffset Seen)?> ReadIfLedAsync(string run, DateTimeOffset since, CancellationToken ct) =>
        await ReadAsync(run, LeaderHeartbeat.RegisterName, ct) is { } beat && LeaderHeartbeat.ReadTime(beat) is { } seen
        && seen >= since && await ReadAsync(run, "run", ct) is { } document
            ? (document, seen)
            : null;

    /// <summary>Asks a run's leader to end the load. Returns a problem if there's no such run, or if it's over.</summary>
    public Task<Problem?> StopAsync(string run, string by, CancellationToken ct) => StopAsync(run, new StopRequest(by), ct);

    /// <inheritdoc cref="StopAsync(string, string, CancellationToken)"/>
    public async Task<Problem?> StopAsync(string run, StopRequest stop, CancellationToken ct)
    {
        if (await CheckRunAsync(run, ct) is { } problem)
        {
            return problem;
        }

        var request = new Register(StopRequest.Prefix + Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(8)), 1, SwarmJson.Write(stop));
        return (await store.PutAsync(names.Run(run), [request], [], names.LeaderChannel(run), ct)).TryGet(out _, out var problems) ? null : problems[0];
    }

    /// <summary>Tells a run's leader that the run's caller is still there. Returns why it can't, or null.</summary>
    public async Task<Problem?> RenewAsync(string run, CancellationToken ct)
    {
        if (!(await store.ReadAsync(names.Run(run), [RunTerms.RenewalName], ct)).TryGet(out var stored, out var problems))
        {
            return problems[0];
        }

        Register next = new(RunTerms.RenewalName, stored.GetValueOrDefault(RunTerms.RenewalName).Version + 1, "1"u8.ToArray());
        return (await store.PutAsync(names.Run(run), [next], [], null, ct)).Problems.FirstOrDefault();
    }

    /// <summary>Returns a problem unless the swarm has a run that this Orca can still change or stop.</summary>
    public async Task<Problem?> CheckRunAsync(string run, CancellationToken ct)
    {
        if (!(await GetRunsAsync(ct)).TryGet(out var runs, out var problems))
        {
            return problems[0];
        }

        if (Array.Find(runs, entry => entry.Run == run) is not { } found)
        {
            if ((await store.ReadAsync(names.Runs, [run], ct)).TryGet(out var others, out _)
                && others.TryGetValue(run, out var other) && SwarmJson.FindMismatch(other) is { } mismatch)
            {
                return mismatch with { Advice = "Use the tool of the Orca that leads the run." };
            }

            return new Problem($"Swarm '{names.Swarm}' has no run '{run}'.") { Advice = runs.Length == 0 ? "It has had no run lately." : $"Its newest runs are: {string.Join(", ", runs.Take(5).Select(entry => entry.Run))}." };
        }

        if (found.IsOver)
        {
            return new Problem($"Run '{run}' is over: it is {found.Phase.ToString().ToLowerInvariant()} since {found.Changed:u}.");
        }

        return null;
    }

    private async Task<Register?> ReadAsync(string run, string name, CancellationToken ct) =>
        (await store.ReadAsync(names.Run(run), [name], ct)).TryGet(out var registers, out _) && registers.TryGetValue(name, out var found)
            ? found
            : null;
}
