using System.Security.Claims;
using Orca.Hosting;

namespace WebHost;

/// <summary>Says who may load which system.</summary>
public sealed class Teams(IReadOnlyDictionary<string, Team> all, Uri application)
{
    public IReadOnlyDictionary<string, Team> All => all;

    public static ClaimsPrincipal CreateUser(string name, string team) =>
        new(new ClaimsIdentity([new(ClaimTypes.Name, name), new(ClaimTypes.Role, team)], SampleLogin.Name));

    public Uri TargetOf(ClaimsPrincipal user) => TargetOf(Of(user).First());

    /// <summary>Lets users start, change, and stop the runs of their team's packages against its target.</summary>
    public bool Allow(OrcaAccessRequest request) => request.Plan is { Target: { } target, Package: { } package }
        && Of(request.User).Any(team =>
            TargetOf(team).IsBaseOf(target) && package.Id.StartsWith(team.Packages, StringComparison.OrdinalIgnoreCase));

    private Uri TargetOf(Team team) => new(application, team.Target.TrimEnd('/') + "/");

    private IEnumerable<Team> Of(ClaimsPrincipal user) => all.Where(team => user.IsInRole(team.Key)).Select(team => team.Value);
}

/// <param name="Token">What its members sign in with.</param>
/// <param name="Target">The address of its system, which can be relative to this application.</param>
/// <param name="Packages">How the IDs of its packages begin. Set it if they use secrets, which go to the run's target.</param>
/// <param name="Nightly">The package that runs each night, if any.</param>
public sealed record Team(string Token, string Target, string Packages = "", string? Nightly = null);
