using System.CommandLine;
using Orca.Elasticsearch;

namespace Orca.Tool.Commands;

/// <summary>Adds the options and the default folder of Orca 1.0 to <c>orca elastic replay</c>.</summary>
internal sealed class LegacyReplay
{
    private readonly Option<string?> _spool = new("--spool") { Description = "The folder with the documents.", Hidden = true };
    private readonly Option<int?> _most = new("--most") { Description = "How many seconds it may take.", Hidden = true };

    public void AddTo(Command command)
    {
        command.Options.Add(_spool);
        command.Options.Add(_most);
    }

    public async Task<Outcome<string>> ReplayAsync(ElasticsearchOptions options, ParseResult parsed, Argument<string> folder, CancellationToken ct)
    {
        var most = parsed.GetValue(_most);
        if (most is < 1 or > 86400)
        {
            return new Problem($"'--most {most}' isn't a time limit.") { Advice = "Write 1 to 86400 seconds." };
        }

        using var limit = new CancellationTokenSource(most is { } seconds ? TimeSpan.FromSeconds(seconds) : Timeout.InfiniteTimeSpan, TimeProvider.System);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(ct, limit.Token);
        var folders = FindFolders(options, parsed, folder);
        List<string> done = [];
        try
        {
            foreach (var path in folders)
            {
                if (!(await ElasticsearchStore.ReplayAsync(options, path, either.Token).ConfigureAwait(false)).TryGet(out var text, out var problems))
                {
                    return problems;
                }

                done.Add(folders.Length > 1 ? $"{path}: {text}" : text);
            }
        }
        catch (OperationCanceledException) when (limit.IsCancellationRequested)
        {
            return new Problem($"Elasticsearch didn't store all documents within {most} s. The others stay in {string.Join(" and ", folders)}.");
        }

        return string.Join(Environment.NewLine, done);
    }

    private string[] FindFolders(ElasticsearchOptions options, ParseResult parsed, Argument<string> folder)
    {
        string?[] named = [parsed.GetValue(_spool), parsed.GetResult(folder)?.Tokens.FirstOrDefault()?.Value];
        string[] defaults = [parsed.GetValue(folder)!, options.Spool];
        return named.Any(path => path is not null) ? [.. named.OfType<string>()] : [.. defaults.Distinct().Where(Directory.Exists).DefaultIfEmpty(defaults[0])];
    }
}
