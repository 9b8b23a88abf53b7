using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Orca.Elasticsearch.Stored;

namespace Orca.Elasticsearch;

/// <summary>Stores the documents that runs have left in a folder.</summary>
internal sealed class FolderReplay(ElasticsearchOptions options, string folder, TimeProvider clock, ILogger? logger = null)
{
    private readonly long _began = clock.GetTimestamp();

    public long Stored { get; private set; }

    /// <summary>Gets how many documents the server rejected, by the file that keeps them.</summary>
    public Dictionary<string, long> Rejected { get; } = [];

    /// <summary>Gets why files or folders were skipped, by their path.</summary>
    public Dictionary<string, string> Skipped { get; } = [];

    /// <summary>Returns why documents are left, or null.</summary>
    public async Task<Problem?> RunAsync(CancellationToken ct)
    {
        using var client = new StoreClient(options.Url, options, clock);
        try
        {
            foreach (var path in Directory.GetFiles(folder, "*" + DocumentFile.Extension).Order(StringComparer.Ordinal).Concat(LegacySpool.Convert(folder, Skipped)))
            {
                if (await SendAsync(client, path, ct) is { } problem)
                {
                    return problem;
                }
            }

            return null;
        }
        catch (Exception error) when (error is InvalidDataException or IOException or UnauthorizedAccessException)
        {
            return new(error.Message) { Advice = Stored > 0 ? $"Stored before that: {Stored}." : null };
        }
    }

    public override string ToString() => string.Join(Environment.NewLine, (string[])
    [
        $"Stored documents: {Stored}.",
        .. Skipped.Select(skipped => $"Skipped {skipped.Key}: {skipped.Value}"),
        .. Rejected.Select(rejected => $"Rejected documents: {rejected.Value}. They are in {rejected.Key}, with the reasons."),
    ]);

    private async Task<Problem?> SendAsync(StoreClient client, string path, CancellationToken ct)
    {
        using var file = TryOpen(path);
        if (file is null)
        {
            return null;
        }

        await using var sender = new DocumentSender(client, new(client, file.Swarm), file, _began, clock, logger ?? NullLogger.Instance);
        await sender.CompleteAsync(Timeout.InfiniteTimeSpan, ct);
        Stored += sender.Stored;
        if (sender.Skipped > 0)
        {
            Skipped[new StoreNames(file.Swarm).Results] = "Orca can't create this index, or write to it.";
        }

        if (sender.Rejected > 0)
        {
            Rejected[sender.RejectedPath] = sender.Rejected;
        }

        return file.IsEmpty ? null : new($"Elasticsearch at {client.Address} doesn't store all documents, because {sender.Failure}. Stored now: {Stored}. The others stay in {folder}.");
    }

    private DocumentFile? TryOpen(string path)
    {
        try
        {
            return DocumentFile.Open(path);
        }
        catch (IOException error)
        {
            Skipped[path] = error.Message;
            return null;
        }
    }
}
