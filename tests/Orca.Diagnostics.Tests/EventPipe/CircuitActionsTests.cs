using Orca.Diagnostics.EventPipe;

namespace Orca.Tests.Diagnostics.EventPipe;

public sealed class CircuitActionsTests
{
    private readonly CircuitActions _actions = new();

    [Fact]
    public void Assign_HandlerThatGoesOnAfterADialog_CountsForItsUsersLatestAction()
    {
        _actions.Begin(Fields("orca=ada", "save"));
        _actions.Begin(Fields("orca=ada", "confirm"));
        _actions.Begin(Fields("orca=bob", "search"));

        Assert.Equal("confirm", _actions.Assign(Fields("orca=ada", "handler"))["TraceId"]);
        Assert.Equal("request", _actions.Assign(Fields("", "request"))["TraceId"]);
    }

    [Fact]
    public void Begin_SeveralMessagesOfAnAction_ReturnsOnlyTheFirst()
    {
        Assert.Equal("save", _actions.Begin(Fields("orca=ada", "save"))?.TraceId);
        Assert.Null(_actions.Begin(Fields("orca=ada", "save")));
    }

    [Theory]
    [InlineData("", "1")]
    [InlineData("vendor=ada", "1")]
    [InlineData("orca=0123456789012345678901234567890123456789", "1")]
    [InlineData("orca=ada", "-1")]
    [InlineData("orca=ada", "9000000000000000000")]
    public void Begin_ForeignOrDamagedMessage_IsIgnored(string state, string start) =>
        Assert.Null(_actions.Begin(Fields(state, "a", start)));

    private static Dictionary<string, string> Fields(string state, string trace, string start = "1") =>
        new() { ["State"] = state, ["TraceId"] = trace, ["Start"] = start };
}
