using System.Collections.Concurrent;
using System.Data.Common;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Orca.ServiceHook;

/// <summary>Counts the rows of Microsoft.Data.Sqlite's readers with <c>sqlite3_trace_v2</c>, which calls back for each row.</summary>
internal static unsafe class SqliteRows
{
    private const string Library = "e_sqlite3";
    private const uint TraceRow = 4;
    private const int MaxOpenReaders = 10_000;

    private static readonly ConcurrentDictionary<nint, StrongBox<long>> Statements = new();
    private static StrongBox<nint>? _trace;

    /// <summary>Begins to count. A new reader has already fetched its first row.</summary>
    public static void Begin(DbCommand command, DbDataReader reader)
    {
        if (FindStatement(reader) is not { } statement || command.Connection.Member("Handle") is not SafeHandle connection)
        {
            return;
        }

        _trace ??= new(FindTraceFunction(connection));
        if (_trace.Value == 0 || HasOwnTrace(connection) || Statements.Count >= MaxOpenReaders)
        {
            return;
        }

        Statements[statement] = new(reader.HasRows ? 1 : 0);
        delegate* unmanaged[Cdecl]<uint, nint, nint, nint, int> callback = &CountRow;
        ((delegate* unmanaged[Cdecl]<nint, uint, void*, nint, int>)_trace.Value)(connection.DangerousGetHandle(), TraceRow, callback, 0);
    }

    /// <summary>Returns the rows of a reader, or null if they weren't counted.</summary>
    public static long? End(DbDataReader reader) =>
        FindStatement(reader) is { } statement && Statements.TryRemove(statement, out var rows) ? rows.Value : null;

    private static nint? FindStatement(DbDataReader reader) => reader.GetType().FullName == "Microsoft.Data.Sqlite.SqliteDataReader"
        ? (reader.Member("Handle") as SafeHandle)?.DangerousGetHandle()
        : null;

    // A connection has only one such callback.
    private static bool HasOwnTrace(SafeHandle connection) =>
        connection.Member("extra") is { } hooks && (hooks.Member("trace") ?? hooks.Member("profile")) is not null;

    // A handle means nothing to another build of SQLite, so this takes only the one that the driver brings along.
    private static nint FindTraceFunction(SafeHandle connection)
    {
        var driver = connection.GetType().Assembly;
        return driver.GetType("SQLitePCL.raw")?.GetMethod("GetNativeLibraryName")?.Invoke(null, null) is Library
            && NativeLibrary.TryLoad(Library, driver, null, out var library)
            && NativeLibrary.TryGetExport(library, "sqlite3_trace_v2", out var function) ? function : 0;
    }

    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static int CountRow(uint kind, nint context, nint statement, nint unused)
    {
        if (Statements.TryGetValue(statement, out var rows))
        {
            rows.Value++;
        }

        return 0;
    }
}
