using System.Collections.Immutable;
using Orca.Measurement;
using Orca.Measurement.Wire;
using Orca.Results;
using Orca.Results.Merging;
using Orca.Swarm;

namespace Orca.Runs.Leading;

/// <summary>What a leader, or one that waits to take over, knows of a run: the latest version of each register, and when it saw that change.</summary>
/// <remarks>If the store has lost something, this puts it back.</remarks>
internal sealed class LeaderView(LeaderOptions options)
{
    private readonly string _hash = options.Names.Run(options.RunId);
    private readonly Dictionary<string, (Register Register, long At)> _registers = new(StringComparer.Ordinal);
    private readonly Dictionary<string, Member> _members = new(StringComparer.Ordinal);
    private RunDocument? _stored;
    private long _answered;
    private long _inTouchSince;
    private long? _failingSince;
    private long? _outageEnded;
    private long? _restored;
    private long? _latestStart;
    private bool _knowsStart;
    private volatile FailedWrites? _unwritten;

    /// <summary>The run document with its <see cref="History"/>, or null while no one knows the run.</summary>
    public RunDocument? Document { get; private set; }

    /// <summary>The members that have retired from the stored document.</summary>
    public RetiredMember[] History { get; private set; } = [];

    public long Version { get; private set; }

    /// <summary>The version of a later run document that isn't valid, or 0. Someone else has written it.</summary>
    public long ForeignVersion { get; private set; }

    /// <summary>Gets the problem of a run whose only known document is of another protocol, or null.</summary>
    public Problem? Mismatch { get; private set; }

    /// <summary>The first request from another process to end the load, or null.</summary>
    public StopRequest? Stop { get; private set; }

    /// <summary>All requests to change the load, whether they were obeyed or not.</summary>
    public List<LoadRequest> LoadRequests { get; } = [];

    /// <summary>The sample of the test's own warnings and errors.</summary>
    public List<TestLogEntry> TestLog { get; } = [];

    /// <summary>Why the store didn't answer the last time, or null.</summary>
    public Problem? Problem { get; private set; }

    /// <summary>Why the last write failed, or null.</summary>
    public Problem? WriteProblem => _unwritten?.Problem;

    /// <summary>How long ago the store last answered.</summary>
    public TimeSpan AwayFor => options.Clock.GetElapsedTime(_answered);

    public TimeSpan InTouchFor => options.Clock.GetElapsedTime(_inTouchSince);

    /// <summary>How long ago the run's caller renewed its lease. A time without the store, or without a leader, doesn't count.</summary>
    public TimeSpan SinceRenewal => options.Clock.GetElapsedTime(Math.Max(ChangedAt(RunTerms.RenewalName), _inTouchSince));

    /// <summary>Whether the store has lost data so recently that the members may not have restored what they know.</summary>
    public bool HasJustLostData => _restored is { } restored && options.Clock.GetElapsedTime(restored) < RunTimings.Distrust;

    /// <summary>Whether the run's leader has changed anything lately, and hasn't handed the run over.</summary>
    public bool HasLeader => Document is not { IsHandedOver: true }
        && options.Clock.GetElapsedTime(Math.Max(ChangedAt("run"), ChangedAt(LeaderHeartbeat.RegisterName)))
            <= RunTimings.LeaderLostAfter;

    /// <summary>The last heartbeat of the run's leader. Its version is 0 if there is none.</summary>
    public Register LeaderBeat => _registers.GetValueOrDefault(LeaderHeartbeat.RegisterName).Register;

    /// <summary>Returns whether the store has been away for longer than a time.</summary>
    /// <remarks>One failed read proves little: this process may have stood still, or its machine may have just woken up.</remarks>
    public bool IsAwayLongerThan(TimeSpan time) =>
        AwayFor > time && _failingSince is { } since && options.Clock.GetElapsedTime(since) > time / 2;

    /// <summary>Corrects the timestamp of the start by the run times of the members, if the store's clock has changed since.</summary>
    public long CorrectStart(long start) =>
        _latestStart is { } latest && (_knowsStart || latest < start) && options.Clock.GetElapsedTime(start, latest).Duration() > RunTimings.LeaderLostAfter ? latest : start;

    /// <summary>Reads all registers. Returns for how long the store didn't answer before, or null if it doesn't answer now.</summary>
    public async Task<TimeSpan?> ReadAsync(CancellationToken ct)
    {
        // The document has the package's files and the shared values, which can be megabytes.
        var read = _registers.TryGetValue("run", out var known)
            ? await options.Store.ReadAgainAsync(_hash, known.Register, ct)
            : await options.Store.ReadAsync(_hash, null, ct);
        if (!read.TryGet(out var stored, out var problems))
        {
            Problem = problems[0];
            _failingSince ??= options.Clock.GetTimestamp();
            return null;
        }

        // A store that is full or read-only still answers. But the members can't write either, so their silence says nothing.
        var now = options.Clock.GetTimestamp();
        if (Document?.Leader == options.Leader && _unwritten is { } unwritten && options.Clock.GetElapsedTime(unwritten.Since, now) > RunTimings.DisconnectedAfter)
        {
            (_answered, Problem) = (Math.Min(_answered, unwritten.Since), unwritten.Problem);
            _failingSince ??= now;
            return null;
        }

        var pause = _answered == 0 ? TimeSpan.Zero : options.Clock.GetElapsedTime(_answered, now);
        if (_answered == 0 || pause > RunTimings.DisconnectedAfter)
        {
            ForgetSilence(now);
            _outageEnded = pause > RunTimings.LoadLease && Document?.StartTime is not null ? now : null;
        }

        (_answered, _failingSince, Problem) = (now, null, null);
        foreach (var register in stored.Values)
        {
            Take(register, now);
        }

        await RestoreAsync(stored, ct);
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
        TimeSpan GetSilence(string member) => options.LocalDrones is not null ? TimeSpan.Zero
            : Since(ChangedAt(member)) - (ChangedAt(member) == _outageEnded ? RunTimings.Reconnect : TimeSpan.Zero);
        return _members.ToDictionary(
            member => member.Key,
            member => new MemberView(
                member.Value.Record, member.Value.Version, Since(member.Value.Known), GetSilence(member.Key), member.Value.IsFinal)
            {
                MoveVersion = _registers.GetValueOrDefault(MemberRecord.MovePrefix + member.Key).Register.Version,
            },
            StringComparer.Ordinal);
    }

    /// <summary>Returns the members whose latest snapshot this leader doesn't have yet.</summary>
    public IEnumerable<string> GetMembersWithNews() => _members.Where(member => member.Value.Record.Snapshot > member.Value.Merged).Select(member => member.Key);

    /// <summary>Keeps a member's snapshot, so that the store can get it back.</summary>
    /// <remarks>The results keep the decoded snapshot anyway, so its bytes would only double the memory.</remarks>
    public void TakeSnapshot(in Register register, Snapshot decoded)
    {
        var member = _members[register.Name];
        (member.Snapshot, member.Decoded) = (register with { Value = default }, decoded);
        (member.Merged, member.IsFinal) = (register.Version, decoded.Header.Final);
    }

    /// <summary>Keeps the last snapshots of silent members while another leads: they may be dead, and that leader may fail together with the store.</summary>
    public async Task KeepLastSnapshotsAsync(CancellationToken ct)
    {
        string[] silent = [.. _members.Where(member => member.Value.Record.Snapshot > member.Value.Snapshot.Version && options.Clock.GetElapsedTime(ChangedAt(member.Key)) > RunTimings.Poll)
            .Select(member => member.Key)];
        if (silent.Length > 0 && (await options.Store.ReadAsync(options.Names.Snapshots(options.RunId), silent, ct)).TryGet(out var snapshots, out _))
        {
            foreach (var snapshot in snapshots.Values.Where(snapshot => snapshot.Version > _members[snapshot.Name].Snapshot.Version))
            {
                _members[snapshot.Name].Snapshot = snapshot;
            }
        }
    }

    /// <summary>Notes the outcome of a write that was sent at a timestamp. Thread-safe.</summary>
    public void NoteWrite(long sent, Problem? problem) => _unwritten = problem is null ? null : new(_unwritten?.Since ?? sent, problem);

    /// <summary>Counts everyone's silence from a timestamp on, because the store may have been away for them too.</summary>
    public void ForgetSilence(long now)
    {
        _inTouchSince = now;
        foreach (var (name, known) in _registers)
        {
            _registers[name] = known with { At = now };
        }
    }

    /// <summary>Returns the outages that members have reported, and the present one if this leader can't reach the store.</summary>
    public IEnumerable<Outage> GetOutages(TimeSpan runTime) =>
        from entry in Document!.Roster
        let member = _members[entry.Member]
        let lasts = Problem is not null && entry.State == RosterState.Active && !member.IsFinal
        from away in (member.Record.Away ?? []).AddRange(lasts ? [new((runTime - AwayFor).TotalMilliseconds, runTime.TotalMilliseconds)] : ImmutableArray<AwayTime>.Empty)
        let window = new RunWindow(TimeSpan.FromMilliseconds(Math.Clamp(away.FromMs, 0, uint.MaxValue)), TimeSpan.FromMilliseconds(Math.Clamp(away.ToMs, 0, uint.MaxValue)))
        select new Outage(entry.Drone, window, lasts ? window : new(window.From + RunTimings.LoadLease, window.To + RunTimings.Distrust));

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
                Mismatch = _stored is null ? SwarmJson.FindMismatch(register) : null;
                return;
            }

            (_stored, Version, ForeignVersion, Mismatch) = (document, register.Version, 0, null);
            JoinHistory(now);
        }
        else if (register.Name == RunHistory.RegisterName)
        {
            History = [.. (SwarmJson.Read<RetiredMember[]>(register) ?? []).OfType<RetiredMember>()];
            JoinHistory(now);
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

            if (record.RunTimeMs is { } runTime)
            {
                _latestStart = Math.Min(_latestStart ?? long.MaxValue, now - (long)(runTime / 1000 * options.Clock.TimestampFrequency));

                // What the first read returns can be old: the member may be disconnected.
                _knowsStart |= _inTouchSince < now;
            }
        }
        else if (!TakeOther(register))
        {
            return;
        }

        _registers[register.Name] = (register, now);
    }

    // Returns whether the register is one to keep.
    private bool TakeOther(in Register register)
    {
        if (register.Name.StartsWith(StopRequest.Prefix, StringComparison.Ordinal))
        {
            Stop ??= SwarmJson.Read<StopRequest>(register);
        }
        else if (register.Name.StartsWith(LoadRequest.Prefix, StringComparison.Ordinal) && SwarmJson.Read<LoadRequest>(register) is { } request)
        {
            LoadRequests.Add(request);
        }
        else if (register.Name.StartsWith(TestLogEntry.Prefix, StringComparison.Ordinal)
            && SwarmJson.Read<TestLogEntry>(register) is { } entry)
        {
            TestLog.Add(entry);
        }
        else
        {
            return register.Name is LeaderHeartbeat.RegisterName or RunTerms.RenewalName
                || register.Name.StartsWith(MemberRecord.MovePrefix, StringComparison.Ordinal);
        }

        return true;
    }

    private void JoinHistory(long now)
    {
        if (_stored is null)
        {
            return;
        }

        Document = RunHistory.Join(_stored, History);
        foreach (var entry in Document.Roster.Where(entry => !_members.ContainsKey(entry.Member)))
        {
            // Like any other, a member that this leader never hears from is lost after a while.
            _registers[entry.Member] = (new(entry.Member, 0, default), now);
            MemberRecord unheard =
                new() { Drone = entry.Drone, Life = entry.Life, Since = 0, Host = entry.Host, State = MemberState.Joined };
            _members[entry.Member] = new(unheard with { Location = entry.Location }, now);
        }
    }

    private async Task RestoreAsync(Dictionary<string, Register> stored, CancellationToken ct)
    {
        Register[] lost = [.. _registers.Values.Select(known => known.Register).Where(register => register.Version > (stored.TryGetValue(register.Name, out var there) ? there.Version : 0))];
        if (lost.Length > 0)
        {
            _restored = options.Clock.GetTimestamp();
            LeaderLog.Restores(options.Logger, options.RunId);
            await options.Store.PutAsync(_hash, lost, [], null, ct);
            Register[] snapshots = [.. _members.Values.Where(member => member.Snapshot.Version > 0).Select(member => member.Encode())];
            await options.Store.PutAsync(options.Names.Snapshots(options.RunId), snapshots, [], null, ct);
        }
    }

    private sealed record FailedWrites(long Since, Problem Problem);

    private sealed class Member(MemberRecord record, long known)
    {
        public MemberRecord Record { get; set; } = record;

        public long Version { get; set; }

        public long Known => known;

        /// <summary>The version of the latest snapshot that is in the results.</summary>
        public long Merged { get; set; }

        /// <summary>The latest snapshot, without its bytes if it is <see cref="Decoded"/>.</summary>
        public Register Snapshot { get; set; }

        public Snapshot? Decoded { get; set; }

        public bool IsFinal { get; set; }

        public Register Encode() =>
            Snapshot.Value.IsEmpty && Decoded is not null ? Snapshot with { Value = SnapshotCodec.Encode(Decoded) } : Snapshot;
    }
}
