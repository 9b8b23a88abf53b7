using System.Diagnostics.Tracing;
using Microsoft.Data.Sqlite;
using Orca.Diagnostics.Counting;
using Orca.Diagnostics.Model;
using Orca.Results;
using Orca.Results.Counts;
using Orca.ServiceHook;

namespace Orca.PlanWitness;

/// <summary>Orca's hook, its readers of plans, and its comparison, in one process. The part <c>hook</c> tests them in a service.</summary>
/// <remarks>Only plans count here. Orca gets no credit for showing changed SQL, or for a rise in the returned rows.</remarks>
internal sealed class Gate : EventListener
{
    private static readonly HookEvents Events = new();

    private string? _plan;

    public Gate() => EnableEvents(Events, EventLevel.Verbose);

    public static Answer Compare(EndpointWork before, EndpointWork after)
    {
        var endpoint = new ComparedEndpoint(before.Name, new([before], [after]));
        if (PlanChanges.Compare(endpoint)?.Finding == Finding.MoreWork)
        {
            return Answer.Fails;
        }

        if (PlanChanges.ListRisks(endpoint).Any())
        {
            return Answer.Warns;
        }

        return before.Scans is null || after.Scans is null ? Answer.Unknown : Answer.Passes;
    }

    public EndpointWork Watch(Database database, Build build)
    {
        var plans = build.Commands.Where(sql => !HookProtocol.IsWrite(sql)).Select(sql => Explain(database, sql)).ToList();
        return new()
        {
            Scenario = "requests",
            Name = "GET /orders",
            Plans = [.. plans.OfType<QueryPlan>()],
            Scans = plans.Contains(null) ? null : new(),
        };
    }

    protected override void OnEventWritten(EventWrittenEventArgs eventData) => _plan = $"{eventData.Payload![^1]}";

    private QueryPlan? Explain(Database database, string sql)
    {
        using var command = database.CreateCommand(sql);
        _plan = null;
        new QueryPlans(Events).ExplainOnce(command);
        if (_plan is null)
        {
            return null;
        }

        var statement = TargetText.Statement(sql, command is SqliteCommand ? "sqlite" : "postgresql");
        var reads = command is SqliteCommand ? SqlitePlan.Read(_plan, statement) : PostgreSqlPlan.Read(_plan, statement);
        return reads is null ? null : new(new(TargetText.Shorten(statement), 1) { Text = statement }, [.. reads]);
    }
}

internal enum Answer
{
    Fails,
    Warns,

    /// <summary>Orca warns that it doesn't know the scans.</summary>
    Unknown,
    Passes,
}
