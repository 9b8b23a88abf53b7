using System.Text.RegularExpressions;
using Orca.TestKit;

namespace Orca.Tests.Architecture;

/// <summary>The table of codes in docs/reports.md has exactly the codes that the sources give to findings and events.</summary>
public sealed partial class ReportsPageTests
{
    [Fact]
    public void Codes_OfFindings_AreListed() => Compare(Declared(FindingLine(), "Results/Findings"), false);

    [Fact]
    public void Codes_OfEvents_AreListed() =>
        Compare(Declared(EventLine(), "Runs", "Results/Reporting", "Results/Findings/IsolationWarning.cs"), true);

    private static void Compare(string[] declared, bool ofEvents)
    {
        string[] listed =
        [
            .. File.ReadLines(Repository.PathOf("docs", "reports.md"))
                .SkipWhile(line => line != "| About | Codes |").TakeWhile(line => line.StartsWith('|'))
                .Where(row => row.StartsWith("| Events", StringComparison.Ordinal) == ofEvents)
                .SelectMany(row => Codes(row.Split('|')[2])),
        ];

        Assert.NotEmpty(listed);
        Faults.None(
        [
            .. declared.Except(listed).Select(code => $"The table of codes in docs/reports.md lacks '{code}'"),
            .. listed.Except(declared).Select(code => $"docs/reports.md lists '{code}', which no source declares"),
        ]);
    }

    private static string[] Declared(Regex declaration, params string[] places) =>
    [
        .. from place in places
           let path = Repository.PathOf("src", "Orca.Runtime", place)
           from file in File.Exists(path) ? [path] : Directory.GetFiles(path, "*.cs", SearchOption.AllDirectories)
           where !file.EndsWith("Advice.cs", StringComparison.Ordinal)
           from line in File.ReadLines(file)
           from code in Codes(declaration.Match(line).Value)
           select code,
    ];

    private static IEnumerable<string> Codes(string text) => QuotedCode().Matches(text).Select(match => match.Value[1..^1]);

    // A code stands before its severity, in the call of a base record, in an arm of a switch, or in an assignment.
    [GeneratedRegex("""\(.*, Severity\.|(record .*|^   ) : \w+\([^,]*|[}_] => "[a-z-]+",$|(Code|public const string \w+) = "[^,]*""")]
    private static partial Regex FindingLine();

    [GeneratedRegex("""(RunEventKind\.\w+,|Code =) "[^,]*""")]
    private static partial Regex EventLine();

    [GeneratedRegex("[\"`][a-z][a-z-]+[\"`]")]
    private static partial Regex QuotedCode();
}
