namespace Orca.Swarm;

/// <summary>A compressed copy of the run document of a large swarm, in which all drones read that document at once.</summary>
/// <remarks>The leader writes both in one step, with one version.</remarks>
internal static class CompressedRun
{
    public const string RegisterName = "run.br";

    private const int FewestDrones = 10;

    /// <summary>Returns the copy, or a register that removes it if too few members would read it.</summary>
    public static Register Create(Register run, RunDocument document) =>
        new(RegisterName, run.Version, document.Roster.Length >= FewestDrones ? Compression.Compress(run.Value.Span) : default);

    /// <summary>Reads the register <c>run</c>, from its copy if that is up to date. Returns null if the store gives neither.</summary>
    /// <param name="store">The store.</param>
    /// <param name="hash">The hash of the run.</param>
    /// <param name="known">The document that the reader has.</param>
    /// <param name="version">The version that the store has just named, or null.</param>
    /// <param name="ct">Cancels waiting for the store.</param>
    public static async Task<Register?> ReadAsync(ISwarmStore store, string hash, RunDocument? known, long? version, CancellationToken ct)
    {
        var mayHaveCopy = version is not null && known?.Roster.Length is 0 or >= FewestDrones;
        if (mayHaveCopy && await ReadOneAsync(RegisterName) is { } copy && copy.Version >= version
            && Compression.Decompress(copy.Value.Span) is { } json)
        {
            return new("run", copy.Version, json);
        }

        return await ReadOneAsync("run");

        async Task<Register?> ReadOneAsync(string name) =>
            (await store.ReadAsync(hash, [name], ct)).TryGet(out var found, out _) && found.TryGetValue(name, out var one) ? one : null;
    }
}
