using System.Collections.Immutable;

namespace Orca.Measurement;

/// <summary>Keeps the requests, steps, and checks of a run with one iteration, in the order in which they ended. Thread-safe.</summary>
internal sealed class Transcript(Func<string, string> mask)
{
    public const int MaxEntries = 1_000;

    private ImmutableArray<TranscriptEntry> _entries = [];

    public ImmutableArray<TranscriptEntry> Entries => _entries;

    public void Add(TranscriptKind kind, string name, bool isFailed, long nanoseconds = 0, string? text = null, string? detail = null)
    {
        if (_entries.Length < MaxEntries)
        {
            var entry = new TranscriptEntry { Kind = kind, Name = name, IsFailed = isFailed, Nanoseconds = Math.Max(0, nanoseconds), Text = Clean(text), Detail = Clean(detail) };
            ImmutableInterlocked.Update(ref _entries, entries => entries.Add(entry));
        }
    }

    private string? Clean(string? text) => text is null ? null : NameTable.Shorten(mask(text), ErrorSamples.MaxExample);
}

/// <summary>One event of a <see cref="Transcript"/>.</summary>
internal sealed record TranscriptEntry : IMeasured<TranscriptEntry>
{
    public TranscriptKind Kind;

    /// <summary>The name of the step or check. For a request, that of its step.</summary>
    public string? Name;

    public bool IsFailed;

    public long Nanoseconds;

    /// <summary>Method, address, and outcome of a request, or the error of a step.</summary>
    public string? Text;

    /// <summary>The headers and the start of both bodies of a request.</summary>
    public string? Detail;

    public static FigureList<TranscriptEntry> Figures { get; } = new FigureList<TranscriptEntry>()
        .Value(2, static entry => (long)entry.Kind, static (entry, kind) => entry.Kind = (TranscriptKind)kind, 0, int.MaxValue)
        .Text(3, static entry => ref entry.Name)
        .Value(4, static entry => entry.IsFailed ? 1 : 0, static (entry, failed) => entry.IsFailed = failed == 1, 0, 1)
        .Count(5, static entry => ref entry.Nanoseconds)
        .Text(6, static entry => ref entry.Text)
        .Text(7, static entry => ref entry.Detail);

    public static TranscriptEntry Create(int precision) => new();
}

/// <summary>The kinds of events in a transcript.</summary>
internal enum TranscriptKind
{
    Request,
    Step,
    Check,

    /// <summary>What a user did on a page.</summary>
    Action,
}
