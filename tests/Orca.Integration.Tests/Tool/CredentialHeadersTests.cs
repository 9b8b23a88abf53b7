using System.Collections.Concurrent;
using Microsoft.AspNetCore.Http;
using Orca.TestKit;
using Orca.Tests.Execution.Http;

namespace Orca.Tests.Tool;

public sealed class CredentialHeadersTests
{
    [Theory]
    [InlineData("-H", "X-Api-Key: given", "X-Api-Key")]
    [InlineData("-H", "Authorization: given", "Authorization")]
    [InlineData("--set", "http.headers.X-Api-Key=given", "X-Api-Key")]
    public async Task Run_RequestsAndRedirectsToASecondHost_OnlyTheTargetGetsTheCredential(string option, string value, string header)
    {
        using var folder = new TempFolder();
        ConcurrentQueue<string> log = [];
        await using var second = await HttpRun.KestrelAsync(context => Task.Run(() => Note("second", context)));
        await using var target = await HttpRun.KestrelAsync(context =>
        {
            Note("target", context);
            var location = context.Request.Path == "/here" ? "/away" : $"{second.Address()}redirected";
            context.Response.Redirect(location);
            return Task.CompletedTask;
        });
        folder.Write("a.http", $$$"""
            GET {{{target.Address()}}}here

            ###
            # @name link
            # @no-redirect
            GET {{{target.Address()}}}link

            ###
            GET {{link.response.headers.Location}}

            ###
            GET {{link.response.headers.Location}}
            {{{header}}}: written

            ###
            GET {{{target.Address()}}}own
            X-Auth-Token: written

            ###
            GET {{{second.Address()}}}named

            ###
            GET {{{second.Address()}}}own
            {{{header}}}: written
            """);

        var ended = await OrcaProcess.RunAsync(folder.Path, "run", "a.http", "--once", option, value, "-H", "X-Team: all");

        Assert.True(ended.ExitCode == ExitCode.Passed, $"{ended}");
        Assert.Equal(
            [
                "target/here given all", "target/away given all", "second/redirected  all", "target/link given all",
                "second/redirected  all", "second/redirected written all", "target/own given all written", "second/redirected  all",
                "second/named  all", "second/own written all",
            ],
            log);

        void Note(string server, HttpContext context)
        {
            var headers = context.Request.Headers;
            log.Enqueue($"{server}{context.Request.Path} {headers[header]} {headers["X-Team"]} {headers["X-Auth-Token"]}".TrimEnd());
        }
    }
}
