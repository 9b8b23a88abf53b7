using Orca.Results;

namespace Orca.Diagnostics.Model;

/// <summary>What sources feed: the leader's model, or a watcher's messages to it. Thread-safe.</summary>
internal abstract class ObservationSink
{
    public const int MaxServices = 16;

    private readonly Dictionary<string, Feed> _feeds = [];

    /// <summary>Gets or sets the time from which a request is a sign of trouble. The sources then look closer.</summary>
    public TimeSpan SlowFrom { get; set; } = TimeSpan.FromMilliseconds(100);

    public abstract SlowSigns Signs { get; }

    /// <summary>Gets or sets what to watch for. It is set before the sources start.</summary>
    public WatchGoal Goal { get; set; }

    /// <summary>Gets how many times longer to wait for processes and watchers. Counts decide verdicts, also on a starved machine.</summary>
    public int Patience => Goal == WatchGoal.Diagnosis ? 1 : 6;

    /// <summary>Gets whether the processes may have nothing to do with the run. Sources then spare them all that is costly.</summary>
    public virtual bool IsTentative => false;

    /// <summary>Converts a time to the seconds that observations have.</summary>
    public static double Seconds(DateTimeOffset time) => (time - DateTimeOffset.UnixEpoch).TotalSeconds;

    public abstract void Add(Observation observation);

    /// <summary>Adds an instance, or finds the one with that name. Returns null, and notes a gap, if there are too many.</summary>
    /// <param name="name">Its name, which is untrusted.</param>
    /// <param name="how">What is watched, for the report, such as <c>meters and spans over OTLP</c>.</param>
    /// <param name="sharesProcess">Whether it runs in Orca's process, so that its meters say nothing.</param>
    /// <param name="service">The name that it shares with its replicas. Default: its own.</param>
    public Feed? Watch(string name, string how, bool sharesProcess = false, string? service = null)
    {
        name = TargetText.Name(name) is [_, ..] safe ? safe : "unknown";
        lock (_feeds)
        {
            if (!_feeds.TryGetValue(name, out var feed) && _feeds.Count < MaxServices)
            {
                _feeds.Add(name, feed = new(this, name, sharesProcess));
                Add(new Observation.Watched(name, service ?? name, how, sharesProcess));
            }

            if (feed is null)
            {
                NoteLoss($"Only the first {MaxServices} services were watched.");
            }

            return feed;
        }
    }

    /// <summary>Notes, in one sentence, that something is missing, and since when.</summary>
    public void NoteGap(string text, DateTimeOffset? at = null) => Note(text, at, isLoss: false);

    /// <summary>Notes a gap in which spans can be lost.</summary>
    public void NoteLoss(string text, DateTimeOffset? at = null) => Note(text, at, isLoss: true);

    /// <summary>Notes why a source couldn't be started.</summary>
    public void NoteUnwatched(Problem problem) => NoteLoss($"Not watched: {problem.What}");

    /// <summary>Returns the first problem of a source, or null, and notes the others as gaps.</summary>
    public Problem? NoteAllButFirst(List<Problem> problems)
    {
        problems.Skip(1).ToList().ForEach(NoteUnwatched);
        return problems.FirstOrDefault();
    }

    private void Note(string text, DateTimeOffset? at, bool isLoss) =>
        Add(new Observation.Gap(text, at is { } time ? Seconds(time) : null, isLoss));
}

/// <summary>Counts that rise while traced requests are slow, their spans don't say why, the run fails, or a request hangs.</summary>
internal readonly record struct SlowSigns(long Slow, long Unexplained, long Failing, long Hanging = 0)
{
    /// <summary>Gets when the run wants stacks, from the start of its load on.</summary>
    public Sampling Sampling { get; init; }
}
