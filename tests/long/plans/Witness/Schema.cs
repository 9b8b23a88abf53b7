namespace Orca.PlanWitness;

/// <summary>The tables that all pairs share, and the indexes that they choose from. On PostgreSQL, the archive has partitions.</summary>
internal static class Schema
{
    private const string Columns = "tenant int, customer int, code text, status text, day int, total int, coupon text, deleted int";

    private static readonly string[] IndexesOfOrders =
    [
        "(code)", "(lower(code))", "(tenant)", "(tenant, code)", "(tenant, day)", "(day)", "(customer)", "(customer, day)", "(coupon)",
        "(deleted)", "(status, total)", "(day) WHERE status = 'open'", "(code) WHERE deleted IS NULL",
    ];

    public static TableIndex[] Indexes { get; } =
    [
        .. IndexesOfOrders.Select(keys => new TableIndex("orders", keys)),
        .. IndexesOfOrders.Select(keys => new TableIndex("archive", keys)),
        new("customers", "(email)"),
        new("customers", "(country)"),
    ];

    /// <summary>There are ten tenants. One order in 1,000 is open, as many have a coupon, and one in 100 is deleted.</summary>
    public static string Create(int rows, bool hasPartitions) => $"""
        CREATE TABLE countries (id integer PRIMARY KEY, name text);
        CREATE TABLE customers (id integer PRIMARY KEY, email text, country int);
        CREATE TABLE orders (id integer PRIMARY KEY, {Columns});
        {(hasPartitions ? CreatePartitions() : $"CREATE TABLE archive (id integer PRIMARY KEY, {Columns});")}
        CREATE VIEW live_orders AS SELECT * FROM orders WHERE deleted IS NULL;
        CREATE VIEW live_archive AS SELECT a.* FROM archive AS a WHERE a.deleted IS NULL;
        INSERT INTO countries VALUES (1, 'at'), (2, 'be'), (3, 'ch'), (4, 'de'), (5, 'es');
        WITH RECURSIVE numbers (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM numbers WHERE n < {rows})
        INSERT INTO customers SELECT n, 'user' || n, 1 + n % 5 FROM numbers;
        INSERT INTO orders SELECT id, id % 10, 1 + id * 31 % {rows / 2}, 'c' || id, CASE id % 997 WHEN 7 THEN 'open' ELSE 'paid' END,
            id * 7919 % 100003, id * 613 % 9973, CASE id % 991 WHEN 17 THEN 'sale' END, CASE id % 101 WHEN 0 THEN id END FROM customers;
        INSERT INTO archive SELECT * FROM orders;
        """;

    private static string CreatePartitions() => $"""
        CREATE TABLE archive (id integer, {Columns}, PRIMARY KEY (id, day)) PARTITION BY RANGE (day);
        CREATE TABLE archive_old PARTITION OF archive FOR VALUES FROM (0) TO (50000);
        CREATE TABLE archive_new PARTITION OF archive FOR VALUES FROM (50000) TO (MAXVALUE);
        """;
}

internal sealed record TableIndex(string Table, string Keys)
{
    public string[] Words => Keys.Split([' ', '(', ')', ',', '=', '\''], StringSplitOptions.RemoveEmptyEntries);

    public string Name => $"ix_{Table}_{string.Join('_', Words)}";

    public string Create => $"CREATE INDEX {Name} ON {Table} {Keys};";

    public string Drop => $"DROP INDEX {Name};";

    public override string ToString() => $"{Table} {Keys}";
}
