using System.Collections.Immutable;
using System.CommandLine;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orca.Hosting.Configuration;
using Orca.Hosting.Connectors;
using Orca.Hosting.Experiments;
using Orca.Hosting.Leaders;
using Orca.Hosting.Live;
using Orca.Hosting.Packing;
using Orca.Results;
using Orca.Swarm.Redis;

namespace Orca.Hosting.Commands;

/// <summary>Builds and runs the host for a command line of the tool or of a program. Options override the environment, and the log goes to standard error.</summary>
internal static class CommandHost
{
    public static HostApplicationBuilder Create(LogLevel lowest, bool isOnce = false)
    {
        var builder = Host.CreateEmptyApplicationBuilder(new());

        // By default, a server that takes no connection is reported within five seconds.
        builder.Configuration.AddInMemoryCollection([new($"{RedisOptions.Section}:{nameof(RedisOptions.ConnectTimeout)}", "00:00:04")]).AddEnvironmentVariables();
        ConsoleLogging.Configure(builder.Logging, lowest, isOnce);
        return builder;
    }

    /// <summary>Builds the host of a leader, and checks all its options.</summary>
    /// <param name="parsed">A valid command line, or null for a run without a console.</param>
    /// <param name="isSwarm">Whether the drones are on Redis instead of in this process.</param>
    /// <param name="configure">Sets further options.</param>
    /// <param name="add">Adds tests or sinks.</param>
    /// <param name="experiment">The experiment that a program's code asks for.</param>
    /// <param name="service">The service that a program's code names.</param>
    /// <param name="testFile">The file of the test, if it has one.</param>
    public static Outcome<IHost> BuildLeader(
        ParseResult? parsed,
        bool isSwarm,
        Action<OrcaOptions>? configure = null,
        Action<OrcaLeaderBuilder>? add = null,
        IExperiment? experiment = null,
        ServiceSettings? service = null,
        string? testFile = null)
    {
        service = ServiceOptions.Read(parsed, service);
        if (parsed is not null)
        {
            if ((ExperimentOptions.Check(parsed, experiment, service is not null) ?? ServiceOptions.Check(parsed, service)) is { } unfit)
            {
                return unfit;
            }

            experiment = ExperimentOptions.Read(parsed, experiment, testFile);
            TerminalWriter.Install();
        }

        var (isOnce, isVerbose) = (parsed?.Has(RunOptions.Once) == true, parsed?.Has(RunOptions.Verbose) == true);
        var builder = Create(isVerbose ? LogLevel.Information : LogLevel.Warning, isOnce);
        Action<OrcaOptions> apply = options =>
        {
            parsed?.Apply(options);
            options.IsOfCommand = true;
            options.Service = service;
            options.FindsLeaks = experiment is LeakExperiment;
        };
        configure = apply + configure;
        var leader = isSwarm ? builder.AddOrcaLeader(configure).UseRedis(redis => Apply(parsed!, redis)) : builder.AddOrcaSwarm(configure);
        if (parsed is not null && !isOnce)
        {
            // What leader and drones warn about is an event of the run, which the console shows anyway.
            builder.Logging.AddFilter("Orca.Runs", isVerbose ? LogLevel.Information : LogLevel.Error);

            // The view in the terminal would hide the address of the live page.
            if (!parsed.Has(RunOptions.Quiet) && !parsed.Has(RunOptions.Live) && experiment is null)
            {
                LiveSink.AddTo(leader, builder.Configuration);
            }
        }

        AddLauncher(builder.Services, experiment, service);
        add?.Invoke(leader);
        if (parsed is not null && AddPackages(parsed, leader, builder.Configuration) is { } missing)
        {
            return missing;
        }

        var host = builder.Build();
        if (OptionsCheck.FindAll(host.Services) is [_, ..] problems)
        {
            host.Dispose();
            return problems.ToImmutableArray();
        }

        OptionUses.WarnOfUnused(
            parsed, new(builder.Services, host.Services.GetRequiredService<IOptions<OrcaOptions>>().Value), experiment);
        return Outcome<IHost>.From(host);
    }

    /// <summary>Runs a host to its end, and shows the result as the options ask.</summary>
    public static async Task<LoadTestResult> RunAsync(IHost host, ParseResult? parsed, CommandOutput output, CancellationToken ct) =>
        Show(await host.RunOrcaAsync(ct).ConfigureAwait(false), parsed, output);

    /// <summary>Reads where and how to show results, for a command without a host.</summary>
    public static OrcaOptions ReadOutputOptions(ParseResult parsed) =>
        parsed.Apply(ConfiguredValues.FromEnvironment()[nameof(OrcaOptions.Out)] is { Length: > 0 } folder ? new() { Out = folder } : new());

    /// <summary>Reads where packages come from, and what overrides a plan, for a command that inspects what a leader would run.</summary>
    public static OrcaOptions ReadPackageOptions(ParseResult parsed) => parsed.Apply(ConfiguredValues.Bind(
        ConfiguredValues.FromEnvironment(), new OrcaOptions(), ["Feeds", "NuGetConfigRoot", "Cache", "Environment", "Set"]));

    /// <summary>Opens the page and writes the JSON, if the options ask for that.</summary>
    public static LoadTestResult Show(LoadTestResult result, ParseResult? parsed, CommandOutput output)
    {
        if (parsed?.Has(RunOptions.Open) == true && result.Folder is { } folder)
        {
            ReportPage.Browse(Path.Combine(folder, "report.html"));
        }

        if (output.Json && (result.Report is { } report ? RunReportJson.Write(report) : result.Experiment?.ToJson()) is { } json)
        {
            output.Text(json);
        }
        else
        {
            output.ProblemsAsJson(result.Problems, result.ExitCode);
        }

        return result;
    }

    public static void Apply(ParseResult parsed, RedisOptions options)
    {
        options.Tenant = parsed.Get(RunOptions.Tenant) ?? options.Tenant;
        if (parsed.Get(RunOptions.Redis) is { } address)
        {
            RedisAddress.Read(address, options);
        }
    }

    /// <summary>Creates a leader's services without its run and its log, to inspect a swarm. Don't start the host.</summary>
    public static IHost BuildObserver(ParseResult parsed)
    {
        var builder = Create(LogLevel.None);
        builder.AddOrcaLeader().UseRedis(redis => Apply(parsed, redis));
        return builder.Build();
    }

    /// <summary>Checks that the Redis server answers. Returns a problem that names it, or null. The host reports invalid options.</summary>
    public static async Task<Problem?> ReachAsync(ParseResult parsed, CancellationToken ct)
    {
        try
        {
            return await RedisCheck.RunAsync(() => BuildObserver(parsed), ct).ConfigureAwait(false);
        }
        catch (Exception e) when (OptionsCheck.GetProblems(e).Length > 0)
        {
            return null;
        }
    }

    public static Problem? AddElasticsearch(ParseResult parsed, OrcaLeaderBuilder leader) =>
        OptionalPackage.Elasticsearch.AddTo(
            leader, RunOptions.Elastic.Name, ("Url", parsed.Get(RunOptions.Elastic)), ("Kibana", parsed.Get(RunOptions.Kibana)));

    private static void AddLauncher(IServiceCollection all, IExperiment? experiment, ServiceSettings? service)
    {
        if (experiment is not null)
        {
            all.AddSingleton(services => experiment is LeakExperiment leaks ? leaks with { Services = services } : experiment);
        }

        if (experiment is not null || service is not null)
        {
            all.AddSingleton<ExperimentLauncher>().AddSingleton<LeadExperiment>(services => services.GetRequiredService<ExperimentLauncher>().RunAsync);
        }
    }

    /// <summary>Adds the optional packages that the options ask for. Returns a problem if one is missing.</summary>
    private static Problem? AddPackages(ParseResult parsed, OrcaLeaderBuilder leader, ConfigurationManager configuration)
    {
        var wantsStore = parsed.Has(RunOptions.Elastic) || !string.IsNullOrWhiteSpace(configuration["Orca:Elasticsearch:Url"])
            || leader.Services.Any(service => service.ImplementationType?.Namespace == OptionalPackage.Elasticsearch.Name);
        if (wantsStore && AddElasticsearch(parsed, leader) is { } noStore && parsed.Has(RunOptions.Elastic))
        {
            return noStore;
        }

        if (parsed.Get(RunOptions.Otlp) is { } collector
            && OptionalPackage.OpenTelemetry.AddTo(leader, RunOptions.Otlp.Name, ("Url", collector)) is { } noExporter)
        {
            return noExporter;
        }

        // The dashboard's types need ASP.NET Core as soon as they load.
        return parsed.Has(RunOptions.Live) ? WebRuntime.Load("--live") ?? OptionalPackage.Dashboard.AddTo(leader, "--live") : null;
    }
}
