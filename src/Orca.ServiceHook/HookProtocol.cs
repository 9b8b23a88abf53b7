namespace Orca.ServiceHook;

/// <summary>What the hook and its reader agree on. Both assemblies compile this file.</summary>
internal static class HookProtocol
{
    public const string Variable = "DOTNET_STARTUP_HOOKS";
    public const string Provider = "Orca-Hook";
    public const int RequestEvent = 1, CommandEvent = 2, PlanEvent = 3, FailureEvent = 4;
    public const int MigrationsEvent = 9;
    public const long UnknownRows = -1;

    /// <summary>Stands for the rows of a command that writes, has failed, or has no reader.</summary>
    public const long NoResult = -2;

    /// <summary>The trace of the hook's own queries, which count for nothing.</summary>
    public const string OwnTrace = "0000000000000000000000006f726361";

    private static readonly string[] Writes = ["INSERT", "UPDATE", "DELETE", "MERGE"];

    // With these, SaveChanges reads back what it has written.
    private static readonly string[] ReadBacks = ["@@ROWCOUNT", "@inserted", "ROW_COUNT()", "changes()"];

    /// <summary>Returns whether a command is one query, which may follow comments such as EF Core's tags.</summary>
    public static bool IsSingleSelect(string sql) =>
        BeginsWith(sql, "SELECT", "WITH", "(") && !SkipComments(sql).TrimEnd().TrimEnd(';').Contains(';');

    /// <summary>Returns whether all statements of a command are known to be no queries.</summary>
    public static bool IsWrite(string sql)
    {
        var statements = SkipComments(sql).ToString().Split(';', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        return statements is [var first, ..] && IsChange(first) && statements.All(next => IsChange(next) || BelongsToWrite(next));
    }

    // SQL Server needs no semicolon between a SET and a query.
    private static bool IsChange(string statement) => BeginsWith(statement, Writes)
        || (BeginsWith(statement, "SET ", "DECLARE @") && !statement.Contains("SELECT", StringComparison.OrdinalIgnoreCase));

    // The text of a long batch can be cut inside a keyword.
    private static bool BelongsToWrite(string statement) =>
        Array.Exists(ReadBacks, word => statement.Contains(word, StringComparison.OrdinalIgnoreCase))
        || Array.Exists(Writes, word => word.StartsWith(statement.TrimEnd('…'), StringComparison.OrdinalIgnoreCase));

    private static bool BeginsWith(string sql, params string[] words) =>
        Array.Exists(words, word => SkipComments(sql).StartsWith(word, StringComparison.OrdinalIgnoreCase));

    private static ReadOnlySpan<char> SkipComments(string sql)
    {
        var rest = sql.AsSpan().TrimStart();
        while (rest is ['-', '-', ..] && rest.IndexOfAny('\r', '\n') is >= 0 and var end)
        {
            rest = rest[end..].TrimStart();
        }

        return rest;
    }
}
