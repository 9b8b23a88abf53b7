using System.CommandLine;
using Orca.Hosting.Commands;
using Orca.Tool.Commands;
using static Orca.TestKit.GeneratedPage;

namespace Orca.Tests.Reference;

public sealed class CommandsPageTests
{
    [Fact]
    public void Commands_OfTheTool_AreOnThePage()
    {
        var commands = List(OrcaCommand.Build()).ToList();
        var (run, others) = (commands[0], commands[1..]);
        var overview = Table(["Command", "What it does"], commands.Select(command => new[]
        {
            $"[`{command.FullName}`](#{command.FullName.Replace(' ', '-')})", FromText(command.Description!.Split(". ")[0].TrimEnd('.')),
        }));
        var groups = run.Sections.Select(section => $"### {section.Title}\n\n{List(section.Rows)}");
        var shared = CommandHelp.Group(run.Options).SelectMany(section => section.Rows).ToHashSet();

        Check(
            "commands",
            ("overview", overview),
            ("run", string.Join("\n\n", groups.Prepend(Introduce(run)))),
            ("others", string.Join("\n\n", others.SelectMany(command => Describe(command, shared)))));
    }

    private static IEnumerable<ExampleCommand> List(Command parent) => parent.Subcommands.Where(command => !command.Hidden)
        .SelectMany(command => command.Subcommands.Count > 0 ? List(command) : [(ExampleCommand)command]);

    private static string List(IEnumerable<HelpRow> rows) =>
        Table(["Name", "Meaning"], rows.Select(row => new[] { $"`{row.Name.Replace("|", " or ")}`", FromText(row.Text) }));

    private static string Introduce(ExampleCommand command) =>
        $"## {command.FullName}\n\n{FromText(command.Description!)}\n\n```sh\n{string.Join('\n', command.Examples)}\n```";

    private static IEnumerable<string> Describe(ExampleCommand command, HashSet<HelpRow> shared)
    {
        yield return Introduce(command);
        var isShared = command.Sections.SelectMany(section => section.Rows).ToLookup(shared.Contains);
        if (isShared.Contains(false))
        {
            yield return List(isShared[false]);
        }

        if (isShared.Contains(true))
        {
            var names = isShared[true].Select(row => $"`{row.Name.Split(' ', ',')[0]}`");
            yield return $"As for [`orca run`](#orca-run): {string.Join(", ", names)}.";
        }
    }
}
