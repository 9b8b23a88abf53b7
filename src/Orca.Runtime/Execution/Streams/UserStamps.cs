using System.Runtime.InteropServices;
using Orca.Execution.Users;
using Orca.Measurement;

namespace Orca.Execution.Streams;

/// <summary>Makes the stamps of one user, and follows the senders of those that it receives. Thread-safe.</summary>
internal sealed class UserStamps(SimulatedUser user)
{
    private readonly Lock _lock = new();
    private Dictionary<int, long>? _made;
    private Dictionary<ulong, SequenceWindow>? _senders;

    private ScenarioLoad Load => user.Load;

    public string Make(string channel)
    {
        if (!Stamp.IsChannel(channel))
        {
            throw new ArgumentException(
                $"'{channel}' isn't the name of a channel. Use 1 to {Stamp.MostChannelCharacters} ASCII letters, digits, '-', and '_'.",
                nameof(channel));
        }

        var (number, shared, clock) = (Load.Recorder.Channels.NumberOf(channel), Load.Run.Shared, Load.Run.Clock);
        long sequence;
        lock (_lock)
        {
            sequence = CollectionsMarshal.GetValueRefOrAddDefault(_made ??= [], number, out _)++;
        }

        var now = clock.Now;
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
            Sender = SeededRandom.Mix(SeededRandom.Mix(Load.Sender, (ulong)user.Number), (ulong)number),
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

        do
        {
            Receive(stamp, now);
        }
        while (Stamp.TryFind(rest, out stamp, out rest));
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
        user.Streams.Heard(StreamMeasurement.Named, now);
        var sentAt = stamp.Time == Stamp.NoTime ? (TimeSpan?)null : SharedTime.Origin + TimeSpan.FromTicks(stamp.Time);
        var (part, channel) = (PartAt(sentAt), Load.Recorder.Channels.NumberOf(stamp.Channel));
        var figures = Load.Recorder.Delivery(part, channel);
        figures.Received++;
        if (!Follow(stamp, part, channel) || sentAt is not { } sent || shared is null)
        {
            return;
        }

        figures.Delay.Record(Math.Max(0, clock.Nanoseconds(now - shared.Start) - (sent.Ticks * TimeSpan.NanosecondsPerTick)));
        figures.LastArrived = Math.Max(figures.LastArrived, sent.Ticks);
        figures.ClockError = Math.Max(figures.ClockError, shared.Error.Ticks + (stamp.Error * TimeSpan.TicksPerMicrosecond));
    }

    public void ForgetSenders()
    {
        lock (_lock)
        {
            _senders = null;
        }
    }

    // All drones agree on the part, because it follows from the stamp.
    private MeasuredPart PartAt(TimeSpan? sentAt) =>
        Load.WarmUp == TimeSpan.Zero || sentAt >= Load.WarmUp ? MeasuredPart.Measured : MeasuredPart.WarmUp;

    /// <summary>Counts what a stamp shows about the order of its sender's messages. Returns false for a duplicate.</summary>
    private bool Follow(in Stamp stamp, MeasuredPart part, int channel)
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

            ref var window = ref CollectionsMarshal.GetValueRefOrAddDefault(_senders, stamp.Sender, out _);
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
