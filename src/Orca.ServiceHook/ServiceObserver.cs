using System.Data.Common;
using System.Diagnostics;

namespace Orca.ServiceHook;

/// <summary>Follows the sampled requests through the events of ASP.NET Core and EF Core. No exception leaves it.</summary>
internal sealed class ServiceObserver(HookEvents events) : IObserver<DiagnosticListener>, IObserver<KeyValuePair<string, object?>>
{
    private const string Request = "Microsoft.AspNetCore.Hosting.HttpRequestIn";
    private const string Command = "Microsoft.EntityFrameworkCore.Database.Command.";

    private static readonly HashSet<string> Wanted =
    [
        Request, $"{Request}.Start", $"{Request}.Stop", $"{Command}CommandExecuting", $"{Command}CommandExecuted", $"{Command}CommandError",
        $"{Command}CommandCanceled", $"{Command}DataReaderClosing", $"{Command}DataReaderDisposing", MigrationHistory.Opened,
    ];

    private readonly QueryPlans _plans = new(events);
    private readonly MigrationHistory _migrations = new(events);

    public void OnNext(DiagnosticListener value)
    {
        if (value.Name is "Microsoft.AspNetCore" or "Microsoft.EntityFrameworkCore")
        {
            value.Subscribe(this, Wanted.Contains);
        }
    }

    public void OnNext(KeyValuePair<string, object?> value)
    {
        if (!events.IsEnabled() || Activity.Current is not { Recorded: true } activity || !Wanted.Contains(value.Key))
        {
            return;
        }

        try
        {
            Observe(value.Key, value.Value, activity);
        }
        catch (Exception error)
        {
            events.Failure(error.GetType().Name);
        }
    }

    public void OnError(Exception error)
    {
    }

    public void OnCompleted()
    {
    }

    private void Observe(string name, object? data, Activity activity)
    {
        switch (name)
        {
            case $"{Request}.Start":
                RequestBytes.Begin(events);
                break;
            case $"{Request}.Stop":
                RequestBytes.End(activity.TraceId.ToHexString());
                break;
            case MigrationHistory.Opened:
                _migrations.ReadOnce(data);
                break;
            default:
                var before = GC.GetAllocatedBytesForCurrentThread();
                ObserveCommand(name, data);
                RequestBytes.LeaveOut(GC.GetAllocatedBytesForCurrentThread() - before);
                break;
        }
    }

    private void ObserveCommand(string name, object? data)
    {
        var command = (DbCommand)data.Member("Command")!;
        if (name == $"{Command}CommandExecuting")
        {
            _plans.ExplainOnce(command);
            return;
        }

        var rows = name switch
        {
            $"{Command}CommandExecuted" => RowCounts.AfterExecuting(command, data.Member("Result")),
            $"{Command}DataReaderClosing" => RowCounts.BeforeClosing(command, data),
            $"{Command}DataReaderDisposing" => RowCounts.AfterClosing(command),
            _ => HookProtocol.NoResult,
        };
        if (rows is not null)
        {
            events.Command($"{data.Member("CommandId")}", rows.Value);
        }
    }
}
