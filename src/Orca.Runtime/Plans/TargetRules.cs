using System.Collections.Immutable;
using System.IO.Enumeration;
using System.Net;

namespace Orca.Plans;

/// <summary>The hosts that tests can put under load, as patterns such as <c>*.staging.example</c> or <c>localhost:8080</c>. No patterns allow all hosts.</summary>
internal sealed record TargetRules(ImmutableArray<string> Patterns)
{
    private const string LeaderKey = Redaction.PrivatePrefix + "allowedTargets";

    public static TargetRules Any { get; } = new([]);

    /// <summary>Gets the rules of the run's leader, which must allow an address too, or null.</summary>
    private TargetRules? OfLeader { get; init; }

    /// <summary>Puts a leader's rules into its plan, because only the drones see where a test's code sends its requests.</summary>
    public RunPlan AddTo(RunPlan plan) => Patterns.IsEmpty
        ? plan
        : plan with { Parameters = plan.Parameters.Remove(LeaderKey).Add(LeaderKey, new(string.Join('\n', Patterns))) };

    /// <summary>Narrows a drone's rules by those that a leader has put into its plan.</summary>
    public TargetRules Within(RunPlan plan) =>
        plan.Parameters.GetValueOrDefault(LeaderKey)?.Text is { } text ? this with { OfLeader = new([.. text.Split('\n')]) } : this;

    public bool Allows(Uri address) => Matches(address) && OfLeader?.Matches(address) != false;

    /// <summary>Names the rules that forbid an address.</summary>
    public string Name(Uri forbidden) =>
        Matches(forbidden) ? $"AllowedTargets of the leader ({OfLeader})" : $"AllowedTargets of this drone ({this})";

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
