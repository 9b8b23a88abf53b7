using System.Diagnostics;

namespace Orca.Diagnostics.Profiling;

/// <summary>Reads the events of methods with runtime async, which .NET 11 sends in blocks, each from one thread.</summary>
/// <remarks>A chain of such methods that await each other has one task. It is suspended and resumed as a whole.</remarks>
internal static class RuntimeAsyncEvents
{
    public const string Provider = "System.Runtime.CompilerServices.AsyncProfilerEventSource";

    /// <summary>The keywords for resuming a chain, and for the stacks of its first and of each later suspension.</summary>
    public const long Keywords = 0x2 | 0x20 | 0x80;

    private const byte Format = 1, Resumed = 2, Created = 6, Suspended = 8;

    /// <summary>Gets how long the last events can take to arrive.</summary>
    public static TimeSpan Delay { get; } = TimeSpan.FromSeconds(1.1);

    /// <summary>Returns the events of a block, up to the first that it doesn't know.</summary>
    public static List<ChainEvent> Read(byte[] payload)
    {
        List<ChainEvent> events = [];
        using var reader = new BinaryReader(new MemoryStream(payload));
        try
        {
            var (_, format, _, _) = (reader.ReadInt32(), reader.ReadByte(), reader.ReadInt32(), reader.ReadInt32());
            var (thread, count, ticks, _) = ((int)reader.ReadInt64(), reader.ReadInt32(), reader.ReadInt64(), reader.ReadInt64());
            for (var index = 0; format == Format && index < count; index++)
            {
                var kind = reader.ReadByte();
                ticks += reader.Read7BitEncodedInt64();
                var next = ReadLength(reader, kind) + reader.BaseStream.Position;
                if (kind is Resumed or Created or Suspended)
                {
                    var (task, stack) = kind == Resumed ? ((int)reader.Read7BitEncodedInt64(), []) : ReadStack(reader, kind);
                    events.Add(new(thread, (double)ticks / Stopwatch.Frequency, task, stack, IsNew: kind == Created));
                }

                reader.BaseStream.Position = next;
            }
        }
        catch (Exception e) when (e is EndOfStreamException or FormatException)
        {
            // The events before it are whole.
        }

        return events;
    }

    // The numbers are those of AsyncEventID in the runtime.
    private static int ReadLength(BinaryReader reader, byte kind) => kind switch
    {
        3 or 4 or 9 or 10 or 13 or 14 or 17 or 18 or 20 or 21 => 0,
        1 or 2 or 5 or 11 or 12 or 15 or 23 => reader.ReadByte(),
        6 or 7 or 8 or 16 or 19 or 22 => reader.ReadUInt16(),
        _ => throw new FormatException(),
    };

    // Each address but the first is a difference, with its sign in the lowest bit.
    private static (int Task, ulong[] Stack) ReadStack(BinaryReader reader, byte kind)
    {
        var (_, stack) = (reader.ReadUInt16(), new ulong[reader.ReadByte()]);
        var (_, task) = (kind == Created ? reader.Read7BitEncodedInt64() : 0, (int)reader.Read7BitEncodedInt64());
        for (var index = 0; index < stack.Length; index++)
        {
            var number = (ulong)reader.Read7BitEncodedInt64();
            stack[index] = index == 0 ? number : stack[index - 1] + ((number >> 1) ^ (0 - (number & 1)));
        }

        return (task, stack);
    }
}

/// <summary>The suspension of a chain at these addresses, the innermost first. Without any, it is resumed.</summary>
internal sealed record ChainEvent(int Thread, double At, int Task, ulong[] Stack, bool IsNew);
