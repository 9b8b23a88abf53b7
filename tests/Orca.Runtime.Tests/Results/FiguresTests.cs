using Orca.Results;
using Orca.Results.Text;

namespace Orca.Tests.Results;

public class FiguresTests
{
    [Theory]
    [InlineData(0, "0 ms")]
    [InlineData(0.00064, "640 ns")]
    [InlineData(0.0452, "45.2 µs")]
    [InlineData(0.99949, "999 µs")]
    [InlineData(0.9996, "1 ms")]
    [InlineData(1.234, "1.23 ms")]
    [InlineData(12.34, "12.3 ms")]
    [InlineData(312.4, "312 ms")]
    [InlineData(999.7, "1 s")]
    [InlineData(1250, "1.25 s")]
    [InlineData(125_000, "2m 05s")]
    public void Time_AnySize_HasThreeDigitsAndUnit(double milliseconds, string text) => Assert.Equal(text, Figures.Time(milliseconds));

    [Theory]
    [InlineData(5.24, "5.2s")]
    [InlineData(45, "45s")]
    [InlineData(125, "2m 05s")]
    [InlineData(3725, "1h 02m 05s")]
    public void Clock_RunTime_IsReadable(double seconds, string text) => Assert.Equal(text, Figures.Clock(TimeSpan.FromSeconds(seconds)));

    [Theory]
    [InlineData(0, "0%")]
    [InlineData(0.00001, "<0.01%")]
    [InlineData(0.0012, "0.12%")]
    [InlineData(0.125, "12.5%")]
    [InlineData(0.9997, "99.97%")]
    [InlineData(0.99999, ">99.99%")]
    [InlineData(1, "100%")]
    public void Percent_AlmostNoneOrAll_IsNotRounded(double share, string text) => Assert.Equal(text, Figures.Percent(share));

    [Theory]
    [InlineData(0.25, "0.25/s")]
    [InlineData(149.84, "149.8/s")]
    [InlineData(1234.5, "1,234.5/s")]
    [InlineData(12345.6, "12,346/s")]
    public void Rate_AnySize_IsReadable(double rate, string text) => Assert.Equal(text, Figures.Rate(rate));

    [Theory]
    [InlineData(100.0 / 999, 0.1, "%", "0.1001%", "0.1%")]
    [InlineData(0.1, 0.1, "%", "0.1%", "0.1%")]
    [InlineData(0.005, 0.001, "%", "0.005%", "0.001%")]
    [InlineData(2, 0.001, "%", "2%", "0.001%")]
    [InlineData(99.9951, 99.999, "%", "99.995%", "99.999%")]
    [InlineData(300.2, 300, "ms", "300.2 ms", "300 ms")]
    [InlineData(999.7, 1_000, "ms", "999.7 ms", "1 s")]
    [InlineData(1_234.9, 1_234, "ms", "1.235 s", "1.234 s")]
    [InlineData(2_000, 1_234, "ms", "2 s", "1.234 s")]
    [InlineData(120_300, 120_000, "ms", "120.3 s", "2m 00s")]
    [InlineData(149.97, 150, "/s", "149.97/s", "150/s")]
    [InlineData(20.000000000000004, 20, "/s", "20/s", "20/s")]
    [InlineData(1_234_567, 1_234_567, "", "1,234,567", "1,234,567")]
    [InlineData(0, 0, "%", "0%", "0%")]
    public void Beside_ValueNearItsLimit_ShowsTheDifference(double value, double limit, string unit, string valueText, string limitText) =>
        Assert.Equal((valueText, limitText), Figures.Beside(value, limit, unit));

    [Fact]
    public void Beside_AnyTwoValues_KeepsTheirOrder()
    {
        var random = new Random(20);
        for (var i = 0; i < 5_000; i++)
        {
            var limit = random.Next(1, 10_000) * Math.Pow(10, random.Next(-5, 3));
            var value = limit * (1 + ((random.NextDouble() + 0.01) * Math.Pow(10, -random.Next(1, 9)) * (i % 2 == 0 ? 1 : -1)));

            var shown = Figures.Beside(value, limit, "");

            Assert.True(Read(shown.Value).CompareTo(Read(shown.Limit)) == value.CompareTo(limit), $"{value} and {limit} became {shown}.");
        }

        static double Read(string text) => double.Parse(text, System.Globalization.CultureInfo.InvariantCulture);
    }

    [Theory]
    [InlineData(512, "512 B")]
    [InlineData(1536, "1.5 KiB")]
    [InlineData(104_857_600, "100 MiB")]
    public void Bytes_AnySize_HasUnit(long bytes, string text) => Assert.Equal(text, Figures.Bytes(bytes));

    [Fact]
    public void Windows_Many_ShowsTheFirst()
    {
        var windows = Enumerable.Range(0, 5).Select(i => new RunWindow(TimeSpan.FromSeconds(10 * i), TimeSpan.FromSeconds((10 * i) + 2))).ToList();

        Assert.Equal("0s–2s, 10s–12s, 20s–22s and 2 more", Figures.Windows(windows));
    }
}
