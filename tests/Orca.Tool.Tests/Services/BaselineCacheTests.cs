using Microsoft.Extensions.Time.Testing;
using Orca.Hosting.Services;
using Orca.TestKit;

namespace Orca.Tests.Tool.Services;

public sealed class BaselineCacheTests : IDisposable
{
    private readonly TempFolder _folder = new();
    private readonly FakeTimeProvider _clock = new() { AutoAdvanceAmount = TimeSpan.FromSeconds(1) };

    private BaselineCache Cache => new(_folder.Path, _clock);

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void Take_AnySequence_ReusesExactlyTheLastFive() => Fuzz.Run(1, random =>
    {
        TempFolder.Delete(_folder.Path);
        List<string> used = [];
        for (var i = 0; i < 60; i++)
        {
            var key = $"{random.Next(8)}";
            using var slot = Workshop.Good(Cache.Take(key));
            var cached = slot.Find(settings: "");
            Assert.Equal(used.TakeLast(BaselineCache.Slots).Contains(key), cached is not null);
            var program = cached?.Program ?? Build(slot, key);
            slot.Keep(program.Folder, program, settings: "");
            Assert.Equal(key, File.ReadAllText(program.Assembly));
            used.Remove(key);
            used.Add(key);
        }

        Assert.Equal(BaselineCache.Slots, Directory.GetFiles(_folder.Path, "*.dll", SearchOption.AllDirectories).Length);
    });

    [Fact]
    public void Find_AfterAnUnfinishedBuild_HasNothing()
    {
        using (var first = Workshop.Good(Cache.Take("main")))
        {
            Build(first, "main");
        }

        using var second = Workshop.Good(Cache.Take("main"));
        Assert.Null(second.Find(settings: ""));
    }

    [Fact]
    public void Take_WhileOthersAreInUse_NeverSharesASlot()
    {
        var slots = Enumerable.Range(0, BaselineCache.Slots).Select(_ => Workshop.Good(Cache.Take("main"))).ToList();
        var program = Build(slots[0], "main");
        slots[0].Keep(program.Folder, program, settings: "");

        Assert.Single(slots, slot => slot.Find(settings: "") is not null);
        Assert.Contains("using all 5 baselines", Assert.Single(Cache.Take("main").Problems).What);
        slots.ForEach(slot => slot.Dispose());
    }

    private ServiceProgram Build(BaselineSlot slot, string key)
    {
        var checkout = slot.Clear();
        return new("", "", checkout, _folder.Write(Path.Combine(checkout, "Shop.dll"), key));
    }
}
