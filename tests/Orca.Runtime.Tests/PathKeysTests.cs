using Orca.Measurement;
using Orca.Plans;
using Orca.TestKit;

namespace Orca.Tests;

public sealed class PathKeysTests
{
    private const string Key = "Zx9Qm2Lp7Vt4Rk8Wn3Yb6Hd1";

    [Fact]
    public void Hide_AnyAddress_HidesWhatItsEndpointHidesAndKeepsTheEndpoint() => Seeds.Each(0, 500, seed =>
    {
        string[] segments = [Key, $"{Key}.json", $"key-{Key}", $"Items({Key})", $"{Key};v=1", "orders", "17", "a.b", "", "%20", "v2"];
        var random = new Random(seed);
        var address = new Uri($"http://shop.test/{string.Join('/', random.GetItems(segments, random.Next(1, 6)))}");
        var endpoint = EndpointTable.Name("GET", address, address);

        string[] texts = [endpoint, $"GET {address.AbsoluteUri} → 500", $"GET {address.AbsolutePath}", address.AbsolutePath];

        Assert.All(texts, text => Assert.DoesNotContain(Key, SecretMask.None.HideInName(text)));
        Assert.Equal(endpoint, SecretMask.None.HideInName(endpoint));
    });

    [Fact]
    public void Find_RandomKeys_AreNotTakenForWords()
    {
        var random = new Random(1);
        var keys = Enumerable.Range(0, 10_000)
            .Select(_ => random.GetString("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789", 24))
            .Where(key => PathKeys.IsRandom(key));

        Assert.All(keys, key => Assert.Equal(1..25, Assert.Single(PathKeys.FindAtStart($"/{key}"))));
    }

    [Fact]
    public void HideCredentials_LinksForReaders_KeepTheirPaths()
    {
        var link = $"https://git.test/shop/commit/{Key}";
        var plan = new RunPlan { Name = "a", Scenarios = [], Target = new(link), Traces = new() { Link = $"{link}?t={{traceId}}" } };

        var shown = Redaction.HideCredentials(plan with { Tags = plan.Tags.Add("commit", link) });

        Assert.Equal((link, plan.Traces.Link), (shown.Tags["commit"], shown.Traces!.Link));
        Assert.Equal("https://git.test/shop/commit/***", shown.Target!.OriginalString);
    }
}
