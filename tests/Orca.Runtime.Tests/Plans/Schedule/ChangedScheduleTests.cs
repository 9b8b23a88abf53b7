using Orca.Plans;
using Orca.Plans.Schedule;
using Orca.TestKit;

namespace Orca.Tests.Plans.Schedule;

public sealed class ChangedScheduleTests
{
    [Theory]
    [InlineData("800/s", "800/s")]
    [InlineData(" 90/min ", "90/min")]
    [InlineData("200 Users", "200 users")]
    [InlineData("1users", "1 user")]
    [InlineData("0/s", "pause")]
    [InlineData("0 users", "pause")]
    [InlineData("Planned", "planned")]
    [InlineData("800", null)]
    [InlineData("", null)]
    [InlineData("-1/s", null)]
    [InlineData("1.5 users", null)]
    [InlineData("1000001/s", null)]
    [InlineData("1000001 users", null)]
    public void Parse_Text_ReturnsLoadOrProblem(string text, string? expected) =>
        Assert.Equal(expected, ManualLoad.Parse(text).TryGet(out var load, out _) ? load.Text : null);

    [Fact]
    public void Fuzz_Parse_ReadsItsOwnTextTheSame() => Fuzz.Run(3_000, random =>
    {
        if (ManualLoad.Parse(Fuzz.Mutate(random, "800/s", "1.234/s", "100/min", "1/5s", "200 users", "pause", "planned")).TryGet(out var load, out _))
        {
            Assert.Equal(load, Workshop.Good(ManualLoad.Parse(load.Text)));
        }
    });

    [Fact]
    public void With_RateThenPauseThenPlanned_HasTheseArrivals()
    {
        var schedule = Create(Load.Rate(1).For(seconds: 8)).With([Change("9/s", 2), Change("4/s", 2), Change("pause", 3), Change("planned", 6)]);

        Assert.Equal([0, 1, 2, 2.25, 2.5, 2.75, 6, 7], Take(schedule.Arrivals()).Select(arrival => arrival.Due.TotalSeconds));
    }

    [Fact]
    public void With_PlannedWithinARamp_ReturnsToItsLine()
    {
        LoadChange[] changes = [Change("pause", 2), Change("planned", 6)];
        var (rates, users) = (Create(Load.RampRate(0, 100).For(seconds: 10)).With(changes), Create(Load.RampUsers(0, 10).For(seconds: 10)).With(changes));

        Assert.Equal((0, 70, 20 + 320), (rates.RateAt(TimeSpan.FromSeconds(5)), rates.RateAt(TimeSpan.FromSeconds(7)), rates.ArrivalsBefore(rates.End)));
        Assert.Equal((0, 7, 1 + 2 + 7 + 8 + 9 + 10), (users.UsersAt(TimeSpan.FromSeconds(5)), users.UsersAt(TimeSpan.FromSeconds(7)), users.UserTimeBefore(users.End).TotalSeconds));
    }

    [Fact]
    public void With_RateOfAPoissonScenarioBeforeItsStart_KeepsStartAndPattern()
    {
        var scenario = RandomLoad.ScenarioWith(Load.Rate(1).For(seconds: 10).Poisson()) with { StartAfter = TimeSpan.FromSeconds(5) };

        var arrivals = Take(ScenarioSchedule.Create(scenario, 1).With([Change("1000/s", 2)]).Arrivals());

        Assert.InRange(arrivals[0].Due.TotalSeconds, 5, 5.1);
        Assert.InRange(arrivals.Count, 9_700, 10_300);
        Assert.InRange(arrivals.Zip(arrivals.Skip(1)).Count(pair => (pair.Second.Due - pair.First.Due).TotalMilliseconds > 1), 3_500, 3_850);
    }

    [Theory]
    [InlineData(300, 3_000)]
    [InlineData(50, 50)]
    public void With_HigherRate_RaisesOnlyTheDefaultOfMaxUsers(int planned, int expected) =>
        Assert.Equal(expected, ScenarioSchedule.Create(RandomLoad.ScenarioWith(Load.Rate(10).For(seconds: 9)) with { MaxUsers = planned }, 1).With([Change("100/s", 2)]).MaxUsers);

    [Fact]
    public void Fuzz_FollowChangesOneByOne_EqualsTheFinalSchedule() => Fuzz.Run(200, random =>
    {
        var scenario = RandomLoad.Scenario(random, RandomLoad.Rate, RandomLoad.Poisson, RandomLoad.Pause, RandomLoad.Users);
        var schedule = ScenarioSchedule.Create(scenario, 7);
        var changes = Enumerable.Range(0, 5).Select(_ => Change(Fuzz.OneOf(random, "pause", "planned", "0.3/s", "50/s", "3 users"), random.Next((int)scenario.End.TotalSeconds + 2)))
            .OrderBy(change => change.From).ToList();
        var (cursor, seen) = (schedule.Arrivals(), new List<Arrival>());
        foreach (var (index, change) in changes.Index())
        {
            seen.AddRange(Take(cursor, change.From - TimeSpan.FromSeconds(random.Next(3))));
            cursor.Follow(schedule = schedule.With(changes.Take(index + 1)));
        }

        seen.AddRange(Take(cursor));

        Assert.True(seen.SequenceEqual(Take(ScenarioSchedule.Create(scenario, 7).With(changes).Arrivals())));
        Assert.All(changes.Select(change => change.From).Append(scenario.End * random.NextDouble()), at => Assert.Equal(seen.Count(arrival => arrival.Due < at), schedule.ArrivalsBefore(at)));
    });

    [Fact]
    public void Follow_AfterTheChangeHasBegun_RepeatsNoNumber()
    {
        var schedule = Create(Load.Rate(1).For(seconds: 10));
        var cursor = schedule.Arrivals();
        Assert.Equal(4, Take(cursor, TimeSpan.FromSeconds(4)).Count);

        cursor.Follow(schedule = schedule.With([Change("pause", 2)]));
        Assert.Empty(Take(cursor));
        cursor.Follow(schedule.With([Change("pause", 2), Change("planned", 6)]));

        Assert.Equal([new(4, TimeSpan.FromSeconds(8)), new(5, TimeSpan.FromSeconds(9))], Take(cursor));
    }

    internal static LoadChange Change(string load, int seconds) => new("id", "browse", load, TimeSpan.FromSeconds(seconds), "ada");

    private static ScenarioSchedule Create(LoadStage stage) => ScenarioSchedule.Create(RandomLoad.ScenarioWith(stage), 1);

    private static List<Arrival> Take(ArrivalCursor cursor, TimeSpan? before = null)
    {
        List<Arrival> arrivals = [];
        for (; cursor.TryPeek(out var arrival) && arrival.Due < (before ?? TimeSpan.MaxValue); cursor.Advance())
        {
            arrivals.Add(arrival);
        }

        return arrivals;
    }
}
