using System.CommandLine;
using System.ComponentModel;
using System.Reflection;
using System.Text.RegularExpressions;
using Orca.Dashboard;
using Orca.Elasticsearch;
using Orca.Hosting;
using Orca.Swarm.Redis;
using Orca.TestKit;
using Orca.Tests.Tool;
using Orca.Tool.Commands;

namespace Orca.Tests.Architecture;

/// <summary>The configuration page has a row for each command, option, and key, and for no others.</summary>
public sealed partial class ConfigurationPageTests
{
    [Fact]
    public void Commands_OfTheTool_AreThoseOfThePage() => AssertRows("orca ", Commands(OrcaCommand.Build(), []).Select(path => $"orca {string.Join(' ', path)}"));

    [Fact]
    public async Task Options_InAllHelpTexts_AreThoseOfThePage()
    {
        List<string> options = [];
        foreach (var path in Commands(OrcaCommand.Build(), []).Append([]))
        {
            var help = await OrcaHere.RunAsync(Path.GetTempPath(), [.. path, "--help"]);
            options.AddRange(OptionNames().Matches(help.Output).SelectMany(line => line.Groups["name"].Captures).Select(name => name.Value));
        }

        AssertRows("-", options);
    }

    [Fact]
    public void Keys_OfTheOptionsTypes_AreThoseOfThePage() =>
        AssertRows("Orca:", [.. Keys<OrcaOptions>(OrcaOptions.Section), .. Keys<RedisOptions>(RedisOptions.Section), .. Keys<DashboardOptions>(DashboardOptions.Section), .. Keys<ElasticsearchOptions>(ElasticsearchOptions.Section)]);

    private static void AssertRows(string prefix, IEnumerable<string> inCode)
    {
        var names = inCode.ToHashSet();
        var rows = File.ReadLines(Repository.PathOf("docs/configuration.md"))
            .Where(line => line.StartsWith("| `", StringComparison.Ordinal))
            .SelectMany(line => line.Split('|')[1].Split('`'))
            .Where(name => name.StartsWith(prefix, StringComparison.Ordinal))
            .ToHashSet();

        Assert.NotEmpty(names);
        Faults.None([.. names.Except(rows).Select(name => $"docs/configuration.md has no row for {name}"), .. rows.Except(names).Select(name => $"docs/configuration.md lists {name}, which doesn't exist")]);
    }

    private static IEnumerable<string[]> Commands(Command command, string[] path) =>
        command.Subcommands.Count == 0 ? [path] : command.Subcommands.Where(child => !child.Hidden).SelectMany(child => Commands(child, [.. path, child.Name]));

    // Hidden properties are the keys of earlier versions.
    private static IEnumerable<string> Keys<TOptions>(string section) =>
        from property in typeof(TOptions).GetProperties()
        where property.GetCustomAttribute<EditorBrowsableAttribute>() is not { State: EditorBrowsableState.Never }
        select $"{section}:{property.Name}";

    [GeneratedRegex(@"^  ((?<name>-[\w?-]+)(, )?)+", RegexOptions.Multiline)]
    private static partial Regex OptionNames();
}
