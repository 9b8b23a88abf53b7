using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Orca.Hosting;
using Orca.TestKit;

namespace Orca.Tests.Hosting;

public sealed class SecretTests : IDisposable
{
    private const string Secret = "S3cret/v&lue";

    private static readonly Stages Twice = Load.Iterations(2, users: 1).For(minutes: 1);

    private readonly TempFolder _folder = new();
    private readonly LogLines _log = new();

    [Fact]
    [Trait("Duration", "Slow")]
    public async Task Run_TestUsesSecretsEverywhere_GetsThemButNoFileOrLogHasThem()
    {
        var received = "";
        var result = await RunAsync(LoadTest.Create().Scenario("visit", Twice, async (user, ct) =>
        {
            var (key, password) = (user.Context.Parameters["key"]!, user.Context.Parameters["password"]!);
            received = $"{key} {password}";
            user.Context.Logger.Log(LogLevel.Error, default, key, new IOException(password), (text, _) => $"logged {text}");
            user.Context.Attach(key, new JsonObject { ["used"] = password });
            foreach (var name in new[] { key, password })
            {
                user.Check(name, true);
                user.Count(name);
                await user.StepAsync(name, _ => ValueTask.CompletedTask);
            }

            await Assert.ThrowsAsync<HttpRequestException>(() => user.Http.GetAsync($"/{Uri.EscapeDataString(key)}", ct));
            throw new IOException($"rejected {key}");
        }));

        Assert.Equal($"{Secret} S3cretToo", received);
        Assert.Equal(4, result.Step("***").Ok);
        Assert.Contains("logged ***\nSystem.IO.IOException: ***", _log.All);
    }

    [Fact]
    public async Task Run_StartOfUsersThrowsWithASecret_HidesIt()
    {
        var result = await RunAsync(LoadTest.Create().Scenario<string>("visit", Twice, (_, _) => throw new IOException($"rejected {Secret}"), (_, _, _) => ValueTask.CompletedTask));

        Assert.Contains("rejected ***", Assert.Throws<LoadTestFailedException>(result.EnsurePassed).Message, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Duration", "Slow")]
    public async Task Run_SetUpThrowsWithAPassword_HidesIt()
    {
        var result = await RunAsync(LoadTest.Create().SetUp(_ => throw new IOException("rejected S3cretToo")).Scenario("visit", Twice, (_, _) => ValueTask.CompletedTask));

        Assert.EndsWith("rejected ***", result.Problems[0].What, StringComparison.Ordinal);
    }

    public void Dispose()
    {
        _folder.Dispose();
        _log.Dispose();
    }

    private async Task<LoadTestResult> RunAsync(LoadTest test)
    {
        // A port that is taken but not listening refuses connections.
        using var port = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        port.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        var result = await test
            .Target($"http://{port.LocalEndPoint}/?code=S3cretCode")
            .Plan(plan => plan.Secret("key", "k").Parameter("password", "S3cretToo").Tag("apiKey", "S3cretTag"))
            .Results(leader => leader.Services
                .AddLogging(logging => logging.ClearProviders().AddProvider(_log).SetMinimumLevel(LogLevel.Trace))
                .PostConfigure<OrcaOptions>(options => (options.Out, options.Secrets["k"]) = (_folder.Path, Secret)))
            .RunAsync(TestContext.Current.CancellationToken);

        var files = Directory.GetFiles(_folder.Path, "*", SearchOption.AllDirectories).Select(File.ReadAllText).ToList();
        Assert.Equal(result.Report is not null, files.Count > 0);
        Assert.All(files.Concat(_log.All), text => Assert.DoesNotContain("S3cret", text, StringComparison.Ordinal));
        return result;
    }
}
