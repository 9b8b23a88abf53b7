using System.Text.RegularExpressions;
using Orca.TestKit;

namespace Orca.Tests.Architecture;

/// <summary>The parts of <c>.ci/run</c> are those in its list of usual ones, and the folders of <c>tests/long</c>.</summary>
public sealed partial class CiPartsTests
{
    private static readonly string[] LongParts =
        [.. new DirectoryInfo(Repository.PathOf("tests", "long")).EnumerateDirectories().Select(folder => folder.Name)];

    [Fact]
    public void LongParts_Each_HasItsScript() =>
        Assert.All(LongParts, part => Assert.True(File.Exists(Repository.PathOf("tests", "long", part, "run"))));

    [Fact]
    public void Parts_AsAWhole_AreTheRowsOfContributing()
    {
        var usual = UsualParts().Match(File.ReadAllText(Repository.PathOf(".ci", "run"))).Groups[1].Value.Split(' ');
        var rows = File.ReadLines(Repository.PathOf("CONTRIBUTING.md"))
            .SkipWhile(line => line != "### The parts of CI")
            .Where(line => line.StartsWith("| `", StringComparison.Ordinal));
        var described = rows.SelectMany(row => row.Split('|')[1].Split(',')).Select(name => name.Trim(' ', '`'));

        Assert.Equal(usual.Concat(LongParts).Order(StringComparer.Ordinal), described.Order(StringComparer.Ordinal));
    }

    [GeneratedRegex(@"^usual=\((.*)\)", RegexOptions.Multiline)]
    private static partial Regex UsualParts();
}
