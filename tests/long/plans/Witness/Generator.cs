namespace Orca.PlanWitness;

/// <summary>Draws the query and the indexes of an endpoint, and a change. It doesn't know which changes do harm.</summary>
internal sealed class Generator(Random random)
{
    // Each row has the usual form of a filter, and then what an edit can make of it.
    private static readonly string[][] Filters =
    [
        [
            "o.code = 'c70007'", "lower(o.code) = 'c70007'", "o.code IS NOT NULL AND lower(o.code) = 'c70007'",
            "o.code IS NOT NULL AND o.code LIKE '%70007%'", "o.code IS NOT NULL AND o.code = 'c70007'", "o.code IN ('c70007', 'c80007')",
            "(o.code = 'c70007' OR o.coupon = 'gift')",
        ],
        ["o.customer = 20218", "CAST(o.customer AS text) = '20218'", "(o.customer = 20218 OR o.customer IS NULL)", "20218 = o.customer"],
        ["o.id = 70007", "o.id + 1 = 70008", "o.id IN (70007, 80007)"],
        ["o.day >= 60000 AND o.day < 60050", "o.day / 50 = 1200", "o.day BETWEEN 60000 AND 60049", "o.day >= 60000"],
        ["o.status = 'open'", "o.status <> 'paid'", "upper(o.status) = 'OPEN'"],
        ["o.coupon IS NOT NULL", "coalesce(o.coupon, '') <> ''", "o.coupon = 'sale'"],
        ["o.deleted IS NULL", "coalesce(o.deleted, 0) = 0"],
        ["o.tenant = 7", "o.tenant IN (7, 11)"],
    ];

    private static readonly (string Join, string? Filter)[] Joins =
    [
        ("JOIN customers AS c ON c.id = o.customer", null),
        ("LEFT JOIN customers AS c ON c.id = o.customer LEFT JOIN countries AS n ON n.id = c.country", null),
        ("JOIN customers AS c ON c.id = o.customer", "c.email = 'user20218'"),
        ("JOIN customers AS c ON c.id = o.customer", "lower(c.email) = 'user20218'"),
        ("JOIN customers AS c ON c.id = o.customer JOIN countries AS n ON n.id = c.country", "n.name = 'de'"),
        ("", "o.customer IN (SELECT c.id FROM customers AS c WHERE c.email = 'user20218')"),
        ("", "EXISTS (SELECT 1 FROM customers AS c WHERE c.id = o.customer AND c.country = 4)"),
    ];

    private static readonly string[] Shapes =
    [
        "SELECT o.id, o.total …", "SELECT o.id, o.total … ORDER BY o.day", "SELECT o.id, o.total … LIMIT 1",
        "SELECT o.id, o.total … ORDER BY o.day DESC LIMIT 10", "SELECT o.id, o.total … ORDER BY o.day, o.id LIMIT 10",
        "SELECT o.id, o.total … ORDER BY o.id LIMIT 10", "SELECT o.id, o.total … ORDER BY o.total LIMIT 10",
        "SELECT max(o.day) …", "SELECT o.status, sum(o.total) … GROUP BY o.status", "SELECT EXISTS (SELECT 1 …)",
        "SELECT s.id, b.email FROM (SELECT o.id, o.customer … ORDER BY o.day DESC LIMIT 10) AS s JOIN customers AS b ON b.id = s.customer",
    ];

    private static readonly string[] Batches = ["SET lock_timeout = 5000; ", "UPDATE countries SET name = name; ", "SELECT 1; "];

    public (Build Before, Build After) DrawPair()
    {
        var before = DrawBuild();
        var after = before;
        while (after.ToString() == before.ToString())
        {
            after = Change(before);
        }

        after = Chance(0.15) ? Change(after) : after;
        return (before, after with { ListsCountries = before.ListsCountries && Chance(0.5) });
    }

    private Build DrawBuild()
    {
        var filters = random.GetItems(Filters, Pick(0, 1, 1, 1, 2)).Concat(Chance(0.25) ? [Filters[^1]] : []).Distinct();
        var build = new Build(Pick("orders", "orders", "archive"), Pick(Shapes), [.. filters.Select(DrawForm)])
        {
            UsesView = Chance(0.2),
            Joined = Chance(0.3) ? Pick(Joins) : default,
            Batch = Chance(0.05) ? Pick(Batches) : "",
            ListsCountries = Chance(0.25),
        };
        return build with { Indexes = [.. build.PossibleIndexes.Where(index => Chance(build.Mentions(index) ? 0.6 : 0.1))] };
    }

    private Build Change(Build build) => random.Next(14) switch
    {
        < 4 => DropIndex(build),
        4 => AddIndex(build),
        5 => AddIndex(DropIndex(build)),
        < 9 => build with { Filters = [.. build.Filters.Select(filter => Chance(0.7) ? Pick(FormsOf(filter)) : filter)] },
        9 => build with { Filters = [.. build.Filters.Append(DrawForm(Pick(Filters))).DistinctBy(FormsOf)] },
        10 => build with { Filters = [.. build.Filters.Skip(1)] },
        11 => build with { Shape = Pick(Shapes) },
        12 => build with { Joined = Chance(0.7) ? Pick(Joins) : default },
        _ => build with { UsesView = !build.UsesView },
    };

    private Build DropIndex(Build build) =>
        build with { Indexes = [.. build.Indexes.Where(index => !build.Mentions(index) || Chance(0.4))] };

    private Build AddIndex(Build build) => build with { Indexes = [.. build.Indexes.Union([Pick(build.PossibleIndexes)])] };

    private static string[] FormsOf(string filter) => Filters.First(forms => forms.Contains(filter));

    private string DrawForm(string[] forms) => Chance(0.85) ? forms[0] : Pick(forms);

    private T Pick<T>(params T[] choices) => choices[random.Next(choices.Length)];

    private bool Chance(double probability) => random.NextDouble() < probability;
}

/// <summary>One side of a pair: the commands of an endpoint, and the indexes of its database.</summary>
internal sealed record Build(string Table, string Shape, string[] Filters)
{
    public bool UsesView { get; init; }

    public (string? Join, string? Filter) Joined { get; init; }

    /// <summary>Gets the statement that precedes the query in its command.</summary>
    public string Batch { get; init; } = "";

    /// <summary>Gets whether a second command scans a tiny table.</summary>
    public bool ListsCountries { get; init; }

    public TableIndex[] Indexes { get; init; } = [];

    public TableIndex[] PossibleIndexes => Array.FindAll(Schema.Indexes, index => index.Table == Table || index.Table == "customers");

    public string[] Queries => ListsCountries ? [Query, "SELECT n.name FROM countries AS n"] : [Query];

    public string[] Commands => [Batch + Query, .. Queries[1..]];

    private string Query
    {
        get
        {
            var filter = string.Join(" AND ", Filters.Append(Joined.Filter).OfType<string>());
            var source = $"FROM {(UsesView ? "live_" : "")}{Table} AS o {Joined.Join}".TrimEnd();
            return Shape.Replace("…", filter is [] ? source : $"{source} WHERE {filter}", StringComparison.Ordinal);
        }
    }

    public bool Mentions(TableIndex index) => Query.Contains(index.Words[0], StringComparison.Ordinal);

    public override string ToString() => $"{string.Join(" | ", Commands)}\n      indexes: {string.Join<TableIndex>(", ", Indexes)}";
}
