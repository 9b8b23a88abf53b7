using System.CommandLine;
using Orca.Hosting.Commands;
using Orca.Results.Elasticsearch;

namespace Orca.Tool.Commands;

/// <summary><c>orca elastic dashboards</c>, a command of Orca 1.0.</summary>
internal sealed class ElasticDashboardsCommand : ToolCommand
{
    private static readonly CommandOption Space = new("--space", "name", "The Kibana space to import into.");

    private readonly Argument<string> _file = new("file") { Description = "The file to write.", DefaultValueFactory = _ => "orca.ndjson" };

    public ElasticDashboardsCommand()
        : base("dashboards", "Writes the dashboards to a file, or imports them with --kibana.", "orca elastic dashboards orca.ndjson")
    {
        Hidden = true;
        Arguments.Add(_file);
        this.AddOptions(Space, RunOptions.Elastic, RunOptions.Kibana);
    }

    protected override async Task<int> InvokeAsync(ParseResult parsed, CancellationToken ct)
    {
        CommandOption[] unused = parsed.Has(RunOptions.Kibana) ? [RunOptions.Elastic] : [RunOptions.Elastic, Space];
        OptionUses.Warn(parsed, "only --kibana gets the dashboards", unused);
        var done = parsed.Get(RunOptions.Kibana) is { } kibana ? ImportAsync(parsed, kibana, ct) : WriteAsync(parsed.GetValue(_file)!, ct);
        return new CommandOutput(json: false).Text(await done.ConfigureAwait(false));
    }

    private static async Task<Outcome<string>> WriteAsync(string file, CancellationToken ct) =>
        await ElasticsearchStore.WriteDashboardsAsync(file, ct).ConfigureAwait(false) is { } problem ? problem : $"Created {file}.";

    // Only Kibana gets requests, but valid options have a Url.
    private static async Task<Outcome<string>> ImportAsync(ParseResult parsed, string kibana, CancellationToken ct) =>
        ElasticCommand.ReadOptions(parsed, options => (options.Url, options.KibanaSpace) = (kibana, parsed.Get(Space) ?? options.KibanaSpace)).TryGet(out var options, out var problems)
        && ElasticsearchStore.Of((ElasticsearchOptions)options).TryGet(out var store, out problems)
        && (await store.ImportDashboardsAsync(ct).ConfigureAwait(false)).TryGet(out var imported, out problems)
            ? string.Join(Environment.NewLine, imported.Dashboards.Prepend($"Imported: {imported.Objects} objects."))
            : problems;
}
