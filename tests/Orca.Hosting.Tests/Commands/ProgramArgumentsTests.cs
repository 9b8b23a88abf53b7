using Orca.Hosting.Commands;
using Orca.Plans;
using Orca.TestKit;

namespace Orca.Tests.Hosting.Commands;

public sealed class ProgramArgumentsTests
{
    [Theory]
    [InlineData("--tagret http://localhost/", "Unknown option '--tagret'. Did you mean '--target'?")]
    [InlineData("--usres 5", "Unknown option '--usres'. Did you mean '--users'?")]
    [InlineData("--vus 5", "Unknown option '--vus'. Did you mean '--users'?")]
    [InlineData("--colour", "Unknown option '--colour'. '-- --help' lists the options.")]
    [InlineData("--users two", "'--users two' isn't a whole number. The default is 2.")]
    [InlineData("--users", "'--users' has no value. The default is 2.")]
    [InlineData("--users 5 --users=x", "'--users x' isn't a whole number. The default is 2.")]
    [InlineData("--drones two", "'--drones two' isn't a number of drones. Write 1 to 100.")]
    [InlineData("--drones 0", "'--drones 0' isn't a number of drones. Write 1 to 100.")]
    [InlineData("--drones 101", "'--drones 101' isn't a number of drones. Write 1 to 100.")]
    [InlineData("--drones -1", "'--drones -1' isn't a number of drones. Write 1 to 100.")]
    [InlineData("--quorum 0 --redis localhost", "'--quorum 0' isn't a number of drones. Write a whole number, 1 or more.")]
    [InlineData("--quorum 3", "'--quorum 3' asks for more drones than this process starts. Add --drones 3, or --redis to run on a swarm.")]
    [InlineData("--redis localhost --drones 3", "'--drones' runs in this process, and '--redis' on a swarm: use only one of them.")]
    [InlineData("--redis localhost --once", "'--once' runs in this process, and '--redis' on a swarm: use only one of them.")]
    [InlineData("--out", "'--out' has no value. '-- --help' lists the options.")]
    [InlineData("--target --quiet", "'--target' has no value. '-- --help' lists the options.")]
    [InlineData("--set", "'--set' has no value. '-- --help' lists the options.")]
    [InlineData("--write-plan", "'--write-plan' has no value. '-- --help' lists the options.")]
    [InlineData("--quiet=no", "'no' isn't an option. '-- --help' lists the options.")]
    [InlineData("fast", "'fast' isn't an option. '-- --help' lists the options.")]
    [InlineData("-z", "'-z' isn't an option. '-- --help' lists the options.")]
    public void Check_Mistake_IsOneProblem(string arguments, string expected)
    {
        var read = new ProgramArguments(arguments.Split(' '));
        read.Declare("users", 2);

        Assert.Equal(expected, Assert.Single(read.Check()).ToString());
        Assert.Empty(read.ReadOverrides().Problems);
    }

    [Fact]
    public void Check_ParameterNamedLikeAnOption_IsAProblem()
    {
        var read = new ProgramArguments([]);
        read.Declare("target", "here");

        Assert.Equal("The parameter 'target' has the name of an option. Rename it.", Assert.Single(read.Check()).ToString());
    }

    [Fact]
    public void Declare_GivenParameter_ReturnsItsValue()
    {
        var read = new ProgramArguments(["--users", "5", "--ratio=0.5", "--shop", "-1"]);

        Assert.Equal((5, 0.5m, "-1", 7L), (read.Declare("users", 2), read.Declare("ratio", 1m), read.Declare("shop", ""), read.Declare("other", 7L)));
        Assert.Empty(read.Check());
    }

    [Fact]
    public void ReadOverrides_TargetAndSet_OverrideThePlan()
    {
        var settings = Workshop.Good(new ProgramArguments(["--target", "http://localhost:1/", "--set", "scenarios.browse.load[0].for=2s", "--set", "seed=5"]).ReadOverrides());
        var plan = Workshop.Good(new RunPlanBuilder("load").Scenario("browse", Load.Users(1).For(seconds: 1)).Build(settings));

        Assert.Equal((new Uri("http://localhost:1/"), 5L, TimeSpan.FromSeconds(2)), (plan.Target, plan.Seed, plan.Duration));
    }

    [Theory]
    [InlineData("seed", "seed")]
    [InlineData("=5", "…")]
    [InlineData("parameters.password:S3cret", "parameters.password…")]
    public void Check_SetWithoutAPathOrValue_IsAProblem(string set, string shown) =>
        Assert.Equal($"'--set {shown}' has no value. Write it as path=value.", Assert.Single(new ProgramArguments(["--set", set]).Check()).ToString());

    [Theory]
    [InlineData("--rate 1,5 --wait 30s --json")]
    [InlineData("--json -v --set parameters.rate=1.5 -p Wait=30s")]
    [InlineData("--json=yes --rate=1.5 -e staging")]
    public void Declare_ValueFromAnyPlace_IsReadAndWinsOverAnOption(string line)
    {
        using var folder = new TempFolder();
        folder.Write("orca.staging.json", """{ "parameters": { "rate": 9, "wait": "00:00:30" } }""");
        var read = new ProgramArguments(line.Split(' '), folder.Path);

        Assert.Equal((1.5m, TimeSpan.FromSeconds(30), true), (read.Declare("rate", 20m), read.Declare("wait", TimeSpan.Zero), read.Declare("json", false)));
        Assert.Empty(read.Check());
        Assert.False(read.Parse().Has(RunOptions.Rate) || read.Parse().Has(RunOptions.Json));
    }

    [Fact]
    public void FormatHelp_ListsParametersAndOptions()
    {
        var read = new ProgramArguments([]);
        read.Declare("users", 2);

        var help = read.FormatHelp("load.cs");

        Assert.StartsWith("Usage: dotnet run load.cs -- [options]", help, StringComparison.Ordinal);
        Assert.Contains("--users <value>            Default: 2", help, StringComparison.Ordinal);
        Assert.Contains("--target, -t <url>", help, StringComparison.Ordinal);
    }
}
