using System.Globalization;
using Orca.TestKit;

namespace Orca.Tests;

public sealed class CsvFileTests
{
    [Theory]
    [InlineData("name;price\nA;19,99")]
    [InlineData("\"name\";\"price\";\"a,\nb\"\r\"A\";\"19,99\";")]
    [InlineData("name\tprice\nA\t1.999E+01")]
    [InlineData("name|price\nA|19.99")]
    [InlineData("sep=;\nname;price;a,b\nA;19,99;c")]
    [InlineData("name,price,a;b;c;d\nA,\"19,99\",")]
    [InlineData("PRICE, Name\n19.99, A")]
    [InlineData("price, \"name\"\n19.99, \"A\" ")]
    [InlineData("Name,name,price\nB,A,19.99")]
    [InlineData(",name,price,,\n0,A,19.99,")]
    [InlineData("\n,\nname,price\n  \nA,19.99\n,\n\"\",\"\"")]
    [InlineData("Prices\n\nname;price\nA;19,99")]
    [InlineData("Prices,\nname,price\nA,19.99")]
    [InlineData("Prices\nname;price;tags\nA;19,99;a,b,c,d")]
    public void Read_OrdinaryForm_GivesTheSameRow(string text) => Assert.Equal([("A", 19.99m)], Read(text, row => (row["name"], row.Parse<decimal>("price"))));

    [Theory]
    [InlineData("19.99", "2026-03-04", 1)]
    [InlineData("19.99", "13/04/2026", 1)]
    [InlineData("1.250", "2026-03-04", 2)]
    [InlineData("19.99", "03/04/2026", 2)]
    public void Read_OnlyWithAValueOfTwoReadings_ParsesTheFileAgain(string price, string day, int passes)
    {
        var text = "id,price,day\n" + string.Concat(Enumerable.Repeat($"7,{price},{day}\n", 10_000));
        List<EndWatch> readers = [];

        var rows = new CsvFile("a.csv", Open, culture: null)
            .Read(row => (row["id"], row.Parse<decimal>("price"), row.Parse<DateOnly>("day")));

        Assert.Equal((10_000, passes), (rows.Count, readers.Count(reader => reader.HasEnded)));

        TextReader Open()
        {
            readers.Add(new(text));
            return readers[^1];
        }
    }

    [Fact]
    public void Parse_OfAKeptRow_DoesNotOpenTheFileAgain()
    {
        var text = "a;b\n1,250;x\n2,5;y";
        var rows = new CsvFile("a.csv", () => new StringReader(text), culture: null).Read(row => row);
        text = "a;b\n1.5;x";

        Assert.Equal(1.25m, rows[0].Parse<decimal>("a"));
    }

    [Fact]
    public void Read_TitleAndABadQuoteInTheFirstRow_NamesTheQuote() => Assert.Contains(
        "quote",
        Assert.Throws<DataFileException>(() => Read("Title\na,b\n4/3/26,\"x\"y", row => row["a"])).Message.Split(". ")[0],
        StringComparison.Ordinal);

    [Theory]
    [InlineData("name\n27\" monitor\n24\" monitor", "name", "27\" monitor", "24\" monitor")]
    [InlineData("name\na;b\n   \n\"\"", "name", "a;b", "")]
    [InlineData("a;b\n1;2\n3", "a;b", "1;2", "3")]
    [InlineData("id, name\n1, A", " name", " A")]
    [InlineData("User Name,\nA,note", "user_name", "A")]
    [InlineData("Product\nproduct;price\nA;1", "product", "A")]
    [InlineData("Product,\nMarch,\nprice,product\n1,A", "product", "A")]
    [InlineData("tag\ntag|a\nb", "tag", "tag|a", "b")]
    public void Read_Text_StaysAsWritten(string text, string column, params string[] expected) => Assert.Equal(expected, Read(text, row => row[column]));

    [Theory]
    [InlineData("a\n\"1,250\"", null, 1250)]
    [InlineData("a\n1.250", null, 1.25)]
    [InlineData("a\n\"1,250\"\n\"2,5\"", null, 1.25)]
    [InlineData("a;b\n1.250;2,5", null, 1250)]
    [InlineData("a;b\n1.250;2.5", null, 1.25)]
    [InlineData("a,b\n1.250,\"1,2\"\n2.5,3", null, 1.25)]
    [InlineData("a\n1.250", "de", 1250)]
    [InlineData("a;b\n1,250;x", "en-US", 1250)]
    public void Parse_NumberWithTwoReadings_FollowsTheFile(string text, string? culture, double expected) => Assert.Equal(expected, Read(text, row => row.Parse<double>("a"), culture)[0]);

    [Theory]
    [InlineData("a\n03/04/2026", null)]
    [InlineData("a\n04/03/2026\n25/03/2026", null)]
    [InlineData("a\n03.04.2026\n03.25.2026", null)]
    [InlineData("a\n04/03/2026", "en-GB")]
    public void Parse_DateWithTwoReadings_FollowsTheFile(string text, string? culture) => Assert.Equal(new(2026, 3, 4), Read(text, row => row.Parse<DateOnly>("a"), culture)[0]);

    [Theory]
    [InlineData("a;b\n1,250;x", "line 2: '1,250' in column 'a' can have a decimal mark or a thousands separator. Name the file's culture")]
    [InlineData("a,b\n1.250,\"2,5\"", "line 2: '1.250' in column 'a' can have a decimal mark")]
    [InlineData("a,b\n1,04/03/2026\n1,25/03/2026\n1,03/25/2026", "line 2: '04/03/2026' in column 'b' can begin with the day or with the month.")]
    [InlineData("Title\na;b\nx;y", "line 3: 'x' in column 'a' isn't a whole number.")]
    [InlineData("Title\na\n1", "line 2: No column 'a' found. The columns are Title. If that is a title, remove")]
    [InlineData("a\n19,99\n20,99", "line 2: The row has 2 fields")]
    [InlineData("a;b\n1;2;3", "line 2: The row has 3 fields")]
    [InlineData("A,a_\n1,2", "line 2: 'a' fits the columns A, a_.")]
    [InlineData("b|a\n1,2|1.250", "line 2: '1.250' in column 'a' can have a decimal mark")]
    [InlineData("b\ta\n1,2\t1.250", "line 2: '1.250' in column 'a' can have a decimal mark")]
    public void Read_UnclearFile_NamesPlaceAndCause(string text, string message) =>
        Assert.StartsWith($"f.csv, {message}", Assert.Throws<DataFileException>(() => Read(text, row => (row.Parse<int>("a"), row.Parse<DateOnly>("b")))).Message);

    [Theory]
    [InlineData("city;size, km\nBonn;141\nKiel;118,5")]
    [InlineData("city;size, km\nBonn;141,0\nKiel;118,5")]
    [InlineData("city;size, km;\nBonn;141;\nKiel;118.5;")]
    [InlineData("city\tsize, km\nBonn\t141\nKiel\t118.5")]
    [InlineData("city|size, km|a;b\tc\nBonn|141|\nKiel|118.5|")]
    [InlineData("\"city\";size, km\n\"Bonn\";141\n\"Kiel\";118,5")]
    [InlineData("Cities\ncity;size, km\nBonn;141\nKiel;118,5")]
    public void Read_OtherSeparatorInAName_SplitsWhereRowsAndNamesFit(string text) =>
        Assert.Equal([("Bonn", 141m), ("Kiel", 118.5m)], Read(text, row => (row["city"], row.Parse<decimal>("size, km"))));

    [Theory]
    [InlineData("town;size, km\nBonn;141", "line 2: No column 'city' found. The columns are town, size, km.")]
    [InlineData("town;size, km\nBonn;141,1", "write 'sep=;' in a first line.")]
    [InlineData("city;size, km\nBonn;141;x\nKiel;118", "line 2: The row has 3 fields, but the header has 2 fields.")]
    [InlineData("city,a;b\nBonn,1;2\nKiel;3", "line 3: The row has 1 field")]
    [InlineData("Bonn,141\nKiel,118", "name the columns with WithColumns.")]
    public void Read_UnclearHeader_NamesTheCause(string text, string message) =>
        Assert.Contains(message, Assert.Throws<DataFileException>(() => Read(text, row => row["city"])).Message);

    [Theory]
    [InlineData("Bonn,141\nKiel,118.5", null)]
    [InlineData("\nBonn, 141,\n\nKiel , 118.5,\n", null)]
    [InlineData("Bonn;141,0\nKiel;118,5", "de-DE")]
    [InlineData("sep=;\nBonn;141,0\nKiel;118,5", null)]
    [InlineData("Bonn;141\nKiel;118,5", null)]
    [InlineData("Bonn\t141,0\nKiel\t118,5", null)]
    [InlineData("\"Bonn\"|\"141\"\rKiel|118.5", null)]
    [InlineData("Size;City\n141;Bonn\n118,5;Kiel", null)]
    [InlineData("Cities\ncity,size\nBonn,141\nKiel,118.5", null)]
    public void Read_WithColumns_GivesEveryRowAndNoHeader(string text, string? culture) => Assert.Equal(
        [("Bonn", 141m), ("Kiel", 118.5m)], Read(text, row => (row["city"], row.Parse<decimal>("size")), culture, ["city", "size"]));

    [Theory]
    [InlineData("a;b\nterm\n c", "term", "a;b", "term", " c")]
    [InlineData("1,a,x\n2, b,y", ",term,", "a", " b")]
    [InlineData("a,\nb,1\nc,\nd,2", "term,note", "a", "b", "c", "d")]
    [InlineData("\n", "term")]
    public void Read_WithColumns_KeepsTextAsWritten(string text, string columns, params string[] expected) =>
        Assert.Equal(expected, Read(text, row => row["term"], columns: columns.Split(',')));

    [Theory]
    [InlineData("Bonn;141,0\nKiel;118,5", "city", "line 1: Both ',' and ';' can be the separator. Name it in a first line")]
    [InlineData("Cities,\nMarch,\n\nBonn,141", "city", "line 1: The row looks like a title.")]
    [InlineData("Cities\nBonn,141", "city", "line 1: The row looks like a title.")]
    [InlineData("Bonn,141,x", "city", "line 1: The row has 3 fields, but the test names 2.")]
    [InlineData("Bonn;141\nKiel", "city", "line 2: The row has 1 field, but the test names 2.")]
    [InlineData("Bonn,141", "town", "line 1: No column 'town' found. The columns are city, size. Use one of these names.")]
    public void Read_WithColumnsThatDoNotFit_NamesPlaceAndCause(string text, string column, string message) => Assert.StartsWith(
        $"f.csv, {message}", Assert.Throws<DataFileException>(() => Read(text, row => row[column], columns: ["city", "size"])).Message);

    [Fact]
    public void Fuzz_TableWithoutHeader_IsReadBackOrCalledUnclear() => Fuzz.Run(500, random =>
    {
        var (separator, end) = (Fuzz.OneOf(random, ",", ";", "\t", "|"), Fuzz.OneOf(random, "\n", "\r\n", "\r"));
        List<(string, string)> rows = [.. Enumerable.Range(0, random.Next(1, 5)).Select(_ => (Value(), Value()))];
        var text = string.Concat(rows.Select(row => Field(row.Item1) + separator + Field(row.Item2) + end));

        if (Record.Exception(() => Assert.Equal(rows, Read(text, row => (row["x"], row["y"]), columns: ["x", "y"]))) is { } error)
        {
            Assert.Contains("can be the separator", Assert.IsType<DataFileException>(error).Message);
        }

        Assert.Equal(rows, Read($"sep={separator}{end}{text}", row => (row["x"], row["y"]), columns: ["x", "y"]));

        string Value() => $"a{random.GetString("b ,;|\"\né", random.Next(4))}b";

        string Field(string field) => field.AsSpan().ContainsAny(separator + "\"\n") ? $"\"{field.Replace("\"", "\"\"")}\"" : field;
    });

    [Fact]
    public void Feed_OfAFileWithoutRows_NamesTheFile() =>
        Assert.StartsWith("f.csv: The file has no rows.", Assert.Throws<ArgumentException>(() => DataFeed.Circular(Read("a\n", row => row["a"]))).InnerException?.Message);

    [Fact]
    public void Cultures_AsDotNetWritesThem_AreRead()
    {
        Assert.SkipWhen(CultureInfo.GetCultures(CultureTypes.SpecificCultures).Length < 2, "This machine has no culture data.");
        var row = (Small: 1.234m, Large: 12345, Day: new DateOnly(2026, 3, 4));
        Assert.All(DataCultures.All, culture => Assert.Equal(row, Read(
            string.Create(CultureInfo.GetCultureInfo(culture.Name), $"a;b;c\n{row.Small};{row.Large:N0};{row.Day}").TrimEnd('.', 'г'),
            read => (read.Parse<decimal>("a"), read.Parse<int>("b"), read.Parse<DateOnly>("c")),
            culture.Name)[0]));
    }

    [Fact]
    public void Fuzz_TableSavedInAnyWay_IsReadBack() => Fuzz.Run(500, random =>
    {
        var (separator, end, dates) = (Fuzz.OneOf(random, ",", ";", "\t", "|"), Fuzz.OneOf(random, "\n", "\r\n", "\r"), Fuzz.OneOf(random, "O", "dd.MM.yyyy", "d/M/yyyy", "M/d/yyyy"));
        var numbers = Fuzz.OneOf(random, NumberFormatInfo.InvariantInfo, new() { NumberDecimalSeparator = ",", NumberGroupSeparator = "." });
        List<(string Name, decimal Price, DateOnly Day)> rows =
        [
            .. Enumerable.Range(0, random.Next(5)).Select(_ => (random.GetString("ab ,;|\t\"\né", random.Next(6)), random.Next(9999) / Fuzz.OneOf(random, 1m, 1000m), new DateOnly(2026, 1, 1).AddDays(random.Next(365)))),
            ("shows the notation", 2.5m, new(2026, 3, 25)),
        ];
        var text = Fuzz.OneOf(random, "", $"sep={separator}{end}") + Fuzz.OneOf(random, "", Line("Title"), Line("Title", "", "")) + Line("NAME", " Price", "day")
            + string.Concat(rows.Select(row => Line(row.Name, row.Price.ToString("#,0.###", numbers), row.Day.ToString(dates, CultureInfo.InvariantCulture))));

        Assert.Equal(rows, Read(text, Product));

        string Line(params string[] fields) => string.Join(separator, fields.Select(Field)) + end + Fuzz.OneOf(random, "", end, separator + end);

        string Field(string field) => field.AsSpan().ContainsAny(separator + "\"\n") || random.Next(3) == 0 ? $"\"{field.Replace("\"", "\"\"", StringComparison.Ordinal)}\"" : field;
    });

    [Fact]
    [Trait("Duration", "Slow")]
    public void Fuzz_MutatedFile_IsReadOrExplainedInOneLine() => Fuzz.Run(2000, random =>
    {
        var text = Fuzz.Mutate(random, "sep=;\nTitle;;\nname;price;day\nA;1,5;04.03.2026\n", "name,\"price\",day,\r\n\"a\"\"\nb\",\"1,000\",3/4/2026,\r\n,,", "name\tprice|day");
        var columns = Fuzz.OneOf<string[]?>(random, null, ["name", "price", "day"]);
        if (Record.Exception(() => Read(text, Product, columns: columns)) is { } error)
        {
            Assert.Null(Assert.IsType<DataFileException>(error).InnerException);
            Assert.DoesNotContain('\n', error.Message);
        }
    });

    private static (string, decimal, DateOnly) Product(CsvRow row) => (row["name"], row.Parse<decimal>("price"), row.Parse<DateOnly>("day"));

    private static List<T> Read<T>(string text, Func<CsvRow, T> map, string? culture = null, string[]? columns = null) =>
        new CsvFile("f.csv", () => new StringReader(text), culture is null ? null : DataCultures.Find(culture), columns).Read(map);

    private sealed class EndWatch(string text) : StringReader(text)
    {
        public bool HasEnded { get; private set; }

        protected override void Dispose(bool disposing)
        {
            HasEnded = Peek() < 0;
            base.Dispose(disposing);
        }
    }
}
