using System.Text.Json;
using Orca.Tests.Witnessed;

namespace Orca.Tests;

[Trait("Duration", "Slow")]
public sealed class WitnessTests
{
    [Fact]
    public async Task Forms_OnRecord_AreSentAsChromiumSentThem()
    {
        var cases = File.ReadLines(FormCase.Record).Select(line => JsonSerializer.Deserialize<FormCase>(line)!).ToList();

        var differences = await FormCase.FindDifferencesAsync(cases);

        Assert.NotEmpty(cases);
        Assert.True(differences.Count == 0, string.Join('\n', differences.Prepend("")));
    }

    [Theory]
    [InlineData(false, 6)]
    [InlineData(true, 5)]
    public async Task Libraries_OnRecord_SendAndShowWhatChromiumDid(bool worksAlone, int libraries)
    {
        var cases = File.ReadLines(LibraryCase.Record).Select(line => JsonSerializer.Deserialize<LibraryCase>(line)!)
            .Where(each => each.WorksAlone == worksAlone).ToList();

        var done = await LibraryCase.DoAsync(cases, library => $"var htmx = {{ version: '{library[^1]}.0.0' }};");

        Assert.Equal(libraries, cases.DistinctBy(each => each.Library).Count());
        LibraryCase.AssertSame(cases, done);
    }

    [Fact]
    public async Task Assets_OnTwoVisits_AreThoseThatChromiumRequests()
    {
        await using var site = await Site.StartAsync(AssetCase.AnswerAsync);

        await site.VisitAsync(async (page, ct) =>
        {
            AssetCase.AssertLogged(AssetCase.FirstVisit, site);
            await page.GotoAsync("/", ct);
            AssetCase.AssertLogged(AssetCase.SecondVisit, site);
        });
    }
}
