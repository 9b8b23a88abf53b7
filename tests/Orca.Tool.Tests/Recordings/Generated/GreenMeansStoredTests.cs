using System.Globalization;
using Orca.TestKit;

namespace Orca.Tests.Tool.Recordings.Generated;

/// <summary>
/// The law of recordings: a test that passes has stored exactly what it counted, for the right user and under the right parent.
/// Its rehearsal has changed nothing of another user.
/// <c>ORCA_SEED=17</c> or <c>ORCA_SEED=1-50</c> chooses the seeds. Each that doesn't work gets a file in artifacts/recordings/seeds.
/// </summary>
[Trait("Duration", "Slow")]
public sealed class GreenMeansStoredTests
{
    private const int FewSeeds = 40;

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(24)] // A counter equals the ID of the new list.
    public async Task RehearsedTest_OfAFewSeeds_Works(int seed)
    {
        var trial = await Trial.RunAsync(seed, rehearses: true);

        Assert.True(trial is { Works: true, Fault: null, Trespasses: [] }, trial.Story);
    }

    [Fact]
    public async Task Rehearsal_JobWithTheIdAndTheNameOfItsList_WritesToTheList()
    {
        var trial = await Trial.RunAsync(349, rehearses: true);

        Assert.True(trial is { Fault: null, Trespasses: [] }, trial.Story);
        Assert.Contains("$\"/api/spiski/{spiskiId}/zapisi\"", trial.Story);
    }

    [Fact]
    public async Task RehearsedTest_OfAnySeed_StoresWhatItCountsOrFails()
    {
        var trials = await TryAsync(rehearses: true);

        AssertNone(trials.FindAll(trial => trial.Trespasses is not []), "changed a record of another user in their rehearsal");
        AssertNone(trials.FindAll(trial => trial.Fault is not null), "pass, but are wrong");
        var broken = trials.FindAll(trial => !trial.Works);
        AssertNone(broken.Count * 20 > trials.Count ? broken : [], "don't work, which is over 5%");
    }

    [Fact]
    public async Task UnrehearsedTest_OfAnySeed_HasAWarningIfItIsWrong()
    {
        var trials = await TryAsync(rehearses: false);

        AssertNone(trials.FindAll(trial => trial.Fault is not null && !trial.Warns), "pass, but are wrong, and have no warning");
        AssertNone(trials.FindAll(trial => !trial.Works && !trial.Warns), "fail, and have no warning");

        // A warning about every test says nothing. About a third of them work without one, but a few seeds can't show that.
        var quiet = trials.Count(trial => trial is { Works: true, Fault: null, Warns: false });
        Assert.True(
            trials.Count < FewSeeds || quiet * 10 >= trials.Count,
            $"Only {quiet} of {trials.Count} tests work without a warning, which is under 10%. "
            + $"Repeat it with ORCA_SEED={trials[0].Design.Seed}-{trials[^1].Design.Seed}.");
    }

    private static async Task<List<Trial>> TryAsync(bool rehearses)
    {
        var first = Seeds.First(1);
        var range = Environment.GetEnvironmentVariable("ORCA_SEED") is [_, ..] chosen
            ? Array.ConvertAll(chosen.Split('-'), seed => int.Parse(seed, CultureInfo.InvariantCulture))
            : [first, first + Seeds.Count(few: FewSeeds, many: 500) - 1];
        var (name, folder) = (rehearses ? "rehearsed" : "unrehearsed", Repository.PathOf("artifacts", "recordings", "seeds"));
        Directory.CreateDirectory(folder);
        List<Trial> trials = [];
        for (var seed = range[0]; seed <= range[^1]; seed++)
        {
            var (trial, file) = (await Trial.RunAsync(seed, rehearses), Path.Join(folder, $"{name}-{seed}.txt"));
            trials.Add(trial);
            File.Delete(file);
            if (trial is not { Works: true, Fault: null, Trespasses: [] })
            {
                File.WriteAllText(file, $"{trial.Fault ?? "fails"}{(trial.Warns ? "" : ", without a warning")}\n{trial.Story}\n");
            }
        }

        TestContext.Current.TestOutputHelper!.WriteLine(
            $"Of {trials.Count} {name} tests, {trials.Count(trial => trial.Works)} work, and "
            + $"{trials.Count(trial => trial.Fault is not null)} can pass although they are wrong."
            + (rehearses ? "" : $" {trials.Count(trial => trial.Warns)} have a warning."));
        return trials;
    }

    private static void AssertNone(List<Trial> trials, string what) => Assert.True(
        trials is [],
        $"The tests of the seeds {string.Join(", ", trials.Select(trial => trial.Design.Seed))} {what}. "
        + $"Repeat it with ORCA_SEED={trials.FirstOrDefault()?.Design.Seed}.\n{trials.FirstOrDefault()?.Story}");
}
