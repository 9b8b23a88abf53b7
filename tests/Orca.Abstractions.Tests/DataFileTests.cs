using System.Text;
using System.Text.Json.Serialization;

namespace Orca.Tests;

/// <summary>Reads files of different names.</summary>
public sealed partial class DataFileTests : IDisposable
{
    private readonly string _name = $"data-{Guid.NewGuid():n}.txt";

    private string FullPath => Path.Combine(Path.GetTempPath(), _name);

    private DataFile Data => new(FullPath);

    public void Dispose() => File.Delete(FullPath);

    [Fact]
    public void ReadCsv_WithQuotesCommasAndLineBreaks_TakesFieldsAsTheyAre()
    {
        Write("user,\"the \"\"note\"\"\",age\r\nann, plain ,7\r\n\r\n\"bo,b\",\"two\r\nlines\",-1\n\"\",\"she said \"\"no\"\"\",2");

        var rows = Data.ReadCsv(row => (row["user"], row["the \"note\""], row.Parse<int>("age"), row.Line));

        Assert.Equal([("ann", " plain ", 7, 2), ("bo,b", "two\r\nlines", -1, 4), ("", "she said \"no\"", 2, 6)], rows);
    }

    [Fact]
    public void ReadCsv_WithAByteOrderMark_LeavesItOut()
    {
        File.WriteAllText(FullPath, "user\nann\n", new UTF8Encoding(encoderShouldEmitUTF8Identifier: true));

        Assert.Equal(["ann"], Data.ReadCsv(row => row["user"]));
    }

    [Theory]
    [InlineData("", null, "The file is empty. Its first line must name the columns.")]
    [InlineData("a,b,a\n", 1, "Columns 1 and 3 have the same name, 'a'.")]
    [InlineData("a,b\n1,2\n\n1,2,3\n", 4, "The row has 3 fields, but the header has 2 fields.")]
    [InlineData("a,b\n1\n", 2, "The row has 1 field, but the header has 2 fields.")]
    [InlineData("a,b\n\"1\n2\",3\n4,\"5\n6\n", 4, "The double quote at the start of field 2 is never closed.")]
    [InlineData("a,b\n\"1\"x,2\n", 2, "The closing double quote of field 1 is followed by 'x'")]
    [InlineData("a,c\n1,2\n", 2, "No column 'b' found. The columns are a, c.")]
    [InlineData("a,b\n1,x\n", 2, "'x' in column 'b' isn't a whole number.")]
    [InlineData("a,b\n9,1\n", 2, "The row can't be converted: nine")]
    public void ReadCsv_MalformedFile_NamesFileAndLine(string text, int? line, string what)
    {
        Write(text);

        var error = Assert.Throws<DataFileException>(() => Data.ReadCsv(row =>
            row["a"] == "9" ? throw new InvalidOperationException("nine") : row.Parse<int>("b")));

        Assert.Equal((_name, line), (error.File, error.Line));
        Assert.StartsWith(line is null ? $"{_name}: {what}" : $"{_name}, line {line}: {what}", error.Message);
    }

    [Fact]
    public void ReadCsv_InvalidUtf8_Throws()
    {
        File.WriteAllBytes(FullPath, [(byte)'a', (byte)'\n', 0xFF, 0xC3, 0x28]);

        Assert.Contains("not UTF-8", Assert.Throws<DataFileException>(() => Data.ReadCsv(row => row["a"])).Message);
    }

    [Theory]
    [InlineData("utf-8")]
    [InlineData("utf-16")]
    [InlineData("utf-16BE")]
    [InlineData("utf-32")]
    public void ReadCsv_WithAByteOrderMark_ReadsOnlyValidText(string encoding)
    {
        File.WriteAllText(FullPath, "a\nMüller", Encoding.GetEncoding(encoding));
        Assert.Equal(["Müller"], Data.ReadCsv(row => row["a"]));

        File.AppendAllBytes(FullPath, [0xDC, 0xDC, 0xDC, 0xDC]);
        Assert.Contains("Save it as UTF-8", Assert.Throws<DataFileException>(() => Data.ReadCsv(row => row["a"])).Message);
    }

    [Theory]
    [InlineData("utf-16", "a\nMiller")]
    [InlineData("utf-16BE", "a\nMiller")]
    [InlineData("utf-16", "名前\n山田")]
    [InlineData("latin1", "a\nMüller")]
    public void Read_OtherEncodingWithoutAMark_NamesTheFileAndWhatToDo(string encoding, string text)
    {
        File.WriteAllBytes(FullPath, Encoding.GetEncoding(encoding).GetBytes(text));
        var expected = $"{_name}: The file is not UTF-8 text, or has NUL characters. Save it as UTF-8, or a workbook as CSV in UTF-8.";

        Assert.Equal(expected, Assert.Throws<DataFileException>(() => Data.ReadCsv(row => row["a"])).Message);
        Assert.Equal(expected, Assert.Throws<DataFileException>(() => Data.ReadJsonLines<Visitor>()).Message);
    }

    [Fact]
    public void WithCulture_ByName_DecidesOrIsRejected()
    {
        Write("a\n1.250");

        Assert.Equal([1250], Data.WithCulture("de-DE").ReadCsv(row => row.Parse<int>("a")));
        Assert.Contains("culture 'German'", Assert.Throws<DataFileException>(() => Data.WithCulture("German")).Message);
    }

    [Fact]
    public void ReadJsonLines_SkipsEmptyLines()
    {
        Write("{\"user\":\"ann\",\"age\":7}\n\n  \r\n{\"user\":\"bob\",\"age\":8}");

        Assert.Equal([new Person("ann", 7), new Person("bob", 8)], Data.ReadJsonLines(PersonJson.Default.Person));
    }

    [Theory]
    [InlineData("{\"user\":\"ann\",\"age\":7}\n\n{\"user\":", "line 3: The JSON is not a valid Person, at byte")]
    [InlineData("{\"user\":\"ann\",\"age\":\"x\"}", "line 1: 'x' in the field 'age' isn't a whole number.")]
    [InlineData("\nnull\n", "line 2: The line is null, not a Person.")]
    public void ReadJsonLines_MalformedFile_NamesFileAndLine(string text, string what)
    {
        Write(text);

        var error = Assert.Throws<DataFileException>(() => Data.ReadJsonLines(PersonJson.Default.Person));

        Assert.StartsWith($"{_name}, {what}", error.Message);
        Assert.DoesNotContain("LineNumber", error.Message);
    }

    [Fact]
    public void ReadJsonLines_WithoutTypeInfo_ReadsNamesInCamelCase()
    {
        Write("{\"name\":\"ann\",\"visits\":7}");

        Assert.Equal([new Visitor("ann", 7)], Data.ReadJsonLines<Visitor>());
    }

    [Fact]
    public void Read_MissingFile_SaysWhereToPutIt()
    {
        var error = Assert.Throws<DataFileException>(() => Data.ReadCsv(row => row["a"]));

        Assert.StartsWith($"{_name}: File not found at {FullPath}. Put it into the folder 'data' beside the test", error.Message);
        Assert.Null(error.Line);
    }

    private void Write(string text) => File.WriteAllText(FullPath, text);

    private sealed record Visitor(string Name, int Visits);

    private sealed record Person(
        [property: JsonPropertyName("user")] string User,
        [property: JsonPropertyName("age")] int Age);

    [JsonSerializable(typeof(Person))]
    private sealed partial class PersonJson : JsonSerializerContext;
}
