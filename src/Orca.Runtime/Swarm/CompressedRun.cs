namespace Orca.Swarm;

/// <summary>A compressed copy of the run document of a large swarm, in which all drones read that document at once.</summary>
/// <remarks>The leader writes both in one step, with one version. Releases before Orca 2.7 write and read only the document.</remarks>
internal static class CompressedRun
{
    public const string RegisterName = "run.br";

    private const int FewestDrones = 10;

    /// <summary>Returns the copy, or a register that removes it if too few members would read it.</summary>
    public static Register Create(Register run, RunDocument document, IEnumerable<MemberRecord> members)
    {
        var isWanted = document.Roster.Length >= FewestDrones && members.Any(member => member.Level >= ProtocolLevel.Lean);
        return new(RegisterName, run.Version, isWanted ? Compression.Compress(run.Value.Span) : default);
    }

    /// <summary>Reads the register <c>run</c>, from its copy if that is up to date. Returns null if the store gives neither.</summary>
    /// <param name="store">The store.</param>
    /// <param name="hash">The hash of the run.</param>
    /// <param name="known">The document that the reader has.</param>
    /// <param name="version">The version that the store has just named, or null.</param>
    /// <param name="ct">Cancels waiting for the store.</param>
    public static async Task<Register?> ReadAsync(ISwarmStore store, string hash, RunDocument? known, long? version, CancellationToken ct)
    {
        var mayHaveCopy = version is not null && known?.Roster.Length is 0 or >= FewestDrones;
        if (mayHaveCopy && await ReadOneAsync(RegisterName) is { } copy)
        {
            if (copy.Version >= version && Compression.Decompress(copy.Value.Span) is { } json)
            {
                return new("run", copy.Version, json);
            }

            // An older leader has taken over. It wouldn't remove the plan's credentials from the copy at the end of the run.
            await store.PutAsync(hash, [new(RegisterName, version!.Value, default)], [], null, ct);
        }

        return await ReadOneAsync("run");

        async Task<Register?> ReadOneAsync(string name) =>
            (await store.ReadAsync(hash, [name], ct)).TryGet(out var found, out _) && found.TryGetValue(name, out var one) ? one : null;
    }
}
