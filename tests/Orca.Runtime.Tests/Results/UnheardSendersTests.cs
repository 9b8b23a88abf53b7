using Orca.Results;
using Orca.TestKit;
using Orca.Tests.Execution;
using Orca.Tests.Oracles;

namespace Orca.Tests.Results;

public sealed class UnheardSendersTests
{
    [Theory]
    [InlineData("split", 1, 3)]
    [InlineData("split", 3, 3)]
    [InlineData("one is mute", 2, 1)]
    [InlineData("one is alone", 2, 5)]
    [InlineData("all", 3, 0)]
    [InlineData("all others", 3, 0)]
    [InlineData("echo", 2, 0)]
    public void Run_OfAChat_WarnsOfSendersThatAUserNeverHeard(string broker, int drones, int unheard)
    {
        var report = Run(drones, _ => (0, 50, 5), (from, to) => broker switch
        {
            "split" => from % 2 == to % 2,
            "one is mute" => from != 0,
            "one is alone" => (from == 0) == (to == 0),
            "all others" => from != to,
            "echo" => from == to,
            _ => true,
        });

        var found = report.Remarks.SingleOrDefault(remark => remark.Code == "senders-unheard");
        Assert.Equal((Verdict.Passed, unheard > 0, unheard), (report.Verdict, report.Sentence.IsWarning, found?.Figures["unheard"] ?? 0));
    }

    [Fact]
    public void Run_UsersOfAWholeBroadcastComeAndGo_NeverWarns()
    {
        Seeds.Each(1, 40, seed =>
        {
            var random = new Random(seed);

            var report = Run(random.Next(1, 4), _ => (random.Next(60), random.Next(1, 60), random.Next(1, 40)), (_, _) => true);

            Assert.Equal((seed, "passed"), (seed, report.Sentence.Code));
        });
    }

    /// <summary>Runs six users that each visit a room once. Their times are in tenths of a second.</summary>
    private static RunReport Run(int drones, Func<long, (int Joins, int Stays, int SendsEvery)> visit, Func<long, long, bool> reaches)
    {
        List<VirtualUser> room = [];
        var tenth = TimeSpan.FromSeconds(0.1);
        return new OracleRun(new Case([new("chat", [Load.Users(6).For(seconds: 13)], [])], new()) { Drones = drones })
        {
            Tests = (_, time) => new FakeLoadTest
            {
                Run = async (user, _) =>
                {
                    var (joins, stays, every) = visit(user.Id);
                    await user.ThinkAsync(joins * tenth);
                    var stream = user.OpenStream("room");
                    room.Add(user);
                    for (var i = 0; i < stays; i++)
                    {
                        await user.ThinkAsync(tenth);
                        if (i % every == 0)
                        {
                            var (stamp, members) = (user.Stamp("news"), room.FindAll(member => reaches(user.Id, member.Id)));
                            time.After(tenth / 3, () => members.FindAll(room.Contains).ForEach(member => member.Received(stamp)));
                        }
                    }

                    room.Remove(user);
                    stream.Dispose();
                    await user.ThinkAsync((131 - joins - stays) * tenth);
                },
            },
        }.Run();
    }
}
