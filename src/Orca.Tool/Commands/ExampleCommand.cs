using System.CommandLine;
using Orca.Hosting.Commands;

namespace Orca.Tool.Commands;

/// <summary>A command whose help shows examples. It runs something, or groups other commands.</summary>
internal class ExampleCommand(string name, string description, params IReadOnlyList<string> examples) : Command(name, description)
{
    public IReadOnlyList<string> Examples { get; } = examples;

    public string FullName => OrcaCommand.GetFullName(this);

    public IEnumerable<HelpSection> Sections =>
    [
        Subcommands.Count > 0
            ? new("Commands", [.. Subcommands.Where(one => !one.Hidden).Select(one => new HelpRow(one.Name, one.Description ?? ""))])
            : new("Arguments", [.. Arguments.Select(Describe)]),
        .. CommandHelp.Group(Options),
    ];

    /// <summary>Gets the options that the help shows unless it is asked for all. If there are none, it always shows all.</summary>
    public IReadOnlyList<CommandOption> CommonOptions { get; protected init; } = [];

    public string FormatHelp(bool showsAll)
    {
        var words = Arguments.Select(argument => Describe(argument).Name).Append(Subcommands.Count > 0 ? "<command>" : "[options]");
        var usage = $"{FullName} {string.Join(' ', words)}";
        if (showsAll || CommonOptions.Count == 0)
        {
            return CommandHelp.Format(usage, Description ?? "", Examples, Sections);
        }

        var rows = CommonOptions.SelectMany(common => CommandHelp.Group(Options.Where(option => option.Name == common.Name)))
            .SelectMany(section => section.Rows);
        var help = CommandHelp.Format(usage, Description ?? "", Examples, [Sections.First(), new("Common options", [.. rows])]);
        var more = $"'{FullName} --help all' lists all options, such as those for logins, packages, and exports.";
        return string.Join(Environment.NewLine, [help, "", .. CommandHelp.Wrap(more)]);
    }

    private static HelpRow Describe(Argument argument)
    {
        if (!argument.HasDefaultValue)
        {
            var isOptional = argument.Arity.Equals(ArgumentArity.ZeroOrOne);
            return new(isOptional ? $"[<{argument.Name}>]" : $"<{argument.Name}>", argument.Description ?? "");
        }

        var value = argument.GetDefaultValue();
        return new($"[<{argument.Name}>]", $"{argument.Description} Default: {(value is "." ? "the current folder" : value)}.");
    }
}

/// <summary>A command that runs something.</summary>
internal abstract class ToolCommand : ExampleCommand
{
    protected ToolCommand(string name, string description, params IReadOnlyList<string> examples)
        : base(name, description, examples) => SetAction(InvokeAsync);

    protected abstract Task<int> InvokeAsync(ParseResult parsed, CancellationToken ct);
}
