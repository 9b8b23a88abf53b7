using System.Collections.Immutable;

namespace Orca.Plans;

/// <summary>All that leaders and drones must know about the test of a run, besides its package.</summary>
/// <remarks>The leader writes it into the run document, and each drone hands it to its worker.</remarks>
/// <param name="Plan">What the user wrote.</param>
internal sealed record RunSpec(RunPlan Plan)
{
    /// <summary>Gets the requests of a URL or a .http file, or null for a test with code.</summary>
    public RequestSet? Requests { get; init; }

    /// <summary>Gets the hash of the contents of those requests, for the report; or null.</summary>
    public string? RequestsHash { get; init; }

    /// <summary>
    /// Gets the leader's <c>AllowedTargets</c>. Only the drones see where a test's code sends its requests. Empty allows all.
    /// </summary>
    public ImmutableArray<string> LeaderTargets { get; init; } = [];

    /// <summary>Gets the only hosts that the run may reach, if a host's rules have authorized it; or null.</summary>
    public ImmutableArray<string>? AuthorizedTargets { get; init; }

    /// <summary>Gets what the setup of a program has shared.</summary>
    public ImmutableArray<SharedValue> Shared { get; init; } = [];

    /// <summary>Gets where the feeds begin if the run is one of an experiment, or null.</summary>
    public FeedPositions? Rows { get; init; }

    /// <summary>Gets the name of the current culture in a test's own process. Default: each drone's own.</summary>
    public string? Culture { get; init; }

    /// <summary>Limits the run to its own target and identity providers, and further hosts. Without any, it reaches no host.</summary>
    public RunSpec Confine(ICollection<string> others)
    {
        var own = Plan.Scenarios.Select(scenario => scenario.Http.Auth?.Provider).Prepend(Plan.Target).OfType<Uri>();
        return this with { AuthorizedTargets = [.. own.Select(address => $"{address.Host}:{address.Port}").Union(others)] };
    }

    /// <summary>Keeps only what a report needs. It begins with a new spec, so that a member is dropped unless it is named here.</summary>
    public RunSpec WithoutSecrets()
    {
        var mask = SecretMask.For(this, _ => null);
        var plan = Redaction.HideCredentials(Plan) with { Titles = [.. Plan.Titles.Select(mask.HideInName)] };
        return new(plan) { RequestsHash = RequestsHash, Rows = Rows };
    }
}

/// <summary>The requests of a URL or a .http file.</summary>
/// <param name="Json">Their templates and rows, which only the built-in test reads.</param>
/// <param name="HasLogin">Whether users send some of them at their start.</param>
/// <param name="Secrets">The texts in them that are masked wherever the target repeats them.</param>
internal sealed record RequestSet(byte[] Json, bool HasLogin, ImmutableArray<string> Secrets)
{
    /// <summary>The most bytes of <see cref="Json"/>. In Base64, they are about as long as the longest plan.</summary>
    public const int MaxLength = 3_100_000;
}
