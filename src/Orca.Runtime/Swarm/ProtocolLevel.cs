using Orca.Plans;

namespace Orca.Swarm;

/// <summary>Numbers what releases have added to the protocol since Orca 2.4, whose level is 0.</summary>
internal static class ProtocolLevel
{
    /// <summary>The level of Orca 2.5, which reads the plan's keys for tokens, libraries, and traces, and counts retired members.</summary>
    public const int Current = 1;

    /// <summary>Returns why a drone of a level can't take part in a run, or null. It would only name a key that it doesn't know.</summary>
    public static string? ExplainRefusal(int level, RunPlan plan) =>
        level < 1 && FindNew(plan) is { } what ? $"The plan {what}, which needs Orca 2.5 or later. Update the drone." : null;

    private static string? FindNew(RunPlan plan) => plan.Traces is { PerEndpoint: true }
        ? "traces each endpoint, as --count-work does"
        : plan.Scenarios.Select(scenario => FindNew(scenario.Http)).OfType<string>().FirstOrDefault();

    private static string? FindNew(HttpSettings http) => http switch
    {
        { Auth.Scheme: AuthScheme.OAuth2 } or { RenewsLogin: true } => "renews tokens",
        { Libraries: true } => "sets http.libraries",
        _ => null,
    };
}
