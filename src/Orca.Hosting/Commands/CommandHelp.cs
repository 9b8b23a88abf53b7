using System.CommandLine;
using Orca.Results.Text;
using static Orca.Hosting.Commands.RunOptions;

namespace Orca.Hosting.Commands;

/// <summary>Groups and lays out options, for the help of the tool, the help of a program, and the manual.</summary>
internal static class CommandHelp
{
    public const string RepeatedOptions = "If you repeat an option that doesn't say \"Can be repeated\", its last value counts.";

    private const int MostWithoutGroups = 8;
    private const int NameWidth = 27;
    private const int LeastWidth = 60;
    private const int MostWidth = 120;

    private static readonly (string Title, CommandOption[] Options)[] Groups =
    [
        ("Search", ExperimentOptions.Search),
        ("Rounds", ExperimentOptions.LeakRounds),
        ("Load", [Target, .. RunOptions.Load, RunOptions.Scenario, Once]),
        ("Service", ServiceOptions.All),
        ("Plan", [Param, RunOptions.Environment, Set, ProgramArguments.WritePlan]),
        ("URL or .http file", RequestOptions.All),
        ("Output", [Out, Open, RunOptions.Live, Quiet, Verbose, Json, ProgramArguments.Help]),
        ("Diagnose", [.. Diagnosis, Prometheus]),
        ("Compare", ExperimentOptions.Comparison),
        ("Authentication and network", HttpOptions.All),
        ("Swarm", [RunOptions.Drones, Redis, Quorum, Location, RunOptions.Swarm, Tenant, Server, AllowHttp]),
        ("Packages", [Push, NoPush, Feed, Cache]),
        ("Export", [Otlp, Elastic, Kibana]),
    ];

    private static int Width => Console.IsOutputRedirected ? MostWidth : Math.Clamp(Console.WindowWidth - 1, LeastWidth, MostWidth);

    /// <summary>Groups the options of a command. Those without a group are the command's own, and come first.</summary>
    public static IEnumerable<HelpSection> Group(IEnumerable<Option> options)
    {
        var shown = options.Where(option => !option.Hidden).ToList();
        var grouped = (
            from known in shown.Count > MostWithoutGroups ? Groups : []
            from definition in known.Options
            from option in shown
            where ReferenceEquals(CommandOption.Of(option), definition)
            select (known.Title, Option: option)).ToList();
        return shown.Except(grouped.Select(entry => entry.Option)).Select(option => (Title: "Options", Option: option)).Concat(grouped)
            .GroupBy(entry => entry.Title, entry => Describe(entry.Option), (title, rows) => new HelpSection(title, [.. rows]));
    }

    public static string Format(string usage, string description, IEnumerable<string> examples, IEnumerable<HelpSection> sections)
    {
        List<string> lines = [$"Usage: {usage}", "", .. Wrap(description), "", "Examples:", .. examples.Select(example => $"  {example}")];
        foreach (var section in sections.Where(section => section.Rows.Length > 0))
        {
            lines.AddRange(["", $"{section.Title}:", .. section.Rows.SelectMany(FormatRow)]);
        }

        lines.AddRange(["", .. Wrap(RepeatedOptions)]);
        return string.Join(System.Environment.NewLine, lines);
    }

    public static IEnumerable<string> Wrap(string text) => Column.Wrap(text, Width);

    private static HelpRow Describe(Option option)
    {
        var names = string.Join(", ", option.Aliases.Prepend(option.Name));
        return new(option.HelpName is { } value ? $"{names} <{value}>" : names, option.Description ?? "");
    }

    private static IEnumerable<string> FormatRow(HelpRow row)
    {
        var name = row.Name;
        if (name.Length > NameWidth - 2)
        {
            yield return $"  {name}";
            name = "";
        }

        foreach (var line in Column.Wrap(row.Text, Width - NameWidth - 2))
        {
            yield return $"  {name,-NameWidth}{line}";
            name = "";
        }
    }
}

internal sealed record HelpSection(string Title, HelpRow[] Rows);

internal sealed record HelpRow(string Name, string Text);
