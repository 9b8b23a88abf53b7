using System.Globalization;
using Orca.Results.Text;

namespace Orca.Tests.Results;

/// <summary>Tables are formatted in C#, and charts in JavaScript. A value must read the same in both.</summary>
public sealed class FiguresInBrowserTests(Chromium shared) : IClassFixture<Chromium>
{
    [Fact]
    public async Task Script_Values_AreFormattedAsInCSharp()
    {
        double[] values = [0, 0.00001, 0.0004321, 0.0012, 0.1234, 0.999, 0.9997, 0.99999, 1, 9.876, 33.333, 149.8, 1_234.56, 12_345.6, 987_654];
        using var script = new StreamReader(typeof(Figures).Assembly.GetManifestResourceStream("Orca.Page.1-figures.js")!);
        var list = string.Join(',', values.Select(value => value.ToString("R", CultureInfo.InvariantCulture)));

        var shown = await (await shared.NewPageAsync()).EvaluateAsync<string[]>(
            $"(() => {{ {await script.ReadToEndAsync(TestContext.Current.CancellationToken)}; return [{list}].map(v => [percent(v), rate(v), time(v)].join(' ')); }})()");

        Assert.Equal(values.Select(value => $"{Figures.Percent(value)} {Figures.Rate(value)} {Figures.Time(value)}"), shown);
    }
}
