using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.HttpOverrides;
using Orca.Dashboard;

namespace Orca.Tests.Dashboard;

/// <summary>The server of <c>orca dashboard --path /load</c>.</summary>
public sealed class PathTests : HostedDashboard
{
    [Theory]
    [InlineData("/", true)]
    [InlineData("orca", true)]
    [InlineData("/tools/orca-2.2/", true)]
    [InlineData("//other.example", false)]
    [InlineData("/a/../b", false)]
    [InlineData("/a b", false)]
    [InlineData("/{name}", false)]
    [InlineData("/a?b", false)]
    [InlineData("/a\n", false)]
    public void IsPath_Text_AcceptsOnlyWhatNeedsNoEscapes(string text, bool isPath) => Assert.Equal(isPath, DashboardServer.IsPath(text));

    [Theory]
    [InlineData("/load", "/load")]
    [InlineData("/load/", "/load/")]
    [InlineData("/", "/load/")]
    [InlineData("/load/api/runs", "/load/api/runs")]
    [InlineData("/api/runs", "/load/api/runs")]
    public async Task SignIn_WithOrWithoutThePath_LeadsUnderIt(string path, string location)
    {
        using var response = await Client.GetAsync($"{path}?token={Token}", Ct);

        Assert.Equal(location, response.Headers.Location!.ToString());
        Assert.Contains("; path=/load;", response.Headers.GetValues("Set-Cookie").Single(), StringComparison.Ordinal);
        Assert.Equal(200, await StatusOfAsync($"GET {location}"));
    }

    [Theory]
    [InlineData("/health")]
    [InlineData("/load/health")]
    public async Task Health_WithoutATokenByTheAddressOfAPod_IsAnEmpty200(string path)
    {
        Client.DefaultRequestHeaders.Clear();
        Client.DefaultRequestHeaders.Host = "10.1.2.3:6722";

        Assert.Equal("", await Client.GetStringAsync(path, Ct));
        Assert.Equal((200, 403), (await StatusOfAsync($"HEAD {path}"), await StatusOfAsync("GET ./")));
    }

    protected override WebApplication Build(WebApplicationBuilder builder)
    {
        var app = builder.Build();
        DashboardServer.Map(app, "/load");
        return app;
    }
}

/// <summary>An application that embeds the dashboard, behind a proxy that adds a path.</summary>
[Trait("Duration", "Slow")]
public sealed class EmbeddedPathTests : HostedDashboard
{
    [Theory]
    [InlineData("/tools/load/", null)]
    [InlineData("/load/", "/tools")]
    public async Task Links_WithAPathBaseOrAForwardedPrefix_BeginWithIt(string path, string? prefix)
    {
        Client.DefaultRequestHeaders.Add("X-Forwarded-Prefix", prefix);
        using var response = await Client.GetAsync($"{path}?token={Token}", Ct);

        Assert.Equal("/tools/load/", response.Headers.Location!.ToString());
        Assert.Contains("; path=/tools/load;", response.Headers.GetValues("Set-Cookie").Single(), StringComparison.Ordinal);
        Assert.Contains("data-root=\"/tools/load/\"", await Client.GetStringAsync(path, Ct), StringComparison.Ordinal);
    }

    protected override WebApplication Build(WebApplicationBuilder builder)
    {
        var app = base.Build(builder);
        app.UseForwardedHeaders(new() { ForwardedHeaders = ForwardedHeaders.XForwardedPrefix });
        app.UsePathBase("/tools");
        return app;
    }
}
