using Microsoft.Extensions.Logging;
using Orca.Runs.Workers;
using Orca.Swarm;
using Orca.Swarm.Redis;

namespace Orca.Runs.Drones;

/// <summary>A drone: shows that it exists, waits for a run, takes part in it, and waits again.</summary>
internal sealed class Drone(DroneOptions options)
{
    private readonly HashSet<string> _considered = new(StringComparer.Ordinal);
    private readonly Dictionary<string, long> _postponed = new(StringComparer.Ordinal);
    private readonly Dictionary<string, long> _versions = new(StringComparer.Ordinal);
    private readonly HashSet<string> _noSpareFor = new(StringComparer.Ordinal);
    private readonly SwarmOverview _swarm = new(options.Store, options.Names);
    private readonly SwarmClock _clock = new(options.Clock);
    private readonly AsyncSignal _changed = new(options.Clock);
    private readonly AsyncSignal _runChanged = new(options.Clock);
    private volatile string? _run;
    private long _since;

    private ListedDrone Listed =>
        ListedDrone.Own(options.Drone, options.Host, _run) with { Life = options.Life, Location = options.Location };

    /// <summary>Works until canceled.</summary>
    public async Task RunAsync(CancellationToken ct)
    {
        await using var listening = await options.Store.ListenAsync(options.Names.DronesChannel, _changed, ct);
        using var stopping = CancellationTokenSource.CreateLinkedTokenSource(ct);
        var presence = ShowPresenceAsync(stopping.Token);
        DroneLog.Idle(options.Logger, options.Drone, options.Names.Swarm);
        try
        {
            while (true)
            {
                if (Interlocked.Read(ref _since) is > 0 and var since && await FindWorkAsync(since, ct) is { } membership)
                {
                    _run = membership.Document.Run;
                    _runChanged.Set();
                    var run = new DroneRun(options, membership, token => FindNeedierRunAsync(membership.Document.Run, token));
                    await run.RunAsync(ct);
                    _versions[_run] = membership.Version;
                    Remember(_run, run.End);
                    _run = null;
                    _runChanged.Set();
                    DroneLog.Idle(options.Logger, options.Drone, options.Names.Swarm);
                    continue;
                }

                await _changed.WaitAsync(RunTimings.Poll, ct);
            }
        }
        catch (OperationCanceledException) when (ct.IsCancellationRequested)
        {
            DroneLog.Stopped(options.Logger, options.Drone);
        }
        finally
        {
            stopping.Cancel();
            await presence;
        }
    }

    // While a run is postponed, the drone is free for others.
    private void Remember(string run, DroneRunEnd end)
    {
        switch (end)
        {
            case DroneRunEnd.WaitsForFeed:
                _postponed[run] = options.Clock.GetTimestamp();
                break;
            case DroneRunEnd.Moved:
                _postponed[run] = options.Clock.GetTimestamp();
                _considered.Remove(run);
                break;
            case DroneRunEnd.NotChosen:
                _noSpareFor.Remove(run);
                break;
            case DroneRunEnd.TookPart:
                _noSpareFor.Add(run);
                break;
        }
    }

    // A drone considers each run once, even if the store returns to an older state, unless it waits for a feed or has moved.
    // Runs that want it for their quorum come first, and then vacancies. With nothing else to do, it joins or declines any run.
    private async Task<RunMembership?> FindWorkAsync(long since, CancellationToken ct)
    {
        var runs = await ListRunsAsync(ct);
        var announced = ListAnnounced(runs, run => !_considered.Contains(run) || IsDueAgain(run));
        var vacant = ListVacant(runs);
        var hasChoice = announced.Length > 0 && announced.Length + vacant.Length > 1;
        WaitingLine? line = null;
        if (hasChoice && !(await _swarm.GetLineAsync(announced, ct)).TryGet(out line, out _))
        {
            return null;
        }

        // The line counts a drone that waits for a feed as one that has declined.
        var isWanted = announced.ToLookup(run => line is null || _considered.Contains(run.Run) || line.Wants(run.Run, Listed));
        if (isWanted[true].ToList().FindIndex(run => run.HandsOver && line?.Needs(run.Run, Listed) == true) is >= 0 and var last)
        {
            // Such a run keeps its turn while it's between two leaders.
            return await FindRunAsync(isWanted[true].Take(last + 1), since, ct);
        }

        return await FindRunAsync(isWanted[true], since, ct)
            ?? await FindVacancyAsync(vacant, since, ct)
            ?? await FindRunAsync(isWanted[false], since, ct);
    }

    private async Task<RunMembership?> FindRunAsync(IEnumerable<RunEntry> announced, long since, CancellationToken ct)
    {
        foreach (var run in announced)
        {
            if (await ReadIfLedAsync(run.Run, ct) is not { } register)
            {
                continue;
            }

            _considered.Add(run.Run);
            _postponed.Remove(run.Run);
            if (!SwarmJson.ReadRun(register).TryGet(out var document, out var problems))
            {
                DroneLog.DocumentRefused(options.Logger, options.Drone, run.Run, problems[0]);
            }
            else if (document.Phase == RunPhase.Announcing)
            {
                return new(options, since, register, document) { Version = _versions.GetValueOrDefault(run.Run) };
            }
        }

        return null;
    }

    // A life that was on a run's roster never returns to it, because its measurements would begin again.
    private async Task<RunMembership?> FindVacancyAsync(RunEntry[] vacant, long since, CancellationToken ct)
    {
        foreach (var run in vacant)
        {
            if (await ReadIfLedAsync(run.Run, ct) is not { } register || !SwarmJson.ReadRun(register).TryGet(out var document, out _)
                || !document.Vacancies.Any(vacancy => vacancy.Location == options.Location))
            {
                continue;
            }

            _noSpareFor.Add(run.Run);
            _postponed.Remove(run.Run);
            if (document.Find(MemberRecord.NameOf(options.Drone, options.Life)) is null)
            {
                return new(options, since, register, document) { Version = _versions.GetValueOrDefault(run.Run) };
            }
        }

        return null;
    }

    // Only an older run takes a drone from a run that wants it. All drones agree on that order, so the oldest run gets its quorum.
    private async Task<string?> FindNeedierRunAsync(string current, CancellationToken ct)
    {
        var runs = await ListRunsAsync(ct);
        var announced = ListAnnounced(runs, run => run == current || !_considered.Contains(run) || IsDueAgain(run));
        var vacant = ListVacant(runs);
        if (!Array.Exists(announced, run => run.Run == current) || announced.Length + vacant.Length == 1
            || !(await _swarm.GetLineAsync(announced, ct)).TryGet(out var line, out _))
        {
            return null;
        }

        var rivals = line.Wants(current, Listed)
            ? announced.TakeWhile(run => run.Run != current).Where(run => line.Needs(run.Run, Listed))
            : announced.Where(run => line.Needs(run.Run, Listed) || (run.Run != current && _considered.Contains(run.Run))).Concat(vacant);
        foreach (var run in rivals)
        {
            if (await ReadIfLedAsync(run.Run, ct) is { } register
                && SwarmJson.ReadRun(register).TryGet(out var document, out _) && document.NeedsDrones)
            {
                return run.Run;
            }
        }

        return null;
    }

    private async Task<Register[]> ListRunsAsync(CancellationToken ct) =>
        (await options.Store.ReadAsync(options.Names.Runs, null, ct)).TryGet(out var runs, out _) ? [.. runs.Values] : [];

    // The oldest comes first.
    private RunEntry[] ListAnnounced(Register[] runs, Func<string, bool> isWanted) =>
    [
        .. runs.Where(run => isWanted(run.Name)).Select(ReadEntry).OfType<RunEntry>().Where(run => run.Phase == RunPhase.Announcing)
            .OrderBy(run => run.Announced).ThenBy(run => run.Run, StringComparer.Ordinal),
    ];

    private RunEntry[] ListVacant(Register[] runs) =>
    [
        .. SwarmJson.ReadOwn<RunEntry>(runs.Where(run => !_noSpareFor.Contains(run.Name) || IsDueAgain(run.Name)))
            .Where(run => run.Vacancies?.Contains(options.Location) == true).OrderBy(run => run.Announced),
    ];

    // A run's leader may be gone. If another one takes over, this drone finds the run again.
    private async Task<Register?> ReadIfLedAsync(string run, CancellationToken ct) =>
        (await _swarm.ReadIfLedAsync(run, _clock.Now - RunTimings.LeaderLostAfter, ct))?.Run;

    private bool IsDueAgain(string run) =>
        _postponed.TryGetValue(run, out var earlier) && options.Clock.GetElapsedTime(earlier) >= RunTimings.FeedRetry;

    private RunEntry? ReadEntry(Register run)
    {
        if (SwarmJson.Read<RunHeader>(run) is not { Mismatch: { } mismatch } other)
        {
            return SwarmJson.Read<RunEntry>(run);
        }

        if (string.Equals(other.Phase, nameof(RunPhase.Announcing), StringComparison.OrdinalIgnoreCase))
        {
            _considered.Add(run.Name);
            DroneLog.DocumentRefused(options.Logger, options.Drone, run.Name, mismatch);
        }

        return null;
    }

    // The version is the store's time, so that a restarted drone replaces its earlier life, and anyone can see who is alive.
    private async Task ShowPresenceAsync(CancellationToken ct)
    {
        var version = options.ClaimVersion;
        try
        {
            while (true)
            {
                var sent = options.Clock.GetTimestamp();
                Register[] own = [];
                if (_since > 0)
                {
                    version = Math.Max(version + 1, _clock.Now.ToUnixTimeMilliseconds());
                    Presence presence = new(options.Drone, options.Life, _since, options.Host, OrcaVersion.Number, _run);
                    own = [new(options.Drone, version, SwarmJson.Write(presence with { Location = options.Location }))];
                }

                if ((await options.Store.PutAsync(options.Names.Drones, own, [], null, ct)).TryGet(out var reply, out _))
                {
                    _clock.Add(sent, reply.Time);
                    if (_since == 0)
                    {
                        Interlocked.Exchange(ref _since, reply.Time.ToUnixTimeMilliseconds());
                        _changed.Set();
                        continue;
                    }
                }

                await _runChanged.WaitAsync(RunTimings.Poll, ct);
            }
        }
        catch (OperationCanceledException) when (ct.IsCancellationRequested)
        {
            await options.Store.PutAsync(options.Names.Drones, [new(options.Drone, version + 1, default)], [], null, CancellationToken.None);
        }
    }
}

/// <summary>What a drone needs to take part in runs.</summary>
internal sealed record DroneOptions
{
    public required string Drone { get; init; }

    /// <summary>The life of the drone's process: a random name that changes with each restart.</summary>
    public required string Life { get; init; }

    public required string Host { get; init; }

    /// <summary>The version of the presence with which it has claimed its name, or 0.</summary>
    public long ClaimVersion { get; init; }

    /// <summary>The name of the drone's location, or null.</summary>
    public string? Location { get; init; }

    /// <summary>Whether its leader writes to the same console, and so says there why the drone has declined or failed.</summary>
    public bool SharesConsole { get; init; }

    /// <inheritdoc cref="Workers.WorkerAssignment.WroteFiles"/>
    public Action<string>? WroteFiles { get; init; }

    public required SwarmNames Names { get; init; }

    public required ISwarmStore Store { get; init; }

    /// <summary>Where leaders put packages, or null if the store can't carry them.</summary>
    public PackageChunks? Chunks { get; init; }

    public required ITestWorkerFactory Workers { get; init; }

    public required DronePolicy Policy { get; init; }

    public required TimeProvider Clock { get; init; }

    public required ILogger Logger { get; init; }
}
