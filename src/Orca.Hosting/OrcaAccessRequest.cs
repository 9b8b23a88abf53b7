using System.Security.Claims;
using Microsoft.Extensions.DependencyInjection;
using Orca.Plans;

namespace Orca.Hosting;

/// <summary>What a rule of <c>Authorize</c> decides on.</summary>
/// <param name="User">Who asks. Without a user, it's an unauthenticated one who has no roles.</param>
/// <param name="Action">What the user wants to do.</param>
/// <param name="Plan">The run's plan after all overrides, with its real package and version, and with credentials masked.</param>
public sealed record OrcaAccessRequest(ClaimsPrincipal User, OrcaAction Action, RunPlan Plan)
{
    private static readonly IServiceProvider NoServices = new ServiceCollection().BuildServiceProvider();

    /// <summary>Gets the name of the user who started the run to change or stop, or <see langword="null"/>.</summary>
    public string? StartedBy { get; init; }

    /// <summary>Gets the host's services, from a scope that ends with the decision.</summary>
    public IServiceProvider Services { get; init; } = NoServices;

    /// <summary>Gets a token that is canceled if the caller gives up.</summary>
    public CancellationToken CancellationToken { get; init; }

    /// <summary>Gets the hosts that a new run may reach besides its target. A rule adds patterns, such as <c>*.cdn.example</c>.</summary>
    public IList<string> OtherTargets { get; } = [];
}

/// <summary>What a user can do with a run.</summary>
public enum OrcaAction
{
    /// <summary>Start it.</summary>
    Start,

    /// <summary>Change its load.</summary>
    Change,

    /// <summary>Stop it.</summary>
    Stop,
}
