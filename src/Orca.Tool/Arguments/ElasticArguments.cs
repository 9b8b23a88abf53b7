using System.Collections.Immutable;
using System.CommandLine;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orca.Elasticsearch;
using Orca.Hosting;
using Orca.Tool.Commands;

namespace Orca.Tool.Arguments;

/// <summary>The options of the store for runs.</summary>
internal sealed class ElasticArguments
{
    private readonly Option<string?> _url = new("--elastic")
    {
        Description = "The address of Elasticsearch or OpenSearch, in place of Orca__Elasticsearch__Url. Separate several nodes with commas. Set credentials in the environment, such as Orca__Elasticsearch__ApiKey.",
        HelpName = "url",
    };

    private readonly Option<string?> _kibana = new("--kibana")
    {
        Description = "The address of Kibana, in place of Orca__Elasticsearch__Kibana, for dashboards and a link to the run. To use a space, add /s/ and its name.",
        HelpName = "url",
    };

    public void AddTo(Command command)
    {
        command.Options.Add(_url);
        command.Options.Add(_kibana);
    }

    /// <summary>Stores the leader's run if the command line or the environment names a store.</summary>
    public void Apply(ParseResult parsed, IConfiguration configuration, OrcaLeaderBuilder leader)
    {
        if (parsed.GetValue(_url) is not null || !string.IsNullOrWhiteSpace(configuration[$"{ElasticsearchOptions.Section}:{nameof(ElasticsearchOptions.Url)}"]))
        {
            leader.AddElasticsearch(options => Apply(parsed, options));
        }
    }

    /// <summary>Reads the store's options for a command that runs no test.</summary>
    public Outcome<ElasticsearchOptions> Options(ParseResult parsed, Action<ElasticsearchOptions>? configure = null)
    {
        var builder = ToolHost.Create(LogLevel.Warning);
        builder.AddOrcaLeader().AddElasticsearch(options => Apply(parsed, options)).AddElasticsearch(configure);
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

    private void Apply(ParseResult parsed, ElasticsearchOptions options)
    {
        options.Url = parsed.GetValue(_url) ?? options.Url;
        options.Kibana = parsed.GetValue(_kibana) ?? options.Kibana;
    }
}
