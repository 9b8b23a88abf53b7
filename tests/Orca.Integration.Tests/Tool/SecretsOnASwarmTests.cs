using System.Text;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Hosting;
using Orca.Hosting;
using Orca.TestKit;
using Orca.TestKit.Servers;
using Orca.Tests.Execution.Http;
using StackExchange.Redis;

namespace Orca.Tests.Tool;

public sealed class SecretsOnASwarmTests
{
    [Fact]
    public async Task Run_ServerRepeatsWhatALoginGave_NeitherRedisNorAnyOutputHasIt()
    {
        var ct = TestContext.Current.CancellationToken;
        using var folder = new TempFolder();
        await using var redis = await RedisServer.StartAsync();
        await using var server = await HttpRun.KestrelAsync(context =>
        {
            if (context.Request.Path == "/login")
            {
                context.Response.Cookies.Append("visit", "S3cretCookie0123");
                return context.Response.WriteAsync("""{"token":"S3cretToken0123"}""");
            }

            context.Response.StatusCode = 500;
            var key = $"{context.Request.Headers.Authorization}".Split(' ')[1];
            return context.Response.WriteAsync($"Session {context.Request.Cookies["visit"]} of key {key} has expired");
        });
        await File.WriteAllTextAsync(
            folder.At("a.http"),
            $$$"""
            # @name login
            POST {{{server.Address()}}}login

            ###
            GET {{{server.Address()}}}orders
            Authorization: Bearer {{login.response.body.$.token}}
            """,
            ct);
        var builder = Host.CreateEmptyApplicationBuilder(new());
        builder.AddOrcaDrone(drone =>
        {
            drone.Cache = folder.At("cache");
            drone.AllowedPackages.Add("Orca.Http");
            drone.AllowedTargets.Add("127.0.0.1");
        }).UseRedis(options => options.Endpoints.Add(redis.Endpoint));
        using var drones = builder.Build();
        await drones.StartAsync(ct);

        OrcaProcess[] runs =
        [
            await OrcaProcess.RunAsync(folder.Path, "run", "a.http", "--once"),
            await OrcaProcess.RunAsync(
                folder.Path, $"run a.http --rate 5 --for 1s --json --redis {redis.PatientAddress} --quorum 1".Split(' ')),
        ];
        await drones.StopAsync(ct);

        await using var client = await ConnectionMultiplexer.ConnectAsync(redis.Endpoint);
        var stored = new StringBuilder();
        await foreach (var key in client.GetServers()[0].KeysAsync())
        {
            stored.AppendJoin('\n', (await client.GetDatabase().HashValuesAsync(key)).Select(value => Encoding.Latin1.GetString(value!)));
        }

        string[] outputs = [.. runs.Select(run => run.Output + run.Error), stored.ToString()];
        var files = Directory.GetFiles(folder.At("orca-reports"), "*", SearchOption.AllDirectories).Select(File.ReadAllText);
        Assert.All(outputs, text => Assert.Contains("Session *** of key *** has expired", text, StringComparison.Ordinal));
        Assert.All(outputs.Concat(files), text => Assert.DoesNotContain("S3cret", text, StringComparison.Ordinal));
    }
}
