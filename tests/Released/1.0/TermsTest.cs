namespace Orca.Released;

[LoadTest("terms")]
public sealed class TermsTest : ILoadTest
{
    private static readonly IReadOnlyList<string> Terms = DataFile.Beside<TermsTest>("words/terms.csv").ReadCsv(row => row["term"]);
    private DataFeed<string> _unique;

    public ValueTask SetUpAsync(LoadTestContext context, CancellationToken ct)
    {
        _unique = DataFeed<string>.Unique(Terms, context.Drone);
        return default;
    }

    public ValueTask RunAsync(VirtualUser user, CancellationToken ct)
    {
        user.Check($"unique-{_unique.Next(user)}", true);
        user.Check($"circular-{DataFeed<string>.Circular(Terms).Next(user)}", true);
        user.Check("random", Terms.Contains(DataFeed<string>.Random(Terms).Next(user)));
        return default;
    }
}
