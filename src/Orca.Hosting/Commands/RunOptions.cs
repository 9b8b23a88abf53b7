using System.CommandLine;
using Orca.Hosting.Connectors;
using Orca.Hosting.Registration;
using Orca.Plans;
using Orca.Plans.FileFormat;
using static Orca.Hosting.Commands.CommandOption;
using static Orca.Plans.LoadOverride;

namespace Orca.Hosting.Commands;

/// <summary>The options of a run. They mean the same for the orca command and for a program.</summary>
internal static class RunOptions
{
    public static readonly CommandOption Rate = new(
        "--rate",
        "n",
        "Start this many iterations per second in each scenario, or in the workload (open model), such as 50 or 3600/h.",
        (options, text) => options.Load.Rate = text)
    {
        Check = text => ValueText.TryParseRate(text, out var rate, out var fault) && rate is 0 or > PlanLimits.MaxRate ? "isn't a valid rate. Write more than 0, and at most 1,000,000/s." : fault,
    };

    public static readonly CommandOption Users = new(
        "--users",
        "n",
        "Run this many virtual users in each scenario, or in the workload (closed model).",
        (options, text) => options.Load.Users = Read<int>(text))
    {
        Check = Between(1, PlanLimits.MaxUsers, "isn't a number of users. Write 1 to 1,000,000."),
    };

    public static readonly CommandOption Iterations = new(
        "--iterations -n",
        "n",
        "Run exactly this many iterations in each scenario, or in the workload, shared by --users, or at a --rate.",
        (options, text) => options.Load.Iterations = Read<long>(text))
    {
        Check = text => ValueText.TryParse(text, out long count, out _) && count is >= 1 and <= PlanLimits.MaxIterations
            ? null
            : "isn't a number of iterations. Write 1 to 1,000,000,000,000.",
    };

    public static readonly CommandOption Scenario = new(
        "--scenario",
        "name",
        "Run only this scenario, without the thresholds of the others. Can be repeated.",
        (options, text) => options.Load.Scenarios.Add(text));

    public static readonly CommandOption For = new("--for", "time", "How long each scenario runs, or the workload, such as 30s or 5m.",
        (options, text) => options.Load.For = Read<TimeSpan>(text))
    {
        Check = text => ValueText.TryParse(text, out TimeSpan time, out var fault) && (time <= TimeSpan.Zero || time > PlanLimits.MaxScenarioDuration) ? "isn't a valid length. Write more than 0, and at most 7 days." : fault,
    };

    public static readonly CommandOption Threshold = new("--threshold", "condition", "Add a threshold, such as \"p99 < 250ms\". Can be repeated.", (options, text) => options.Load.Thresholds.Add(text));

    public static readonly CommandOption Set = new("--set", "path=value", "Any setting of the plan, such as scenarios.browse.load[0].for=10s. Can be repeated.", ApplySetting)
    {
        Check = text => text.IndexOf('=') > 0 ? null : "has no value. Write it as path=value.",
        IsPrivate = true,
    };

    public static readonly CommandOption Param = new("--param -p", "name=value", "A parameter of the tests. Can be repeated.", (options, text) => options.Set[$"parameters['{Key(text)}']"] = Quote(Rest(text)))
    {
        Check = text => text.IndexOf('=') > 0 && !IsPaddedCredential(text) ? null : "has no value. Write it as name=value.",
        IsPrivate = true,
    };

    public static readonly CommandOption Quorum = new("--quorum -q", "n", "How many drones (load generators) must join before the run starts.", (options, text) => options.Set["quorum"] = $"{Read<int>(text)}")
    {
        Check = Between(1, int.MaxValue, "isn't a number of drones. Write a whole number, 1 or more."),
    };

    public static readonly CommandOption Location = new(
        "--location",
        "name[=share]",
        "Send a share of the load from the drones of this location, such as eu=70%. Can be repeated. Default: equal shares.",
        (options, text) => options.Load.Locations.Add(text))
    {
        Check = text => text.Split('=')[0].Contains(',', StringComparison.Ordinal)
            ? "has a comma. Repeat the option for each location."
            : LocationReader.Check(text),
    };

    public static readonly CommandOption Drones = new("--drones -d", "n", "How many drones (load generators) to start in this process, 1 to 100. Default: 1.", (options, text) => options.Drones = Read<int>(text))
    {
        Check = Between(1, DroneOptionsRules.MostDrones, "isn't a number of drones. Write 1 to 100."),
    };

    public static readonly CommandOption Redis = new("--redis -r", "address", "The swarm's Redis server: host:port, redis://…, rediss://…, or a connection string.")
    {
        Check = text => RedisAddress.Read(text, new()),
        IsPrivate = true,
    };

    public static readonly CommandOption Server = new(
        "--server", "url", "Use the dashboard at this address, with the token in the variable ORCA_TOKEN.")
    {
        Check = text => Uri.TryCreate(text, UriKind.Absolute, out var url) && url is { Scheme: "http" or "https", UserInfo: "", Query: "" }
            ? null
            : "isn't the address of a dashboard. Write it as https://load.example/, and put the token into ORCA_TOKEN.",
        IsPrivate = true,
    };

    public static readonly CommandOption AllowHttp = new("--allow-http", null, "Allow plain HTTP to a --server on another machine.");

    public static readonly CommandOption Feed = new("--feed -f", "feed", "A package feed in addition to those of nuget.config: a folder, an address, or the name of a source. Can be repeated.", (options, text) => options.Feeds.Add(Absolute(text)))
    {
        Check = text => string.IsNullOrWhiteSpace(text) || text.Contains('\0') ? "names no feed. Write a folder or an address." : null,
    };

    public static readonly CommandOption Otlp = new("--otlp", "url", "Send metrics to this OpenTelemetry collector, such as http://localhost:4318.")
    {
        Check = text => !Uri.TryCreate(text, UriKind.Absolute, out var address) || address.Scheme is not ("http" or "https") ? "isn't an HTTP address. Write it as http://localhost:4318."
            : address.UserInfo.Length > 0 ? "has credentials. Set them in OTEL_EXPORTER_OTLP_HEADERS instead." : null,
        IsPrivate = true,
    };

    public static readonly CommandOption Diagnose = new(
        "--diagnose",
        null,
        "Watch the .NET process that listens on the target's port, here or through 'orca watch', and report why it is slow.",
        (options, _) => options.Diagnose = true);

    public static readonly CommandOption CountWork = new(
        "--count-work",
        null,
        "Count the service's queries, calls, exceptions, and allocations per request. Orca finds the service as for --diagnose.",
        (options, _) => options.CountWork = true);

    public static readonly CommandOption DiagnoseProcess = new(
        "--diagnose-process",
        "id, name, or url",
        "Watch this .NET process, such as one behind a proxy. Can be repeated.",
        (options, text) => options.DiagnoseProcesses.Add(text));

    public static readonly CommandOption DiagnoseRedis = new(
        "--diagnose-redis",
        "address",
        "Diagnose through the watchers on this Redis server, such as for a run without --redis.",
        (options, text) => options.DiagnoseRedis = text)
    {
        Check = text => RedisAddress.Read(text, new()),
        IsPrivate = true,
    };

    public static readonly CommandOption DiagnoseOtlp = new(
        "--diagnose-otlp",
        "address",
        "Receive the metrics and spans of any service on this address, such as localhost:4317, and report why it is slow.",
        (options, text) => options.DiagnoseOtlp = text)
    {
        Check = text => ReceiverAddress.Read(text) is null ? ReceiverAddress.Fault : null,
        IsPrivate = true,
    };

    public static readonly CommandOption Prometheus = new(
        "--prometheus",
        "url",
        "The Prometheus server for the plan's target metrics. Set credentials in the environment, such as Orca__Prometheus__Token.",
        (options, text) => options.Prometheus.Url = text)
    {
        Check = PrometheusOptions.CheckUrl,
        IsPrivate = true,
    };

    public static readonly CommandOption Environment = new(
        "--environment -e",
        "name",
        "The environment to use: orca.<name>.json, or an entry of http-client.env.json. Can be repeated: later ones override earlier ones.",
        (options, text) => options.Environment = text)
    {
        Merge = EnvironmentNames.Join,
    };

    public static readonly CommandOption Target = new("--target -t", "url", "The address of the system under load.", (options, text) => options.Set["target"] = Quote(text));
    public static readonly CommandOption Once = new("--once", null, "Run one iteration of each scenario, and show each step.", (options, _) => options.Once = true);
    public static readonly CommandOption Swarm = new("--swarm", "name", "The name of the swarm, the group of drones that share runs. Default: default.", (options, text) => options.Swarm = text);
    public static readonly CommandOption Tenant = new(
        "--tenant", "name", "A prefix that separates teams who share a Redis server. Default: none.", (options, text) => options.Tenant = text);
    public static readonly CommandOption Push = new("--push", "feed", "The feed to push a test to, for the drones of a swarm. Default: none, so the leader sends the test through Redis.");
    public static readonly CommandOption NoPush = new("--no-push", null, "Send a package from a feed through Redis too, to drones with --accept-from-leader.", (options, _) => options.SendPackages = true);
    public static readonly CommandOption Cache = new("--cache", "folder", "The folder that packages are kept in. Default: ~/.orca/packages.", (options, text) => options.Cache = text);
    public static readonly CommandOption Out = new("--out -o", "folder", "The folder for reports; each run gets a subfolder. Default: orca-reports.", (options, text) => options.Out = text);
    public static readonly CommandOption Quiet = new("--quiet", null, "Show only the verdict.", (options, _) => options.Console = ConsoleOutput.Verdict);
    public static readonly CommandOption Open = new("--open", null, "Open the report at the end of the run.");
    public static readonly CommandOption Live = new("--live", null, "Watch and change the run in a browser.");
    public static readonly CommandOption Verbose = new("--verbose -v", null, "Show the log and, with --once, the headers and bodies of all requests.", (options, _) => options.Verbose = true);
    public static readonly CommandOption Json = new("--json", null, "Write only JSON to standard output. Messages for people go to standard error.");
    public static readonly CommandOption Elastic = new("--elastic", "url", "The address of Elasticsearch or OpenSearch. Separate several nodes with commas. Set credentials in the environment, such as Orca__Elasticsearch__ApiKey.");
    public static readonly CommandOption Kibana = new("--kibana", "url", "The address of Kibana or OpenSearch Dashboards, for dashboards and a link to the run. To use a space, add /s/ and its name.");

    public static readonly CommandOption[] Load = [Rate, Users, Iterations, For, Threshold];
    public static readonly CommandOption[] Plan =
        [.. Load, Scenario, Set, Target, Quorum, Location, Param, Environment, .. HttpOptions.All];
    public static readonly CommandOption[] Connection = [Redis, Swarm, Tenant];
    public static readonly CommandOption[] Packages = [Feed, Cache];
    public static readonly CommandOption[] Diagnosis = [Diagnose, CountWork, DiagnoseProcess, DiagnoseRedis, DiagnoseOtlp];
    public static readonly CommandOption[] Output =
        [Out, Quiet, Open, Live, Verbose, Json, Elastic, Kibana, Otlp, Prometheus, .. Diagnosis];
    public static readonly CommandOption[] All =
        [.. Plan, .. ServiceOptions.All, Once, Drones, .. Connection, Push, NoPush, .. Packages, .. Output];

    public static Problem BothPushOptions => new("'--push' uses a feed, and '--no-push' doesn't: use only one of them.");

    public static Problem ServerNeedsPackage => new("'--server' uploads nothing, so it runs only a package from the server's feeds.")
    {
        Advice = "Push the test to such a feed, and name its ID, such as Acme.Shop.LoadTests@1.4.*.",
    };

    /// <summary>Checks that valid options agree on where a run takes place: in this process, or on a swarm.</summary>
    public static Problem? CheckPlace(ParseResult parsed)
    {
        if (parsed.Has(Redis))
        {
            return Array.Find([Once, Drones], parsed.Has) is { } local ? new($"'{local.Name}' runs in this process, and '--redis' on a swarm: use only one of them.")
                : parsed.Has(Push) && parsed.Has(NoPush) ? BothPushOptions
                : null;
        }

        CommandOption[] ofSwarm = parsed.Has(DiagnoseRedis) ? [NoPush] : [Tenant, NoPush];
        return Array.Find(ofSwarm, parsed.Has) is { } remote ? new($"'{remote.Name}' is for a swarm: add --redis host:port.")
            : parsed.Get(Quorum) is { } quorum && Read<int>(quorum) > Read<int>(parsed.Get(Drones) ?? "1")
                ? new($"'--quorum {quorum}' asks for more drones than this process starts.") { Advice = $"Add --drones {quorum}, or --redis to run on a swarm." }
            : null;
    }

    // In 'token:c2VjcmV0Cg==', the only equals signs are Base64's padding. As a parameter's name, the token would be shown.
    private static bool IsPaddedCredential(string pair) =>
        Key(pair).Split([':', ' '], 2) is [var name, var rest] && Credentials.IsName(name) && (Rest(pair) == "=" || (Rest(pair).Length == 0 && rest.Length % 4 == 3 && rest.Any(char.IsAsciiDigit)));

    private static void ApplySetting(OrcaOptions options, string text)
    {
        if (Key(text) == FeedPositions.Setting)
        {
            options.Rows = FeedPositions.Parse(Rest(text));
        }
        else
        {
            options.Set[Key(text)] = Rest(text);
        }
    }

    private static string Key(string pair) => pair.Split('=', 2)[0];

    private static string Rest(string pair) => pair.Split('=', 2)[1];

    // A folder is relative to the current one, not to nuget.config. A word that names no folder may name a source.
    public static string Absolute(string feed) =>
        (Uri.TryCreate(feed, UriKind.Absolute, out var uri) && !uri.IsFile) || (Path.GetFileName(feed) == feed && !Directory.Exists(feed)) ? feed : Path.GetFullPath(feed);
}
