using Orca.Hosting.Configuration;

namespace Orca.Hosting.Registration;

/// <summary>Says what a host needs for each key of the configuration to take effect. Keys without a row apply to every host.</summary>
internal static class KeyUses
{
    private const string NoDrones = "this process has no drones";
    private const string NoPackage = "this test runs without a package";
    private const string NoStart = "this process starts no runs";

    // The first row that a host doesn't meet gives the reason. The name of a section stands for all its keys.
    private static readonly Need[] Needs =
    [
        new("Out Diagnose CountWork DiagnoseProcesses DiagnoseRedis DiagnoseOtlp DiagnoseOtlpToken", host => host.Leads, NoStart),
        new("Mode RunId Console Once Verbose MaxRuns HandOverRuns QueueTimeout Elasticsearch Prometheus", host => host.Leads, NoStart),
        new("Package Version Plan Environment Set SendPackages Once", host => host.Starts, NoStart),
        new("Package Version Plan Mode RunId", host => host.IsLeader, "each request names its own run"),
        new("Console Once Verbose", host => host.IsLeader, "a runner doesn't write to the console"),
        new("MaxRuns HandOverRuns QueueTimeout", host => host.IsRunner, "this process leads one run at a time"),
        new("KeepRuns AllowDelete", host => host.IsRunner, "only a runner or a dashboard removes runs"),
        new("Plan", host => !host.MakesPlan, "this test makes its own plan"),
        new("Package Version AllowedPackages SendPackages", host => host.IsProgram || !host.MakesPlan, NoPackage),
        new("Version", host => !host.IsLocalProgram, NoPackage),
        new("Environment", host => !host.MakesPlan, "this test takes its environment only from -e"),
        new("Set", host => !host.IsLocalProgram, "without --redis, a program takes settings only from --set"),
        new("Once", host => !host.IsProgram, "a program only knows --once"),
        new("Verbose", host => host.Options.Once, "the run has no Orca:Once"),
        new("CountWork DiagnoseOtlp DiagnoseOtlpToken", host => !host.Options.FindsLeaks, "a leak test only looks at memory"),
        new("DiagnoseOtlpToken", host => IsSet(host.Options.DiagnoseOtlp), "Orca:DiagnoseOtlp isn't set"),

        new("Drones Location AllowedFeeds AcceptFromLeader LendAccount", host => host.HasDrones, NoDrones),
        new("Isolation MemoryLimit PassedVariables", host => host.HasDrones, NoDrones),
        new("Name", host => host.HasDrones || host.IsWatcher, NoDrones),
        new("Secrets", host => host.HasDrones || host.IsProgram, NoDrones),
        new("AllowedPackages AllowedTargets", host => host.HasDrones || host.Starts, NoStart),
        new("Isolation", host => !host.IsProgram || host.Options.Isolation == TestIsolation.InProcess, "the test runs in this process"),
        new("MemoryLimit", host => host.HasTestProcesses, "the test runs in this process"),
        new("AllowedFeeds", host => !host.MakesPlan, NoPackage),

        new("WatchedProcesses AllowLeakTests", host => host.IsWatcher, "this process isn't a watcher"),
        new("Dashboard", host => host.IsDashboard, "this process has no dashboard"),
        new("Elasticsearch", host => host.HasStore, "this process has neither --elastic nor AddElasticsearch()"),
        new("SendPackages AcceptFromLeader", host => host.HasRedis, "this process has neither --redis nor UseRedis()"),
        new("HandOverRuns QueueTimeout", host => host.HasRedis, "this process has neither --redis nor UseRedis()"),
        new("Redis", host => host.HasRedis || IsSet(host.Options.DiagnoseRedis), "this process has neither --redis nor UseRedis()"),
        new("Redis:Endpoints Redis:User Redis:Password Redis:ServiceName Redis:SentinelPassword Redis:Tls Redis:TlsHost Redis:TlsAuthority",
            host => !host.SharesConnection,
            "Orca uses the host's own connection"),
    ];

    /// <summary>Returns sentences that name those of the keys that have no effect in a host.</summary>
    public static IEnumerable<string> FindUnused(IEnumerable<string> keys, HostRoles host) =>
        from key in keys
        let unmet = Array.Find(Needs, need => need.Covers(key) && !need.IsMet(host))
        where unmet is not null
        group $"{OrcaOptions.Section}:{key}" by unmet.Otherwise into unused
        select Describe([.. unused], unused.Key);

    public static string Describe(string[] unused, string reason) =>
        $"{string.Join(", ", unused)} {(unused.Length == 1 ? "has" : "have")} no effect, because {reason}.";

    private static bool IsSet(string? text) => ConfiguredRun.NullIfBlank(text) is not null;

    private sealed record Need(string Keys, Func<HostRoles, bool> IsMet, string Otherwise)
    {
        public bool Covers(string key) => Keys.Split(' ').Intersect([key, key.Split(':')[0]], StringComparer.OrdinalIgnoreCase).Any();
    }
}
