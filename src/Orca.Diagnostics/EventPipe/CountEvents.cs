using System.Diagnostics;
using Microsoft.Diagnostics.Tracing;
using Orca.Diagnostics.Counting;
using Orca.Diagnostics.Model;
using Orca.Diagnostics.Profiling;
using Orca.Diagnostics.Symbols;
using Orca.Plans;
using Orca.Results;

namespace Orca.Diagnostics.EventPipe;

/// <summary>Reads the events that only counting needs. The reader of the steady session calls it, until that has ended.</summary>
/// <remarks>
/// Only the event that begins a query or a call has its caller on the stack, so its site is kept for the span that follows. Exceptions
/// have no trace ID. They have the activity ID of EventSource, which the start of a request, a click, or a span ties to a trace.
/// </remarks>
internal sealed class CountEvents(Feed feed)
{
    private const int Kept = 50_000;

    private readonly SiteTable _sites = new();
    private readonly Latest<Guid, Owner> _requests = new(Kept), _spans = new(Kept);
    private readonly Latest<string, int> _begun = new(Kept);
    private readonly Latest<Guid, int> _calls = new(Kept);
    private readonly Latest<(string Trace, string Lane), int> _previous = new(Kept);
    private readonly Dictionary<int, (string Trace, int Site)> _commands = [];
    private long _lastId = BitConverter.ToInt64(Guid.NewGuid().ToByteArray());
    private bool? _tracksRequests;
    private volatile TaskCompletionSource _nextReading = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private long _lastReading;

    /// <summary>Gets whether the process has had a part in any trace.</summary>
    public bool HasTraces { get; private set; }

    public HookReader Hook { get; } = new(feed);

    public BackgroundWork Background { get; } = new();

    /// <summary>Notes that the process has read its counter of allocated bytes.</summary>
    public void NoteReading(DateTimeOffset at)
    {
        Volatile.Write(ref _lastReading, at.UtcTicks);
        Interlocked.Exchange(ref _nextReading, new(TaskCreationOptions.RunContinuationsAsynchronously)).SetResult();
    }

    /// <summary>Waits until the process has read that counter after a time. Thread-safe.</summary>
    public async Task WaitForReadingAsync(DateTimeOffset after, CancellationToken ct)
    {
        for (var next = _nextReading; Volatile.Read(ref _lastReading) <= after.UtcTicks; next = _nextReading)
        {
            await next.Task.WaitAsync(ct).ConfigureAwait(false);
        }
    }

    public void BeginRequest(Dictionary<string, string> fields, TraceEvent data)
    {
        _tracksRequests = _tracksRequests != false && data.ActivityID != Guid.Empty;
        Background.AddRequest(QueryListeners.ReadTrace(fields));
        if (QueryListeners.ReadParent(fields) is var (trace, _))
        {
            _requests[data.ActivityID] = new(trace, "");
        }
    }

    /// <summary>Takes a message to a hub. The end of any span ends its activity too, and leaves that of its connection.</summary>
    public void BeginMessage(Dictionary<string, string> fields, TraceEvent data)
    {
        var owner = CircuitActions.IsOfUser(fields) ? new Owner(fields.GetValueOrDefault("TraceId", ""), fields["State"]) : null;
        HasTraces |= owner is not null;
        (_spans[data.ActivityID], _requests[data.RelatedActivityID]) = (owner, owner);
    }

    /// <summary>Takes the start of one of HttpClient's own activities.</summary>
    /// <remarks>That of a request comes before its handlers, whose frames can fill a whole stack, and which can change threads.</remarks>
    public void BeginHttpActivity(TraceEvent data)
    {
        _spans[data.ActivityID] = FindOwner(data.RelatedActivityID);
        if (data.EventName is "RequestStart" or "Request/Start")
        {
            _calls[data.ActivityID] = _sites.Add(EventStack.Read(data));
        }
    }

    public void BeginSpan(Dictionary<string, string> fields, TraceEvent data)
    {
        var source = $"{data.PayloadValue(0)}";
        if (source != Providers.HttpClient && !IsOpening($"{data.PayloadValue(1)}"))
        {
            Background.AddQuery(source, fields.GetValueOrDefault("TraceId", ""));
        }

        if (fields.GetValueOrDefault("Recorded") == "True" && fields.TryGetValue("TraceId", out var trace))
        {
            _spans[data.ActivityID] = new(trace, "");
            var id = fields.GetValueOrDefault("SpanId", "");
            _begun[id] = source == Providers.HttpClient && _calls[data.RelatedActivityID] is > 0 and var call
                ? _sites.Add(EventStack.Read(data), call)
                : FindSite(trace, lane: source, data);
        }
    }

    /// <summary>Returns the site of a span that has ended. Only those of known sources have an event for their start.</summary>
    public int EndSpan(string id, ActivityKind kind, TraceEvent data)
    {
        HasTraces = true;
        return kind switch
        {
            ActivityKind.Server => 0,
            _ when _begun[id] is > 0 and var site => site,
            _ => _sites.Add(EventStack.Read(data)),
        };
    }

    /// <summary>Takes EF Core's opening of a connection, or the start of a command, which it counts.</summary>
    public void TakeCommand(Dictionary<string, string> fields, TraceEvent data, DateTimeOffset now)
    {
        if (QueryListeners.ReadParent(fields) is not var (trace, parent))
        {
            return;
        }

        _commands.Remove(data.ThreadID);
        var site = FindSite(trace, lane: fields.GetValueOrDefault("ConnectionId", ""), data);
        if (fields.TryGetValue("Text", out var text))
        {
            // The driver begins its own span for this command next.
            _commands[data.ThreadID] = (trace, site);
            Dictionary<string, string> tags = new()
            {
                ["db.system.name"] = QueryListeners.DatabaseOf(fields.GetValueOrDefault("Type", "")),
                ["db.query.text"] = text,
            };
            var query = feed.Add(new ReceivedSpan(trace, NextId(), parent, "", ActivityKind.Client, now, default, tags)
            {
                Origin = SpanOrigin.Count,
                Site = site,
            });
            if (query is not null)
            {
                Hook.BeginCommand(fields.GetValueOrDefault("CommandId", ""), trace, query);
            }
        }
    }

    /// <summary>Returns the site of a driver's command: that of EF Core's event just before it, or else its own.</summary>
    public int FindSite(string trace, string lane, TraceEvent data) =>
        lane != Providers.HttpClient && _commands.Remove(data.ThreadID, out var command) && command.Trace == trace
            ? command.Site
            : _previous[(trace, lane)] = _sites.Add(EventStack.Read(data), _previous[(trace, lane)]);

    public void TakeException(string type, TraceEvent data, DateTimeOffset now, CircuitActions actions)
    {
        if (FindOwner(data.ActivityID) is { } owner)
        {
            var trace = actions.FindTrace(owner.State) ?? owner.Trace;
            feed.AddException(trace, NextId(), StackReader.ShortName(type), now, _sites.Add(EventStack.Read(data)));
        }
    }

    public void TakeAllocation(string type, long bytes, TraceEvent data)
    {
        var stack = EventStack.Read(data);
        _sites.AddBytes(type, stack, bytes);
        if (Hook.HasReported && FindOwner(data.ActivityID) is { } owner)
        {
            Hook.Add(owner.Trace, SpanKind.Allocation, StackReader.ShortName(type), _sites.Add(stack), bytes);
        }
    }

    public void TakeWait(TraceEvent data)
    {
        if (Hook.HasReported && FindOwner(data.ActivityID) is { } owner)
        {
            Hook.Add(owner.Trace, SpanKind.Wait, "", _sites.Add(EventStack.Read(data)));
        }
    }

    /// <summary>Names the sites, and says that all was counted.</summary>
    public void Complete(MethodTable methods)
    {
        List<WorkGap> gaps = [];
        if (_tracksRequests == false)
        {
            gaps.Add(new($"{feed.Name} doesn't tell which request has thrown an exception.", WorkKind.Exceptions));
        }

        if (methods.HasRun(frame => frame.Type == "Dapper.SqlMapper") && methods.HasRun(frame => IsCommand(frame, "SqliteCommand")))
        {
            gaps.Add(new($"{feed.Name} uses Dapper and SQLite, whose driver reports no queries without EF Core.", WorkKind.Queries));
        }

        if (Hook.Failure is { } failure)
        {
            gaps.Add(new($"Orca's hook in {feed.Name} failed with {failure}. Without --service, Orca counts without the hook."));
        }

        // The messages of a hub or a circuit have traces of their own, and would look like a background job.
        var hasHub = methods.HasRun(frame => frame.Type == "Microsoft.AspNetCore.SignalR.HubConnectionContext");
        feed.Add(new CountedInstance([.. _sites.Name(methods.FindCaller)], [.. _sites.NameAllocations(methods.FindCaller)], [.. gaps])
        {
            SeesCalls = true,
            SeesExceptions = _tracksRequests != false,
            UsesDatabase = methods.HasRun(frame => IsCommand(frame, "Command") || IsOfOtherDatabase(frame)),
            OptimizedMethods = methods.Optimized,
            BackgroundQueries = hasHub ? null : Background.Queries,
            NewTimers = Background.NewTimers,
            UnknownMigrations = Hook.UnknownMigrations,
            Stores = [.. OtherStores.FindUsed(methods)],
            BlockingSites = Hook.HasReported ? [.. _sites.FindBlocking(methods.FindCaller)] : null,
        });
    }

    private static bool IsCommand(CallFrame frame, string type) =>
        frame.Method is "ExecuteDbDataReader" or "ExecuteDbDataReaderAsync" or "ExecuteReader" or "ExecuteReaderAsync" or "ExecuteNonQuery"
            or "ExecuteNonQueryAsync" or "ExecuteScalar" or "ExecuteScalarAsync"
        && frame.Type.EndsWith(type, StringComparison.OrdinalIgnoreCase);

    private static bool IsOfOtherDatabase(CallFrame frame) =>
        frame.Type.Split('.', 2)[0] is "MongoDB" or "LiteDB" or "Cassandra" or "Neo4j";

    private static bool IsOpening(string span) => span == TargetSpan.Open || span.StartsWith("CONNECT", StringComparison.Ordinal);

    private Owner? FindOwner(Guid activity) => activity == Guid.Empty ? null : _requests[activity] ?? _spans[activity];

    private string NextId() => $"{++_lastId:x16}";

    /// <summary>The trace of an activity, and the state that names its user if it is a click's.</summary>
    private sealed record Owner(string Trace, string State);
}
