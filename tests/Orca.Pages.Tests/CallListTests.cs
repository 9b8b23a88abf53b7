using System.Diagnostics;
using System.Text.Json;
using Orca.Pages;
using Orca.TestKit;

namespace Orca.Tests;

[Trait("Duration", "Slow")]
public sealed class CallListTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task SendAsync_Placeholders_AreEscapedForTheirPlace()
    {
        const string Text = "a/\"b\" &{{t}}";
        await using var site = await Site.StartAsync(_ => Task.CompletedTask);
        var calls = Read("""
            {"part":1,"method":"PUT","address":"/?t={{t}}","headers":{"X-T":"{{t}}"},"json":{"t":"{{t}}"}}
            {"part":2,"address":"/other"}
            {"part":1,"method":"POST","address":"/{{$guid}}/{{$timestamp}}/{{$milliseconds}}/{{$now}}","form":"t={{t}}&c={{$cookie c}}"}
            """);

        await site.RunAsync((user, ct) =>
        {
            user.Cookies.Set("c", "1");
            return calls.SendAsync(user, 1, new { t = Text }, ct);
        });

        var (got, escaped) = (site.Log.ToList(), Uri.EscapeDataString(Text));
        Assert.Equal([JsonSerializer.Serialize(new { t = Text }), $"t={escaped}&c=1"], got.Select(request => request.Body));
        Assert.Equal(($"/?t={escaped}", Text), (got[0].Target, $"{got[0].Headers["X-T"]}"));
        Assert.Matches(@"^/[\w-]{36}/\d{10}/\d{13}/[\d-]{10}T\d\d%3A\d\d%3A\d\d\.\d{3}$", got[1].Target);
    }

    [Fact]
    public async Task SendAsync_CallsTogether_AreUnderWayAtOnce()
    {
        var second = new TaskCompletionSource();
        await using var site = await Site.StartAsync(context => context.Request.Path == "/a" ? second.Task : Task.Run(second.SetResult));
        var calls = Read("""[{"part":1,"address":"/a"}, {"part":1,"together":true,"address":"/b"}]""");

        var result = await site.RunAsync((user, ct) => calls.SendAsync(user, 1, new { }, ct));

        Assert.Equal((1, 1), (result.Step("GET /a").Ok, result.Step("GET /b").Ok));
    }

    [Fact]
    public async Task Think_OfAPageACallOrALine_DelaysTheRequest()
    {
        List<long> arrivals = [];
        await using var site = await Site.StartAsync(_ => Task.Run(() => arrivals.Add(Stopwatch.GetTimestamp())));
        var calls = Read("""{"part":1,"think":0.2,"address":"/"}""");

        await site.RunAsync(async (user, ct) =>
        {
            var page = await user.OpenPageAsync("/", ct);
            await page.Think(0.2).GotoAsync("/", ct);
            await user.Call().Think(0.2).Header("A", "b").Json(1).SendAsync("PUT", "/", ct);
            await calls.SendAsync(user, 1, new { }, ct);
        });

        Assert.Equal(3, arrivals.Zip(arrivals.Skip(1), Stopwatch.GetElapsedTime).Count(gap => gap.TotalSeconds > 0.15));
    }

    [Theory]
    [InlineData("""{"part":1,"address":"/","status":201}""", "Expected the status 201")]
    [InlineData("""{"part":1,"address":"/","ensure":{"ok":"true"}}""", "No 'true' at 'ok'")]
    [InlineData("""{"part":1,"address":"/","ensure":{"id":null}}""", "No value 'id'")]
    [InlineData("""{"part":1,"address":"/{{id}}"}""", "Part 1 of calls.jsonl needs 'id'")]
    [InlineData("""{"part":2,"address":"/"}""", "calls.jsonl has no part 1")]
    public async Task SendAsync_SomethingIsMissing_SaysWhat(string line, string expected)
    {
        await using var site = await Site.StartAsync(("GET /", """{"ok":false}"""));
        Task? sending = null;

        await site.RunAsync((user, ct) => sending = Read(line).SendAsync(user, 1, new { }, ct));

        var thrown = await Assert.ThrowsAsync<PageException>(async () => await sending!);
        Assert.Contains(expected, thrown.Message);
        Assert.Contains("CallListTests.cs", thrown.ToString());
        Assert.DoesNotContain("CallList.", thrown.ToString());
    }

    [Theory]
    [InlineData("""{"part":1}""")]
    [InlineData("""{"part":1,"address":"/","staus":200}""")]
    [InlineData("null")]
    public void ReadCalls_BadLine_NamesIt(string line) => Assert.Equal(1, Assert.Throws<DataFileException>(() => Read(line)).Line);

    private CallList Read(string lines)
    {
        _folder.Write("calls.jsonl", lines);
        return new DataFile(_folder.At("calls.jsonl")).ReadCalls();
    }
}
