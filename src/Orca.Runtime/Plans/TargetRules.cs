using System.Collections.Immutable;
using System.IO.Enumeration;
using System.Net;

namespace Orca.Plans;

/// <summary>The hosts that tests can put under load, as patterns such as <c>*.staging.example</c> or <c>localhost:8080</c>. No patterns allow all hosts.</summary>
internal sealed record TargetRules(ImmutableArray<string> Patterns)
{
    public static TargetRules Any { get; } = new([]);

    /// <summary>Gets the rules of the run's leader, which must allow an address too, or null.</summary>
    private TargetRules? OfLeader { get; init; }

    /// <summary>Gets the hosts that this run was authorized for, or null. Here, no patterns allow no host.</summary>
    private TargetRules? OfRun { get; init; }

    /// <summary>Narrows a drone's rules by those of a run.</summary>
    public TargetRules Within(RunSpec run) => this with
    {
        OfLeader = new(run.LeaderTargets),
        OfRun = run.AuthorizedTargets is { } authorized ? new(authorized) : null,
    };

    public bool Allows(Uri address) => AllowsProxy(address) && OfRun?.Names(address) != false;

    // The caller of an authorized run can't choose its proxy.
    public bool AllowsProxy(Uri address) => Matches(address) && OfLeader?.Matches(address) != false;

    /// <summary>Names the rules that forbid an address.</summary>
    public string Name(Uri forbidden) => this switch
    {
        _ when !Matches(forbidden) => $"AllowedTargets of this drone ({this})",
        _ when OfLeader?.Matches(forbidden) == false => $"AllowedTargets of the leader ({OfLeader})",
        _ when OfRun?.Patterns is [] => "The host's Authorize (no target, and no OtherTargets)",
        _ => $"The host's Authorize ({OfRun})",
    };

    private bool Matches(Uri address) => Patterns.IsEmpty || Names(address);

    private bool Names(Uri address)
    {
        foreach (var pattern in Patterns)
        {
            if (FileSystemName.MatchesSimpleExpression(pattern, address.Host) || FileSystemName.MatchesSimpleExpression(pattern, $"{address.Host}:{address.Port}"))
            {
                return true;
            }
        }

        return false;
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
