using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orca.Analysis.Trends;
using Orca.Elasticsearch;
using Orca.Hosting.Configuration;

namespace Orca.Hosting;

/// <summary>Stores runs in Elasticsearch or OpenSearch.</summary>
public static class OrcaElasticsearchExtensions
{
    /// <summary>Stores each run in Elasticsearch or OpenSearch. If that fails, the run and its exit code stay the same.</summary>
    /// <param name="builder">The builder of a leader.</param>
    /// <param name="configure">Options that override the configuration section <c>Orca:Elasticsearch</c>; validated when the host starts.</param>
    /// <returns>The builder.</returns>
    public static OrcaLeaderBuilder AddElasticsearch(this OrcaLeaderBuilder builder, Action<ElasticsearchOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        if (builder.Services.All(service => service.ImplementationType != typeof(ElasticsearchOptionsValidator)))
        {
            // Only once: the configuration would override what an earlier call configured.
            builder.Services.AddOptions<ElasticsearchOptions>().BindConfiguration(ElasticsearchOptions.Section).ValidateOnStart();
            builder.Services.AddHostedService<ReplayService>();
            builder.Services.AddSingleton<IRunArchive>(static provider =>
            {
                var store = provider.GetRequiredService<IOptions<ElasticsearchOptions>>().Value;
                var host = provider.GetRequiredService<IOptions<OrcaOptions>>().Value;
                var clock = provider.GetRequiredService<TimeProvider>();
                return new ElasticsearchArchive(store, host.Swarm, clock) { Folder = store.GetFolder(host.Out) };
            });
            builder.Services.AddSingleton<IValidateOptions<ElasticsearchOptions>, ElasticsearchOptionsValidator>();
        }

        if (configure is not null)
        {
            builder.Services.Configure(configure);
        }

        return builder.AddSink(static provider =>
        {
            var options = provider.GetRequiredService<IOptions<ElasticsearchOptions>>().Value;
            var reports = provider.GetRequiredService<IOptions<OrcaOptions>>().Value.Out;
            return new ElasticsearchSink(options, options.GetFolder(reports), provider.GetRequiredService<TimeProvider>(), provider.GetRequiredService<ILogger<ElasticsearchSink>>());
        });
    }
}

internal sealed class ElasticsearchOptionsValidator(IConfiguration configuration) : IValidateOptions<ElasticsearchOptions>
{
    public ValidateOptionsResult Validate(string? name, ElasticsearchOptions options)
    {
        string[] failures =
        [
            .. OptionsCheck.FindUnknownKeys<ElasticsearchOptions>(configuration, ElasticsearchOptions.Section),
            .. options.Validate().Select(problem => problem.ToString()),
        ];
        return failures.Length > 0 ? ValidateOptionsResult.Fail(failures) : ValidateOptionsResult.Success;
    }
}
