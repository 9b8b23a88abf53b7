using System.ComponentModel;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Logging;

namespace Orca.Elasticsearch;

/// <summary>Warns once about keys of <c>Orca:Elasticsearch</c> that have no effect. They aren't errors, because Orca 2.0 accepted them.</summary>
internal sealed class UnusedKeys(IConfiguration configuration, ILogger<ElasticsearchOptions> logger)
{
    private bool _hasWarned;

    public void Warn(ElasticsearchOptions options)
    {
        if (Interlocked.Exchange(ref _hasWarned, true))
        {
            return;
        }

        var section = configuration.GetSection(ElasticsearchOptions.Section);
        var known = typeof(ElasticsearchOptions).GetProperties();
        var listed = string.Join(", ", known.Where(option => !option.IsDefined(typeof(EditorBrowsableAttribute), false)).Select(option => option.Name));
        foreach (var key in section.GetChildren().Select(child => child.Key).Except(known.Select(option => option.Name), StringComparer.OrdinalIgnoreCase))
        {
            ElasticsearchLog.NoEffect(logger, key, $"it isn't an option. Use one of {listed}");
        }

        if (options.SpoolLimit != ElasticsearchOptions.DefaultSpoolLimit || section[nameof(options.SpoolLimit)] is not null)
        {
            ElasticsearchLog.NoEffect(logger, nameof(options.SpoolLimit), "Orca keeps all documents until they are stored. To limit them, put Folder on a volume with a quota");
        }

        if (!options.SetUp && section[nameof(options.SetUp)] is not null)
        {
            ElasticsearchLog.NoEffect(logger, nameof(options.SetUp), "every run creates what is missing. To prevent that, use credentials that may only read and write");
        }
    }
}
