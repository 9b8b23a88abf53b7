using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Hosting;
using Orca.Hosting;

namespace Orca.Tests.Hosting.Configuration;

/// <summary>Tests what a host with invalid options says and returns.</summary>
[Collection(nameof(Console))]
public class OptionsCheckTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task RunAsync_InvalidOptions_ReportsAllOnOneLineEachAndExitsWith2(bool isDrone)
    {
        using var host = Build(isDrone);
        var (before, errors) = (Console.Error, new StringWriter());
        Console.SetError(errors);
        try
        {
            await host.RunAsync(TestContext.Current.CancellationToken);

            Assert.Equal(ExitCode.BadInput, Environment.ExitCode);
        }
        finally
        {
            Console.SetError(before);
            Environment.ExitCode = 0;
        }

        AssertComplete(errors.ToString().Split(Environment.NewLine, StringSplitOptions.RemoveEmptyEntries));
    }

    [Fact]
    public async Task RunOrcaAsync_InvalidOptions_ReturnsAll()
    {
        var result = await Build(isDrone: true).RunOrcaAsync(TestContext.Current.CancellationToken);

        Assert.Equal(ExitCode.BadInput, result.ExitCode);
        AssertComplete([.. result.Problems.Select(problem => problem.What)]);
    }

    [CollectionDefinition(nameof(Console), DisableParallelization = true)]
    public sealed class WithoutOthers;

    private static void AssertComplete(string[] lines)
    {
        Assert.Contains("Orca:Swarms isn't an option. Did you mean 'Swarm'?", lines);
        Assert.Contains("Orca:Redis:Endpoint isn't an option. Did you mean 'Endpoints'?", lines);
        Assert.Contains("Orca:Redis:Endpoints is empty: name at least one server, such as localhost:6379. On the command line, use --redis.", lines);
        Assert.Contains(lines, line => line.StartsWith("Orca:Swarm is 'Bad Name'.", StringComparison.Ordinal));
    }

    private static IHost Build(bool isDrone)
    {
        var builder = Host.CreateEmptyApplicationBuilder(new());
        builder.Configuration.AddInMemoryCollection(new Dictionary<string, string?>
        {
            ["Orca:Swarm"] = "Bad Name",
            ["Orca:Swarms"] = "shop",
            ["Orca:Package"] = "Acme.Tests",
            ["Orca:Redis:Endpoint"] = "localhost:6379",
        });
        if (isDrone)
        {
            builder.AddOrcaDrone().UseRedis();
        }
        else
        {
            builder.AddOrcaLeader().UseRedis();
        }

        return builder.Build();
    }
}
