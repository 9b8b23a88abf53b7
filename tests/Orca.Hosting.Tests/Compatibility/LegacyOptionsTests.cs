using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Orca.Hosting;

namespace Orca.Tests.Hosting;

public sealed class LegacyOptionsTests
{
    [Fact]
    public void AddOrcaSwarm_OldOptionsTypes_ShareTheCurrentOptions()
    {
        var builder = CreateBuilder("--Orca:Profile=Usual", "--Orca:Feeds:0=first");
        builder.AddOrcaSwarm(swarm => (swarm.Quiet, swarm.Drones) = (true, 3));
        builder.AddOrcaLeader((OrcaLeaderOptions leader) => leader.Feeds.Add("second"));
        builder.Services.Configure<OrcaDroneOptions>(drone => drone.AllowedTargets.Add("localhost"));
        using var host = builder.Build();

        var old = host.Services.GetRequiredService<IOptions<OrcaSwarmOptions>>().Value;
        var options = host.Services.GetRequiredService<IOptions<OrcaOptions>>().Value;

        Assert.Equal((ConsoleOutput.Verdict, 3, "Default"), (options.Console, options.Drones, options.Profile.ToString()));
        Assert.Equal(["first", "second"], options.Feeds);
        Assert.Equal(["localhost"], options.AllowedTargets);
        Assert.Equal(("Acme.Tests", true), (old.Package, old.Quiet));
    }

    [Theory]
    [InlineData("--Orca:Quiet=true", ConsoleOutput.Verdict)]
    [InlineData("--Orca:Quiet=false", ConsoleOutput.Progress)]
    [InlineData("--Orca:Quiet=true --Orca:Console=None", ConsoleOutput.None)]
    public void Quiet_InConfiguration_IsTheDefaultForConsole(string arguments, ConsoleOutput expected)
    {
        var builder = CreateBuilder(arguments.Split(' '));
        builder.AddOrcaSwarm();
        using var host = builder.Build();

        Assert.Equal(expected, host.Services.GetRequiredService<IOptions<OrcaOptions>>().Value.Console);
    }

    [Theory]
    [InlineData("0123456789abcdef", null)]
    [InlineData(null, "0123456789abcdef")]
    public async Task SwarmKey_InConfigurationOrCode_IsRefused(string? configured, string? coded)
    {
        var builder = CreateBuilder($"--Orca:SwarmKey={configured}");
        builder.AddOrcaSwarm(swarm => swarm.SwarmKey += coded);

        OrcaRunResult result = await builder.Build().RunOrcaAsync(TestContext.Current.CancellationToken);

        Assert.Equal((ExitCode.BadInput, LegacyOptions.SwarmKeyRefusal), (result.ExitCode, Assert.Single(result.Problems).What));
    }

    private static HostApplicationBuilder CreateBuilder(params string[] arguments)
    {
        var builder = Host.CreateEmptyApplicationBuilder(new());
        builder.Configuration.AddCommandLine(["--Orca:Package=Acme.Tests", .. arguments]);
        return builder;
    }
}
