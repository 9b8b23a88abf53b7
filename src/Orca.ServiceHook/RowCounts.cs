using System.Collections;
using System.Data.Common;

namespace Orca.ServiceHook;

/// <summary>Finds how many rows a command of EF Core has read. For each command, one of these methods returns a number.</summary>
/// <remarks>EF Core's own count misses the later parts of a split query, so the driver is asked first. No reader is wrapped.</remarks>
internal static class RowCounts
{
    public static long? AfterExecuting(DbCommand command, object? result)
    {
        if (HookProtocol.IsWrite(command.CommandText) || result is not DbDataReader reader)
        {
            return HookProtocol.NoResult;
        }

        SqliteRows.Begin(command, reader);
        return null;
    }

    public static long? BeforeClosing(DbCommand command, object? closing)
    {
        if (HookProtocol.IsWrite(command.CommandText) || FindNpgsqlStatements(command) is not null)
        {
            return null;
        }

        var reader = (DbDataReader)closing.Member("DataReader")!;
        if ((SqliteRows.End(reader) ?? CountBuffered(reader)) is { } exact)
        {
            return exact;
        }

        // It counts the calls of Read, of which the last finds no row.
        return closing.Member("ReadCount") switch
        {
            int reads and > 1 => reads - 1,
            _ when reader is { IsClosed: false, HasRows: false } => 0,
            _ => HookProtocol.UnknownRows,
        };
    }

    /// <summary>Returns what PostgreSQL has said at the end of each statement.</summary>
    public static long? AfterClosing(DbCommand command) => HookProtocol.IsWrite(command.CommandText)
        ? null
        : FindNpgsqlStatements(command)?.Cast<object>().Where(IsQuery).Sum(statement => (long)(ulong)statement.Member("Rows")!);

    private static bool IsQuery(object statement) => !HookProtocol.IsWrite($"{statement.Member("StatementType")}");

    private static IEnumerable? FindNpgsqlStatements(DbCommand command) => command.Member("InternalBatchCommands") as IEnumerable;

    // EF Core copies all rows of a split query if the driver allows only one open reader.
    private static int? CountBuffered(DbDataReader reader) => reader.Member("_currentResultSet").Member("_rowCount") as int?;
}
