using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Orca.Hosting;
using Orca.Plans;
using Orca.TestKit;

namespace Orca.Tests.Hosting.Programs;

[Trait("Duration", "Slow")]
public sealed class SetUpAndLoginTests : IDisposable
{
    private static readonly Stages Twice = Load.Iterations(2, users: 2).For(minutes: 1);

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task SetUp_SharesAValue_AllUsersGetItAndNoFileHasIt()
    {
        var seen = new ConcurrentQueue<string>();

        await RunAsync(LoadTest.Create().Plan(plan => plan.Parameter("tenant", "a"))
            .SetUp(delegate { return Task.CompletedTask; })
            .SetUp((setUp, ct) => Task.Run(() => setUp.Share("Ticket", $"S3cret-{setUp.Target!.Host}-{setUp.Parameters["tenant"]}"), ct))
            .Scenario("visit", Twice, (user, _) =>
            {
                seen.Enqueue(user.Context.FromSetUp("ticket"));
                user.Fail("Refused", $"refused {seen.First()}");
                Assert.Throws<InvalidOperationException>(() => user.Context.FromSetUp("other"));
                return ValueTask.CompletedTask;
            }));

        Assert.Equal(["S3cret-shop.test-a", "S3cret-shop.test-a"], seen);
        AssertHidden("refused ***");
    }

    [Theory]
    [InlineData("a b", 1, "The name of a shared value")]
    [InlineData("long", 16_385, "the maximum is 16384")]
    [InlineData("fine", 1, "refused ***")]
    public async Task SetUp_Throws_SaysWhyWithoutItsValues(string name, int length, string expected)
    {
        var result = await RunAsync(LoadTest.Create().Scenario("visit", Twice, (_, _) => ValueTask.CompletedTask).SetUp((setUp, _) =>
        {
            setUp.Share("first", "S3cretValue");
            setUp.Share(name, new('x', length));
            throw new IOException("refused S3cretValue");
        }));

        Assert.Equal(ExitCode.Aborted, result.ExitCode);
        Assert.Contains(expected, result.Problems[0].What, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Run_TestRepeatsPasswordsAndASecretHeader_NoFileHasThem()
    {
        var http = new HttpSettings
        {
            Auth = new(AuthScheme.Digest) { User = "ada", Password = "S3cretOfPlan" },
            SecretHeaders = new Dictionary<string, string> { ["X-Shop"] = "shop" },
        };

        await RunAsync(LoadTest.Create().Plan(plan => plan.Http(http)).Scenario("visit", Twice, (user, _) =>
        {
            user.UseAccount("bob", "S3cretOfRow");
            return ValueTask.FromException(new IOException("refused S3cretOfPlan, S3cretOfRow, S3cretOfDrone"));
        }));

        AssertHidden("refused ***, ***, ***");
    }

    private void AssertHidden(string expected)
    {
        var files = Directory.GetFiles(_folder.Path, "*", SearchOption.AllDirectories).Select(File.ReadAllText).ToList();
        Assert.Contains(files, text => text.Contains(expected, StringComparison.Ordinal));
        Assert.All(files, text => Assert.DoesNotContain("S3cret", text, StringComparison.Ordinal));
    }

    private Task<LoadTestResult> RunAsync(LoadTest test) => test.Target("http://shop.test/")
        .Results(leader => leader.Services
            .PostConfigure<OrcaOptions>(options => (options.Out, options.Secrets["shop"]) = (_folder.Path, "S3cretOfDrone")))
        .RunAsync(TestContext.Current.CancellationToken);
}
