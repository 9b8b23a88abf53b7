using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Orca.TestKit;

namespace Orca.Tests;

public sealed partial class JsonRowsTests
{
    private const string Nested = """{"ITEMS":[{"user_name":7,"unit_price":"1,5"}],"day":"04.03.2026","wait":"30s","paid":"yes","count":""}""";

    [Theory]
    [InlineData("""{"user_name":"a","unit_price":3}""")]
    [InlineData("""{"User Name":"a","UNIT-PRICE":"3,0","other":1}""")]
    [InlineData("""{"UserName":"a","user_name":"b","unitPrice":3e0,} // note""")]
    [InlineData("[\n{\"userName\":\"a\",\"unitPrice\":3}\n]")]
    [InlineData("{\r\"userName\":\"a\",\r\"unitPrice\":3\r}\r")]
    public void Read_OrdinaryForm_GivesTheSameRow(string text)
    {
        Assert.Equal([new("a", 3)], Read<Item>(text));
        Assert.Equal([new("a", 3)], Read(text, ItemJson.Default.Item));
    }

    [Fact]
    public void Read_NestedValuesAsPeopleWriteThem_ConvertsThem()
    {
        var order = Assert.Single(Read<Order>(Nested));

        Assert.Equal([new("7", 1.5m)], order.Items);
        Assert.Equal(new(order.Items, new(2026, 3, 4), TimeSpan.FromSeconds(30), true, null), order);
    }

    [Fact]
    public void Read_WhatTheSerializerReadsByItself_StaysTheSame()
    {
        Assert.Empty(Read<Item>(" \n"));
        Assert.Equal([[1, 2], [3]], Read<int[]>("[1,2]\n[3]"));
        Assert.Equal("[1, \"é\"]", Assert.Single(Read<JsonElement>("[1, \"é\"]")).GetRawText());
        Assert.Equal([double.NaN, 1.25], Read<double>("\"NaN\"\n\"1.250\""));
        Assert.Equal([new("a", 0)], Read<Item>("""{"userName":"a"}"""));
        Assert.Equal([new(255)], Read<Color>("""{"value":"ff","other":1}"""));
        Assert.Equal(DateTimeKind.Utc, Read<DateTime>("\"2026-03-04T10:00:00Z\"")[0].Kind);
    }

    [Theory]
    [InlineData("""{"userName":"a","unitPrice":"n/a"}""", ", line 1: 'n/a' in the field 'unitPrice' isn't a number.")]
    [InlineData("[\n{},\n{\"unitPrice\":null}]", ", line 3: The JSON is not a valid Item, in the field 'unitPrice'")]
    [InlineData("""{"login":"a","unitPrice":3}""", ": No row has the field 'userName' of Item. Unused fields are login.")]
    [InlineData("{\"unitPrice\":3\n{}", ", line 1: The JSON is not a valid Item, at byte 1 of line 2")]
    [InlineData("{} {}", ", line 1: The line has more than one JSON value.")]
    public void Read_WrongRow_NamesPlaceAndCause(string text, string message) => Assert.StartsWith($"f.jsonl{message}", Assert.Throws<DataFileException>(() => Read<Item>(text)).Message);

    [Fact]
    [Trait("Duration", "Slow")]
    public void Fuzz_MutatedFile_IsReadOrExplainedInOneLine() => Fuzz.Run(2000, random =>
    {
        var text = Fuzz.Mutate(random, Nested, $"[\n{Nested},\n{Nested}]", "{\"items\":null,\"paid\":true,\"count\":3.0}\n/* a */\n{}");
        if (Record.Exception(() => Read<Order>(text)) is { } error)
        {
            Assert.DoesNotContain('\n', Assert.IsType<DataFileException>(error).Message);
        }
    });

    private static List<T> Read<T>(string text, JsonTypeInfo<T>? type = null) =>
        new JsonRows<T>("f.jsonl", new StringReader(text), type ?? (JsonTypeInfo<T>)JsonSerializerOptions.Web.GetTypeInfo(typeof(T)), null).Read();

    private sealed record Item(string UserName, decimal UnitPrice);

    private sealed record Order(Item[] Items, DateOnly Day, TimeSpan Wait, bool Paid, int? Count);

    private sealed record Color([property: JsonConverter(typeof(HexConverter))] int Value, int Alpha = 1);

    private sealed class HexConverter : JsonConverter<int>
    {
        public override int Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) => Convert.ToInt32(reader.GetString(), 16);

        public override void Write(Utf8JsonWriter writer, int value, JsonSerializerOptions options) => throw new NotSupportedException();
    }

    [JsonSerializable(typeof(Item))]
    private sealed partial class ItemJson : JsonSerializerContext;
}
