using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Serialization;
using Orca.Plans;

namespace Orca.Swarm;

/// <summary>What the host that started a run has set for it. Each later leader keeps to it.</summary>
internal sealed record RunTerms
{
    /// <summary>The register in the run's hash that changes whenever the caller renews its <see cref="Lease"/>.</summary>
    public const string RenewalName = "renewal";

    /// <summary>The user who started the run, or null.</summary>
    public string? StartedBy { get; init; }

    /// <summary>The team that a rule has given the run, or null.</summary>
    public string? Team { get; init; }

    /// <summary>Whether its host shows it only to some users, so that only runs of its own team may name it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsPrivate { get; init; }

    /// <summary>What the caller asked for, or null.</summary>
    public StartRequest? Request { get; init; }

    /// <summary>How long the run may wait behind others. If null, that time counts against <c>joinTimeout</c>.</summary>
    public TimeSpan? QueueTimeout { get; init; }

    /// <summary>Whether other hosts adopt the run when it has no leader.</summary>
    public bool HandsOver { get; init; }

    /// <summary>How long the caller may be silent before the leader stops the run, or null if the run needs no caller.</summary>
    public TimeSpan? Lease { get; init; }

    public RunKey? Key { get; init; }
}

/// <summary>Ties the key of a request to one run ID. Every caller may announce that ID, because the store accepts only one.</summary>
/// <param name="Hash">The hash of the key.</param>
/// <param name="Request">The hash of the request.</param>
/// <param name="Run">The run ID.</param>
internal sealed record RunKey(string Hash, string Request, string Run)
{
    private const string RegisterName = "key";

    /// <summary>Returns the first claim of a key, which has the proposed run ID if this call is the first.</summary>
    public static async Task<Outcome<RunKey>> ClaimAsync(
        ISwarmStore store, SwarmNames names, string key, string request, string proposedRun, CancellationToken ct)
    {
        var own = new RunKey(HashOf(key), HashOf(request), proposedRun);
        var hash = names.Key(own.Hash);

        // Because of the guard, a repeated request doesn't keep the key for longer than its run.
        if (!(await store.PutAsync(hash, [own.ToRegister()], [(RegisterName, 0)], null, ct)).TryGet(out _, out var problems)
            || !(await store.ReadAsync(hash, [RegisterName], ct)).TryGet(out var stored, out problems))
        {
            return problems;
        }

        return SwarmJson.Read<RunKey>(stored.GetValueOrDefault(RegisterName)) switch
        {
            null => new Problem("Redis has lost the key of the request.") { Advice = "Send the request again." },
            { } first when first.Request == own.Request => first,
            { } first => new Problem($"The key belongs to run {first.Run}, which another request started.")
            {
                Code = ProblemCode.KeyInUse,
                Advice = "Repeat that request unchanged, or choose another key.",
            },
        };
    }

    /// <summary>Returns the run that the same request has started with a key, or null. It claims nothing.</summary>
    public static async Task<string?> FindAsync(ISwarmStore store, SwarmNames names, string key, string request, CancellationToken ct) =>
        (await store.ReadAsync(names.Key(HashOf(key)), [RegisterName], ct)).TryGet(out var stored, out _)
        && SwarmJson.Read<RunKey>(stored.GetValueOrDefault(RegisterName)) is { } first && first.Request == HashOf(request)
            ? first.Run
            : null;

    /// <summary>Writes the key again, so that it outlasts a long run or a loss of data.</summary>
    public async Task RenewAsync(ISwarmStore store, SwarmNames names, CancellationToken ct) =>
        await store.PutAsync(names.Key(Hash), [ToRegister()], [], null, ct);

    private static string HashOf(string text) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)));

    private Register ToRegister() => new(RegisterName, 1, SwarmJson.Write(this));
}
