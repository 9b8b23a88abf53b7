using System.CommandLine;
using Orca.Tool.Commands;
using static Orca.TestKit.GeneratedPage;

namespace Orca.Tests.Reference;

/// <summary>The page has a line for each command. Options are documented in <c>--help</c>.</summary>
public sealed class CommandsPageTests
{
    [Fact]
    public void Commands_OfTheTool_AreOnThePage()
    {
        var commands = List(OrcaCommand.Build()).ToList();
        var overview = Table(
            ["To", "Command", "What it does"],
            from heading in ExampleHelp.Overview.ReplaceLineEndings("\n").Split("\n\n").Select(part => part.Split('\n'))
            let members = heading[1..].Select(line => line.Trim().Split(' ')[0])
                .SelectMany(name => commands.Where(command => command.FullName.Split(' ')[1] == name))
            from member in members.Index()
            select new[]
            {
                member.Index == 0 ? heading[0].TrimEnd(':') : "",
                $"`{member.Item.FullName}`",
                FromText(member.Item.Description!.Split(". ")[0].TrimEnd('.')),
            });

        Check("reference/commands", ("overview", overview));
    }

    private static IEnumerable<ExampleCommand> List(Command parent) => parent.Subcommands.Where(command => !command.Hidden)
        .SelectMany(command => command.Subcommands.Count > 0 ? List(command) : [(ExampleCommand)command]);
}
