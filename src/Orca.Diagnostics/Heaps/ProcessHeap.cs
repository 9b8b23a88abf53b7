using System.Diagnostics.Tracing;
using System.Net.Sockets;
using Microsoft.Diagnostics.NETCore.Client;
using Microsoft.Diagnostics.Tracing.Parsers;
using Orca.Analysis.Leaks;
using Orca.Diagnostics.EventPipe;
using Orca.Diagnostics.Processes;
using Orca.Measurement;
using Orca.Results.Text;

namespace Orca.Diagnostics.Heaps;

/// <summary>Weighs the heap of one process, and takes its snapshots. In between, nothing is on in the process. Not thread-safe.</summary>
internal sealed class ProcessHeap(LocalProcess process, string name, bool isListener, TimeProvider clock)
{
    /// <summary>The largest heap that gets snapshots.</summary>
    public const long LargestHeap = 500_000_000;

    public static readonly TimeSpan Timeout = TimeSpan.FromMinutes(2);

    // An idle web server allocates about 300 bytes a second, for its timers.
    private const long IdleBytes = 10_000;

    // Connections close, and finalizers run.
    private static readonly TimeSpan Settling = TimeSpan.FromSeconds(0.25);

    private readonly string? _socket = process.PrivateSocket;
    private HeapWeight? _last;
    private HeapLimit? _limit;
    private HeapCensus? _census;

    /// <summary>Says why a snapshot isn't safe, or returns null.</summary>
    /// <param name="heap">The bytes of the live objects.</param>
    /// <param name="serviceFree">The memory that the service may still take, or null for no limit.</param>
    /// <param name="ownFree">The same for this process, which may share it with the service.</param>
    public static string? RefuseSnapshot(long heap, long? serviceFree, long ownFree) => heap switch
    {
        > LargestHeap => $"its heap of {Figures.Size(heap)} exceeds {Figures.Size(LargestHeap)}",
        _ when serviceFree < BufferFor(heap) * 5 / 4 => "it is too near its memory limit",
        _ when ownFree < BufferFor(heap) * 3 => "the process that would read it is too near its memory limit",
        _ => null,
    };

    public async Task<HeapReading> ReadAsync(bool takesSnapshot, CancellationToken ct)
    {
        if (process.IsOrca)
        {
            var fault = "The service runs in the test's own process, whose heap includes Orca's. Start it as a separate process.";
            return new(name) { Fault = fault, SharesProcess = true };
        }

        using var timeout = new CancellationTokenSource(Timeout, clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(ct, timeout.Token);
        try
        {
            return await (takesSnapshot ? TakeSnapshotAsync(either.Token) : WeighAsync(either.Token)).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (!ct.IsCancellationRequested)
        {
            return new(name) { Fault = $"{name} didn't respond on its diagnostics socket within {Figures.Clock(Timeout)}." };
        }
        catch (Exception e) when (e is DiagnosticsClientException or IOException or UnauthorizedAccessException or TimeoutException
            or ObjectDisposedException or SocketException)
        {
            return _last is null ? new(name) { Fault = Unreachable.Explain(process, e, OperatingSystem.IsWindows()).ToString() } : Gone();
        }
    }

    // The runtime sends 32 bytes for an object of at least 24, and 12 for a reference of 8. All of it must fit, or events are lost.
    private static long BufferFor(long heap) => (2 * heap) + (16 << 20);

    private HeapReading Gone() => new(name) { Fault = $"{name} exited or restarted during the test, so its heap can't be compared." };

    // The second collection frees what waited for its finalizer.
    private async Task<HeapReading> WeighAsync(CancellationToken ct)
    {
        _limit ??= await ReadLimitAsync(ct).ConfigureAwait(false);
        var before = _last;
        List<HeapWeight> weights = [];
        for (var collection = 0; collection < 2; collection++)
        {
            await Task.Delay(Settling, clock, ct).ConfigureAwait(false);
            if (await ReadSessionAsync(Providers.Collection(), HeapWeight.Read, ct).ConfigureAwait(false) is not { } weight)
            {
                return new(name) { Fault = $"{name} didn't report the garbage collection that Orca asked for." };
            }

            // In a container, a new process has the old one's ID.
            if (weight.Number <= _last?.Number)
            {
                return Gone();
            }

            _last = weight;
            weights.Add(weight);
        }

        long?[] free = [process.ReadGroup().ReadFreeMemory(), _limit?.Bytes - _last!.Size];
        return new(name)
        {
            Bytes = _last.Bytes,
            NativeBytes = process.ReadPrivateBytes() - _last.Committed is { } native ? Math.Max(0, native) : null,
            FreeBytes = free.Min() is { } least ? Math.Max(0, least) : null,
            WasIdle = !isListener && before is not null && WasIdle(before, weights[0], weights[1]),
        };
    }

    // Before the second collection, only Orca's own session allocated.
    private static bool WasIdle(HeapWeight before, HeapWeight first, HeapWeight second) =>
        first.Number == before.Number + 1 && first.Allocated - second.Allocated < IdleBytes;

    private async Task<HeapLimit?> ReadLimitAsync(CancellationToken ct)
    {
        try
        {
            return await ReadSessionAsync(HeapLimit.Settings, HeapLimit.Read, ct).ConfigureAwait(false);
        }
        catch (UnsupportedCommandException)
        {
            return await ReadSessionAsync(HeapLimit.FullRundown, HeapLimit.Read, ct).ConfigureAwait(false);
        }
    }

    private async Task<HeapReading> TakeSnapshotAsync(CancellationToken ct)
    {
        var memory = GC.GetGCMemoryInfo();
        var ownFree = Math.Min(
            memory.TotalAvailableMemoryBytes - memory.MemoryLoadBytes,
            ControlGroup.ReadOwn().ReadFreeMemory() ?? long.MaxValue);
        var refusal = process.HiddenSocket is null
            ? RefuseSnapshot(_last!.Bytes, process.ReadGroup().ReadFreeMemory(), ownFree)
            : "it shares only its socket, so its memory limit is unknown";
        if (refusal is not null)
        {
            return new(name) { NoSnapshot = $"Orca skipped the snapshot of {name}, and names no type, because {refusal}." };
        }

        var events = new EventPipeSessionConfiguration(
            [new(ClrTraceEventParser.ProviderName, EventLevel.Informational, (long)ClrTraceEventParser.Keywords.GCHeapSnapshot)],
            circularBufferSizeMB: (int)(BufferFor(_last!.Bytes) >> 20),
            requestRundown: false);
        if (await ReadSessionAsync(events, HeapGraph.Read, ct).ConfigureAwait(false) is not { } graph)
        {
            return new(name) { NoSnapshot = $"The snapshot of {name} was incomplete, so Orca names no type." };
        }

        graph = Holders.MarkRootScopes(graph);
        var first = _census;
        _census ??= new(graph);
        return new(name) { Kept = first is null ? null : [.. first.FindGrowth(graph)] };
    }

    // The start of the session forces the collection, and the runtime handles the request to stop only after that.
    private async Task<T?> ReadSessionAsync<T>(EventPipeSessionConfiguration events, Func<Stream, T?> read, CancellationToken ct)
        where T : class
    {
        var client = _socket is null
            ? new(process.Id)
            : (await DiagnosticsClientConnector.FromDiagnosticPort($"{_socket},connect", ct).ConfigureAwait(false)).Instance;
        if (process.HiddenSocket is null && LocalProcess.Find(process.Id) is null)
        {
            // Windows would wait for the pipe to appear.
            throw new ServerNotAvailableException($"{process} has exited.");
        }

        using var session = await client.StartEventPipeSessionAsync(events, ct).ConfigureAwait(false);
        var reading = Task.Factory.StartNew(Read, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        await session.StopAsync(ct).ConfigureAwait(false);
        return await reading.WaitAsync(ct).ConfigureAwait(false);

        T? Read()
        {
            try
            {
                return read(session.EventStream);
            }
            catch (Exception)
            {
                // TraceEvent throws several types, also for a stream that only breaks off. The service must not wait for a reader.
                session.Dispose();
                return null;
            }
        }
    }
}
