using System.Reflection;
using System.Runtime.InteropServices;
using Microsoft.Diagnostics.Tracing;

namespace Orca.Diagnostics.Profiling;

/// <summary>Reads the stack of an event while its session still runs.</summary>
/// <remarks>
/// TraceEvent offers stacks only from a finished file, or from a live log that keeps every stack and can't tell lost events. But each
/// event is an <c>EVENT_RECORD</c> of Windows on all systems, whose documented layout has the stack among its extended data.
/// </remarks>
internal static unsafe class EventStack
{
    private const int CountOffset = 84, ItemsOffset = 88, Stack32 = 5, Stack64 = 6, MatchId = 8;

    private static readonly FieldInfo? Record = typeof(TraceEvent).GetField("eventRecord", BindingFlags.Instance | BindingFlags.NonPublic);

    /// <summary>Returns the return addresses, the innermost first; or none.</summary>
    public static ulong[] Read(TraceEvent data)
    {
        if (Record?.GetValue(data) is not Pointer pointer)
        {
            return [];
        }

        var record = (byte*)Pointer.Unbox(pointer);
        foreach (var item in new ReadOnlySpan<Item>(*(Item**)(record + ItemsOffset), *(ushort*)(record + CountOffset)))
        {
            if (item is { Type: Stack32 or Stack64, Size: > MatchId })
            {
                var bytes = new ReadOnlySpan<byte>((byte*)item.Data + MatchId, item.Size - MatchId);
                return item.Type == Stack64
                    ? MemoryMarshal.Cast<byte, ulong>(bytes).ToArray()
                    : Array.ConvertAll(MemoryMarshal.Cast<byte, uint>(bytes).ToArray(), address => (ulong)address);
            }
        }

        return [];
    }

    /// <summary>An <c>EVENT_HEADER_EXTENDED_DATA_ITEM</c>.</summary>
    [StructLayout(LayoutKind.Sequential)]
    private readonly record struct Item(ushort Reserved, ushort Type, ushort Linkage, ushort Size, ulong Data);
}
