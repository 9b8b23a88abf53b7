using System.Text;
using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Orca.Pages.Forms;
using Orca.Pages.Html;

namespace Orca.Tests;

[Trait("Duration", "Slow")]
public sealed class RefusalTests
{
    private const string Note = "<form method=post><input name=a><button>Go</button>";
    private const string Login = "<form method=post action=/login><input name=a><input name=p type=password><button>Go</button></form>";
    private const string Box = "<header><form method=post action=/login><input name=u><input name=w type=password></form></header>";
    private const string NewUser = Note + "<input name=p type=password autocomplete=new-password>";

    [Theory]
    [InlineData(Note, Note + "<span class=field-validation-error>Too short.</span>", "Too short.")]
    [InlineData(Note, "<div class=validation-summary-errors><ul><li>One.<li>Two.</ul></div>" + Note, "One. Two.")]
    [InlineData(Note, Note + "<ul class=errorlist><li>Taken.</ul>", "Taken.")]
    [InlineData(Note, "<form><div id=error_explanation>Blank.</div><div class=field_with_errors><input name=a></div>", "Blank.")]
    [InlineData(Note + "<p class=invalid-feedback>Bad.", "<form><input name=a class=is-invalid><p class=invalid-feedback>Bad.", "Bad.")]
    [InlineData(Note, "<form><input name=a aria-invalid=true>", "(no message; marked as invalid: a)")]
    [InlineData(Login, "<p>Rendered in 3 ms<p role=alert>Wrong.</p>" + Login, "Wrong.")]
    [InlineData(Login, Login, "(no message; it asks for the password again)")]
    [InlineData(Note, Note + "<p>No results for 'is-invalid'.", null)] // A search
    [InlineData(Note, Note + "<span class=field-validation-error style='display: none'>Needed</span><ul class=errorlist></ul>", null)]
    [InlineData(Note + "<p class=errornote>Old", Note + "<p class=errornote>Old", null)]
    [InlineData(Note, "<form method=post><input name=b aria-invalid=true>", null)] // A wizard
    [InlineData(Note, Note + "<input name=p type=password>", null)] // A log-in in two steps
    [InlineData(Box + Note, Box + Note, null)]
    [InlineData(Note + "<input name=w type=password>", Note + "<input name=w type=password>", null)] // A postback with a log-in box
    [InlineData("<form method=post action=/logout><button>Go</button>", Login, null)]
    [InlineData(Note + "<input name=p type=password>", Login, null)] // A registration
    [InlineData(NewUser, NewUser, null)]
    public void FindRefusal_OfAnswer_QuotesOnlyARealOne(string before, string after, string? message)
    {
        var (page, input) = (Source(before), new FormInput());
        foreach (var field in page.Tree.Controls.Where(control => control.Name is "a" or "p"))
        {
            input.Fill(field.Name, [field], ["text"]);
        }

        var (tree, button) = new Finder(page, input).Clickable("Go");

        Assert.Equal(message, new Actions(tree, input).Click(button, "Go")!.Posted!.FindRefusal(Source(after), isRetry: false));
    }

    [Fact]
    public async Task Login_RefusedWith200_FailsItsStepAndHidesThePassword()
    {
        await using var site = await Site.StartAsync(("GET /", Login), ("POST /login", "<p>Tr0ub4dor is wrong.</p>" + Login));

        var result = await site.RunAsync(async (user, ct) =>
            await (await user.OpenPageAsync("/", ct)).Fill("a", "ada").Fill("p", "Tr0ub4dor").ClickAsync("Go", ct));

        Assert.Equal((1, 1), (result.ExitCode, result.Step("Go").Failed));
        Assert.Matches(@"RefusalTests.cs:\d+ .*The log-in on / was refused: '\*\*\* is wrong", result.Report!.Sentence.Text);
    }

    [Fact]
    public async Task Login_WithAShortPasswordInAnyField_IsHiddenInAFailedRequest()
    {
        await using var site = await Site.StartAsync(("GET /", Login));

        var result = await site.RunAsync(async (user, ct) =>
            await (await user.OpenPageAsync("/", ct)).Fill("a", "ada").Fill("p", "sesame").ClickAsync("Go", ct));

        var step = JsonSerializer.Serialize(result.Step("Go"));
        Assert.StartsWith("POST /login returned 404", result.Report!.Sentence.Text);
        Assert.Contains("a=ada", step);
        Assert.DoesNotContain("sesame", step);
    }

    [Theory]
    [InlineData(200)]
    [InlineData(422)]
    public async Task ExpectRefusal_OfOneForm_AllowsOnlyThatOne(int status)
    {
        await using var site = await Site.StartAsync(context =>
        {
            context.Response.StatusCode = context.Request.Method == "POST" ? status : 200;
            return context.Response.WriteAsync(context.Request.Method == "POST" ? Note + "<p class=errornote>Needed." : Note);
        });

        (int Status, string? Refusal, Exception? Second) seen = default;

        var result = await site.RunAsync(async (user, ct) =>
        {
            var page = await user.OpenPageAsync("/", ct);
            await page.ExpectRefusal().ClickAsync("Go", ct);
            seen = (page.Status, page.Refusal, await Record.ExceptionAsync(() => page.SubmitAsync(ct)));
        });

        Assert.Equal((status, "Needed.", typeof(FormRefusedException)), (seen.Status, seen.Refusal, seen.Second?.GetType()));
        Assert.Equal(status == 422 ? 1 : 0, result.Report!.Totals.Failed);
        Assert.Equal((1, 0), (result.Step("Go").Ok, result.Step("Go").Http!.Failed));
    }

    [Theory]
    [InlineData("/orders", false, true)]
    [InlineData("/orders", true, false)]
    [InlineData("/login", false, false)]
    [InlineData("/logout", false, false)]
    [InlineData("/", false, false)]
    public async Task Run_SentToLoginAgainAndAgain_FailsUnlessItFillsIt(string address, bool fills, bool fails)
    {
        await using var site = await Site.StartAsync(
            ("GET /orders", "/login"), ("GET /logout", "/login"), ("GET /login", Login), ("GET /", "/home"), ("GET /home", Box));

        var result = await site.RunAsync(times: 5, visit: async (user, ct) =>
        {
            var page = await user.OpenPageAsync(address, ct);
            _ = fills ? page.Fill("p", "sesame") : page;
        });

        var sentence = result.Report!.Sentence;
        Assert.Equal((fails ? ExitCode.Failed : ExitCode.Passed, false), (result.ExitCode, sentence.IsWarning));
        Assert.Equal(fails, sentence.Text.Contains("'visit' was sent to the log-in page /login 5 times, and never filled it."));
    }

    private static PageSource Source(string html) => new(new("http://localhost/"), Encoding.UTF8.GetBytes(html));
}
