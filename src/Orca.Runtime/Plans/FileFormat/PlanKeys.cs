using System.Collections.Immutable;
using System.Net;

namespace Orca.Plans.FileFormat;

/// <summary>The keys and words of the plan file. Keep them equal to those in <c>orca.schema.json</c> of Orca.Abstractions.</summary>
internal static class PlanKeys
{
    public static ImmutableArray<string> Root { get; } =
    [
        "$schema", "format", "name", "package", "target", "quorum", "scenarios", "thresholds", "parameters", "tags", "seed", "interval", "precision",
        "warmUp", "grace", "setUpTimeout", "joinTimeout", "leaderTimeout", "onDroneLost", "limits", "http", "traces", "locations",
    ];

    public static ImmutableArray<string> Quorum { get; } = ["min", "max", "wait"];

    public static ImmutableArray<string> Scenario { get; } = ["test", "load", "maxUsers", "startAfter", "pace", "connections", "http", "parameters"];

    public static ImmutableArray<string> UsersStage { get; } = ["users", "to", "for"];

    public static ImmutableArray<string> RateStage { get; } = ["rate", "to", "for", "iterations", "arrivals", "users"];

    public static ImmutableArray<string> IterationsStage { get; } = ["iterations", "users", "for"];

    public static ImmutableArray<string> PauseStage { get; } = ["pause"];

    public static ImmutableArray<string> Threshold { get; } = ["expect", "that", "after", "abort"];

    public static ImmutableArray<string> Limits { get; } = ["notStarted", "lateness", "latenessOfService", "delivered"];

    public static ImmutableArray<string> Traces { get; } = ["link"];

    public static ImmutableArray<string> Http { get; } =
    [
        "version", "compression", "timeout", "trust", "connections", "expect", "headers", "reactor", "redirects", "cookies", "proxy",
        "certificate", "certificateKey", "auth", "unixSocket", "resolve", "sourceAddresses", "connectionLifetime", "discardBodies", "assets",
    ];

    public static ImmutableArray<string> Auth { get; } = ["scheme", "user", "password", "accounts", "columns"];

    public static ImmutableArray<(string Word, AuthScheme Value)> AuthSchemes { get; } =
    [
        ("none", AuthScheme.None), ("basic", AuthScheme.Basic), ("digest", AuthScheme.Digest), ("ntlm", AuthScheme.Ntlm),
        ("negotiate", AuthScheme.Negotiate),
    ];

    public static ImmutableArray<(string Word, CookieMode Value)> Cookies { get; } = [("perUser", CookieMode.PerUser), ("perIteration", CookieMode.PerIteration)];

    public static ImmutableArray<(string Word, Version Value)> HttpVersions { get; } = [("1.1", HttpVersion.Version11), ("2", HttpVersion.Version20), ("3", HttpVersion.Version30)];

    public static ImmutableArray<string> Secret { get; } = ["secret"];

    public static ImmutableArray<(string Word, ArrivalPattern Value)> Arrivals { get; } =
        [("uniform", ArrivalPattern.Uniform), ("poisson", ArrivalPattern.Poisson)];

    public static ImmutableArray<(string Word, ConnectionMode Value)> Connections { get; } =
        [("shared", ConnectionMode.Shared), ("perUser", ConnectionMode.PerUser), ("perIteration", ConnectionMode.PerIteration)];

    public static ImmutableArray<(string Word, LostDronePolicy Value)> OnDroneLost { get; } =
        [("redistribute", LostDronePolicy.Redistribute), ("continue", LostDronePolicy.Continue), ("abort", LostDronePolicy.Abort)];
}
