using System.Net;
using System.Text.RegularExpressions;
using Orca.Outputs.Views;
using Orca.Results.Text;
using Orca.TestKit;

namespace Orca.Tests.Outputs;

public sealed class TableTests
{
    private static readonly string[] Names =
    [
        "pay", "a|b", "<b>x</b>", "*a* _b_ `c`", "[x](y)", "&amp;", "@team #1", "back\\slash", "- item", "1. item", "\"><img src=x>", "ü→",
    ];

    [Fact]
    public void Writers_AnyCell_ShowTheSameText() => Fuzz.Run(200, random =>
    {
        var table = Any(random);
        string[][] expected = [.. table.Rows.Select(row => row.Cells.Select(cell => cell!.Text).ToArray())];

        var console = Console(table, 1000).Skip(1).Take(expected.Length).Select(line => Regex.Split(line, " {2,}"));
        var markdown = Markdown(table).Split('\n').Skip(2).Take(expected.Length).Select(ReadMarkdown);
        var html = Html(table).Split("<tr>")[2..].Select(row => Regex.Matches(row, "<t[hd][^<>]*>([^<>]*)</t[hd]>")
            .Select(cell => WebUtility.HtmlDecode(cell.Groups[1].Value)).ToArray());

        Assert.All([console, markdown, html], rows => Assert.Equal(expected, rows));
        var isUnknown = expected.Any(row => row.Any(text => text.EndsWith('?')));
        Assert.All(All(table), text => Assert.Equal(isUnknown, text.Contains(Table.UnknownNote, StringComparison.Ordinal)));
    });

    [Fact]
    public void Console_TooManyRows_KeepsThoseWithFailuresInTheirOrder()
    {
        TableColumn<int>[] columns = [new("step", i => $"s{i}"), new("failed", i => Cell.Failures(i == 55 ? 1 : 0))];

        var lines = Console(Table.Of("Steps", Enumerable.Range(0, 60), columns) with { MostRows = 3 }, 100);

        Assert.Equal(["step", "s0", "s1", "s55", "And"], lines.Select(line => line.Split(' ')[0]));
    }

    [Fact]
    public void Console_WideLettersAndHugeNumbers_LineUp()
    {
        TableColumn<(string Name, double Value)>[] columns = [new("name", row => row.Name), new("max", row => Cell.InUnit(row.Value, ""))];

        var lines = Console(Table.Of("Metrics", [("日本語", 1.5), ("abcdef", 1.797e308)], columns), 100);

        Assert.Equal(["name        max", "日本語      1.5", "abcdef  1.8e308"], lines);
    }

    [Fact]
    public void Console_AnyWidth_FitsIt() => Fuzz.Run(200, random =>
    {
        var (table, width) = (Any(random), random.Next(20, 120));
        var hostile = new Cell($"a\u001b[31m\nb{new string('x', random.Next(300))}");
        table = table with { Rows = [.. table.Rows, new() { Mark = Tone.Bad, Cells = [.. table.Columns.Select(_ => hostile)] }] };

        Assert.All(Console(table, width), line => Assert.True(line.Length <= width && !line.Any(char.IsControl), line));
    });

    [Theory]
    [InlineData(60, "name aaaaaaaa bbbbbbbb cccccccc dddddddd")]
    [InlineData(40, "name aaaaaaaa bbbbbbbb dddddddd")]
    [InlineData(30, "name bbbbbbbb dddddddd")]
    [InlineData(20, "name dddddddd")]
    public void Console_Narrow_LeavesOutColumnsByPriorityFromTheRight(int width, string head)
    {
        var table = Table.Of("Counts", [1L],
        [
            new("name", _ => "one"),
            new("aaaaaaaa", Cell.Count, Priority.Low),
            new("bbbbbbbb", Cell.Count, Priority.High),
            new("cccccccc", Cell.Count, Priority.Low),
            new("dddddddd", Cell.Count),
            new("eeeeeeee", Cell.Count, Priority.PageOnly),
        ]);

        Assert.Equal(head, Regex.Replace(Console(table, width)[0], " +", " "));
    }

    [Fact]
    public void Writers_NoRows_WriteNothing() =>
        Assert.All(All(Table.Of<string>("None", [], [new("name", name => name)]) with { Notes = [new("A note.")] }), Assert.Empty);

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    public void Writers_TableRowOrNoteForOneOutput_AppearsOnlyThere(int writer)
    {
        var only = (ShownIn)(1 << writer);
        var plain = Table.Of("Names", ["one"], [new("name", name => name), new("unused", _ => null)]);
        TableRow secret = new() { Cells = ["secret", null] };
        Table[] tables =
        [
            plain with { Rows = [secret], For = only },
            plain with { Rows = [.. plain.Rows, secret with { For = only }] },
            plain with { Notes = [new("secret", only)] },
        ];

        Assert.All(tables, table => Assert.Equal(
            [writer == 0, writer == 1, writer == 2], All(table).Select(text => text.Contains("secret", StringComparison.Ordinal))));
        Assert.All(All(plain), text => Assert.DoesNotContain("unused", text, StringComparison.Ordinal));
    }

    [Fact]
    public void Writers_ManyRows_CountThoseLeftOut()
    {
        var table = Table.Of("Numbers", Enumerable.Range(100, 500), [new("number", number => Cell.Count(number))]);

        Assert.Equal("And 460 more in the report.", Console(table, 80)[^1]);
        Assert.EndsWith("| 199 |\n\nAnd 400 more in the report.", Assert.Single(MarkdownTable.Write(table, (_, _) => true, 800)));
        Assert.Contains(">599</th>", Html(table), StringComparison.Ordinal);
    }

    private static Table Any(Random random) => Table.Of("Any", Enumerable.Range(0, random.Next(1, 6)),
    [
        new("name", _ => random.GetItems(Names, 1)[0]),
        new("count", _ => Cell.Failures(random.Next(3) * random.NextInt64(1_000_000_000))),
        new("rate", _ => Cell.Rate(random.NextDouble() * 1e4), Priority.Low),
        new("share", _ => Cell.Share(random.Next(2), random.Next(3) * 100_000), Priority.High),
        new("bytes", _ => Cell.Bytes(random.Next()), Priority.Low),
        new("p99", _ => Cell.Percentile(random.Next(4) == 0 ? null : random.NextDouble() * 1e4, 99, random.Next(97, 101))),
        new("text", _ => random.GetItems(Names, 1)[0]),
    ]);

    // Splits at the bars, and refuses each character that would be markup.
    private static string[] ReadMarkdown(string row) => [.. row[2..^2].Split(" | ").Select(cell =>
    {
        Assert.DoesNotMatch(@"[|*_`\[\]<@#]", Regex.Replace(cell, @"\\.|&#8288;", ""));
        return Regex.Replace(cell, @"\\(.)|&lt;|&#8288;", found => found.Value == "&lt;" ? "<" : found.Groups[1].Value);
    })];

    private static string[] All(Table table) => [string.Join('\n', Console(table, 1000)), Markdown(table), Html(table)];

    private static List<string> Console(Table table, int width) => [.. ConsoleTable.Write(table, new(false), width)];

    private static string Markdown(Table table) => string.Join("\n\n", MarkdownTable.Write(table, (_, _) => true, 10_000));

    private static string Html(Table table)
    {
        var page = new Markup();
        HtmlTable.Write(table, page);
        return page.ToString();
    }
}
