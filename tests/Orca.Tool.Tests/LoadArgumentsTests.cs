using Orca.Tool.Commands;

namespace Orca.Tests.Tool;

public sealed class LoadArgumentsTests
{
    [Theory]
    [InlineData("800/s", "swarm", "800/s")]
    [InlineData("200 users", "swarm", "200 users")]
    [InlineData("swarm pause", "swarm", "pause")]
    [InlineData("browse 200 users", "browse", "200 users")]
    [InlineData("pause planned", "pause", "planned")]
    [InlineData("1 200/s", "1", "200/s")]
    [InlineData("1 200 users", "1", "200 users")]
    public void Split_Words_FindsScenarioAndLoad(string words, string scenario, string load) => Assert.Equal((scenario, load), LoadCommand.Split(words.Split(' ')));
}
