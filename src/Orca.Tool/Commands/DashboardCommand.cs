using System.CommandLine;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orca.Dashboard;
using Orca.Dashboard.Starting;
using Orca.Hosting;
using Orca.Hosting.Commands;
using Orca.Hosting.HttpFiles;
using Orca.Hosting.Sources;
using Orca.Tool.Translating;

namespace Orca.Tool.Commands;

/// <summary><c>orca dashboard</c>: shows, starts, and steers runs in a browser.</summary>
internal sealed class DashboardCommand : ToolCommand
{
    private static readonly CommandOption Listen = new("--listen", "url", $"The address to listen on. An address that other machines can reach requires a token. Default: {DashboardServer.DefaultAddress}.")
    {
        Check = text => DashboardServer.IsAddress(text) ? null : "isn't an address to listen on. Write an IP address and a port, such as http://0.0.0.0:6722.",
    };

    private static readonly CommandOption BasePath = new("--path", "path", "The path of the dashboard behind a proxy. Default: /.")
    {
        Check = text => DashboardServer.IsPath(text) ? null : "isn't a plain path. Write one such as /orca or /tools/load-tests.",
    };

    private static readonly CommandOption Token = new("--token", "text", "The token that may start, change, and stop runs, in place of Orca__Dashboard__Token. Default: a random one.") { IsPrivate = true };
    private static readonly CommandOption ReadToken = new("--read-token", "text", "A token for read-only access, in place of Orca__Dashboard__ReadToken. Default: none.") { IsPrivate = true };
    private static readonly CommandOption Host = new("--host", "name", "A name under which browsers reach the dashboard, besides localhost. Can be repeated.");
    private static readonly CommandOption Allow = DroneCommand.Allow with { Help = "The IDs of packages that the dashboard may start, with * and ?. Can be repeated. Default: all." };
    private static readonly CommandOption AllowTarget = DroneCommand.AllowTarget with { Help = "The hosts that the dashboard may put under load, such as *.staging.example. Can be repeated. Default: all." };

    public DashboardCommand()
        : base(
            "dashboard",
            "Shows runs, drones, and earlier reports in a browser, where you also start, change, and stop runs. With --redis, the dashboard takes over each run that loses its leader."
            + " On loopback, and without a token, Redis, or Elasticsearch, you can also delete runs."
            + " Elsewhere, set Orca__AllowDelete=true.",
            "orca dashboard",
            "orca dashboard --redis redis.internal:6379",
            "orca dashboard --redis redis.internal:6379 --listen http://0.0.0.0:6722 --host load.internal")
    {
        this.AddOptions([.. RunOptions.Connection, Listen, BasePath, Token, ReadToken, Host, Allow, AllowTarget, DroneCommand.LendAccount,
            .. RunOptions.Packages, RunOptions.Out, RunOptions.Elastic, RunOptions.Kibana]);
        this.AddOptions([RunOptions.Prometheus, .. RunOptions.Diagnosis]);
    }

    protected override async Task<int> InvokeAsync(ParseResult parsed, CancellationToken ct)
    {
        var output = new CommandOutput(json: false);

        // A service, which reads the address from its environment, may start before its server, and waits for it.
        var problem = WebRuntime.Load("orca dashboard")
            ?? (parsed.Has(RunOptions.Redis) ? await CommandHost.ReachAsync(parsed, ct).ConfigureAwait(false) : null);
        if (problem is not null)
        {
            return output.Problem(problem);
        }

        var address = new Uri(parsed.Get(Listen) ?? DashboardServer.DefaultAddress);
        var problems = await DashboardServer.RunAsync(address, parsed.Get(BasePath) ?? "/", builder => Configure(builder, parsed, address), ct).ConfigureAwait(false);
        return problems.Count > 0 ? output.Problems(problems) : ExitCode.Passed;
    }

    private static void Configure(IHostApplicationBuilder builder, ParseResult parsed, Uri address)
    {
        var dashboard = builder.AddOrcaDashboard(options =>
        {
            (options.Token, options.ReadToken) = (parsed.Get(Token) ?? options.Token, parsed.Get(ReadToken) ?? options.ReadToken);
            options.TestFolder ??= Environment.CurrentDirectory;
            parsed.GetAll(Host).ToList().ForEach(options.Hosts.Add);
        });
        dashboard.Services.Configure<OrcaOptions>(options => parsed.Apply(options));
        dashboard.Services.AddSingleton<HandlerTranslator>(HandlerReader.Read);
        dashboard.Services.AddSingleton<UrlReader>(url => RequestRun.Read(new(RunSourceKind.Url, url), parsed).TryGet(out var requests, out var problems) ? requests : problems);
        var settings = builder.Configuration.GetSection("Orca");
        var hasRedis = parsed.Has(RunOptions.Redis) || parsed.Has(RunOptions.Tenant)
            || settings.GetSection("Redis:Endpoints").GetChildren().Any();
        var hasStore = parsed.Has(RunOptions.Elastic) || !string.IsNullOrWhiteSpace(settings["Elasticsearch:Url"]);
        var hasToken = parsed.Has(Token) || settings["Dashboard:Token"] is not null;

        // Only one person uses it then, and the runs are in that person's folder alone.
        if (address.IsLoopback && !hasRedis && !hasStore && !hasToken && settings["AllowDelete"] is null)
        {
            dashboard.Services.Configure<OrcaOptions>(options => options.AllowDelete = true);
        }

        if (hasRedis)
        {
            dashboard.UseRedis(redis => CommandHost.Apply(parsed, redis));
        }

        if (hasStore)
        {
            CommandHost.AddElasticsearch(parsed, dashboard);
            return;
        }

        OptionUses.Warn(parsed, OptionUses.NoStore, RunOptions.Kibana);
    }
}
