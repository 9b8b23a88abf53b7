using System.CommandLine;
using System.Text.RegularExpressions;
using Orca.Hosting.Commands;
using Orca.Tool.Commands;

namespace Orca.Tests.Tool;

public sealed class CommandLineTests
{
    public static TheoryData<string> Commands =>
    [
        .. OrcaCommand.Build().Subcommands
            .SelectMany(command => command.Subcommands.Select(inner => $"{command.Name} {inner.Name}").Prepend(command.Name)),
    ];

    [Fact]
    public void Commands_OfTheTool_AreTheOnesPromised() =>
        Assert.Superset(
            new HashSet<string>(["run", "leader", "drone", "drones", "runs", "stop", "resume", "list", "validate", "report"]),
            OrcaCommand.Build().Subcommands.Select(command => command.Name).ToHashSet());

    [Theory]
    [MemberData(nameof(Commands))]
    public void Help_OfEveryCommand_HasExamplesThatParse(string name)
    {
        var root = OrcaCommand.Build();
        var words = name.Split(' ');
        var command = words.Aggregate((Command)root, (parent, word) => parent.Subcommands.Single(inner => inner.Name == word));
        using var help = new StringWriter();

        Assert.Equal(0, root.Parse([.. words, "--help"]).Invoke(new() { Output = help }));

        var examples = Assert.IsType<ExampleCommand>(command, exactMatch: false).Examples;
        Assert.NotEmpty(examples);
        Assert.All(examples, example => Assert.Contains(example, help.ToString()));
        Assert.All(examples, example => Assert.True(ParsesAsWritten(example), example));
        Assert.All(command.Options.Where(option => option is not (System.CommandLine.Help.HelpOption or VersionOption)), option => Assert.False(string.IsNullOrWhiteSpace(option.Description), option.Name));
    }

    [Theory]
    [InlineData("run", "Load:")]
    [InlineData("find", "Search:")]
    [InlineData("leaks", "Rounds:")]
    public async Task Help_OfARun_HasExamplesFirstAndTheGroupsOfAProgram(string name, string firstGroup)
    {
        var tool = ListNames((await OrcaHere.RunAsync(Path.GetTempPath(), name, "--help", "all")).Output);
        var program = ListNames(new ProgramArguments(name == "run" ? [] : [name]).FormatHelp("load.cs"));

        var options = OrcaCommand.Build().Subcommands.Single(command => command.Name == name).Options.Select(option => option.Name);
        Assert.Equal(["Examples:", "Arguments:", firstGroup], tool[..3]);
        Assert.Equal(options.Order(), tool.Where(word => word.StartsWith('-')).Order());
        Assert.Equal(program.Except(["--write-plan", "--help"]), tool.Intersect(program));

        static string[] ListNames(string help) =>
            [.. Regex.Matches(help, @"^\w.*:(?=\r?$)|(?<=^  )--[\w-]+", RegexOptions.Multiline).Select(match => match.Value)];
    }

    [Theory]
    [InlineData("--help")]
    [InlineData("-h")]
    public async Task Help_OfRun_HasTheCommonOptionsAndSaysHowToSeeAll(string option)
    {
        var common = await OrcaHere.RunAsync(Path.GetTempPath(), "run", option);
        var all = await OrcaHere.RunAsync(Path.GetTempPath(), "run", option, "all");

        Assert.Equal((0, 0), (common.ExitCode, all.ExitCode));
        Assert.Equal(
            "--target --rate --users --for --threshold --once --environment --open "
            + "--service --diagnose --against --count-work --redis --quorum",
            string.Join(' ', Regex.Matches(common.Output, @"(?<=^  )--[\w-]+", RegexOptions.Multiline)));
        Assert.Contains("'orca run --help all' lists all options", common.Output);
        Assert.Contains("--token-url", all.Output);
        Assert.DoesNotContain("--help all", all.Output);
    }

    [Theory]
    [InlineData]
    [InlineData("--help")]
    public async Task Help_OfTheTool_BeginsWithWhatToTypeAndHasEachCommandInOneGroup(params string[] arguments)
    {
        var help = await OrcaHere.RunAsync(Path.GetTempPath(), arguments);

        var groups = help.Output.ReplaceLineEndings("\n").Split("\n\n").Select(part => part.Split('\n')).Where(lines => lines[0].EndsWith(':'))
            .Select(lines => lines[1..].Select(line => line.Trim().Split("  ")[0]).ToList()).ToList();
        var commands = OrcaCommand.Build().Subcommands.Select(command => command.Name);
        var examples = Regex.Matches(help.Output, @"(?<=  )orca( \S+)+").Select(match => match.Value).ToList();
        Assert.Equal(0, help.ExitCode);
        Assert.Equal(groups[..3].Sum(group => group.Count), examples.Count);
        Assert.All(examples, example => Assert.True(ParsesAsWritten(example), example));
        Assert.Equal(
            ["Is it fast enough?", "Why is it slow?", "Did my change add queries?", "Does it leak?", "What is its maximum throughput?"],
            groups[1]);
        Assert.Equal(commands.Order(), groups[3..^1].SelectMany(names => names).Order());
        Assert.All(groups, group => Assert.InRange(group.Count, 1, 5));
    }

    private static bool ParsesAsWritten(string example)
    {
        var line = example.Split(" > ")[0];
        return line.StartsWith("orca ", StringComparison.Ordinal) && OrcaCommand.Build().Parse(line["orca ".Length..]).Errors.Count == 0;
    }
}
