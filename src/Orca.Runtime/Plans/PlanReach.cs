namespace Orca.Plans;

/// <summary>Lists what a plan reaches besides its target: secrets and files of the drones, and routes to other servers.</summary>
/// <remarks>A package or the host may name these. A caller who could add one would read it, or get around a rule on the target.</remarks>
internal static class PlanReach
{
    /// <summary>Returns a problem if a request's plan reaches something that the plan without that request doesn't.</summary>
    public static Problem? Refuse(RunPlan requested, RunPlan? own) =>
        Of(requested).Except(own is null ? [] : Of(own)).FirstOrDefault().Name is { } added
            ? new($"A request can't set {added}, because that reaches beyond the run's target.")
            {
                Advice = "Put it into the package's orca.json or one of its environments, or into the host's Orca:Set.",
            }
            : null;

    public static IEnumerable<(string Name, string? Value)> Of(RunPlan plan) =>
        plan.Parameters.Concat(plan.Scenarios.SelectMany(scenario => scenario.Parameters))
            .Select(pair => (Name: $"a secret in the parameter '{pair.Key}'", Value: pair.Value.Secret))
            .Concat(plan.Scenarios.SelectMany(scenario => Of(scenario.Http)))
            .Append((Name: $"the tag {RunPlan.ServiceTag}", Value: plan.Tags.GetValueOrDefault(RunPlan.ServiceTag)))
            .Where(reach => reach.Value is not null);

    private static IEnumerable<(string Name, string? Value)> Of(HttpSettings http) =>
    [
        .. http.SecretHeaders.Select(header => ($"a secret in the header {header.Key}", (string?)header.Value)),
        ("a secret in http.auth.password", http.Auth?.PasswordSecret),
        ("a secret in http.auth.clientSecret", http.Auth?.ClientSecretName),
        ("http.auth.accounts", http.Auth?.Accounts),
        ("the identity provider of http.auth", http.Auth?.Provider?.OriginalString),
        ("http.certificate", http.Certificate),
        ("http.certificateKey", http.CertificateKey),
        ("a file in http.trust", http.Trust is HttpSettings.TrustAny or HttpSettings.TrustMachine ? null : http.Trust),
        ("http.proxy", http.Proxy == new HttpSettings().Proxy ? null : http.Proxy),
        ("http.unixSocket", http.UnixSocket),
        .. http.Resolve.Select(entry => ("http.resolve", (string?)entry)),
        ("the header Host", http.Headers.FirstOrDefault(header => header.Key.Equals("Host", StringComparison.OrdinalIgnoreCase)).Value),
    ];
}
