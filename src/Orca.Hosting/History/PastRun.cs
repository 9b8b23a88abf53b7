using Orca.Analysis.Trends;
using Orca.Outputs.Files;
using Orca.Outputs.Files.Page;
using Orca.Results;
using Orca.Results.Stored;

namespace Orca.Hosting.History;

/// <summary>A report in the history. It's marked as damaged once reading it fails.</summary>
/// <param name="folder">Its folder below that of all reports, with slashes.</param>
/// <param name="file">Its file, as it was when it was read.</param>
internal sealed class PastRun(string folder, FileInfo file) : HistoryEntry(folder)
{
    private Problem? _damage;
    private List<FinalFigures>? _figures;

    public string Path => file.FullName;

    /// <summary>Gets what the history can be filtered by: the plan's name, its fingerprint, and its target's host and port.</summary>
    public string Plan { get; private set; } = "";

    /// <summary>Gets the summary, or null if <see cref="HistoryEntry.Head"/> is.</summary>
    public RunSummary? Summary { get; private set; }

    public bool IsDamaged => _damage is not null;

    /// <summary>Gets or sets whether the run's identity leads to this report, and not to another one in the same folder.</summary>
    public bool IsFoundByIdentity { get; set; }

    /// <summary>Gets what an address names it by. Each replica can have another name for the folder, so that comes last.</summary>
    public string Reference => IsFoundByIdentity && !IsDamaged ? Head!.Identity : Folder;

    public override bool IsUnfinished => file.Name == UnfinishedReport.Name;

    public override string Word => IsDamaged ? "damaged" : IsUnfinished ? "unfinished" : Head!.Verdict.ToString().ToLowerInvariant();

    public override string Tone => IsDamaged ? "invalid" : GetTone(Head!);

    public override string Sentence => _damage is { } damage ? $"{Folder}: {damage.What}" : Head!.Sentence.Text;

    public override DateTimeOffset Time => Head?.StartTime ?? Head?.EndTime ?? file.LastWriteTimeUtc;

    public double? P99 => Head?.Totals.Response?.P99;

    protected override DateTimeOffset LastWritten => Head?.EndTime ?? default;

    public static async Task<PastRun> OpenAsync(string folder, FileInfo file, CancellationToken ct)
    {
        var run = new PastRun(folder, file);
        await run.MarkAsync(run.ReadHeadAsync(ct));
        return run;
    }

    public override bool IsRunning(DateTimeOffset now) =>
        IsUnfinished && (UnfinishedReport.IsBeingWritten(file.DirectoryName!) ?? base.IsRunning(now));

    public override string GetLink(string root) =>
        IsFoundByIdentity && !IsDamaged ? $"{root}runs/{Uri.EscapeDataString(Reference)}" : base.GetLink(root);

    public bool IsSameAs(FileInfo other) => (file.Length, file.LastWriteTimeUtc) == (other.Length, other.LastWriteTimeUtc);

    public Task<Outcome<RunReport>> ReadAsync(CancellationToken ct) => MarkAsync(ReportFolder.ReadAsync(Path, ct));

    public Task<Outcome<StoredPage>> ReadPageAsync(CancellationToken ct) => MarkAsync(StoredPage.ReadAsync(Path, Head?.RunId, ct));

    /// <summary>Returns the final figures, or null if the report is damaged.</summary>
    public async Task<List<FinalFigures>?> ReadFiguresAsync(CancellationToken ct)
    {
        if (_figures is null && (await MarkAsync(ReportReader.ReadFinalAsync(Path, ct))).TryGet(out var report, out _))
        {
            _figures = ReportFigures.List(report);
        }

        return _figures;
    }

    private async Task<Outcome<RunReport>> ReadHeadAsync(CancellationToken ct)
    {
        if (!(await ReportReader.ReadHeadAsync(Path, ct)).TryGet(out var head, out var problems))
        {
            return problems;
        }

        var summary = RunSummary.Of(head);
        if (summary.ResponseP99 is < 0 or > int.MaxValue || summary.GetP99().Time is < 0 or > int.MaxValue)
        {
            return new Problem("The report's p99 isn't a possible time.");
        }

        Summary = summary;
        Plan = $"{head.Name} {Summary.Fingerprint} {head.Target?.Authority}";
        return Head = head;
    }

    // Whatever is wrong with one file, the others must stay visible.
    private async Task<Outcome<T>> MarkAsync<T>(Task<Outcome<T>> reading)
        where T : class
    {
        try
        {
            var read = await reading;
            _damage = read.Problems.FirstOrDefault() ?? _damage;
            return read;
        }
        catch (Exception e) when (e is not OperationCanceledException)
        {
            return _damage = new($"The report can't be read: {e.Message}");
        }
    }
}
