/// <summary>The test of bench/sweep/run. Its parameters are the sizes of the inputs that code controls.</summary>
public sealed class Visit : ILoadTest, ISwarmSetup
{
    private string[] _paths = [], _steps = [], _checks = [], _metrics = [];
    private DataFeed<Account>? _accounts;
    private bool _thinks;

    public ValueTask<string?> SetUpSwarmAsync(LoadTestContext context, CancellationToken ct)
    {
        context.Share("accounts", Names(context, "accounts").Select(name => new Account(name, name.PadLeft(64, '0'))).ToArray());
        foreach (var name in Names(context, "texts"))
        {
            context.Share(name, new string('ü', 16_384));
        }

        return default;
    }

    public ValueTask SetUpAsync(LoadTestContext context, CancellationToken ct)
    {
        _paths = [.. Names(context, "endpoints").Select(name => $"/{name}/tea").DefaultIfEmpty("/")];
        _steps = Names(context, "steps");
        _checks = Names(context, "checks");
        _metrics = Names(context, "metrics");
        _thinks = context.Parameters["thinks"] is not null;
        if (context.Parameters["csv"] is { } file)
        {
            _accounts = DataFeed.Unique(new DataFile(file).ReadCsv(row => new Account(row["user"], row["password"])));
        }

        return default;
    }

    public async ValueTask RunAsync(VirtualUser user, CancellationToken ct)
    {
        _accounts?.Next(user);
        var turn = user.Random.Next();
        var path = _paths[turn % _paths.Length];
        if (_thinks)
        {
            await user.ThinkAsync(TimeSpan.Zero, TimeSpan.FromMinutes(1));
        }

        var text = _steps.Length > 0
            ? await user.StepAsync(_steps[turn % _steps.Length], ct => user.Http.GetStringAsync(path, ct))
            : await user.Http.GetStringAsync(path, ct);
        if (_checks.Length > 0)
        {
            user.Check(_checks[turn % _checks.Length], text.Length == 0);
        }

        if (_metrics.Length > 0)
        {
            user.Record(_metrics[turn % _metrics.Length], turn % 1_000);
        }
    }

    public ValueTask TearDownSwarmAsync(LoadTestContext context, CancellationToken ct) => default;

    // The names have only letters, because Orca takes a number in a path for an ID. plans.jq makes the same ones.
    public static string[] Names(int count) =>
        [.. Enumerable.Range(0, count).Select(number => string.Concat($"{number}".Select(digit => (char)(digit - '0' + 'k'))))];

    private static string[] Names(LoadTestContext context, string parameter) =>
        Names(int.Parse(context.Parameters[parameter] ?? "0", null));
}

internal sealed record Account(string Name, string Password);
