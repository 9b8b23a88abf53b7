using System.Collections.Immutable;
using System.IO.Enumeration;
using System.Net;

namespace Orca.Plans;

/// <summary>The hosts that tests can put under load, as patterns such as <c>*.staging.example</c> or <c>localhost:8080</c>. No patterns allow all hosts.</summary>
internal sealed record TargetRules(ImmutableArray<string> Patterns)
{
    private const string LeaderKey = Redaction.PrivatePrefix + "allowedTargets";
    private const string RunKey = Redaction.PrivatePrefix + "ownTargets";

    public static TargetRules Any { get; } = new([]);

    /// <summary>Gets the rules of the run's leader, which must allow an address too, or null.</summary>
    private TargetRules? OfLeader { get; init; }

    /// <summary>Gets the hosts that this run was authorized for, or null.</summary>
    private TargetRules? OfRun { get; init; }

    /// <summary>Limits a plan to its own target and identity providers, and further hosts. Without any, it reaches no host.</summary>
    public static RunPlan Confine(RunPlan plan, ICollection<string> others)
    {
        var own = plan.Scenarios.Select(scenario => scenario.Http.Auth?.Provider).Prepend(plan.Target).OfType<Uri>();
        var patterns = string.Join('\n', own.Select(address => $"{address.Host}:{address.Port}").Union(others));
        return plan with { Parameters = plan.Parameters.Remove(RunKey).Add(RunKey, new(patterns)) };
    }

    /// <summary>Puts a leader's rules into its plan, because only the drones see where a test's code sends its requests.</summary>
    public RunPlan AddTo(RunPlan plan) => Patterns.IsEmpty
        ? plan
        : plan with { Parameters = plan.Parameters.Remove(LeaderKey).Add(LeaderKey, new(string.Join('\n', Patterns))) };

    /// <summary>Narrows a drone's rules by those that a leader has put into its plan.</summary>
    public TargetRules Within(RunPlan plan) => this with { OfLeader = Read(plan, LeaderKey), OfRun = Read(plan, RunKey) };

    public bool Allows(Uri address) => AllowsProxy(address) && OfRun?.Matches(address) != false;

    // The caller of an authorized run can't choose its proxy.
    public bool AllowsProxy(Uri address) => Matches(address) && OfLeader?.Matches(address) != false;

    /// <summary>Names the rules that forbid an address.</summary>
    public string Name(Uri forbidden) => this switch
    {
        _ when !Matches(forbidden) => $"AllowedTargets of this drone ({this})",
        _ when OfLeader?.Matches(forbidden) == false => $"AllowedTargets of the leader ({OfLeader})",
        _ when OfRun?.Patterns is [""] => "The host's Authorize (no target, and no OtherTargets)",
        _ => $"The host's Authorize ({OfRun})",
    };

    private static TargetRules? Read(RunPlan plan, string key) =>
        plan.Parameters.GetValueOrDefault(key)?.Text is { } text ? new([.. text.Split('\n')]) : null;

    private bool Matches(Uri address)
    {
        foreach (var pattern in Patterns)
        {
            if (FileSystemName.MatchesSimpleExpression(pattern, address.Host) || FileSystemName.MatchesSimpleExpression(pattern, $"{address.Host}:{address.Port}"))
            {
                return true;
            }
        }

        return Patterns.IsEmpty;
    }

    /// <summary>Returns the first socket, identity provider, or resolved address of the settings that isn't allowed, or null.</summary>
    public string? FindForbidden(HttpSettings http) => http.UnixSocket is { } path && !AllowsSocket(path) ? path
        : http.Auth?.Provider is { } provider && !Allows(provider) ? $"{provider.Host}:{provider.Port}"
        : http.ResolvedHosts.SelectMany(host => host.Addresses.Select(address => new IPEndPoint(address, host.Port).ToString()))
            .FirstOrDefault(address => !Allows(new($"http://{address}/")));

    public override string ToString() => string.Join(", ", Patterns);

    // A pattern for hosts, such as *.example, allows no socket.
    private bool AllowsSocket(string path) => Patterns.IsEmpty || Patterns.Select(pattern => pattern.Replace('\\', '/')).Any(pattern =>
        pattern == "*"
        || (pattern.Contains('/', StringComparison.Ordinal)
            && FileSystemName.MatchesSimpleExpression(pattern, path.Replace('\\', '/'), ignoreCase: false)));
}
