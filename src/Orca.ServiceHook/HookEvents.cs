using System.Diagnostics.Tracing;

namespace Orca.ServiceHook;

/// <summary>All that the hook reports. Orca reads it in the session that has the service's spans.</summary>
[EventSource(Name = HookProtocol.Provider)]
internal sealed class HookEvents : EventSource
{
    // EventSource would take a setter for an event.
    private int _session;

    /// <summary>Gets a number that changes whenever Orca begins or stops to listen.</summary>
    public int Session => _session;

    [Event(HookProtocol.RequestEvent)]
    public void Request(string trace, long bytes) => WriteEvent(HookProtocol.RequestEvent, trace, bytes);

    [Event(HookProtocol.CommandEvent)]
    public void Command(string id, long rows) => WriteEvent(HookProtocol.CommandEvent, id, rows);

    [Event(HookProtocol.PlanEvent)]
    public void Plan(string connectionType, string sql, string plan) => WriteEvent(HookProtocol.PlanEvent, connectionType, sql, plan);

    [Event(HookProtocol.FailureEvent)]
    public void Failure(string exceptionType) => WriteEvent(HookProtocol.FailureEvent, exceptionType);

    [Event(HookProtocol.MigrationsEvent)]
    public void Migrations(string unknown) => WriteEvent(HookProtocol.MigrationsEvent, unknown);

    protected override void OnEventCommand(EventCommandEventArgs command) => _session++;
}
