using Microsoft.Diagnostics.Tracing;
using Orca.Diagnostics.Counting;
using Orca.Diagnostics.Model;
using Orca.ServiceHook;

namespace Orca.Diagnostics.EventPipe;

/// <summary>Turns the events of Orca's startup hook into spans without a length, and keeps only the names of its plans.</summary>
internal sealed class HookReader(Feed feed)
{
    private readonly Latest<string, Observation.Span> _commands = new(count: 20_000);
    private long _lastId;

    /// <summary>Gets whether the process has the hook.</summary>
    public bool HasReported { get; private set; }

    /// <summary>Gets the type of the hook's first exception, or null.</summary>
    public string? Failure { get; private set; }

    /// <summary>Gets the migrations that the database has and the build lacks, or null if the hook has read no history.</summary>
    public string[]? UnknownMigrations { get; private set; }

    /// <summary>Notes the start of one of EF Core's commands. The hook reports its rows under the same ID.</summary>
    public void BeginCommand(string id, string trace, TargetSpan query) => _commands[id] = new(trace, query);

    public void Take(TraceEvent data)
    {
        switch ((int)data.ID)
        {
            case HookProtocol.RequestEvent:
                HasReported = true;
                Add(Text(0), SpanKind.Bytes, "", site: 0, (long)data.PayloadValue(1));
                break;
            case HookProtocol.CommandEvent when _commands[Text(0)] is var (trace, query):
                HasReported = true;
                feed.Add(trace, query with { Id = NextId(), Kind = SpanKind.Rows, Amount = (long)data.PayloadValue(1) });
                break;
            case HookProtocol.PlanEvent:
                var database = QueryListeners.DatabaseOf(Text(0));
                var statement = TargetText.Statement(Text(1), database);
                var plan = database == "sqlite" ? SqlitePlan.Read(Text(2), statement) : PostgreSqlPlan.Read(Text(2), statement);
                feed.Statements.Add(database, statement, plan);
                break;
            case HookProtocol.FailureEvent:
                Failure ??= TargetText.Name(Text(0));
                break;
            case HookProtocol.MigrationsEvent:
                UnknownMigrations = [.. Text(0).Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(id => PlainText.OneLine(id))];
                break;
        }

        string Text(int index) => $"{data.PayloadValue(index)}";
    }

    public void Add(string trace, SpanKind kind, string name, int site, long? amount = null) =>
        feed.Add(trace, new(feed.Name, NextId(), "", kind, name, 0, 0) { Origin = SpanOrigin.Count, Site = site, Amount = amount });

    private string NextId() => $"hook {++_lastId}";
}
