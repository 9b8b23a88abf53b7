using System.Net;
using Orca.Packages;
using Orca.TestKit;
using Orca.TestKit.Servers;

namespace Orca.Tests.Packages;

public sealed class FeedPublisherTests : IAsyncDisposable
{
    private const string Package = "Acme.Tests.1.0.0.nupkg";

    private readonly Workshop _shop = new Workshop().Add(TestPackage.Library("Acme.Tests"));
    private readonly TempFolder _stored = new();
    private readonly List<string> _lines = [];
    private readonly FeedServer _server;

    public FeedPublisherTests()
    {
        _server = new(_stored.Path);
        _shop.Configure(_server.AsSource());
    }

    public async ValueTask DisposeAsync()
    {
        await _server.DisposeAsync();
        _stored.Dispose();
        _shop.Dispose();
    }

    [Fact]
    public async Task PushAsync_RightKey_StoresPackageAndSaysWhere()
    {
        _server.Key = "right-key";

        Assert.Null(await PushAsync(_server.Index, "right-key"));

        AssertStored(_stored.Path);
        Assert.Equal($"Pushing Acme.Tests 1.0.0 to feed 'web' ({_server.Index}) …", Assert.Single(_lines));
    }

    [Theory]
    [InlineData(null, "Set NUGET_API_KEY")]
    [InlineData("wrong-key", "Check that the key in NUGET_API_KEY")]
    public async Task PushAsync_WrongKeyOrNone_NamesVariableAndShowsWarning(string? key, string advice)
    {
        _server.Key = "right-key";

        var problem = await PushAsync("web", key);

        Assert.Contains("401", problem!.What, StringComparison.Ordinal);
        Assert.StartsWith(advice, problem.Advice, StringComparison.Ordinal);
        Assert.Equal($"Warning: The key '{(key is null ? "" : "***")}' may not push.", Assert.Single(_lines.Skip(1).Distinct()));
    }

    [Fact]
    public async Task PushAsync_NamedSource_SendsItsCredentials()
    {
        _server.Credentials = "u:s3cret";
        _shop.Configure(_server.AsSource(), FeedServer.AsCredentials("s3cret"));

        Assert.Null(await PushAsync("web"));

        AssertStored(_stored.Path);
    }

    [Fact]
    public async Task PushAsync_FeedWantsCredentialsAndAnyKey_NeedsNoKeyFromTheUser()
    {
        (_server.Credentials, _server.WantsAnyKey) = ("u:s3cret", true);
        _shop.Configure(_server.AsSource(), FeedServer.AsCredentials("s3cret"));

        Assert.Null(await PushAsync("web"));

        AssertStored(_stored.Path);
        Assert.StartsWith("Pushing Acme.Tests", Assert.Single(_lines), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(null, "If the feed needs an API key, set NUGET_API_KEY.")]
    [InlineData("some-key", "The feed doesn't list this version.")]
    public async Task PushAsync_BadRequest_NamesVariableIfThereIsNoKey(string? key, string advice)
    {
        _server.PushRefusal = HttpStatusCode.BadRequest;

        Assert.StartsWith(advice, (await PushAsync("web", key))!.Advice, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(HttpStatusCode.BadRequest)]
    [InlineData(HttpStatusCode.Forbidden)]
    [InlineData(HttpStatusCode.Conflict)]
    public async Task PushAsync_FeedHasVersion_SucceedsWhateverItSaysToDuplicates(HttpStatusCode refusal)
    {
        Assert.Null(await PushAsync("web"));
        _server.PushRefusal = refusal;

        Assert.Null(await PushAsync("web"));
        Assert.Equal(1, _server.Pushes);

        // The version appears between the question and the push.
        _server.IsIndexing = () => _server.Pushes == 1;
        Assert.Null(await PushAsync("web"));
        Assert.True(_server.Pushes > 1);
    }

    [Fact]
    public async Task PushAsync_ConflictForVersionThatFeedLacks_Fails()
    {
        _server.PushRefusal = HttpStatusCode.Conflict;

        var problem = await PushAsync("web");

        Assert.Contains("409", problem!.What, StringComparison.Ordinal);
        Assert.Contains("a package ID that you own", problem.Advice, StringComparison.Ordinal);
    }

    [Fact]
    public async Task PushAsync_ListIsForbidden_PushesAndTakesConflictForDuplicate()
    {
        _server.ListRefusal = () => HttpStatusCode.Forbidden;
        Assert.Null(await PushAsync("web"));
        AssertStored(_stored.Path);
        _server.PushRefusal = HttpStatusCode.Conflict;

        Assert.Null(await PushAsync("web"));

        Assert.EndsWith("Orca assumes that it has this version.", _lines[^1], StringComparison.Ordinal);
    }

    [Fact]
    public async Task PushAsync_FeedStillIndexes_SaysThatDronesWait()
    {
        _server.IsIndexing = () => true;

        Assert.Null(await PushAsync("web"));

        Assert.Contains("The drones wait for it", _lines[^1], StringComparison.Ordinal);
    }

    [Fact]
    public async Task PushAsync_SignInPage_SaysThatItIsNoFeed()
    {
        _server.SignInBelow = "";

        Assert.Contains("isn't that of a NuGet feed", (await PushAsync("web"))!.What, StringComparison.Ordinal);
    }

    [Fact]
    public async Task PushAsync_PasswordInAddress_HidesIt()
    {
        var problem = await PushAsync($"https://u:s3cret@127.0.0.1:{Ports.Free()}/index.json");

        Assert.Contains("cannot be reached", problem!.What, StringComparison.Ordinal);
        Assert.DoesNotContain("s3cret", problem + string.Concat(_lines), StringComparison.Ordinal);
    }

    [Fact]
    public async Task PushAsync_RelativeFolderWithNameOfSource_PushesToFolder()
    {
        var folder = Directory.CreateDirectory(Path.Combine(_shop.Folder, "web"));

        Assert.Null(await PushAsync("web"));

        AssertStored(folder.FullName);
    }

    [Theory]
    [InlineData("wep", "is a folder that does not exist")]
    [InlineData("http://127.0.0.1:1/index.json", "is plain http")]
    public void Open_NoUsableFeed_SaysWhy(string feed, string expected) =>
        Assert.Contains(expected, Workshop.OnlyProblem(FeedPublisher.Open(feed, _shop.Folder, null)).ToString(), StringComparison.Ordinal);

    private Task<Problem?> PushAsync(string feed, string? key = null) =>
        Workshop.Good(FeedPublisher.Open(feed, _shop.Folder, key)).PushAsync(Path.Combine(_shop.Feed, Package), _lines.Add, TestContext.Current.CancellationToken);

    private void AssertStored(string folder) => Assert.Equal(File.ReadAllBytes(Path.Combine(_shop.Feed, Package)), File.ReadAllBytes(Path.Combine(folder, Package)));
}
