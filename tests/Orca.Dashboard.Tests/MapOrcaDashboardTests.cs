using System.Net.Http.Json;
using System.Security.Claims;
using Microsoft.AspNetCore.Authentication.BearerToken;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Orca.Dashboard;
using Orca.Hosting;
using Orca.TestKit;

namespace Orca.Tests.Dashboard;

/// <summary>The dashboard behind the authorization of an application.</summary>
public sealed class MapOrcaDashboardTests : HostedDashboard
{
    [Fact]
    public Task PublicApi_AsBuilt_MatchesSnapshot() => Verify(PublicApi.Of(typeof(DashboardOptions).Assembly));

    [Fact]
    public void LogEvents_InTheLibrary_HaveUniqueIdsInTheirRange() =>
        Faults.None(LogEvents.FaultsIn(typeof(DashboardOptions).Assembly, typeof(IOrcaRunner).Assembly));

    [Fact]
    public async Task Token_OfTheDashboard_DoesNotReplaceTheSignIn() => Assert.Equal(401, await StatusOfAsync("GET ./"));

    [Theory]
    [InlineData("guest", 403, 403)]
    [InlineData("developer", 200, 403)]
    [InlineData("tester", 200, 200)]
    [Trait("Duration", "Slow")]
    public async Task User_WithARole_GetsTheRightsOfThePolicies(string role, int looking, int operating)
    {
        Client.DefaultRequestHeaders.Authorization = new("Bearer", (await Client.GetFromJsonAsync<AccessTokenResponse>($"/sign-in/{role}", Ct))!.AccessToken);
        using var response = await Client.GetAsync("/load", Ct);
        var page = await response.Content.ReadAsStringAsync(Ct);

        Assert.Equal((looking, operating), ((int)response.StatusCode, await StatusOfAsync("POST api/check")));
        Assert.Equal(looking == 200, page.Contains("href=\"/portal\">Back to site<", StringComparison.Ordinal));
        Assert.Equal((looking == 200, operating == 200), (page.Contains("data-root=\"/load/\"", StringComparison.Ordinal), page.Contains(">Start a run<", StringComparison.Ordinal)));
    }

    protected override WebApplication Build(WebApplicationBuilder builder)
    {
        builder.Services.AddDataProtection().PersistKeysToFileSystem(new(Shop.Folder));
        builder.Services.AddAuthentication().AddBearerToken();
        builder.Services.AddAuthorizationBuilder().AddPolicy("load", policy => policy.RequireRole("developer", "tester")).AddPolicy("operate", policy => policy.RequireRole("tester"));
        builder.AddOrcaDashboard(options => (options.OperatePolicy, options.BackLink) = ("operate", "/portal"));
        var app = builder.Build();
        app.MapOrcaDashboard("/load").RequireAuthorization("load");
        app.MapGet("/sign-in/{role}", (string role) => TypedResults.SignIn(new(new ClaimsIdentity([new(ClaimTypes.Role, role)], "test"))));
        return app;
    }
}
