using Orca.Tests.App;

namespace Orca.Tests;

[Trait("Duration", "Slow")]
public sealed class FormTests
{
    /// <summary>Gets what a user does, the handlers that Chromium runs, as its own tests check, and those that Orca runs.</summary>
    public static TheoryData<string, string, string> Visits => new()
    {
        { "type two, enter two", "", "" },
        { "type one, enter one", "save", "save" },
        { "click empty", "", "save" },
        { "type needed, click empty", "save", "save" },
        { "click draft", "save", "save" },
        { "click unchecked", "save", "save" },
        { "click full", "save", "save" },
        { "click list", "", "save" },
        { "click radio", "save", "save" },
        { "type cleared, click reset", "reset", "reset" },
        { "type cleared, click reset, click after", "reset", "reset save" },
    };

    [Theory]
    [MemberData(nameof(Visits))]
    public async Task Form_UsedByAPerson_RunsTheBrowsersHandlersOrWarns(string visit, string inBrowser, string inOrca)
    {
        await using var server = await Server.StartAsync();

        var result = await server.VisitAsync("/forms", async (page, ct) =>
        {
            foreach (var words in visit.Split(", ").Select(action => action.Split(' ')))
            {
                page = words[0] == "type" ? page.Fill(words[1], "tea") : page;
                await (words[0] == "click" ? page.ClickAsync(words[1], ct) : Task.CompletedTask);
                await (words[0] == "enter" ? page.PressAsync(words[1], "Enter", ct) : Task.CompletedTask);
            }
        });

        Assert.Equal(inOrca, string.Join(' ', server.Shop.Logged));
        Assert.Equal(!inBrowser.Contains("save") && visit != "type cleared, click reset", result.Codes().Contains("form-blocked"));
    }

    [Theory]
    [InlineData("unbound")]
    [InlineData("box")]
    public async Task Enter_ThatSubmitsNothing_FailsWithTheCause(string field)
    {
        await using var server = await Server.StartAsync();

        var error = await Assert.ThrowsAsync<PageException>(
            () => server.VisitAsync("/forms", (page, ct) => page.PressAsync(field, "Enter", ct)));

        Assert.EndsWith("Without a submit button, Enter only submits a form from its only text field.", error.Message);
        Assert.Empty(server.Shop.Logged);
    }

    [Fact]
    public async Task Submit_OfAFormThatEnterDoesNotSubmit_StillSubmitsAndWarns()
    {
        await using var server = await Server.StartAsync();

        var result = await server.VisitAsync("/forms", (page, ct) => page.Fill("two", "tea").SubmitAsync(ct));

        Assert.Equal(["save"], server.Shop.Logged);
        Assert.Contains(result.Report!.Remarks, remark => remark.Text.Contains("The test submitted a form on /forms with Enter."));
    }
}
