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

    public string FormatHelp()
    {
        var words = Arguments.Select(argument => Describe(argument).Name).Append(Subcommands.Count > 0 ? "<command>" : "[options]");
        return CommandHelp.Format($"{FullName} {string.Join(' ', words)}", Description ?? "", Examples, Sections);
    }

    private static HelpRow Describe(Argument argument)
    {
        if (!argument.HasDefaultValue)
        {
            return new($"<{argument.Name}>", argument.Description ?? "");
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
