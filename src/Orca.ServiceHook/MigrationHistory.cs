using System.Data.Common;
using System.Diagnostics;
using System.Reflection;
using System.Transactions;

namespace Orca.ServiceHook;

/// <summary>Reports the migrations of EF Core that the service's databases have, and its build lacks.</summary>
/// <remarks>It reads the history once for each context, on a connection that has just opened and so has no transaction to harm.</remarks>
internal sealed class MigrationHistory(HookEvents events)
{
    public const string Opened = "Microsoft.EntityFrameworkCore.Database.Connection.ConnectionOpened";

    private const int MostReported = 20;

    private readonly HashSet<(int Session, Type Context)> _read = [];

    // Several contexts can share one history table.
    private readonly SortedSet<string> _applied = new(StringComparer.Ordinal);
    private readonly HashSet<string> _known = [];

    public void ReadOnce(object? opened)
    {
        if (Transaction.Current is not null || opened.Member("Context") is not { } context || !IsNew(context))
        {
            return;
        }

        // A thread without the request's context keeps this out of its trace and its counts.
        var thread = new Thread(state => Read(state!)) { IsBackground = true };
        thread.UnsafeStart(opened);
        thread.Join();
    }

    private static object? FindService(object opened, string name)
    {
        var context = opened.Member("Context")!;
        var services = (IServiceProvider)context.GetType().GetInterface("IInfrastructure`1")!.GetProperty("Instance")!.GetValue(context)!;
        return services.GetService(opened.GetType().Assembly.GetType($"Microsoft.EntityFrameworkCore.Migrations.{name}")!);
    }

    private bool IsNew(object context)
    {
        lock (_read)
        {
            return _read.Add((events.Session, context.GetType()));
        }
    }

    private void Read(object opened)
    {
        try
        {
            var migrations = FindService(opened, "IMigrationsAssembly").Member("Migrations");
            if (migrations is not IReadOnlyDictionary<string, TypeInfo> { Count: > 0 } known)
            {
                return;
            }

            using var activity = new Activity("History").SetParentId($"00-{HookProtocol.OwnTrace}-0000000000000001-00").Start();
            using var query = ((DbConnection)opened.Member("Connection")!).CreateCommand();
            query.CommandText = (string)FindService(opened, "IHistoryRepository").Member("GetAppliedMigrationsSql")!;
            query.CommandTimeout = 5;
            using var rows = query.ExecuteReader();
            lock (_applied)
            {
                _known.UnionWith(known.Keys);
                _applied.UnionWith(rows.Cast<DbDataRecord>().Select(row => row.GetString(0)));
                events.Migrations(string.Join('\n', _applied.Except(_known).TakeLast(MostReported)));
            }
        }
        catch (Exception)
        {
            // A database that a script has created has no history. Its migrations are then unknown.
        }
    }
}
