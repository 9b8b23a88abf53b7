using System.Security.Claims;
using Microsoft.Extensions.DependencyInjection;
using Orca.Plans;

namespace Orca.Hosting;

/// <summary>Tells a rule of <c>Authorize</c> who wants to do what with which run.</summary>
/// <param name="User">Who asks. Without a user, it's an unauthenticated one who has no roles.</param>
/// <param name="Action">What the user wants to do.</param>
/// <param name="Plan">
/// The run's plan after all overrides, with its real package and version, and with credentials masked. For a change, it has the new load.
/// For a run that only Elasticsearch has, it has only the name, the package, the target, and the tags.
/// </param>
public sealed record OrcaAccessRequest(ClaimsPrincipal User, OrcaAction Action, RunPlan Plan)
{
    private static readonly IServiceProvider NoServices = new ServiceCollection().BuildServiceProvider();

    /// <summary>Gets the name of the user who started an existing run, or <see langword="null"/>.</summary>
    public string? StartedBy { get; init; }

    /// <summary>Gets or sets the run's team. A new run gets the one that a rule sets, and keeps it. Default: none.</summary>
    public string? Team { get; set; }

    /// <summary>Gets whether a page only asks what it should offer, so that nothing will happen.</summary>
    public bool IsProbe { get; init; }

    /// <summary>Gets the names of all secrets that the plan uses, in its parameters, headers, and logins.</summary>
    public IReadOnlyList<string> Secrets =>
    [
        .. Plan.Parameters.Concat(Plan.Scenarios.SelectMany(scenario => scenario.Parameters)).Select(parameter => parameter.Value.Secret)
            .Concat(Plan.Scenarios.SelectMany(scenario => scenario.Http.Secrets)).OfType<string>().Distinct(),
    ];

    /// <summary>Gets the highest planned rate of each scenario, added up, in iterations per second.</summary>
    /// <remarks>Users count as their number divided by their pace. Without a pace, the rate is <see cref="decimal.MaxValue"/>.</remarks>
    public decimal HighestRate => PeakLoad.Of(Plan).Rate;

    /// <summary>Gets the highest planned number of users of each scenario, added up. The users of a rate don't count.</summary>
    public int HighestUsers => PeakLoad.Of(Plan).Users;

    /// <summary>Gets the <see cref="HighestRate"/> of this run plus that of the team's others that wait or run on any replica.</summary>
    /// <remarks>Set <see cref="Team"/> first. The other runs count when a run starts, or its load changes.</remarks>
    public decimal TeamRate => OfTeam.Rate;

    /// <summary>Gets the <see cref="HighestUsers"/> of the same runs as <see cref="TeamRate"/>, added up.</summary>
    public int TeamUsers => OfTeam.Users;

    /// <summary>Gets the reason that a rule has given to <see cref="Refuse"/>, or <see langword="null"/>.</summary>
    public string? Reason { get; private set; }

    /// <summary>Gets the host's services, from a scope that ends with the decision.</summary>
    public IServiceProvider Services { get; init; } = NoServices;

    /// <summary>Gets a token that is canceled if the caller gives up.</summary>
    public CancellationToken CancellationToken { get; init; }

    /// <summary>Gets the hosts that a new run may reach besides its target. A rule adds patterns, such as <c>*.cdn.example</c>.</summary>
    public IList<string> OtherTargets { get; } = [];

    /// <summary>Gets the other runs that wait or run, of all teams.</summary>
    internal IReadOnlyList<TeamLoad> OtherRuns { get; init; } = [];

    private PeakLoad OfTeam => PeakLoad.Sum(OtherRuns.Where(run => run.Team == Team).Select(run => run.Load).Append(PeakLoad.Of(Plan)));

    /// <summary>Gives the user a reason for a refusal.</summary>
    /// <param name="reason">A whole sentence, such as <c>Shop may send 10/s.</c></param>
    /// <returns><see langword="false"/>, for the rule to return.</returns>
    public bool Refuse(string reason)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(reason);
        Reason = reason;
        return false;
    }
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

    /// <summary>Delete it after its end, if the host has <see cref="OrcaOptions.AllowDelete"/>.</summary>
    Delete,
}
