using Orca.TestKit;

namespace Orca.Tests.Runs;

[Trait("Duration", "Slow")]
public sealed class HostedServicePackageTests
{
    // This process has ASP.NET Core, whose copy of the real assembly a package would get. The part 'doors' runs with the real one.
    private const string Source = """
        namespace Microsoft.Extensions.Hosting;

        public abstract class BackgroundService;

        public interface IHostedService
        {
            Task StartAsync(CancellationToken ct) => Task.CompletedTask;
            Task StopAsync(CancellationToken ct) => Task.CompletedTask;
        }

        public interface IHostApplicationLifetime
        {
            CancellationToken ApplicationStarted { get; }
            CancellationToken ApplicationStopping { get; }
            CancellationToken ApplicationStopped { get; }
            void StopApplication();
        }

        public sealed class Startup : ILoadTestStartup, IHostedService
        {
            public void ConfigureServices(IServiceCollection services, IConfiguration parameters) =>
                services.AddSingleton<IHostedService>(this).StartHostedServices();
        }

        public sealed class SampleLoadTest(IHostApplicationLifetime lifetime) : ILoadTest
        {
            public ValueTask RunAsync(VirtualUser user, CancellationToken ct)
            {
                var isOwn = typeof(IHostApplicationLifetime).IsCollectible;
                user.Count($"own copy: {isOwn}, started: {lifetime.ApplicationStarted.IsCancellationRequested}");
                return default;
            }
        }
        """;

    [Fact]
    public async Task Run_TwiceInTheHostsProcess_StartsTheServicesEachTime()
    {
        using var shop = new Workshop();
        shop.Add(new TestPackage("Acme.Hosted").Source(Source)
            .File("orca.json", """{ "scenarios": { "sample": { "load": [ { "iterations": 1, "users": 1, "for": "9m" } ] } } }"""));

        for (var i = 0; i < 2; i++)
        {
            var run = await HostedRun.RunAsync(shop, options => options.Package = "Acme.Hosted");

            Assert.Empty(run.Result.Problems);
            Assert.Equal("own copy: True, started: True", Assert.Single(run.Result.Report!.Scenarios[0].Measured.Metrics).Name);
        }
    }
}
