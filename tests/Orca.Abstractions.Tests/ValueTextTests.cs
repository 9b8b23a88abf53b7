using System.Globalization;
using Orca.TestKit;

namespace Orca.Tests;

public sealed class ValueTextTests
{
    [Theory]
    [InlineData("1.5", "1.5", "1,5", " 1,5 ", "+1.5", "15e-1")]
    [InlineData("1000", "1,000", "1 000", "1\u00A0000", "1'000", "1_000", "1e3")]
    [InlineData("1.000", "1.000")]
    [InlineData("0.500", "0,500", ".500")]
    [InlineData("19.99", "1.999E+01", "1,999E+01")]
    [InlineData("-1234567.8", "-1,234,567.8", "-1.234.567,8", "\u22121 234 567,8", "-12,34,567.8")]
    public void TryParse_Number_GivesItsValue(string expected, params string[] texts) => AllRead<decimal>(expected, texts);

    [Fact]
    public void TryParse_WholeNumber_TakesGroupsAndAnEmptyFraction() => AllRead<int>("3000", "3,000", "3000.0", "3000,00", "3e3", "03000");

    [Theory]
    [InlineData("1m30s", "90s", "90S", "1m 30s", "1,5 min", "1 minute 30 seconds", "00:01:30", "0:1:30", "90,000 ms")]
    [InlineData("24h", "1.00:00:00", "24:00:00", "1d", "1:0:00:00", "1.00:00")]
    [InlineData("0.0005s", "500us", "500 \u00B5s", "500 \u03BCs")]
    [InlineData("0.0000006s", "640 ns")]
    [InlineData("15.25s", "00:00:15,250")]
    [InlineData("-5s", "-00:00:05")]
    [InlineData("0s", "0")]
    public void TryParse_Duration_GivesItsValue(string expected, params string[] texts) => AllRead<TimeSpan>(expected, texts);

    [Theory]
    [InlineData("2026-03-04", "04.03.2026", "4. 3. 2026", "04.03.26", "03/04/2026", "2026/03/04", "2026.03.04", "20260304", "4 Mar 2026", "2026-03-04 00:00:00")]
    [InlineData("2026-03-25", "25/03/2026", "25-03-2026", "03.25.2026")]
    public void TryParse_Date_GivesItsValue(string expected, params string[] texts) => AllRead<DateOnly>(expected, texts);

    [Fact]
    public void TryParse_DateWithTime_KeepsTheTime() => AllRead<DateTimeOffset>("2026-03-04T15:30:00.0000000+01:00", "04.03.2026 15:30 +01:00", "3/4/2026 3:30 PM +01:00");

    [Theory]
    [InlineData("true", "True", "YES", "on", "1")]
    [InlineData("false", "False", "no", "Off", "0")]
    public void TryParse_Switch_GivesItsValue(string expected, params string[] texts) => AllRead<bool>(expected, texts);

    [Fact]
    public void TryParse_Text_KeepsIt() => AllRead<string>(" 1,5 ", " 1,5 ");

    [Fact]
    public void TryParse_UnclearOrWrongValue_NamesTheCause()
    {
        Assert.StartsWith("has no unit", Fault<TimeSpan>("5"));
        Assert.StartsWith("can begin with hours or with minutes", Fault<TimeSpan>("5:00"));
        Assert.StartsWith("isn't a whole number", Fault<int>("1,5"));
        Assert.StartsWith("can have a decimal mark or a thousands separator", Fault<int>("1.000"));
        Assert.StartsWith("is out of range", Fault<byte>("300"));
        Assert.StartsWith("isn't a number", Fault<double>("1,2,3"));
        Assert.StartsWith("isn't a date", Fault<DateTime>("4.3"));
        Assert.StartsWith("isn't a date", Fault<DateOnly>("31.02.2026"));
        Assert.StartsWith("isn't a switch", Fault<bool>(""));
        Assert.StartsWith("isn't a valid Guid", Fault<Guid>("x"));
    }

    [Theory]
    [InlineData("1,5", "1.5")]
    [InlineData("1,000/s", "1000")]
    [InlineData("100 / min", "1.666667")]
    [InlineData("1/5s", "0.2")]
    [InlineData("1/0s", null)]
    [InlineData("1e-9", null)]
    [InlineData("-1", null)]
    public void TryParseRate_Text_GivesArrivalsPerSecond(string text, string? expected) =>
        Assert.Equal(expected, ValueText.TryParseRate(text, out var rate, out _) ? ValueText.Format(rate) : null);

    [Fact]
    public void Fuzz_FormattedValues_AreReadBack() => Fuzz.Run(1000, random =>
    {
        var whole = random.NextInt64(long.MinValue, long.MaxValue) >> random.Next(64);
        var time = new DateTime(random.NextInt64(DateTime.MaxValue.Ticks), DateTimeKind.Unspecified);
        ReadsBack(whole);
        ReadsBack(whole / 1000m);
        ReadsBack(BitConverter.Int64BitsToDouble(whole));
        ReadsBack(new TimeSpan(whole));
        ReadsBack(DateOnly.FromDateTime(time));
        ReadsBack(time.AddTicks(-(time.Ticks % TimeSpan.TicksPerSecond)));

        // Plans that are already stored have their parameters in .NET's own format.
        static void ReadsBack<T>(T value)
            where T : IParsable<T> =>
            AllRead<T>(ValueText.Format(value), ValueText.Format(value), string.Create(CultureInfo.InvariantCulture, $"{value}"));
    });

    [Fact]
    public void Fuzz_MutatedValues_AreReadOrExplained() => Fuzz.Run(3000, random =>
    {
        var text = Fuzz.Mutate(random, "1,234.5", "1.234,5e3", "1h 30 min 5,5s", "1.02:03:04.5", "04.03.2026 10:00", "3/4/26", "20260304", "100/min", "1/100ns", "yes");
        string?[] faults = [Fault<int>(text), Fault<decimal>(text), Fault<TimeSpan>(text), Fault<DateOnly>(text), Fault<DateTimeOffset>(text), Fault<bool>(text)];

        Assert.All(faults.OfType<string>(), fault => Assert.EndsWith(".", fault));
        Assert.True(ValueText.TryParseRate(text, out var rate, out var why) ? rate >= 0 : why.EndsWith('.'));
        if (!text.Contains(',') && double.TryParse(text, CultureInfo.InvariantCulture, out var number))
        {
            AllRead<double>(ValueText.Format(number), text);
        }
    });

    private static void AllRead<T>(string expected, params string[] texts)
        where T : IParsable<T> =>
        Assert.All(texts, text => Assert.Equal(expected, ValueText.TryParse<T>(text, out var value, out var fault) ? ValueText.Format(value) : fault));

    private static string? Fault<T>(string text)
        where T : IParsable<T> =>
        ValueText.TryParse<T>(text, out _, out var fault) ? null : fault;
}
