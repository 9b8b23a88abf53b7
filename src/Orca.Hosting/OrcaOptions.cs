using Orca.Plans;

namespace Orca.Hosting;

/// <summary>Options for the leader and drones of a host, bound from the configuration section <c>Orca</c>.</summary>
public sealed class OrcaOptions
{
    /// <summary>The configuration section that these options are bound from.</summary>
    public const string Section = "Orca";

    /// <summary>The environment variable that tells a process of a series whether an earlier run has watched the target.</summary>
    internal const string WatchedBeforeVariable = "ORCA_WATCHED_BEFORE";

    /// <summary>
    /// Gets or sets the name of the swarm, which a leader and its drones must share. Its characters are 1 to 40 of <c>a-z</c>, <c>0-9</c>
    /// and <c>-</c>. Default: <c>default</c>.
    /// </summary>
    public string Swarm { get; set; } = "default";

    /// <summary>
    /// Gets package feeds to use in addition to those of <c>nuget.config</c>. A feed is a folder, relative to the current one, a v3
    /// address, or the name of a source in <c>nuget.config</c>. Default: none.
    /// </summary>
    public IList<string> Feeds { get; } = [];

    /// <summary>Gets or sets the folder in which the search for <c>nuget.config</c> files starts. Orca also searches its parent folders. Default: the current folder.</summary>
    public string? NuGetConfigRoot { get; set; }

    /// <summary>Gets or sets the folder in which Orca caches packages. Default: <c>~/.orca/packages</c>.</summary>
    public string? Cache { get; set; }

    /// <summary>Gets or sets the size limit of the package cache in bytes. Above the limit, Orca removes the oldest packages that no run needs, and the oldest files that tests wrote. Default: 10 GiB.</summary>
    public long CacheLimit { get; set; } = 10L << 30;

    /// <summary>Gets or sets how the leader gets its run. Default: <see cref="LeaderMode.Start"/>.</summary>
    public LeaderMode Mode { get; set; }

    /// <summary>
    /// Gets or sets the run's ID. It is required to resume a run or to stand by for one. Its characters are 1 to 60 of <c>a-z</c>,
    /// <c>0-9</c> and <c>-</c>. Default: a new one.
    /// </summary>
    public string? RunId { get; set; }

    /// <summary>Gets or sets the ID of the test package that the leader runs. Default: the plan file's.</summary>
    public string? Package { get; set; }

    /// <summary>Gets or sets the package's version, floating version, or range. Default: the latest stable version, or else the latest prerelease.</summary>
    public string? Version { get; set; }

    /// <summary>
    /// Gets or sets whether the leader sends the packages through Redis, to drones with <see cref="AcceptFromLeader"/>. Those drones then
    /// need no feed, and no others take part. Default: no.
    /// </summary>
    public bool SendPackages { get; set; }

    /// <summary>Gets or sets the path of a plan file. Default: the package's own <c>orca.json</c>.</summary>
    public string? Plan { get; set; }

    /// <summary>Gets or sets the environment whose <c>orca.&lt;environment&gt;.json</c> overrides the plan. Separate several with commas: later ones win. Default: none.</summary>
    public string? Environment { get; set; }

    /// <summary>
    /// Gets settings that override the plan, as <c>--set</c> does. They also override its environment. A key is a path, such as
    /// <c>scenarios.browse.load[0].for</c>. Default: none.
    /// </summary>
    public IDictionary<string, string> Set { get; } = new Dictionary<string, string>(StringComparer.Ordinal);

    /// <summary>Gets or sets how many runs a runner or a dashboard leads at once, at most. Default: 20.</summary>
    public int MaxRuns { get; set; } = 20;

    /// <summary>
    /// Gets or sets whether a runner or a dashboard that shuts down hands its runs over, instead of stopping them. It leaves them to
    /// another replica, or to its own next start, and also takes over such runs. Needs Redis. Default: no.
    /// </summary>
    public bool HandOverRuns { get; set; }

    /// <summary>
    /// Gets or sets how long a run can wait behind other runs, such as <c>02:00:00</c>. It applies to a runner or a dashboard, and can be
    /// up to a day. Default: none, so <c>joinTimeout</c> applies.
    /// </summary>
    public TimeSpan? QueueTimeout { get; set; }

    /// <summary>
    /// Gets or sets how long a runner or a dashboard keeps a finished run, such as <c>90.00:00:00</c>. It applies to the runs in its
    /// folder, and must be at least a day. Default: forever.
    /// </summary>
    public TimeSpan? KeepRuns { get; set; }

    /// <summary>
    /// Gets or sets whether users of a runner or a dashboard can delete finished runs. The rules of <c>Authorize</c> then get that action.
    /// Default: no, except in <c>orca dashboard</c> on loopback without a token, Redis, or Elasticsearch.
    /// </summary>
    /// <remarks>
    /// A replica that is away removes its copy at its next start. For that, Redis keeps a deletion for 30 days, unless all replicas are
    /// away for a day.
    /// </remarks>
    public bool AllowDelete { get; set; }

    /// <summary>Gets or sets the folder for reports. Each run gets a subfolder. Default: <c>orca-reports</c>.</summary>
    public string Out { get; set; } = "orca-reports";

    /// <summary>Gets or sets what the leader writes to standard output. Default: <see cref="ConsoleOutput.Progress"/>.</summary>
    public ConsoleOutput Console { get; set; }

    /// <summary>
    /// Gets or sets whether to run only one iteration of each scenario, without thresholds. Its steps go to standard output instead of a
    /// report. Default: no.
    /// </summary>
    public bool Once { get; set; }

    /// <summary>
    /// Gets or sets whether <see cref="Once"/> shows the headers and bodies of all requests. Otherwise, it shows those of failed ones.
    /// Default: no.
    /// </summary>
    public bool Verbose { get; set; }

    /// <summary>
    /// Gets or sets whether to profile the service, and report why it is slow. It can be a .NET process on this or another machine.
    /// Default: no.
    /// </summary>
    public bool Diagnose { get; set; }

    /// <summary>Gets or sets whether to count the service's queries, calls, exceptions, and allocations. Default: no.</summary>
    /// <remarks>The options for a diagnosis then only say where that service is, unless <see cref="Diagnose"/> is set too.</remarks>
    public bool CountWork { get; set; }

    /// <summary>
    /// Gets the .NET processes to profile, by ID, name, or URL. The URL is one that the process listens on. Default: none.
    /// </summary>
    public IList<string> DiagnoseProcesses { get; } = [];

    /// <summary>Gets or sets the Redis server that watchers use, which turns diagnosis on. Default: the swarm's.</summary>
    public string? DiagnoseRedis { get; set; }

    /// <summary>
    /// Gets or sets where the leader receives the service's OpenTelemetry data, such as <c>localhost:4317</c>. Default: none.
    /// </summary>
    /// <remarks>It is <c>localhost</c> or an IP address with a port, or a port alone.</remarks>
    public string? DiagnoseOtlp { get; set; }

    /// <summary>Gets or sets the token that a service must send with its data to <see cref="DiagnoseOtlp"/>. Default: none on loopback, otherwise a random one.</summary>
    /// <remarks>It needs at least 16 letters, digits, <c>-</c>, or <c>_</c>.</remarks>
    public string? DiagnoseOtlpToken { get; set; }

    /// <summary>Gets the Prometheus server for a plan's <c>targetMetrics</c>. Default: none.</summary>
    public PrometheusOptions Prometheus { get; } = new();

    /// <summary>Gets the only .NET processes that this host's watcher may profile, by name or ID. Default: none.</summary>
    public IList<string> WatchedProcesses { get; } = [];

    /// <summary>
    /// Gets or sets whether this host's watcher serves leak tests. Anyone who can write to Redis can then pause its processes.
    /// Default: no.
    /// </summary>
    public bool AllowLeakTests { get; set; }

    /// <summary>Gets or sets how many drones this process runs, 1 to 100. Default: 1.</summary>
    public int Drones { get; set; } = 1;

    /// <summary>
    /// Gets or sets the drone's name, which must be unique in its swarm. It has 1 to 60 letters, digits, <c>.</c>, <c>_</c> and <c>-</c>.
    /// Several drones in one host get a number appended. Default: machine and process.
    /// </summary>
    public string? Name { get; set; }

    /// <summary>Gets or sets the location of this host's drones, such as <c>eu</c>. A plan can give each location a share of the load, and reports have metrics for each. Default: none.</summary>
    public string? Location { get; set; }

    /// <summary>
    /// Gets the packages that this host may start or load, as patterns such as <c>Acme.*</c>. A pattern of IDs can have <c>*</c> and
    /// <c>?</c>. Required for drones with Redis, except with <see cref="AcceptFromLeader"/>. Default: none, which allows all.
    /// </summary>
    public IList<string> AllowedPackages { get; } = [];

    /// <summary>
    /// Gets the only feeds from which drones take <see cref="AllowedPackages"/>. They are folders or v3 addresses. Default: none, which
    /// allows all.
    /// </summary>
    public IList<string> AllowedFeeds { get; } = [];

    /// <summary>Gets or sets whether drones run packages that a leader sends through Redis. Anyone who can write to Redis can then run any code on them. Default: no.</summary>
    public bool AcceptFromLeader { get; set; }

    /// <summary>
    /// Gets the hosts that may be put under load, as patterns such as <c>*.staging.example</c> or <c>localhost:8080</c>. It applies to
    /// the runs and drones of this host. A run against another host is refused, and a request of <c>user.Http</c> to another host fails.
    /// Default: none, which allows all.
    /// </summary>
    public IList<string> AllowedTargets { get; } = [];

    /// <summary>Gets or sets whether plans from Redis or the dashboard can log in with the account of this process. Default: no.</summary>
    public bool LendAccount { get; set; }

    /// <summary>
    /// Gets or sets where drones run tests.
    /// Default: in separate processes with Redis, a runner, a dashboard, or the orca command; otherwise, in this process if possible.
    /// </summary>
    public TestIsolation? Isolation { get; set; }

    /// <summary>
    /// Gets or sets the limit of the managed heap of a test's process, in bytes. It applies only to a separate process, and must be at
    /// least 16 MiB. Default: no limit.
    /// </summary>
    public long? MemoryLimit { get; set; }

    /// <summary>
    /// Gets the further environment variables that a test's separate process gets, as patterns with <c>*</c> and <c>?</c>. It always gets
    /// those that any program needs (paths, language, runtime settings, proxies, certificates). Default: none.
    /// </summary>
    public IList<string> PassedVariables { get; } = [];

    /// <summary>Gets the secrets that plans refer to. Case doesn't matter in their names. Default: none.</summary>
    public IDictionary<string, string> Secrets { get; } = new Dictionary<string, string>(StringComparer.OrdinalIgnoreCase);

    /// <summary>Gets or sets the load and the thresholds of the command line. <see cref="Set"/> overrides them.</summary>
    internal LoadOverride Load { get; set; } = new();

    /// <summary>Gets or sets the service that Orca starts as the target, or null. Configuration must never set it.</summary>
    internal ServiceSettings? Service { get; set; }

    /// <summary>Gets or sets the tenant of the command line, for <see cref="DiagnoseRedis"/>.</summary>
    internal string? Tenant { get; set; }

    /// <summary>Gets or sets whether the orca command or a program that is a load test leads with these options.</summary>
    internal bool IsOfCommand { get; set; }

    /// <summary>Gets or sets whether Orca is all that runs in this process.</summary>
    internal bool OwnsProcess { get; set; }

    /// <summary>Gets or sets whether the options of a diagnosis name the service for a test for leaks, whose runs aren't watched.</summary>
    internal bool FindsLeaks { get; set; }

    /// <summary>Gets or sets whether a program asks for a diagnosis of the processes that it names.</summary>
    internal bool DiagnosesNamed { get; set; }

    /// <summary>Gets or sets whether a program's setup has failed, so that there is no target to look for.</summary>
    internal bool HasNoTarget { get; set; }

    /// <summary>Gets or sets where the feeds begin, if the tool has started this process for one run of a comparison.</summary>
    internal Plans.FeedPositions? Rows { get; set; }

    internal Runs.Leading.StartPolicy Allowed => new([.. AllowedPackages], new([.. AllowedTargets]));

    internal bool Diagnoses => Diagnose || DiagnosesNamed || !CountWork;

    internal bool FindsListener => Diagnose || (DiagnoseProcesses.Count == 0
        && (FindsLeaks || !string.IsNullOrWhiteSpace(DiagnoseRedis)
            || (CountWork && !HasNoTarget && string.IsNullOrWhiteSpace(DiagnoseOtlp))));

    internal bool WatchesTarget => FindsListener || DiagnoseProcesses.Count > 0 || !string.IsNullOrWhiteSpace(DiagnoseOtlp);
}

/// <summary>How a leader gets its run.</summary>
public enum LeaderMode
{
    /// <summary>It starts a new run.</summary>
    Start,

    /// <summary>It takes over the run <see cref="OrcaOptions.RunId"/>, which has lost its leader.</summary>
    Resume,

    /// <summary>It waits for the run <see cref="OrcaOptions.RunId"/>, and takes it over if its leader is lost.</summary>
    StandBy,
}

/// <summary>What a leader writes to standard output.</summary>
public enum ConsoleOutput
{
    /// <summary>A line for each interval and event, and a summary at the end.</summary>
    Progress,

    /// <summary>The verdict with its reasons and the report's path, at the end.</summary>
    Verdict,

    /// <summary>Nothing.</summary>
    None,
}

/// <summary>Where drones run tests.</summary>
public enum TestIsolation
{
    /// <summary>
    /// Each test runs in a separate process. So a crash affects only one run, and everything that the test allocated is freed when it
    /// ends.
    /// </summary>
    Process,

    /// <summary>Tests run in the drone's process. Use this for debugging, and for hosts published as a single file. If a test crashes, so does the drone.</summary>
    InProcess,
}
