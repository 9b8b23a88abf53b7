using Orca.Results;

namespace Orca.Hosting.History;

/// <summary>A row of the history: a run, or a series of runs.</summary>
/// <param name="folder">Its folder below that of all reports, with slashes.</param>
internal abstract class HistoryEntry(string folder)
{
    // A run writes its report so far every 5 s, or with each interval if those are longer.
    private static readonly TimeSpan LongestSilence = TimeSpan.FromSeconds(30);

    public string Folder => folder;

    /// <summary>Gets the report up to its totals, of the latest run in a series. Null if there is none, or that part is damaged.</summary>
    public RunReport? Head { get; protected set; }

    public virtual string? Name => Head?.Name;

    public abstract bool IsUnfinished { get; }

    /// <summary>Gets the result in a word or two.</summary>
    public abstract string Word { get; }

    /// <summary>Gets the class that colors <see cref="Word"/>.</summary>
    public abstract string Tone { get; }

    public abstract string Sentence { get; }

    public abstract DateTimeOffset Time { get; }

    /// <summary>Gets when its process last wrote something.</summary>
    protected abstract DateTimeOffset LastWritten { get; }

    /// <summary>Gets the class that colors a verdict.</summary>
    public static string GetTone(RunReport report) => report.Sentence.IsWarning ? "warned" : report.Verdict.ToString().ToLowerInvariant();

    /// <summary>Returns whether a process still works on it, as far as its silence tells.</summary>
    public virtual bool IsRunning(DateTimeOffset now) =>
        IsUnfinished && (now - LastWritten).TotalSeconds < LongestSilence.TotalSeconds + (2 * (Head?.Interval.TotalSeconds ?? 0));

    public virtual string GetLink(string root) => $"{root}reports/{string.Join('/', folder.Split('/').Select(Uri.EscapeDataString))}";
}
