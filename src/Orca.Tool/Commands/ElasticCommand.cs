using System.Collections.Immutable;
using System.CommandLine;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orca.Elasticsearch;
using Orca.Hosting;
using Orca.Hosting.Commands;
using Orca.Hosting.Configuration;

namespace Orca.Tool.Commands;

/// <summary><c>orca elastic</c>: commands for the server that stores runs.</summary>
internal static class ElasticCommand
{
    public static Command CreateGroup() => new ExampleCommand(
        "elastic",
        "Sets up Elasticsearch and Kibana, and stores documents that earlier runs couldn't.",
        "orca elastic setup --elastic https://elastic.internal:9200 --kibana https://kibana.internal:5601",
        "orca elastic replay --elastic https://elastic.internal:9200")
    {
        new ElasticSetUpCommand(),
        new ElasticReplayCommand(),
        new ElasticFilesCommand(),
    };

    /// <summary>Reads the store's options for a command that runs no test.</summary>
    public static Outcome<ElasticsearchOptions> ReadOptions(ParseResult parsed)
    {
        var builder = CommandHost.Create(LogLevel.Warning);
        var leader = builder.AddOrcaLeader();
        CommandHost.AddElasticsearch(parsed, leader);
        leader.AddElasticsearch();
        using var host = builder.Build();
        try
        {
            return host.Services.GetRequiredService<IOptions<ElasticsearchOptions>>().Value;
        }
        catch (Exception e) when (OptionsCheck.GetProblems(e) is { Length: > 0 } problems)
        {
            return problems.ToImmutableArray();
        }
    }
}

/// <summary><c>orca elastic setup</c>: creates templates, data streams, index, and dashboards.</summary>
internal sealed class ElasticSetUpCommand : ToolCommand
{
    private static readonly CommandOption Swarm = new("--swarm", "name", "The swarm whose runs will be stored. Default: default.");

    public ElasticSetUpCommand()
        : base("setup", "Creates the templates and data streams for runs, and with --kibana the dashboards. You can safely run the command again.", "orca elastic setup --elastic https://elastic.internal:9200 --swarm nightly")
    {
        this.AddOptions(RunOptions.Elastic, RunOptions.Kibana, Swarm);
    }

    protected override async Task<int> InvokeAsync(ParseResult parsed, CancellationToken ct) => new CommandOutput(json: false).Text(
        ElasticCommand.ReadOptions(parsed).TryGet(out var options, out var problems) ? await ElasticsearchStore.SetUpAsync(options, ReadSwarm(parsed), ct).ConfigureAwait(false) : problems);

    private static string ReadSwarm(ParseResult parsed) =>
        parsed.Get(Swarm) ?? ConfiguredRun.NullIfBlank(ConfiguredValues.FromEnvironment()[nameof(OrcaOptions.Swarm)]) ?? "default";
}

/// <summary><c>orca elastic replay</c>: stores the documents that runs have left.</summary>
internal sealed class ElasticReplayCommand : ToolCommand
{
    private readonly Argument<string?> _folder = new("folder")
    {
        Description = $"The folder with the documents. Default: Orca:Elasticsearch:Folder, or {new OrcaOptions().Out}.",
        Arity = ArgumentArity.ZeroOrOne,
    };

    public ElasticReplayCommand()
        : base("replay", "Stores documents that runs couldn't store, because Elasticsearch was unavailable.", "orca elastic replay --elastic https://elastic.internal:9200", "orca elastic replay /var/lib/orca/reports")
    {
        Arguments.Add(_folder);
        this.AddOptions(RunOptions.Elastic, RunOptions.Kibana);
    }

    protected override async Task<int> InvokeAsync(ParseResult parsed, CancellationToken ct)
    {
        OptionUses.Warn(parsed, "only 'orca elastic setup' imports the dashboards", RunOptions.Kibana);
        var output = new CommandOutput(json: false);
        if (!ElasticCommand.ReadOptions(parsed).TryGet(out var options, out var problems))
        {
            return output.Problems(problems);
        }

        var folder = parsed.GetValue(_folder) ?? options.GetFolder(new OrcaOptions().Out);
        return output.Text(await ElasticsearchStore.ReplayAsync(options, folder, ct).ConfigureAwait(false));
    }
}

/// <summary><c>orca elastic files</c>: writes the templates and dashboards to a folder.</summary>
internal sealed class ElasticFilesCommand : ToolCommand
{
    private readonly Argument<string> _folder = new("folder") { Description = "The folder to write to.", DefaultValueFactory = _ => "." };

    public ElasticFilesCommand()
        : base("files", "Writes the templates for Elasticsearch and the dashboards to a folder, to read, change, or import them yourself.", "orca elastic files elastic") =>
        Arguments.Add(_folder);

    protected override async Task<int> InvokeAsync(ParseResult parsed, CancellationToken ct) =>
        new CommandOutput(json: false).Text(await ElasticsearchStore.WriteFilesAsync(parsed.GetValue(_folder)!, ct).ConfigureAwait(false));
}
