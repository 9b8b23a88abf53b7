using System.Text.RegularExpressions;
using Orca.TestKit;

namespace Orca.Tests.Reference;

/// <summary>The codes come from the sources. The meaning beside each is written on the page, and is kept.</summary>
public sealed partial class FindingsPageTests
{
    private const string Page = "reference/findings";

    [Fact]
    public void Codes_OfFindingsAndEvents_AreOnThePageWithAMeaning()
    {
        GeneratedPage.Check(
            Page,
            List("findings", Declared(FindingLine(), "Results/Findings")),
            List("events", Declared(EventLine(), "Runs", "Results/Reporting", "Results/Findings/IsolationWarning.cs")));

        Faults.None(
            from row in GeneratedPage.Read(Page).Split('\n')
            where row.EndsWith("|  |", StringComparison.Ordinal)
            select $"Write the meaning, in one sentence, in docs/{Page}.md: {row}");
    }

    private static (string, string) List(string part, string[] codes)
    {
        var meanings = GeneratedPage.Read(Page).Split($"generated: {part}")[1].Split("<!--")[0].Split('\n')
            .Select(row => row.Split('|', StringSplitOptions.TrimEntries)).Where(cells => cells.Length > 2)
            .ToDictionary(cells => cells[1].Trim('`'), cells => cells[2]);
        var rows = codes.Distinct().Order(StringComparer.Ordinal)
            .Select(code => new[] { $"`{code}`", meanings.GetValueOrDefault(code, "") });
        return (part, GeneratedPage.Table(["Code", "Meaning"], rows));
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

    [GeneratedRegex("\"[a-z][a-z-]+\"")]
    private static partial Regex QuotedCode();
}
