using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Orca.Tests;

/// <summary>A time in a data file has one value, whatever the zone of the machine.</summary>
[Collection(nameof(DataTimeTests))]
[CollectionDefinition(nameof(DataTimeTests), DisableParallelization = true)]
public sealed class DataTimeTests : IDisposable
{
    // At any time, two of them have different dates.
    private static readonly string[] Zones = ["UTC", "Europe/Berlin", "Pacific/Kiritimati", "Pacific/Pago_Pago"];

    private readonly string? _zone = Environment.GetEnvironmentVariable("TZ");

    public void Dispose() => UseZone(_zone);

    [Theory]
    [InlineData("2026-05-01 08:00", "2026-05-01T08:00:00.0000000+00:00", "2026-05-01T08:00:00.0000000")]
    [InlineData("2026-05-01T08:00:00", "2026-05-01T08:00:00.0000000+00:00", "2026-05-01T08:00:00.0000000")]
    [InlineData("2026-05-01", "2026-05-01T00:00:00.0000000+00:00", "2026-05-01T00:00:00.0000000")]
    [InlineData("20260501", "2026-05-01T00:00:00.0000000+00:00", "2026-05-01T00:00:00.0000000")]
    [InlineData("0001-01-01T00:00:00", "0001-01-01T00:00:00.0000000+00:00", "0001-01-01T00:00:00.0000000")]
    [InlineData("01.05.2026 08:00", "2026-05-01T08:00:00.0000000+00:00", "2026-05-01T08:00:00.0000000")]
    [InlineData("1 May 2026 8:00 AM", "2026-05-01T08:00:00.0000000+00:00", "2026-05-01T08:00:00.0000000")]
    [InlineData("2026-05-01T08:00:00Z", "2026-05-01T08:00:00.0000000+00:00", "2026-05-01T08:00:00.0000000Z")]
    [InlineData("2026-05-01 08:00Z", "2026-05-01T08:00:00.0000000+00:00", "2026-05-01T08:00:00.0000000Z")]
    [InlineData("Fri, 01 May 2026 08:00:00 GMT", "2026-05-01T08:00:00.0000000+00:00", "2026-05-01T08:00:00.0000000Z")]
    [InlineData("2026-05-01T08:00:00+02:00", "2026-05-01T08:00:00.0000000+02:00", "2026-05-01T06:00:00.0000000Z")]
    [InlineData("5/1/2026 8:00 -05:00", "2026-05-01T08:00:00.0000000-05:00", "2026-05-01T13:00:00.0000000Z")]
    public void Read_TimeInAnyZone_GivesTheSameValue(string text, string withOffset, string plain) => InEachZone(() =>
    {
        Assert.All(ReadInEachForm<DateTimeOffset>(text), time => Assert.Equal(withOffset, ValueText.Format(time)));
        Assert.All(ReadInEachForm<DateTime>(text), time => Assert.Equal(plain, ValueText.Format(time)));
    });

    [Theory]
    [InlineData("2026-05-01")]
    [InlineData("2026-05-01T00:00:00Z")]
    [InlineData("1 May 2026")]
    public void Read_DateInAnyZone_GivesTheSameDay(string text) =>
        InEachZone(() => Assert.Equal((new(2026, 5, 1), new(2026, 5, 1)), (ReadCsv<DateOnly>(text), ReadJson<DateOnly>($"\"{text}\""))));

    [Fact]
    public void Read_TimeWithoutADay_IsOnTodayOfUtc() => InEachZone(() =>
    {
        var before = TimeProvider.System.GetUtcNow().Date.AddHours(8);

        var times = ReadInEachForm<DateTimeOffset>("08:00").Select(time => time.UtcDateTime).Concat(ReadInEachForm<DateTime>("08:00"));

        Assert.All(times.ToList(), time => Assert.Contains(time, (DateTime[])[before, TimeProvider.System.GetUtcNow().Date.AddHours(8)]));
    });

    [Fact]
    public void TryParse_TimeOfAnOption_IsInTheZoneOfThisMachine() => InEachZone(() =>
    {
        Assert.True(ValueText.TryParse("2026-05-01 08:00", out DateTimeOffset time, out _));
        Assert.Equal(TimeZoneInfo.Local.GetUtcOffset(time), time.Offset);
    });

    private static T[] ReadInEachForm<T>(string text)
        where T : struct, IParsable<T> =>
    [
        ReadCsv<T>(text),
        ReadJson<T>($"\"{text}\""),
        ReadJson<Dictionary<string, T?[]>>($$"""{ "due": ["{{text}}"] }""")["due"][0]!.Value,
        ReadJson<Dictionary<T, int>>($$"""{ "{{text}}": 1 }""").Keys.Single(),
    ];

    private static T ReadCsv<T>(string text)
        where T : IParsable<T> =>
        new CsvFile("f.csv", () => new StringReader($"due\n\"{text}\""), null).Read(row => row.Parse<T>("due")).Single();

    private static T ReadJson<T>(string json) =>
        new JsonRows<T>("f.jsonl", new StringReader(json), (JsonTypeInfo<T>)JsonSerializerOptions.Web.GetTypeInfo(typeof(T)), null)
            .Read().Single();

    // Windows ignores TZ, so there the tests see only the machine's own zone.
    private static void InEachZone(Action test) => Assert.All(Zones, zone =>
    {
        UseZone(zone);
        test();
    });

    private static void UseZone(string? zone)
    {
        Environment.SetEnvironmentVariable("TZ", zone);
        TimeZoneInfo.ClearCachedData();
    }
}
