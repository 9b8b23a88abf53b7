using System.Text.RegularExpressions;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Options;
using Orca.Hosting.Configuration;
using Orca.Hosting.Connectors;
using Orca.Plans;
using Orca.Runs.Workers.Child;
using Orca.Swarm;

namespace Orca.Hosting.Registration;

/// <summary>Validates the options that leader and drones share.</summary>
internal sealed class OrcaOptionsRules(IEnumerable<ISwarmConnector> connectors, IConfiguration configuration) : IValidateOptions<OrcaOptions>
{
    public static readonly string[] Subsections = ["Redis", "Dashboard", "Elasticsearch"];

    public ValidateOptionsResult Validate(string? name, OrcaOptions options)
    {
        var checks = new OptionsChecks();
        checks.Require(connectors.Any(), $"The host has no swarm: call AddOrcaLeader().UseRedis() and AddOrcaDrone().UseRedis(), or UseInMemory() if the leader and all drones share one process.");
        if (!SwarmNames.Of("", options.Swarm ?? "").TryGet(out _, out var problems))
        {
            checks.Require(false, $"Orca:Swarm is '{options.Swarm}'. {problems[0].Advice}");
        }

        checks.Require(options.MaxRuns >= 1, $"Orca:MaxRuns is {options.MaxRuns}; it must be at least 1.");
        checks.Require(
            options.QueueTimeout is null or { Ticks: > 0, TotalDays: <= 1 },
            $"Orca:QueueTimeout is {options.QueueTimeout}; write more than 0 and at most a day, such as 02:00:00.");
        checks.Require(
            options.KeepRuns is null or { TotalDays: >= 1 },
            $"Orca:KeepRuns is {options.KeepRuns}; Redis keeps a run for a day, so write at least that, such as 90.00:00:00.");
        checks.Require(options.CacheLimit >= 0, $"Orca:CacheLimit is {options.CacheLimit}; it is a number of bytes.");
        checks.Require(
            string.IsNullOrWhiteSpace(options.NuGetConfigRoot) || Directory.Exists(options.NuGetConfigRoot),
            $"Orca:NuGetConfigRoot is '{options.NuGetConfigRoot}', but that folder doesn't exist: set it to the folder in which the search for nuget.config files starts.");
        var fault = options.Prometheus.IsSet ? PrometheusOptions.CheckUrl(options.Prometheus.Url!) : null;
        checks.Require(fault is null, $"Orca:Prometheus:Url {fault}");
        foreach (var unknown in OptionsCheck.FindUnknownKeys<OrcaOptions>(configuration, OrcaOptions.Section, Subsections)
            .Concat(OptionsCheck.FindUnknownKeys<PrometheusOptions>(configuration, PrometheusOptions.Section)))
        {
            checks.Require(false, $"{unknown}");
        }

        return checks.Result;
    }
}

/// <summary>Validates a leader's options. The run reports problems of its plan.</summary>
internal sealed partial class LeaderOptionsRules : IValidateOptions<OrcaOptions>
{
    public const string NoFolder = "Orca:Out is empty: set it to the folder for reports.";

    public ValidateOptionsResult Validate(string? name, OrcaOptions options)
    {
        var checks = new OptionsChecks();
        var starts = options.Mode == LeaderMode.Start;
        checks.Require(Enum.IsDefined(options.Mode), $"Orca:Mode is '{options.Mode}'; it must be Start, Resume or StandBy.");
        checks.Require(
            !starts || !string.IsNullOrWhiteSpace(options.Package) || !string.IsNullOrWhiteSpace(options.Plan),
            $"There is nothing to run: set Orca:Package to the ID of a test package, or Orca:Plan to a plan file.");
        checks.Require(starts || !string.IsNullOrWhiteSpace(options.RunId), $"Orca:Mode is {options.Mode}, but Orca:RunId isn't set: name the run.");
        checks.Require(string.IsNullOrWhiteSpace(options.RunId) || RunId().IsMatch(options.RunId), $"Orca:RunId is '{options.RunId}'; use 1 to 60 of a-z, 0-9 and '-'.");
        checks.Require(
            string.IsNullOrWhiteSpace(options.Version) || !string.IsNullOrWhiteSpace(options.Package),
            $"Orca:Version is '{options.Version}', but Orca:Package isn't set: set both, or write package@version in the plan.");
        checks.Require(!string.IsNullOrWhiteSpace(options.Out), $"{NoFolder}");
        return checks.Result;
    }

    [GeneratedRegex("^[a-z0-9-]{1,60}$")]
    private static partial Regex RunId();
}

/// <summary>Validates the options of drones.</summary>
internal sealed partial class DroneOptionsRules(IEnumerable<ISwarmConnector> connectors) : IValidateOptions<OrcaOptions>
{
    /// <summary>The most drones in one process.</summary>
    public const int MostDrones = 100;

    private const long LeastMemory = 16 << 20;

    public static bool IsName(string name) => DroneName().IsMatch(name);

    public ValidateOptionsResult Validate(string? name, OrcaOptions options)
    {
        var checks = new OptionsChecks();
        checks.Require(options.Drones is >= 1 and <= MostDrones, $"Orca:Drones is {options.Drones}; it must be 1 to {MostDrones}.");
        checks.Require(
            string.IsNullOrWhiteSpace(options.Name) || DroneName().IsMatch(options.Name),
            $"Orca:Name is '{options.Name}'; use 1 to 60 letters, digits, '.', '_' and '-'.");
        checks.Require(
            string.IsNullOrWhiteSpace(options.Location) || NameRules.IsLocation(options.Location.Trim()),
            $"Orca:Location is '{Redaction.ForDisplay(options.Location ?? "")}', which isn't a valid name. {NameRules.LocationAdvice}");
        checks.Require(
            options.AcceptFromLeader || options.AllowedPackages.Any(pattern => !string.IsNullOrWhiteSpace(pattern)) || !connectors.Any(connector => connector.AcceptsOtherProcesses),
            $"Orca:AllowedPackages is empty: name the packages that this drone may load, such as Acme.*. Without it, anyone who reaches the Redis server could make it load any package. * allows all. To run tests without a feed, set Orca:AcceptFromLeader (--accept-from-leader).");
        checks.Require(options.AllowedFeeds.All(feed => !string.IsNullOrWhiteSpace(feed)), $"Orca:AllowedFeeds has an empty entry: write a folder or the address of a feed.");
        checks.Require(
            options.AllowedTargets.All(pattern => !string.IsNullOrWhiteSpace(pattern)),
            $"Orca:AllowedTargets has an empty entry: write hosts, such as *.staging.example or localhost:8080.");
        checks.Require(options.MemoryLimit is null or >= LeastMemory, $"Orca:MemoryLimit is {options.MemoryLimit}; it is a number of bytes, at least {LeastMemory}.");
        checks.Require(
            options.PassedVariables.All(pattern => !string.IsNullOrWhiteSpace(pattern)),
            $"Orca:PassedVariables has an empty entry: write names of environment variables, such as PLAYWRIGHT_*.");
        if (options.Isolation == TestIsolation.Process && !ChildHost.Find().TryGet(out _, out var problems))
        {
            checks.Require(false, $"Orca:Isolation is Process. {problems[0].ToString()}");
        }

        return checks.Result;
    }

    [GeneratedRegex("^[A-Za-z0-9._-]{1,60}$")]
    private static partial Regex DroneName();
}

/// <summary>Validates the options of a runner, which starts drones itself unless it has Redis.</summary>
internal sealed class RunnerOptionsRules(IEnumerable<ISwarmConnector> connectors) : IValidateOptions<OrcaOptions>
{
    public ValidateOptionsResult Validate(string? name, OrcaOptions options)
    {
        if (string.IsNullOrWhiteSpace(options.Out))
        {
            return ValidateOptionsResult.Fail(LeaderOptionsRules.NoFolder);
        }

        var isSwarm = connectors.Any(connector => connector.AcceptsOtherProcesses);
        return isSwarm ? ValidateOptionsResult.Success : new DroneOptionsRules(connectors).Validate(name, options);
    }
}

/// <summary>Validates the options of a watcher.</summary>
internal sealed class WatcherOptionsRules(IEnumerable<ISwarmConnector> connectors) : IValidateOptions<OrcaOptions>
{
    public ValidateOptionsResult Validate(string? name, OrcaOptions options)
    {
        var checks = new OptionsChecks();
        checks.Require(
            options.WatchedProcesses.Count > 0 && !options.WatchedProcesses.Any(string.IsNullOrWhiteSpace),
            $"Orca:WatchedProcesses is empty: name the service's process, such as Shop. On the command line, use --process.");
        checks.Require(
            connectors.All(connector => connector.AcceptsOtherProcesses), $"A watcher needs Redis: call AddOrcaWatcher().UseRedis().");
        checks.Require(
            string.IsNullOrWhiteSpace(options.Name) || DroneOptionsRules.IsName(options.Name),
            $"Orca:Name is '{options.Name}'; use 1 to 60 letters, digits, '.', '_' and '-'.");
        return checks.Result;
    }
}

/// <summary>Collects a message for each invalid option.</summary>
internal sealed class OptionsChecks
{
    private readonly List<string> _failures = [];

    public ValidateOptionsResult Result => _failures.Count > 0 ? ValidateOptionsResult.Fail(_failures) : ValidateOptionsResult.Success;

    public void Require(bool isValid, FormattableString message)
    {
        if (!isValid)
        {
            _failures.Add(FormattableString.Invariant(message));
        }
    }
}
