using System.Security.Claims;
using Orca.Hosting;
using Orca.Plans;

namespace WebHost;

/// <summary>Says who may load which system.</summary>
public sealed class Teams(IReadOnlyDictionary<string, Team> all, Uri application)
{
    public IReadOnlyDictionary<string, Team> All => all;

    public static ClaimsPrincipal CreateUser(string name, string team) =>
        new(new ClaimsIdentity([new(ClaimTypes.Name, name), new(ClaimTypes.Role, team)], SampleLogin.Name));

    public Uri TargetOf(ClaimsPrincipal user) => TargetOf(Of(user).First());

    /// <summary>Lets users run their team's packages against its target. All of a team's runs share its quota.</summary>
    public bool Allow(OrcaAccessRequest request)
    {
        // A run stays its team's, also after the team's target has moved.
        if (request is { Action: OrcaAction.Stop or OrcaAction.Delete, Team: { } owner })
        {
            return request.User.IsInRole(owner) || request.Refuse("The run is another team's.");
        }

        var (name, team) = all.FirstOrDefault(team => request.User.IsInRole(team.Key) && Owns(team.Value, request.Plan));
        if (team is null || (request.Team ??= name) != name)
        {
            return request.Refuse("A team may run only its own packages against its own target.");
        }

        if (request.Secrets.Any(secret => !secret.StartsWith($"{name}-", StringComparison.Ordinal)))
        {
            return request.Refuse($"The secrets of {name} begin with '{name}-'.");
        }

        var advice = request.HighestRate == decimal.MaxValue ? " Users without a pace have no limit, so give them one." : "";
        return (request.TeamRate <= team.MaxRate && request.TeamUsers <= team.MaxUsers)
            || request.Refuse($"{name} may have {team.MaxRate}/s and {team.MaxUsers} users in all its runs together.{advice}");
    }

    private bool Owns(Team team, RunPlan plan) => plan is { Target: { } target, Package: { } package }
        && TargetOf(team).IsBaseOf(target) && package.Id.StartsWith(team.Packages, StringComparison.OrdinalIgnoreCase);

    private Uri TargetOf(Team team) => new(application, team.Target.TrimEnd('/') + "/");

    private IEnumerable<Team> Of(ClaimsPrincipal user) => all.Where(team => user.IsInRole(team.Key)).Select(team => team.Value);
}

/// <param name="Token">What its members sign in with.</param>
/// <param name="Target">The address of its system, which can be relative to this application.</param>
/// <param name="Packages">How the IDs of its packages begin.</param>
/// <param name="Nightly">The package that runs each night, if any.</param>
/// <param name="MaxRate">The highest rate of all its runs together.</param>
/// <param name="MaxUsers">The most users of all its runs together.</param>
public sealed record Team(
    string Token, string Target, string Packages = "", string? Nightly = null, int MaxRate = 500, int MaxUsers = 100);
