using System.Globalization;
using Orca.Measurement.Queues;
using Orca.Plans;

namespace Orca.Execution.Streams;

/// <summary>What a message tells its receivers. As text, it is <c>orca.RUN.CHANNEL.SENDER.SEQUENCE.TIME.ERROR.CHECK</c>.</summary>
/// <remarks>The text needs no escaping in JSON, URLs, or HTML. Its last part is a checksum of the others.</remarks>
internal readonly ref struct Stamp
{
    /// <summary>The <see cref="Time"/> of a stamp that was made before the start of the run was known.</summary>
    public const long NoTime = -1;

    private const string Prefix = "orca.";
    private const int Fields = 6;
    private const int CheckLength = 8;
    private const int MostCharacters = 160;
    private const long MostNumber = 1L << 56;

    private static readonly CultureInfo Plain = CultureInfo.InvariantCulture;

    public uint Run { get; init; }

    public ReadOnlySpan<char> Channel { get; init; }

    /// <summary>Gets the number of one user on one drone and in one channel. In a queue, it is that of the drone.</summary>
    public ulong Sender { get; init; }

    public long Sequence { get; init; }

    /// <summary>Gets the time of sending, in ticks since <see cref="SharedTime.Origin"/>.</summary>
    public long Time { get; init; }

    /// <summary>Gets how far the sender's clock can be off, in microseconds.</summary>
    public long Error { get; init; }

    /// <summary>Finds the first whole stamp in a text, and the rest in which to look for the next.</summary>
    public static bool TryFind(ReadOnlySpan<char> text, out Stamp stamp, out ReadOnlySpan<char> rest)
    {
        for (; text.IndexOf(Prefix, StringComparison.Ordinal) is >= 0 and var start; text = text[(start + 1)..])
        {
            if (TryRead(text[(start + Prefix.Length)..Math.Min(text.Length, start + MostCharacters)], out stamp))
            {
                rest = text[(start + Prefix.Length)..];
                return true;
            }
        }

        rest = default;
        stamp = default;
        return false;
    }

    public override string ToString()
    {
        var fields = string.Create(Plain, $"{Run:x}.{Channel}.{Sender:x}.{Sequence:x}.{Time + 1:x}.{Error:x}.");
        return string.Create(Plain, $"{Prefix}{fields}{Checksum(fields):x8}");
    }

    private static bool TryRead(ReadOnlySpan<char> text, out Stamp stamp)
    {
        stamp = default;
        Span<Range> parts = stackalloc Range[Fields + 1];
        if (text.Split(parts, '.') <= Fields || text[parts[Fields]].Length < CheckLength)
        {
            return false;
        }

        if (Number(text[parts[Fields]][..CheckLength]) != Checksum(text[..parts[Fields].Start]) || !ChannelName.IsValid(text[parts[1]])
            || (Number(text[parts[0]]), Number(text[parts[2]])) is not ({ } run and <= uint.MaxValue, { } sender)
            || Number(text[parts[3]]) is not ({ } sequence and < MostNumber)
            || Number(text[parts[4]]) is not ({ } time and < MostNumber)
            || Number(text[parts[5]]) is not ({ } error and <= uint.MaxValue))
        {
            return false;
        }

        stamp = new()
        {
            Run = (uint)run,
            Channel = text[parts[1]],
            Sender = sender,
            Sequence = (long)sequence,
            Time = (long)time - 1,
            Error = (long)error,
        };
        return true;
    }

    private static ulong? Number(ReadOnlySpan<char> digits) =>
        ulong.TryParse(digits, NumberStyles.AllowHexSpecifier, Plain, out var number) ? number : null;

    // FNV-1a.
    private static uint Checksum(ReadOnlySpan<char> text)
    {
        var hash = 2166136261;
        foreach (var character in text)
        {
            hash = (hash ^ character) * 16777619;
        }

        return hash;
    }
}

/// <summary>The stamps of one message so far. A service can copy a stamp into several fields, which is no duplicate.</summary>
internal struct SeenStamps
{
    private (ulong, long, int)? _first;
    private HashSet<(ulong, long, int)>? _others;

    /// <summary>Returns false if the message has had this stamp before.</summary>
    public bool Add(in Stamp stamp)
    {
        var key = (stamp.Sender, stamp.Sequence, HashCode.Combine(stamp.Run, string.GetHashCode(stamp.Channel, StringComparison.Ordinal)));
        if (_first is null)
        {
            _first = key;
            return true;
        }

        return key != _first && (_others ??= []).Add(key);
    }
}

/// <summary>
/// The run time as all drones share it: the timestamp of its zero by the latest comparison of clocks, and that one's error.
/// </summary>
internal sealed record SharedTime(long Start, TimeSpan Error)
{
    /// <summary>The run time from which stamps count. Users can send a little before zero.</summary>
    public static readonly TimeSpan Origin = QueueTime.Origin;
}
