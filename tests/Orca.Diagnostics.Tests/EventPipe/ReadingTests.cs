using Orca.Diagnostics.EventPipe;
using Orca.Diagnostics.Model;
using Orca.TestKit;

namespace Orca.Tests.Diagnostics.EventPipe;

public sealed class ReadingTests
{
    [Fact]
    public void Fuzz_Tags_KeepOnlyWhatTheModelReads()
    {
        const string tags = "[db.npgsql.data_source, Host=db],[db.query.text, SELECT [a],[b] FROM t],[db.system.name, postgresql]";

        Assert.Equal(["SELECT [a],[b] FROM t", "postgresql"], EventReader.ReadTags(tags).Values);
        Fuzz.Run(500, random =>
            Assert.Empty(EventReader.ReadTags(Fuzz.Mutate(random, tags, "[url.full, ")).Keys.Except(TargetSpan.Attributes)));
    }

    [Theory]
    [InlineData("TenantId")]
    [InlineData("http.request.header.content-type")]
    [InlineData("Größe der Liste")]
    public void ReadTags_AnyNameFollows_EndsTheValue(string name) =>
        Assert.Equal(["ARRAY[[1, 2],[3, 4]]"], EventReader.ReadTags($"[db.query.text, ARRAY[[1, 2],[3, 4]]],[{name}, 7]").Values);

    [Fact]
    public void IsDue_LastingSign_CapturesLessAndLessOftenUntilAnotherComes()
    {
        var trigger = new StackTrigger();

        var due = Enumerable.Range(0, 60).Where(second =>
        {
            trigger.Notice(Signal.Cpu, second >= 10 ? 1 : 0.1);
            trigger.Notice(Signal.LockWait, second == 50 ? 3 : 0);
            return trigger.IsDue(second);
        });

        Assert.Equal([10, 12, 16, 24, 40, 50], due);
    }

    [Theory]
    [InlineData("healthy", "")]
    [InlineData("failing", "")]
    [InlineData("failing with queries", "10 14 22 38")]
    [InlineData("hanging", "10 14 22 38")]
    public void IsDue_Service_CapturesOnlyInTrouble(string state, string expected)
    {
        var trigger = new AwaitTrigger();
        if (state != "failing")
        {
            trigger.NoticeCall();
        }

        var due = Enumerable.Range(10, 50).Where(second => trigger.IsDue(
            second, new(Slow: second, Unexplained: 0, Failing: state[0] == 'f' ? second : 0, Hanging: state == "hanging" ? second : 0)));

        Assert.Equal(expected, string.Join(' ', due));
    }
}
