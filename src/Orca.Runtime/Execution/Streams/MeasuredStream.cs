using System.Collections.Immutable;
using Orca.Execution.Scenarios;
using Orca.Execution.Users;
using Orca.Measurement;

namespace Orca.Execution.Streams;

/// <summary>Records the messages and the end of one stream. One thread may send while another receives.</summary>
/// <remarks>Messages still count after the end, because those that were under way arrive after a close frame has left.</remarks>
internal sealed class MeasuredStream(SimulatedUser user, int number, int level, long began) : StreamMeter
{
    public const string Client = "client";
    public const string Server = "server";
    public const string Broken = "broken";
    public const string EndOfRun = "end of run";

    private const long Never = long.MinValue;

    /// <summary>From which wait on a first message that never came counts. A shorter one says little.</summary>
    private static readonly TimeSpan ShortestWait = TimeSpan.FromSeconds(1);

    /// <summary>From which length on the silence before an early end counts. A stream takes a moment to close.</summary>
    private static readonly TimeSpan ShortestSilence = TimeSpan.FromMilliseconds(100);

    private ImmutableDictionary<int, MeasuredStream>? _parts;
    private long _last = Never;
    private long _longestGap;
    private int _hasEnded;

    /// <summary>Gets or sets the client that Orca disposes with the user, and whose loss makes the user start again.</summary>
    public IAsyncDisposable? Connection { get; set; }

    public string Name => Load.Recorder.Streams.NameOf(number);

    public bool HasEnded => _hasEnded != 0;

    /// <summary>Gets whether the end counts in <c>streams.errors</c>.</summary>
    public bool HasFailed { get; private set; }

    /// <summary>Gets how the server or the network ended the stream, as a part of a sentence, or null.</summary>
    public string? Loss { get; private set; }

    /// <summary>Gets whether the test's own code or timeout has ended the stream.</summary>
    public bool IsLostByTest { get; private set; }

    public long EndedAt { get; private set; }

    private ScenarioLoad Load => user.Load;

    private RunClock Clock => Load.Run.Clock;

    /// <summary>Gets whether this only counts some messages of another stream, and so has no beginning and no end.</summary>
    private bool IsPart => began == Never;

    /// <summary>Returns whether the silence before a stream's end is long enough to count, unless the run has ended it.</summary>
    public static bool IsNotable(TimeSpan silence, bool hadMessage) => silence >= (hadMessage ? ShortestSilence : ShortestWait);

    public MeasuredStream Open()
    {
        Figures(began).Opened++;
        user.Streams.Add(this, level);
        return this;
    }

    public override void Sent(long bytes = 0) => AddSent(1, Math.Max(0, bytes), Clock.Now);

    public override void Received(long bytes = 0)
    {
        var now = Clock.Now;
        user.Activity.Received(user.CurrentStep, now);
        AddReceived(1, Math.Max(0, bytes), now);
    }

    public void AddSent(int messages, long bytes, long now)
    {
        var figures = Figures(now);
        figures.BytesSent += bytes;
        figures.Sent += messages;
        figures.SentOutside += Load.IsUnderLoad(now) ? 0 : messages;
    }

    public void AddReceived(int messages, long bytes, long now)
    {
        var figures = Figures(now);
        figures.BytesReceived += bytes;
        figures.Received += messages;
        figures.ReceivedOutside += Load.IsUnderLoad(now) ? 0 : messages;
        for (var i = 0; i < messages; i++)
        {
            var wait = now - WaitsSince(now);
            if (_last != Never)
            {
                _longestGap = Math.Max(_longestGap, wait);
                figures.Gap.Record(Clock.Nanoseconds(wait));
            }
            else if (!IsPart)
            {
                Figures(began).First.Record(Clock.Nanoseconds(wait));
            }

            _last = now;
            user.Streams.Heard(level, now);
        }
    }

    public override StreamMeter Part(string name)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        Interlocked.CompareExchange(ref _parts, ImmutableDictionary<int, MeasuredStream>.Empty, null);
        return ImmutableInterlocked.GetOrAdd(
            ref _parts, Load.Recorder.Streams.NumberOf(name), static (part, of) => new(of, part, StreamMeasurement.Named, Never), user);
    }

    public override void End() => EndByServer(status: null, isError: false);

    public override void Fail(string kind, string? message = null)
    {
        ArgumentException.ThrowIfNullOrEmpty(kind);

        // A library can report in its own way that Orca has canceled it.
        if (user.IsCut)
        {
            EndByClient();
            return;
        }

        var what = kind == Broken ? $"{Name} broke" : $"{Name} ended with {kind}";
        Finish(kind, message ?? "", message is null ? what : $"{what} ({PlainText.OneLine(message).TrimEnd('.', ' ')})");
    }

    /// <summary>Notes that the test's handler of messages has thrown.</summary>
    public void FailByTest(Exception failure)
    {
        if (HasEnded)
        {
            return;
        }

        IsLostByTest = true;
        var place = ErrorKind.Locate(failure) is { } line ? $"at {line}: " : "";
        Fail(ErrorKind.From(failure), place + ErrorKind.GetMessage(failure));
    }

    public override void Dispose()
    {
        // A connection can idle until it is closed. A sequence or a hub's call is awaited to its end.
        EndByClient(wasWaiting: level == StreamMeasurement.Named);
        user.Streams.Remove(this);
    }

    /// <summary>Notes that the server has ended the stream, with a close code or a gRPC status.</summary>
    public void EndByServer(string? status, bool isError, string? message = null) => Finish(
        $"{Server} {status}".TrimEnd(),
        error: isError ? message ?? "" : null,
        loss: $"the server closed {Name}{(status is null ? "" : $" with {status}")}");

    /// <summary>Notes that the test or Orca has ended the stream, with a close code or without.</summary>
    public void EndByClient(int? code = null, bool wasWaiting = false)
    {
        if (HasEnded)
        {
            return;
        }

        // RFC 6455, section 7.4.1: a client sends these codes for what it has received.
        if (code is 1002 or 1007)
        {
            var invalid = code == 1002 ? "an invalid frame" : "text that isn't UTF-8";
            Finish($"{Client} {code}", error: $"The server sent {invalid}.", loss: $"the server sent {invalid} on {Name}");
            return;
        }

        var (now, isCut) = (Clock.Now, user.IsCut);
        var isOver = isCut || IsOver(now);
        if (!Finish(code is not null ? $"{Client} {code}" : isOver ? EndOfRun : Client, error: null, loss: null))
        {
            return;
        }

        if (isOver)
        {
            RecordSilence(isCut ? now : user.Streams.WantedUntil);
        }
        else if (wasWaiting)
        {
            RecordEarlyEnd(now);
        }
    }

    /// <summary>Notes that the client can't use a connection anymore, although the test hasn't closed it.</summary>
    public void GiveUp()
    {
        EndByClient();
        if (Loss is null)
        {
            (Loss, IsLostByTest) = ($"the client gave up {Name}", true);
            user.Streams.Ended(this);
        }
    }

    private StreamShard Figures(long at) => Load.Recorder.Stream(Load.PartOfStreamAt(at), number, level);

    // A user that has connected before the load waits for the other users and drones until then, and not for the target.
    private long WaitsSince(long now) => Math.Max(_last == Never ? began : _last, now >= Load.StartsAt ? Load.StartsAt : Never);

    private bool Finish(string how, string? error, string? loss)
    {
        if (IsPart || Interlocked.Exchange(ref _hasEnded, 1) != 0)
        {
            return false;
        }

        var now = Clock.Now;
        (EndedAt, HasFailed, Loss) = (now, error is not null, loss);
        using (HasFailed ? user.HideSecrets() : default)
        {
            Load.Recorder.StreamEnded(Load.PartOfStreamAt(now), number, level, Clock.Nanoseconds(now - began), how, error);
        }

        if (loss is not null && !IsLostByTest)
        {
            RecordEarlyEnd(now);
        }

        user.Streams.Ended(this);
        return true;
    }

    private void RecordEarlyEnd(long now)
    {
        var until = IsOver(now) ? Math.Min(now, user.Streams.WantedUntil) : now;
        if (IsNotable(Clock.Duration(until - WaitsSince(until)), hadMessage: _last != Never))
        {
            RecordSilence(until);
        }
    }

    private bool IsOver(long now) => now >= user.DismissedAt && (!user.IsIterating || user.Streams.HasListened);

    // The true gap is at least this long, which says something only if it is the stream's longest.
    private void RecordSilence(long until)
    {
        var silence = until - WaitsSince(until);
        if (_last == Never ? Clock.Duration(silence) >= ShortestWait : silence > _longestGap)
        {
            var figures = Figures(until);
            figures.Gap.Record(Clock.Nanoseconds(silence));
            figures.First.RecordIfKnown(_last == Never ? Clock.Nanoseconds(silence) : -1);
        }

        foreach (var part in _parts?.Values.Where(part => part._longestGap > 0) ?? [])
        {
            part.RecordSilence(until);
        }
    }
}
