using System.ComponentModel;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Orca.Elasticsearch;
using OldOptions = Orca.Results.Elasticsearch.ElasticsearchOptions;

namespace Orca.Hosting;

public static partial class OrcaElasticsearchExtensions
{
    /// <summary>Use the overload with <see cref="ElasticsearchOptions"/>.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    [OverloadResolutionPriority(-1)]
    public static OrcaLeaderBuilder AddElasticsearch(this OrcaLeaderBuilder builder, Action<OldOptions>? configure) =>
        builder.AddElasticsearch((ElasticsearchOptions options) => configure?.Invoke((OldOptions)options));

    // One object serves as both types, so that code for Orca 1.0 can configure and read it.
    private static void AddLegacyOptions(IServiceCollection services)
    {
        services.AddTransient<IOptionsFactory<ElasticsearchOptions>, Factory>().AddTransient<IOptionsFactory<OldOptions>, Factory>();
        services.AddOptions<ElasticsearchOptions>().Configure<IEnumerable<IConfigureOptions<OldOptions>>>((options, steps) => steps.ToList().ForEach(step => step.Configure((OldOptions)options)));
    }

    private sealed class Factory(
        IEnumerable<IConfigureOptions<ElasticsearchOptions>> steps, IEnumerable<IPostConfigureOptions<ElasticsearchOptions>> lastSteps, IEnumerable<IValidateOptions<ElasticsearchOptions>> checks)
        : OptionsFactory<ElasticsearchOptions>(steps, lastSteps, checks), IOptionsFactory<OldOptions>
    {
        OldOptions IOptionsFactory<OldOptions>.Create(string name) => (OldOptions)Create(name);

        protected override ElasticsearchOptions CreateInstance(string name) => new OldOptions();
    }
}
