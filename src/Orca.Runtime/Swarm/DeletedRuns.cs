namespace Orca.Swarm;

/// <summary>The deleted runs of a swarm. It remembers them, so that each replica removes its own copies.</summary>
internal sealed class DeletedRuns(ISwarmStore store, SwarmNames names)
{
    private static readonly TimeSpan KeptFor = TimeSpan.FromDays(30);

    /// <summary>Lists the swarm's deleted runs. It also renews the list, and removes those of more than a month ago.</summary>
    public async Task<Outcome<DeletedRun[]>> ListAsync(CancellationToken ct)
    {
        if (!(await store.PutAsync(names.Deleted, [], [], null, ct)).TryGet(out var reply, out var problems)
            || !(await store.ReadAsync(names.Deleted, null, ct)).TryGet(out var stored, out problems))
        {
            return problems;
        }

        var oldest = (reply.Time - KeptFor).ToUnixTimeMilliseconds();
        await OldEntries.RemoveAsync(store, names.Deleted, stored.Values.Where(entry => entry.Version < oldest), ct);
        return stored.Values.Select(entry => SwarmJson.Read<DeletedRun>(entry)).OfType<DeletedRun>().ToArray();
    }

    /// <summary>Adds a run to the swarm's list of deleted ones. Returns why it can't, or null.</summary>
    public async Task<Problem?> AddAsync(DeletedRun run, DateTimeOffset now, CancellationToken ct)
    {
        Register entry = new($"{run.Run}/{run.From.ToUnixTimeSeconds()}", now.ToUnixTimeMilliseconds(), SwarmJson.Write(run));
        return (await store.PutAsync(names.Deleted, [entry], [], null, ct)).Problems.FirstOrDefault();
    }

    /// <summary>Removes all that the swarm has of a run. Returns why it can't, or null.</summary>
    public async Task<Problem?> EraseAsync(DeletedRun deleted, CancellationToken ct)
    {
        var id = deleted.Run;
        if (!(await store.ReadAsync(names.Run(id), ["run"], ct)).TryGet(out var stored, out var problems))
        {
            return problems[0];
        }

        // Another run has the same ID.
        if (stored.TryGetValue("run", out var register) && SwarmJson.ReadRun(register).TryGet(out var run, out _)
            && !deleted.Is(id, run.Announced, run.Announced))
        {
            return null;
        }

        (string Hash, string[]? Names)[] places =
        [
            (names.Runs, [id]), (names.Line, [id]),
            (names.Run(id), null), (names.Snapshots(id), null), (names.Log(id), null), (names.Series(id), null),
        ];
        foreach (var (hash, only) in places)
        {
            if (!(await store.ReadAsync(hash, only, ct)).TryGet(out stored, out problems))
            {
                return problems[0];
            }

            if (await OldEntries.RemoveAsync(store, hash, stored.Values, ct) is { } problem)
            {
                return problem;
            }
        }

        return null;
    }
}
