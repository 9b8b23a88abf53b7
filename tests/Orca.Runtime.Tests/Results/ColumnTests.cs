using Orca.Results.Text;

namespace Orca.Tests.Results;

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
    [InlineData("GET /orders/first", 17, "GET /orders/first")]
    [InlineData("GET /orders/archive/first", 15, "GET /or…e/first")]
    [InlineData("商品商品商品検索", 9, "商品…検索")]
    public void FitEnds_LongName_KeepsItsStartAndItsEnd(string name, int width, string shown) =>
        Assert.Equal(shown, Column.FitEnds(name, width));
}
