using Orca.Measurement;
using Orca.Plans;
using Orca.Results.Text;

namespace Orca.Tests.Outputs;

public sealed class ColumnTests
{
    private static readonly string[] Pieces = ["a", "word", " ", " ", "商", "品検索", "한", "é", "🐳"];

    [Fact]
    public void WrapAndFit_AnyText_StayWithinTheCellsAndKeepWholeCharacters()
    {
        var random = new Random(1);
        for (var i = 0; i < 2_000; i++)
        {
            var (text, width) = (string.Concat(random.GetItems(Pieces, random.Next(60))), random.Next(4, 40));

            string[] lines = [.. Column.Wrap(text, width)];

            Assert.Equal(text.Replace(" ", ""), string.Concat(lines).Replace(" ", ""));
            Assert.All([.. lines, Column.Fit(text, width), Column.FitEnds(text, width)], line =>
            {
                Assert.InRange(Column.Measure(line), 0, width);
                Assert.DoesNotContain(System.Text.Rune.ReplacementChar, line.EnumerateRunes());
            });
        }
    }

    [Theory]
    [InlineData("e\u0301")]
    [InlineData("🇩🇪")]
    [InlineData("👩🏽‍💻")]
    public void Cuts_AtAnyLength_KeepACharacterWhole(string character)
    {
        var text = string.Concat(Enumerable.Repeat(character, 70));
        var cuts = Enumerable.Range(8, 30).SelectMany(width =>
            Column.Wrap(text, width).Concat([Column.Fit(text, width), Column.FitEnds(text, width), NameTable.Shorten(text, width)]));

        Assert.All(cuts.Append(Redaction.ForDisplay(text)), cut => Assert.Equal("", cut.Replace(character, "").Replace("…", "")));
    }

    [Fact]
    public void FitApart_AnyNames_StayDifferentAndWithinTheCells()
    {
        var random = new Random(1);
        for (var i = 0; i < 300; i++)
        {
            var width = random.Next(10, 40);
            var names = Enumerable.Range(0, 8).Select(_ => $"GET /api/tenants/acme/{Pick()}/reports/yearly/{Pick()}/summary/download.csv")
                .Distinct().ToList();

            var shown = names.Select(Column.FitApart(names, width, i % 2 == 0 ? Column.Fit : Column.FitEnds)).ToList();

            Assert.Distinct(shown);
            Assert.All(shown, name => Assert.InRange(Column.Measure(name), 1, width));
        }

        string Pick() => Pieces[random.Next(Pieces.Length)];
    }

    [Fact]
    public void FitApart_NamesDifferInTheMiddle_ShowsThatPart()
    {
        string[] names = ["GET /api/tenants/acme/orders/reports/summary", "GET /api/tenants/acme/people/reports/summary"];

        Assert.Equal(["GET /a…/acme/orders/rep…", "GET /a…/acme/people/rep…"], names.Select(Column.FitApart(names, 24, Column.FitEnds)));
    }

    [Theory]
    [InlineData("GET /orders/first", 17, "GET /orders/first")]
    [InlineData("GET /orders/archive/first", 15, "GET /or…e/first")]
    [InlineData("商品商品商品検索", 9, "商品…検索")]
    public void FitEnds_LongName_KeepsItsStartAndItsEnd(string name, int width, string shown) =>
        Assert.Equal(shown, Column.FitEnds(name, width));
}
