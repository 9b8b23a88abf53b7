using System.Runtime.InteropServices;
using Orca.Execution.Queues;
using Orca.Execution.Scenarios;
using Orca.Execution.Users;
using Orca.Measurement;
using Orca.Plans;

namespace Orca.Execution.Streams;

/// <summary>Makes the stamps of one user, and follows the senders of those that it receives. Thread-safe.</summary>
internal sealed class UserStamps(SimulatedUser user)
{
    private static readonly TimeSpan TimeToSubscribe = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private Dictionary<int, long>? _made;
    private Dictionary<ulong, SequenceWindow>? _senders;
    private Dictionary<int, Reception>? _receptions;

    private ScenarioLoad Load => user.Load;

    public string Make(string channel)
    {
        if (!ChannelName.IsValid(channel))
        {
            throw new ArgumentException($"'{channel}' isn't the name of a channel. {ChannelName.Advice}", nameof(channel));
        }

        Transcribe("stamped", channel);
        if (Load.Run.Queues?.IndexOf(channel) is { } queue)
        {
            return user.Queues!.Send(queue);
        }

        var (number, shared, clock) = (Load.Recorder.Channels.NumberOf(channel), Load.Run.Shared, Load.Run.Clock);
        long sequence, now;
        lock (_lock)
        {
            sequence = CollectionsMarshal.GetValueRefOrAddDefault(_made ??= [], number, out _)++;
            now = clock.Now;
            if (Load.IsUnderLoad(now) && Load.PartAt(now) == MeasuredPart.Measured)
            {
                Load.Senders.Sent(SenderIn(number), number, now);
            }
        }

        var runTime = shared is null ? (TimeSpan?)null : clock.Duration(now - shared.Start);
        var figures = Load.Recorder.Delivery(PartAt(runTime), number);
        figures.Sent++;
        if (runTime is { } at && now + clock.Units(DeliveryMeasurement.TimeToArrive) <= Load.EndsAt)
        {
            figures.LastSent = Math.Max(figures.LastSent, at.Ticks);
        }

        return new Stamp
        {
            Run = Load.Run.Mark,
            Channel = channel,
            Sender = SenderIn(number),
            Sequence = sequence,
            Time = runTime >= SharedTime.Origin ? (runTime.Value - SharedTime.Origin).Ticks : Stamp.NoTime,
            Error = (long)Math.Ceiling(shared?.Error.TotalMicroseconds ?? 0),
        }.ToString();
    }

    public void Receive(string? message)
    {
        var now = Load.Run.Clock.Now;
        if (!Stamp.TryFind(message, out var stamp, out var rest))
        {
            Load.Recorder.Delivery(Load.PartOfStreamAt(now), NameTable.Other).Damaged++;
            return;
        }

        var seen = default(SeenStamps);
        do
        {
            if (seen.Add(stamp))
            {
                Receive(stamp, now);
            }
        }
        while (Stamp.TryFind(rest, out stamp, out rest));
    }

    public void Withdraw(ReadOnlySpan<char> text)
    {
        while (Stamp.TryFind(text, out var stamp, out text))
        {
            if (Load.Run.Queues?.IndexOf(stamp.Channel) is not { } queue)
            {
                QueueConsumers.NoteUndeclared(Load, "user.Withdraw", stamp.Channel);
            }
            else if (stamp.Run == Load.Run.Mark)
            {
                Transcribe("withdrew", stamp.Channel);
                Load.Run.Queues.Withdraw(queue, stamp);
            }
        }
    }

    private void Transcribe(string verb, ReadOnlySpan<char> channel)
    {
        if (Load.Recorder.HasTranscript)
        {
            Load.Recorder.TranscribeMessage($"{verb} a message of '{channel}'");
        }
    }

    private void Receive(in Stamp stamp, long now)
    {
        var (clock, shared) = (Load.Run.Clock, Load.Run.Shared);
        if (stamp.Run != Load.Run.Mark)
        {
            Load.Recorder.Delivery(Load.PartOfStreamAt(now), NameTable.Other).Foreign++;
            return;
        }

        user.Activity.Received(user.CurrentStep, now);
        user.Streams.HeardStamp(now);
        Transcribe("received", stamp.Channel);
        if (Load.Run.Queues?.IndexOf(stamp.Channel) is { } queue)
        {
            user.Queues!.Receive(queue, stamp);
            return;
        }

        var sentAt = stamp.Time == Stamp.NoTime ? (TimeSpan?)null : SharedTime.Origin + TimeSpan.FromTicks(stamp.Time);
        var (part, channel) = (PartAt(sentAt), Load.Recorder.Channels.NumberOf(stamp.Channel));
        var figures = Load.Recorder.Delivery(part, channel);
        figures.Received++;
        if (!Follow(stamp, part, channel, now) || sentAt is not { } sent || shared is null)
        {
            return;
        }

        figures.Delay.Record(Math.Max(0, clock.Nanoseconds(now - shared.Start) - (sent.Ticks * TimeSpan.NanosecondsPerTick)));
        figures.LastArrived = Math.Max(figures.LastArrived, sent.Ticks);
        figures.ClockError = Math.Max(figures.ClockError, shared.Error.Ticks + (stamp.Error * TimeSpan.TicksPerMicrosecond));
    }

    /// <summary>Notes that the user could receive until now. Any of its streams can be the one that carried a channel.</summary>
    public void StreamEnded()
    {
        lock (_lock)
        {
            foreach (var reception in _receptions?.Values.AsEnumerable() ?? [])
            {
                reception.Ended ??= Load.Run.Clock.Now;
            }
        }
    }

    /// <summary>Records how many senders the user has heard, and begins again.</summary>
    public void ForgetSenders()
    {
        lock (_lock)
        {
            foreach (var (channel, reception) in _receptions ?? [])
            {
                Record(channel, reception);
            }

            (_senders, _receptions) = (null, null);
        }
    }

    private ulong SenderIn(int channel) => SeededRandom.Mix(SeededRandom.Mix(Load.Sender, (ulong)user.Number), (ulong)channel);

    private void Record(int channel, Reception reception)
    {
        var (from, to) = (Math.Max(reception.From, Load.StartsAt), Math.Min(reception.Ended ?? reception.Last, user.DismissedAt));
        if (to <= from || Load.PartAt(to) != MeasuredPart.Measured || _senders!.Count == DeliveryMeasurement.MostSenders)
        {
            return;
        }

        var receiver = new ReceiverMeasurement
        {
            From = (long)Load.Run.Clock.At(from).TotalMilliseconds,
            To = (long)Load.Run.Clock.At(to).TotalMilliseconds,
            Heard = reception.Heard,
            Own = Load.Senders.Contains(SenderIn(channel)) ? 1 : 0,
        };
        var figures = Load.Recorder.Delivery(MeasuredPart.Measured, channel);
        figures.MostHeard = Math.Max(figures.MostHeard, receiver.Heard);
        figures.Receivers = ReceiverMeasurement.Choose(figures.Receivers.Append(receiver));
    }

    private long FindSubscription(long firstArrival)
    {
        var opened = user.Streams.OpenedAt ?? firstArrival;
        return opened <= Load.StartsAt ? opened : Math.Min(firstArrival, opened + Load.Run.Clock.Units(TimeToSubscribe));
    }

    // All drones agree on the part, because it follows from the stamp.
    private MeasuredPart PartAt(TimeSpan? sentAt) =>
        Load.WarmUp == TimeSpan.Zero || sentAt >= Load.WarmUp ? MeasuredPart.Measured : MeasuredPart.WarmUp;

    /// <summary>Counts what a stamp shows about the order of its sender's messages. Returns false for a duplicate.</summary>
    private bool Follow(in Stamp stamp, MeasuredPart part, int channel, long now)
    {
        var figures = Load.Recorder.Delivery(part, channel);
        lock (_lock)
        {
            _senders ??= [];
            if (_senders.Count == DeliveryMeasurement.MostSenders && !_senders.ContainsKey(stamp.Sender))
            {
                figures.Unfollowed++;
                return true;
            }

            ref var window = ref CollectionsMarshal.GetValueRefOrAddDefault(_senders, stamp.Sender, out var isKnown);
            ref var reception = ref CollectionsMarshal.GetValueRefOrAddDefault(_receptions ??= [], channel, out _);
            reception ??= new(FindSubscription(now));
            (reception.Last, reception.Ended) = (now, null);
            reception.Heard += isKnown || stamp.Sender == SenderIn(channel) ? 0 : 1;
            var arrival = window.Add(stamp.Sequence, isWarmUp: part == MeasuredPart.WarmUp);
            figures.Skipped += arrival.Skipped;
            figures.Duplicates += arrival.IsDuplicate ? 1 : 0;
            figures.Reordered += arrival.IsLate ? 1 : 0;
            if (arrival.FoundIn is { } missedIn)
            {
                Load.Recorder.Delivery(missedIn, channel).Found++;
            }

            return !arrival.IsDuplicate;
        }
    }

    /// <summary>The timestamps between which the user received a channel, and how many other senders it heard.</summary>
    private sealed record Reception(long From)
    {
        public long Last { get; set; }

        public long? Ended { get; set; }

        public int Heard { get; set; }
    }
}

/// <summary>Which of a sender's last <see cref="Length"/> messages a receiver has got.</summary>
internal struct SequenceWindow
{
    public const int Length = 128;

    // Bit i stands for the highest number minus i.
    private UInt128 _got;
    private long _lowest;
    private long _highest;
    private long _warmUpEnd;

    public Arrival Add(long sequence, bool isWarmUp)
    {
        if (_got == 0)
        {
            (_got, _lowest, _highest) = (1, sequence, sequence);
            return default;
        }

        var age = _highest - sequence;
        if (age < 0)
        {
            (_got, _highest) = (-age < Length ? (_got << (int)-age) | 1 : 1, sequence);
            _warmUpEnd = isWarmUp ? sequence : _warmUpEnd;
            return new() { Skipped = -age - 1 };
        }

        var bit = age < Length ? UInt128.One << (int)age : 0;
        if ((_got & bit) != 0)
        {
            return new() { IsDuplicate = true };
        }

        _got |= bit;
        if (sequence < _lowest)
        {
            (var skipped, _warmUpEnd, _lowest) = (_lowest - sequence - 1, isWarmUp ? Math.Max(_warmUpEnd, _lowest) : _warmUpEnd, sequence);
            return new() { Skipped = skipped, IsLate = true };
        }

        // Beyond the window, it may as well be a duplicate, so a loss stays a loss.
        var missedIn = sequence < _warmUpEnd ? MeasuredPart.WarmUp : MeasuredPart.Measured;
        return new() { IsLate = true, FoundIn = bit == 0 ? null : missedIn };
    }

    /// <summary>What one message shows: how many are newly missing, and in which part it had itself been counted as missing.</summary>
    public readonly record struct Arrival(long Skipped, bool IsDuplicate, bool IsLate, MeasuredPart? FoundIn);
}
