using System.Diagnostics.Tracing;
using Microsoft.Diagnostics.NETCore.Client;
using Microsoft.Diagnostics.Tracing.Parsers;
using Orca.Diagnostics.Model;
using Orca.Diagnostics.Profiling;
using Orca.ServiceHook;
using Keywords = Microsoft.Diagnostics.Tracing.Parsers.ClrTraceEventParser.Keywords;

namespace Orca.Diagnostics.EventPipe;

/// <summary>What Orca switches on in a process. Each event costs the target time, so these are the fewest that the rules need.</summary>
internal static class Providers
{
    public const string Metrics = "System.Diagnostics.Metrics";
    public const string Spans = "Microsoft-Diagnostics-DiagnosticSource";
    public const string Sampler = "Microsoft-DotNETCore-SampleProfiler";
    public const string Hubs = "Microsoft.AspNetCore.SignalR.Server";
    public const string HttpClient = "System.Net.Http";
    public const string Timers = "dotnet.timer.count";

    // 0 would stand for all keywords.
    private const long NoKeyword = 1L << 40;

    private const string SpanFields = "-TraceId;SpanId;ParentSpanId;Kind;DisplayName;Recorded;State=TraceStateString;"
        + "Start=StartTimeUtc.Ticks;Ticks=Duration.Ticks;Tags=TagObjects.*Enumerate";

    // On .NET 8, the span of a call has no address. This event comes just before it.
    private const string CallEnds = "HttpHandlerDiagnosticListener/System.Net.Http.HttpRequestOut.Stop:"
        + "-Method=Request.Method;Address=Request.RequestUri;Status=Response.StatusCode";

    // It begins an activity of EventSource, whose ID the exceptions of that request then have.
    private const string RequestBegins =
        "Microsoft.AspNetCore/Microsoft.AspNetCore.Hosting.HttpRequestIn.Start@Activity1Start:-Parent=*Activity.Id";

    private const string Allocated = @"System.Runtime\dotnet.gc.heap.total_allocated";

    // The start of a request's span must have no event. The end of any other span would end its activity, and all inside it.
    private static readonly string[] Callees = ["Npgsql", "MySqlConnector", "MongoDB.Driver", HttpClient];

    private static readonly string[] Instruments =
    [
        .. Of("System.Runtime", "dotnet.", "process.cpu.count", "process.memory.working_set", "gc.heap.total_allocated",
            "gc.last_collection.heap.size", "thread_pool.thread.count", "thread_pool.queue.length"),
        .. Of("Npgsql", "db.client.connection.", "count", "max", "npgsql.pending_requests"),
        .. Of("Npgsql", "db.client.connections.", "usage", "max", "pending_requests"),
        .. Of("MySqlConnector", "db.client.connections.", "usage", "max", "pending_requests"),
        .. Of("System.Net.Http", "http.client.request.", "duration", "time_in_queue"),
        .. Of("Microsoft.AspNetCore.RateLimiting", "aspnetcore.rate_limiting.", "queued_requests"),
        .. Of("Microsoft.AspNetCore.Components.Server.Circuits", "aspnetcore.components.circuit.", "active"),
    ];

    /// <summary>Returns the session that stays on during the run.</summary>
    /// <param name="isOld">Whether the runtime is .NET 8, which has no meter, can't sample spans, and adds a stack to each event.</param>
    /// <param name="isHidden">Whether the system doesn't show the process, so that it has to report its processor time itself.</param>
    /// <param name="goal">What it is for. Counting needs a stack for each event, and few meters.</param>
    public static EventPipeSessionConfiguration Steady(bool isOld, bool isHidden, WatchGoal goal)
    {
        var (diagnoses, counts) = (goal != WatchGoal.Counts, goal != WatchGoal.Diagnosis);
        string[] instruments = [.. diagnoses ? Instruments : [Allocated], .. counts ? Of("System.Runtime", "", Timers) : []];
        var runtime = Keywords.GC | (diagnoses ? Keywords.Contention : 0) | (counts ? Keywords.Exception | Keywords.WaitHandle : 0);
        List<EventPipeProvider> providers =
        [
            new(Metrics, EventLevel.Informational, 0x2, new Dictionary<string, string>
            {
                // Tools share this session if they agree on the limits. These are the defaults of dotnet-counters.
                ["SessionId"] = "SHARED",
                ["ClientId"] = Guid.NewGuid().ToString(),
                ["Metrics"] = string.Join(',', isHidden ? [.. instruments, @"System.Runtime\dotnet.process.cpu.time"] : instruments),
                ["RefreshInterval"] = "1",
                ["MaxTimeSeries"] = "1000",
                ["MaxHistograms"] = "10",
            }),

            // The keyword 0x800 turns off the default events.
            new(Spans, EventLevel.Informational, 0x802, Filter(isOld, hasListeners: diagnoses, counts)),
            new(ClrTraceEventParser.ProviderName, counts ? EventLevel.Verbose : EventLevel.Informational, (long)runtime),
            .. diagnoses ? [Counters("Microsoft.Data.SqlClient.EventSource"), Counters("System.Net.Sockets")] : (EventPipeProvider[])[],
        ];
        if (isOld)
        {
            providers.Add(Counters("System.Runtime"));
        }

        if (counts)
        {
            providers.Add(new(HttpClient, EventLevel.Informational, NoKeyword));
            providers.Add(new(HookProtocol.Provider, EventLevel.Informational));
        }

        return new(providers, circularBufferSizeMB: counts ? 64 : 32, requestRundown: false, requestStackwalk: isOld || counts);
    }

    /// <summary>Returns a session with no events, which .NET 8 refuses.</summary>
    public static EventPipeSessionConfiguration WithoutStacks() => new(
        [new(ClrTraceEventParser.ProviderName, EventLevel.Critical, (long)Keywords.Contention)],
        circularBufferSizeMB: 1,
        requestRundown: false,
        requestStackwalk: false);

    /// <summary>Returns a session that makes activity IDs follow awaits. They go on after it, and it would slow each await.</summary>
    public static EventPipeSessionConfiguration ActivityIds() =>
        new([new(StackReader.TaskProvider, EventLevel.Informational, 0x80)], circularBufferSizeMB: 1, requestRundown: false);

    /// <summary>Returns a session that changes what the steady one gets: a process has one filter, set by its latest session.</summary>
    /// <remarks>Its counters make the runtime write to it, and so notice if Orca is killed.</remarks>
    public static EventPipeSessionConfiguration Switch(bool isOld, bool hasListeners) => new(
        [new(Spans, EventLevel.Critical, 0x800, Filter(isOld, hasListeners)), Counters("System.Net.Sockets")],
        circularBufferSizeMB: 1,
        requestRundown: false);

    /// <summary>Returns the session for a moment of awaits: the start of each with its stack, and its end.</summary>
    public static EventPipeSessionConfiguration Awaits() =>
        new([new(StackReader.TaskProvider, EventLevel.Verbose, 0x2), RuntimeAsync()], circularBufferSizeMB: 32, requestRundown: false);

    /// <summary>Returns a session that only makes threads send the events of runtime async that they have collected.</summary>
    public static EventPipeSessionConfiguration Flush() => new([RuntimeAsync()], circularBufferSizeMB: 1, requestRundown: false);

    /// <summary>
    /// Returns the session for a moment of stacks: of each thread every millisecond, and of every 100 KB that are allocated.
    /// </summary>
    public static EventPipeSessionConfiguration Stacks() => new(
        [
            new(Sampler, EventLevel.Informational),
            new(ClrTraceEventParser.ProviderName, EventLevel.Verbose, (long)(Keywords.GC | Keywords.Contention | Keywords.Jit)),
        ],
        circularBufferSizeMB: 16,
        requestRundown: false);

    /// <summary>Returns a session whose start forces a full garbage collection.</summary>
    public static EventPipeSessionConfiguration Collection() => new(
        [new(ClrTraceEventParser.ProviderName, EventLevel.Informational, (long)(Keywords.GC | Keywords.GCHeapCollect))],
        circularBufferSizeMB: 16,
        requestRundown: false);

    /// <summary>Returns the session that lists the addresses of all methods when it stops.</summary>
    public static EventPipeSessionConfiguration Methods() => new(
        [new(ClrTraceEventParser.ProviderName, EventLevel.Critical, (long)Keywords.Exception)],
        circularBufferSizeMB: 256,
        requestRundown: true);

    // With the ratio 0, only the children of a sampled traceparent are recorded.
    private static Dictionary<string, string> Filter(bool isOld, bool hasListeners, bool counts = false)
    {
        var spans = $"{(isOld ? "Record" : "ParentRatioSampler(0)")}:{SpanFields}";
        List<string> lines = [$"[AS]*/Stop-{spans}", isOld ? CallEnds : $"[AS]{Hubs}/Start-{spans}"];
        if (hasListeners)
        {
            lines.Add(QueryListeners.Filter);
        }

        if (counts)
        {
            lines.AddRange([RequestBegins, .. Callees.Select(source => $"[AS]{source}/-{spans}"), .. QueryListeners.Beginnings]);
            lines.AddRange(hasListeners ? [] : QueryListeners.SqlCommands);
        }

        return new() { ["FilterAndPayloadSpecs"] = string.Join('\n', lines) };
    }

    private static IEnumerable<string> Of(string meter, string prefix, params string[] names) =>
        names.Select(name => $@"{meter}\{prefix}{name}");

    private static EventPipeProvider RuntimeAsync() =>
        new(RuntimeAsyncEvents.Provider, EventLevel.Informational, RuntimeAsyncEvents.Keywords);

    private static EventPipeProvider Counters(string source) =>
        new(source, EventLevel.Critical, NoKeyword, new Dictionary<string, string> { ["EventCounterIntervalSec"] = "1" });
}
