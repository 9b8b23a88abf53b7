using Orca.Swarm;

namespace Orca.Runs;

/// <summary>What a leader, or one that waits to take over, knows of a run: the latest version of each register, and when it saw that change.</summary>
/// <remarks>If the store has lost something, this puts it back.</remarks>
internal sealed class LeaderView(LeaderOptions options)
{
    private readonly string _hash = options.Names.Run(options.RunId);
    private readonly Dictionary<string, (Register Register, long At)> _registers = new(StringComparer.Ordinal);
    private readonly Dictionary<string, Member> _members = new(StringComparer.Ordinal);
    private long _answered;
    private long _inTouchSince;

    /// <summary>The run document, or null while no one knows the run.</summary>
    public RunDocument? Document { get; private set; }

    public long Version { get; private set; }

    /// <summary>The version of a later run document that isn't valid, or 0. Someone else has written it.</summary>
    public long ForeignVersion { get; private set; }

    /// <summary>The first request from another process to end the load, or null.</summary>
    public StopRequest? Stop { get; private set; }

    /// <summary>All requests to change the load, whether they were obeyed or not.</summary>
    public List<LoadRequest> LoadRequests { get; } = [];

    /// <summary>Why the store didn't answer the last time, or null.</summary>
    public Problem? Problem { get; private set; }

    /// <summary>How long ago the store last answered.</summary>
    public TimeSpan AwayFor => options.Clock.GetElapsedTime(_answered);

    public TimeSpan InTouchFor => options.Clock.GetElapsedTime(_inTouchSince);

    /// <summary>How long ago the run's leader last changed anything.</summary>
    public TimeSpan LeaderSilence => options.Clock.GetElapsedTime(Math.Max(ChangedAt("run"), ChangedAt("leader")));

    /// <summary>When the load started, calculated from the run times of the members: the store's clock may have changed since. Null if none says it.</summary>
    public long? Start { get; private set; }

    /// <summary>Reads all registers. Returns for how long the store didn't answer before, or null if it doesn't answer now.</summary>
    public async Task<TimeSpan?> ReadAsync(CancellationToken ct)
    {
        if (!(await options.Store.ReadAsync(_hash, null, ct)).TryGet(out var stored, out var problems))
        {
            Problem = problems[0];
            return null;
        }

        var now = options.Clock.GetTimestamp();
        var pause = _answered == 0 ? TimeSpan.Zero : options.Clock.GetElapsedTime(_answered, now);
        if (_answered == 0 || pause > RunTimings.DisconnectedAfter)
        {
            _inTouchSince = now;
            foreach (var (name, known) in _registers)
            {
                _registers[name] = known with { At = now };
            }
        }

        (_answered, Problem) = (now, null);
        foreach (var register in stored.Values)
        {
            Take(register, now);
        }

        await RestoreAsync(stored, ct);
        await FindRestartedAsync(ct);
        return pause;
    }

    /// <summary>Takes a register over that this leader has just written.</summary>
    public void Take(in Register register)
    {
        var now = options.Clock.GetTimestamp();
        (_answered, _inTouchSince) = _answered == 0 ? (now, now) : (_answered, _inTouchSince);
        Take(register, now);
    }

    public Dictionary<string, MemberView> GetMembers()
    {
        var now = options.Clock.GetTimestamp();
        TimeSpan Since(long timestamp) => options.Clock.GetElapsedTime(timestamp, now);

        // Drones in this process can't be lost. If they are silent, a test blocks the thread pool.
        TimeSpan GetSilence(string member) => options.LocalDrones is null ? Since(ChangedAt(member)) : TimeSpan.Zero;
        return _members.ToDictionary(
            member => member.Key,
            member => new MemberView(member.Value.Record, member.Value.Version, Since(member.Value.Known), GetSilence(member.Key), member.Value.IsReplaced, member.Value.IsFinal),
            StringComparer.Ordinal);
    }

    /// <summary>Returns the members whose latest snapshot this leader doesn't have yet.</summary>
    public IEnumerable<string> GetMembersWithNews() => _members.Where(member => member.Value.Record.Snapshot > member.Value.Snapshot.Version).Select(member => member.Key);

    /// <summary>Keeps a member's snapshot, so that the store can get it back.</summary>
    public void TakeSnapshot(in Register snapshot, bool isFinal)
    {
        var member = _members[snapshot.Name];
        (member.Snapshot, member.IsFinal) = (snapshot, isFinal);
    }

    private long ChangedAt(string name) => _registers.TryGetValue(name, out var known) ? known.At : long.MinValue;

    private void Take(in Register register, long now)
    {
        if (_registers.TryGetValue(register.Name, out var known) && register.Version <= known.Register.Version)
        {
            return;
        }

        if (register.Name == "run")
        {
            if (!SwarmJson.ReadRun(register).TryGet(out var document, out _))
            {
                ForeignVersion = register.Version;
                return;
            }

            (Document, Version, ForeignVersion) = (document, register.Version, 0);
            foreach (var entry in document.Roster.Where(entry => !_members.ContainsKey(entry.Member)))
            {
                // Like any other, a member that this leader never hears from is lost after a while.
                _registers[entry.Member] = (new(entry.Member, 0, default), now);
                _members[entry.Member] = new(new() { Drone = entry.Drone, Life = entry.Life, Since = 0, Host = entry.Host, State = MemberState.Joined }, now);
            }
        }
        else if (register.Name.StartsWith(MemberRecord.Prefix, StringComparison.Ordinal))
        {
            if (SwarmJson.Read<MemberRecord>(register) is not { } record || MemberRecord.NameOf(record.Drone, record.Life) != register.Name)
            {
                return;
            }

            // For the quorum's wait, a drone that declined at first counts from when it joins.
            if (!_members.TryGetValue(register.Name, out var member) || (member.Record.State, record.State) is (MemberState.Declined, MemberState.Joined))
            {
                _members[register.Name] = member = new(record, now);
            }

            (member.Record, member.Version) = (record, register.Version);

            // What the first read returns can be old: the member may be disconnected.
            if (_inTouchSince < now && record.RunTimeMs is { } runTime && now - (long)(runTime / 1000 * options.Clock.TimestampFrequency) is var start && (Start is null || start < Start))
            {
                Start = start;
            }
        }
        else if (register.Name.StartsWith(StopRequest.Prefix, StringComparison.Ordinal))
        {
            Stop ??= SwarmJson.Read<StopRequest>(register);
        }
        else if (register.Name.StartsWith(LoadRequest.Prefix, StringComparison.Ordinal) && SwarmJson.Read<LoadRequest>(register) is { } request)
        {
            LoadRequests.Add(request);
        }
        else if (register.Name != "leader")
        {
            return;
        }

        _registers[register.Name] = (register, now);
    }

    // A drone that was restarted shows a life that began later. Its old life has ended, so no one has to wait until it counts as lost.
    private async Task FindRestartedAsync(CancellationToken ct)
    {
        var silent = _members.Where(member => member.Value is { IsReplaced: false, IsFinal: false } && options.Clock.GetElapsedTime(ChangedAt(member.Key)) > RunTimings.Poll)
            .Select(member => member.Value).ToList();
        if (silent.Count > 0 && (await options.Store.ReadAsync(options.Names.Drones, [.. silent.Select(member => member.Record.Drone)], ct)).TryGet(out var drones, out _))
        {
            foreach (var member in silent)
            {
                member.IsReplaced = drones.TryGetValue(member.Record.Drone, out var register) && SwarmJson.Read<Presence>(register) is { } drone
                    && drone.Life != member.Record.Life && drone.Since > member.Record.Since;
            }
        }
    }

    private async Task RestoreAsync(Dictionary<string, Register> stored, CancellationToken ct)
    {
        Register[] lost = [.. _registers.Values.Select(known => known.Register).Where(register => register.Version > (stored.TryGetValue(register.Name, out var there) ? there.Version : 0))];
        if (lost.Length > 0)
        {
            LeaderLog.Restores(options.Logger, options.RunId);
            await options.Store.PutAsync(_hash, lost, [], null, ct);
            Register[] snapshots = [.. _members.Values.Select(member => member.Snapshot).Where(snapshot => snapshot.Version > 0)];
            await options.Store.PutAsync(options.Names.Snapshots(options.RunId), snapshots, [], null, ct);
        }
    }

    private sealed class Member(MemberRecord record, long known)
    {
        public MemberRecord Record { get; set; } = record;

        public long Version { get; set; }

        public long Known => known;

        public bool IsReplaced { get; set; }

        public Register Snapshot { get; set; }

        public bool IsFinal { get; set; }
    }
}
