using System.Text.Json.Serialization;
using Orca.Plans;
using Orca.Plans.FileFormat;
using Orca.TestKit;
using Orca.Tests.Simulation;

namespace Orca.Tests.Plans;

public sealed class SharedValuesTests
{
    private const string Token = "S3cretOfAda";

    private static RunSpec Run => new(DrivenSwarm.Plan(quorum: 1));

    [Fact]
    public void Hide_TextsOfSharedTuples_HidesThoseThatCouldBeSecrets()
    {
        var run = With(Run, "admin", (User: "ada", Token));
        run = With(run, "others", new[] { (1, 2, 3, 4, 5, 6, 7, Tokens: new[] { "S3cretOfBob" }) });
        run = With(run, "shop", new { Name = "Corner Shop", Owner = Tuple.Create("carol", "S3cretOfCarol") });

        var hidden = SecretMask.For(run, _ => null).Hide($"ada {Token}, S3cretOfBob, carol S3cretOfCarol, Corner Shop");

        Assert.Equal("ada ***, ***, carol ***, Corner Shop", hidden);
    }

    [Fact]
    public void Hide_CredentialBehindManyTuples_HidesIt()
    {
        var orders = Enumerable.Range(1_000, 200).Select(number => (number, $"order-{number}")).ToList();

        var run = With(Run, "shop", new { orders, Token });

        Assert.Equal("***", SecretMask.For(run, _ => null).Hide(Token));
    }

    [Fact]
    public void Hide_ManyAccountsInTuples_HidesTheirTokensFirst()
    {
        var accounts = Enumerable.Range(100, 60).Select(number => ($"user{number}", $"{Token}{number}")).ToList();

        Assert.Equal("***", SecretMask.For(With(Run, "accounts", accounts), _ => null).Hide(accounts[^1].Item2));
    }

    [Theory]
    [InlineData("list invoices", "list *** (first)")]
    [InlineData("GET /open%20payments/invoices", "GET /***/*** (second, first)")]
    [InlineData("GET /order-17", "GET /*** (pair 1)")]
    [InlineData("GET /S3cretOfAda", "GET /***")]
    [InlineData("pay invoices", "pay ***")]
    [InlineData("home", "home")]
    public void HideInName_SeveralSharedTexts_NamesThemUnlessAThresholdHasTheMask(string name, string expected)
    {
        RunSpec run = new(Run.Plan with { Thresholds = [Workshop.Good(ThresholdText.Parse("open/'pay ***' p95 < 1s"))] });
        var shared = With(With(run, "first", "invoices"), "second", "open payments");
        shared = With(With(shared, "token", Token), "pair", (17, "order-17"));
        var ofLibrary = SecretMask.For(run, _ => null);
        ofLibrary.AddShared(shared.Shared);

        Assert.All([SecretMask.For(shared, _ => null), ofLibrary], mask => Assert.Equal(expected, mask.HideInName(name)));
    }

    [Fact]
    public void AddShared_InParallelAndTwice_HidesAndNamesEachTextOnce()
    {
        var values = Enumerable.Range(100, 100).Select(number => SharedValue.Of($"shop{number}", $"tea-{number}")).ToList();
        var mask = SecretMask.For(With(Run, "shop100", "tea-100"), _ => null);

        Parallel.ForEach([.. values, .. values.Take(10)], value => mask.AddShared(value));

        Assert.All(values, value => Assert.Equal($"GET /*** ({value.Name})", mask.HideInName($"GET /{value.Text}")));
    }

    [Fact]
    public void HideInName_OneSharedTextBesidesCredentials_AddsNoName()
    {
        var run = With(With(Run, "tenant", "acme"), "token", Token);

        Assert.Equal("GET /***", SecretMask.For(run, _ => null).HideInName("GET /acme"));
    }

    [Fact]
    public void Write_StateThatJsonLeavesOut_NamesTheMember()
    {
        AssertRejected(new Captured(9) { Name = "a" }, "Captured.id");
        AssertRejected(new Hidden { Id = 9 }, "Hidden.Id");
        AssertRejected(new Hidden { Ids = { 9 } }, "Hidden.Ids");
        AssertRejected(new Hidden { Owner = new(9) }, "Hidden.Owner");
        AssertRejected(new Heir { Id = 9 }, "Hidden.Id");
        AssertRejected(new Dictionary<string, Hidden[]> { ["a"] = [new(), new() { Id = 9 }] }, "Hidden.Id");
        AssertRejected(new HiddenStruct { Id = Guid.NewGuid() }, "HiddenStruct.Id");

        static void AssertRejected<T>(T value, string member) =>
            Assert.Contains($"{member} isn't public", Assert.Throws<ArgumentException>(() => SharedValue.Of("order", value)).Message);
    }

    [Fact]
    public void Write_StateThatSurvivesOrIsIgnored_Shares()
    {
        var read = Share<Kept, Kept>(new(9) { Included = 8, Ignored = 7, Items = Enumerable.Range(1, 2).Select(item => item) });

        Assert.Equal((9, 8, 0, 3), (read.Id, read.Included, read.Ignored, read.Items.Sum()));
        Assert.Equal(0, Share<Hidden, Hidden>(new()).Id);
    }

    [Fact]
    public void Write_FilledCacheOrUndeclaredType_Shares()
    {
        var tags = new Cached { Tags = ["a"] };
        Assert.True(tags.Has("a"));

        Assert.True(Share<Cached, Cached>(tags).Has("a"));
        Assert.Equal(9, Share<object[], Kept[]>([new Kept(9)])[0].Id);
    }

    [Fact]
    public void Read_TypeWithNoneOfTheMembers_Throws()
    {
        AssertRejected<Order>(new { orderId = 9 });
        AssertRejected<Order>((9, "a"));
        AssertRejected<(int, string)?>(new Order(9));
        AssertRejected<Order[]>(new[] { new { orderId = 9 } });
        AssertRejected<Dictionary<string, List<Order>>>(new { a = new[] { new { orderId = 9 } } });

        static void AssertRejected<T>(object value) =>
            Assert.Contains("has another type", Assert.Throws<InvalidOperationException>(() => Share<object, T>(value)).Message);
    }

    [Fact]
    public void Read_TypeWithSomeOfTheMembers_ReadsThose()
    {
        Assert.Equal(new Order(9), Share<object, Order>(new { id = 9, name = "a" }));
        Assert.Equal(new Order(0), Share<object, Order>(new { }));
        Assert.Empty(Share<object, Order[]>(Array.Empty<int>()));
        Assert.Equal(9, Share<object, Dictionary<string, int>>(new { orderId = 9 })["orderId"]);
    }

    private static TRead Share<T, TRead>(T value) => SharedValue.Of("order", value).As<TRead>();

    private static RunSpec With<T>(RunSpec run, string name, T value) =>
        run with { Shared = run.Shared.Add(SharedValue.Of(name, value)) };

    private readonly record struct HiddenStruct
    {
        internal Guid Id { get; init; }
    }

    private sealed record Order(int Id);

    private sealed class Cached
    {
        private HashSet<string>? _set;

        public string[] Tags { get; init; } = [];

        public bool Has(string tag) => (_set ??= [.. Tags]).Contains(tag);
    }

    private sealed class Captured(int id)
    {
        public Captured()
            : this(0)
        {
        }

        public string Name { get; init; } = "";

        public override string ToString() => $"{id}";
    }

    private class Hidden
    {
        internal int Id { get; init; }

        internal HashSet<int> Ids { get; } = [];

        internal Order? Owner { get; init; }
    }

    private sealed class Heir : Hidden;

    private sealed class Kept(int id)
    {
        private readonly Lock _lock = new();
        private readonly int _number = id;

        public int Id
        {
            get
            {
                lock (_lock)
                {
                    return _number;
                }
            }
        }

        public IEnumerable<int> Items { get; init; } = [];

        [JsonInclude]
        internal int Included { get; init; }

        [JsonIgnore]
        internal int Ignored { get; init; }
    }
}
