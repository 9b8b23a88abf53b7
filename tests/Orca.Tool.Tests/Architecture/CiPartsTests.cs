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
    public void Parts_AsAWhole_AreTheRowsOfTheirReadme()
    {
        var usual = UsualParts().Match(File.ReadAllText(Repository.PathOf(".ci", "passes.sh"))).Groups[1].Value.Split(' ');

        Assert.Equal(usual.Order(), ListRows(".ci").Order());
        Assert.Equal(LongParts.Select(part => $"[`{part}`]({part}/run)").Order(), ListRows("tests/long").Order());

        static IEnumerable<string> ListRows(string folder) => File.ReadLines(Repository.PathOf(folder, "README.md"))
            .Where(line => line is ['|', ' ', '`' or '[', not '#', ..])
            .SelectMany(row => row.Split('|')[1].Split(','))
            .Select(name => name.Trim(' ', '`'));
    }

    // A part keeps its recorded pass until one of its inputs changes.
    [Fact]
    public void LongParts_Each_NamesTheTestsAndDocumentsThatItsScriptsUse() => Assert.All(LongParts, part =>
    {
        var folder = Repository.PathOf("tests", "long", part);
        var inputs = File.ReadLines(Path.Combine(folder, "run"))
            .SelectMany(line => line.Split(' ') is ["#", "Reads:" or "Covers:", .. var paths] ? paths : [])
            .Where(path => !path.Contains('*', StringComparison.Ordinal))
            .Append($"tests/long/{part}")
            .ToList();
        var used = Directory.GetFiles(folder, "*.sh").Append(Path.Combine(folder, "run"))
            .SelectMany(File.ReadLines)
            .Where(line => !line.TrimStart().StartsWith('#'))
            .SelectMany(line => OptionalInputs().Matches(line).Select(match => match.Value.TrimEnd('/', '.')))
            .Where(path => Path.Exists(Repository.PathOf(path)));

        Assert.DoesNotContain(inputs, input => !Path.Exists(Repository.PathOf(input)));
        Assert.DoesNotContain(used, path => !inputs.Exists(input => $"{path}/".StartsWith($"{input}/", StringComparison.Ordinal)));
    });

    [GeneratedRegex(@"\b(tests|docs|bench|deploy)/[\w./-]+|\.github/[\w./-]+")]
    private static partial Regex OptionalInputs();

    [GeneratedRegex(@"^usual=\((.*)\)", RegexOptions.Multiline)]
    private static partial Regex UsualParts();
}
