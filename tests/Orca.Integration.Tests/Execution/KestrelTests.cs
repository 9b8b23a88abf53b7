using System.Diagnostics;
using System.Text;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Orca.TestKit.Servers;
using static Orca.Tests.Execution.Http.HttpRun;

namespace Orca.Tests.Execution;

/// <summary>Compares <c>user.Http</c> with curl, against Kestrel.</summary>
public class KestrelTests
{
    private const int CurlTimeout = 28;
    private const int CurlBadEncoding = 61;

    [Theory]
    [InlineData("gzip", "g", true)]
    [InlineData("X-GZIP", "g", true)]
    [InlineData("br", "b", true)]
    [InlineData("deflate", "z", true)]
    [InlineData("deflate", "d", true)]
    [InlineData("deflate, identity, br", "zb", true)]
    [InlineData("gzip", "", false)]
    [InlineData("br", "g", false)]
    public async Task Get_ContentEncoding_IsDecodedAsByCurl(string header, string layers, bool isValid)
    {
        var body = layers.Aggregate("Hello, world"u8.ToArray(), Compress);
        await using var server = await KestrelAsync(async context =>
        {
            context.Response.Headers.ContentEncoding = header;
            await context.Response.Body.WriteAsync(body);
        });
        var text = "";

        var measured = await RunAsync(server.Address(), async (user, ct) => text = await user.Http.GetStringAsync("/", ct));

        var curl = await CurlAsync($"--compressed -w ' %{{size_download}}' {server.Address()}");
        Assert.Equal(isValid ? (0, "") : (CurlBadEncoding, "UndecodableBody×1"), (curl.ExitCode, measured.Requests().Errors.Text()));
        Assert.Equal(isValid ? curl.Output : " 0", $"{text} {measured.Requests().BytesReceived}");
    }

    [Theory]
    [InlineData("windows-1252", "80E49C")]
    [InlineData("ISO-8859-1", "E4DF")]
    [InlineData("ISO-8859-15", "A4BD")]
    [InlineData("KOI8-R", "C4C1")]
    [InlineData("Shift_JIS", "82A093FA")]
    [InlineData("EUC-KR", "C7D1")]
    [InlineData("GB18030", "D6D0")]
    [InlineData("UTF-16BE", "20AC0041")]
    public async Task Get_Charset_IsReadAsByCurlAndIconv(string charset, string hex)
    {
        await using var server = await KestrelAsync(async context =>
        {
            context.Response.ContentType = $"text/plain; charset={charset}";
            await context.Response.Body.WriteAsync(Convert.FromHexString(hex));
        });

        var curl = await CurlAsync($"{server.Address()} | iconv -f {charset} -t UTF-8");

        await PassAsync(server.Address(), async (user, ct) => Assert.Equal(curl, (0, await user.Http.GetStringAsync("/", ct))));
    }

    [Theory]
    [InlineData("1.1", HttpProtocols.Http1, "--http1.1")]
    [InlineData("2.0", HttpProtocols.Http2, "--http2-prior-knowledge")]
    public async Task Get_MuteStalledOrDrippingResponse_TimesOutAsCurl(string version, HttpProtocols protocols, string option)
    {
        string[] paths = ["mute", "stall", "drip"];
        await using var server = await KestrelAsync(listen: listen => listen.Protocols = protocols, answer: async context =>
        {
            while (true)
            {
                await (context.Request.Path == "/mute" ? Task.CompletedTask : context.Response.WriteAsync("x"));
                await Task.Delay(context.Request.Path == "/drip" ? 100 : Timeout.Infinite, context.RequestAborted);
            }
        });

        var curls = Task.WhenAll(paths.Select(path => CurlAsync($"{option} --max-time 2 {server.Address()}{path}")));
        var measured = await RunAsync(
            server.Address(), (user, ct) => Task.WhenAll(paths.Select(path => user.Http.GetAsync(path, ct))), new() { Version = new(version), Timeout = TimeSpan.FromSeconds(2) });

        Assert.All(await curls, curl => Assert.Equal(CurlTimeout, curl.ExitCode));
        Assert.Equal("TimeoutException×3", measured.Requests().Errors.Text());
    }

    [Theory]
    [InlineData(301)]
    [InlineData(302)]
    [InlineData(303)]
    [InlineData(307)]
    [InlineData(308)]
    public async Task Post_RedirectWithCookies_ArrivesAsFromCurl(int status)
    {
        await using var server = await KestrelAsync(context =>
        {
            var (request, response) = (context.Request, context.Response);
            (response.StatusCode, response.Headers.Location) = (request.Path == "/" ? status : 200, "in/../in/echo?q=a%20b");
            response.Cookies.Append("wide", "a b;c", new() { HttpOnly = true, MaxAge = TimeSpan.FromHours(1) });
            response.Cookies.Append("narrow", "1", new() { Path = "/in" });
            response.Cookies.Delete("gone");
            return response.WriteAsync($"{request.Method} {request.Path}{request.QueryString} {request.ContentLength} {request.ContentType} {request.Headers.Cookie}");
        });

        var curl = await CurlAsync($"-L -b '' -d x=1 {server.Address()}");

        await PassAsync(server.Address(), async (user, ct) =>
        {
            using var response = await user.Http.PostAsync("/", new FormUrlEncodedContent([new("x", "1")]), ct);
            Assert.Equal(curl, (0, await response.Content.ReadAsStringAsync(ct)));
        });
    }

    private static async Task<(int ExitCode, string Output)> CurlAsync(string arguments)
    {
        var (command, ct) = ($"'{Installed.Program("curl")}' -s --noproxy '*' {arguments}", TestContext.Current.CancellationToken);
        using var curl = Process.Start(new ProcessStartInfo("sh", ["-c", command]) { RedirectStandardOutput = true, StandardOutputEncoding = Encoding.UTF8 })!;
        var output = await curl.StandardOutput.ReadToEndAsync(ct);
        await curl.WaitForExitAsync(ct);
        return (curl.ExitCode, output);
    }
}
