using System.Diagnostics.Tracing;
using Microsoft.Diagnostics.NETCore.Client;
using Microsoft.Diagnostics.Tracing;
using Microsoft.Diagnostics.Tracing.Parsers;
using Microsoft.Diagnostics.Tracing.Parsers.Clr;

namespace Orca.Diagnostics.Heaps;

/// <summary>The size at which .NET refuses to grow a heap: <c>GCHeapHardLimit</c>, or 75% of a container's memory.</summary>
/// <param name="Bytes">The limit, or null if there is none.</param>
internal sealed record HeapLimit(long? Bytes)
{
    private const long GcKeyword = (long)ClrTraceEventParser.Keywords.GC;

    private static readonly EventPipeProvider[] NoEvents = [new(ClrTraceEventParser.ProviderName, EventLevel.Critical, GcKeyword)];

    /// <summary>Gets a session that ends with the garbage collector's settings. It needs .NET 9 or later.</summary>
    public static EventPipeSessionConfiguration Settings => new(NoEvents, circularBufferSizeMB: 1, rundownKeyword: GcKeyword);

    /// <summary>Gets a session that ends with those settings, and with a list of all methods.</summary>
    public static EventPipeSessionConfiguration FullRundown => new(NoEvents, circularBufferSizeMB: 16, requestRundown: true);

    /// <summary>Reads either session. Blocks.</summary>
    public static HeapLimit Read(Stream stream)
    {
        using var source = new EventPipeEventSource(stream);
        var bytes = 0L;
        new ClrRundownTraceEventParser(source).GCSettingsRundown += settings => bytes = settings.HardLimit;
        source.Process();
        return new(bytes > 0 ? bytes : null);
    }
}
