using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Orca.Dashboard;
using Orca.Dashboard.Access;

namespace Orca.Tests.Dashboard;

public sealed class AccessTests : HostedDashboard
{
    [Fact]
    public async Task Endpoints_WithoutTheRight_AllReject()
    {
        Client.DefaultRequestHeaders.Clear();
        var requests = App.Services.GetRequiredService<EndpointDataSource>().Endpoints.Cast<RouteEndpoint>()
            .Select(endpoint => $"{endpoint.Metadata.GetMetadata<HttpMethodMetadata>()!.HttpMethods[0]} {endpoint.RoutePattern.RawText}").ToList();

        var reader = await SignInAsync(ReadToken);

        Assert.Contains("POST /load/api/runs", requests);
        foreach (var request in requests)
        {
            Assert.Equal(401, await StatusOfAsync(request));
            Assert.Equal(401, await StatusOfAsync($"{request}?token=wrong", $"Authorization: Bearer {Token}x"));
            Assert.Equal((request, StatusForReader(request)), (request, await StatusOfAsync(request, $"Authorization: Bearer {ReadToken}")));
            Assert.Equal((request, StatusForReader(request)), (request, await StatusOfAsync(request, $"Cookie: {reader}|X-Orca-Command: 1")));
        }

        // No run or report has the name of a route's parameter, a comparison needs two runs, and a history one.
        static int StatusForReader(string request) => request switch
        {
            ['P', ..] => 403,
            "GET /load/compare" => 400,
            "GET /load/api/history" => 404,
            _ when request.Contains('{', StringComparison.Ordinal) => 404,
            _ => 200,
        };
    }

    [Theory]
    [InlineData("GET ./", "Host: localhost:1", 200)]
    [InlineData("GET ./", "Host: [::1]:1", 200)]
    [InlineData("GET ./", "Host: orca.team.example", 200)]
    [InlineData("GET ./", "Host: other.example", 403)]
    [InlineData("GET ./", "Host: localhost.other.example", 403)]
    [InlineData("GET ./", "Sec-Fetch-Site: cross-site|Sec-Fetch-Dest: document", 200)]
    [InlineData("GET ./", "Sec-Fetch-Site: cross-site|Sec-Fetch-Dest: iframe", 403)]
    [InlineData("GET api/runs", "Sec-Fetch-Site: same-site", 403)]
    [InlineData("POST api/check", "Sec-Fetch-Site: cross-site|Sec-Fetch-Dest: document", 403)]
    [InlineData("POST api/check", "Origin: http://127.0.0.1:1", 403)]
    [InlineData("POST api/check", "Origin: null", 403)]
    [InlineData("POST api/check", "Host: orca.team.example|Origin: https://orca.team.example", 200)]
    [InlineData("POST api/check", "Origin: http://orca.team.example:8080", 200)]
    [InlineData("POST api/check", "Host: orca.team.example|Origin: http://orca.team.example:8080", 200)]
    [InlineData("POST api/check", "Origin: http://orca.team.example.other.example", 403)]
    [InlineData("POST api/check", "Origin: http://orca.team.example|Sec-Fetch-Site: same-site", 403)]
    public async Task Request_WithATokenFromSomewhere_IsJudgedByHostAndSite(string request, string headers, int status) => Assert.Equal(status, await StatusOfAsync(request, headers));

    [Fact]
    public async Task Token_InTheAddress_GivesACookieThatAloneCannotCommand()
    {
        Client.DefaultRequestHeaders.Clear();
        using var response = await Client.GetAsync($"?q=shop&token={Token}", Ct);
        var cookie = response.Headers.GetValues("Set-Cookie").Single().Split("; ");

        Assert.Equal("/load/?q=shop", response.Headers.Location!.ToString());
        Assert.Equal(["path=/load", "samesite=lax", "httponly"], cookie[1..]);
        Assert.Equal(403, await StatusOfAsync("POST api/check", $"Cookie: {cookie[0]}"));
        Assert.Equal(200, await StatusOfAsync("POST api/check", $"Cookie: {cookie[0]}|X-Orca-Command: 1"));
    }

    [Fact]
    public async Task Ticket_UsedTwice_SignsInOnce()
    {
        Client.DefaultRequestHeaders.Clear();
        var request = $"GET ?token={App.Services.GetRequiredService<AccessGuard>().CreateTicket()}";

        Assert.Equal((302, 401), (await StatusOfAsync(request), await StatusOfAsync(request)));
    }

    [Fact]
    public async Task Cookie_UsedAsAToken_IsRejected()
    {
        Client.DefaultRequestHeaders.Clear();
        var value = (await SignInAsync(Token)).Split('=')[1];

        Assert.DoesNotContain(Token, value, StringComparison.Ordinal);
        Assert.Equal((401, 401), (await StatusOfAsync($"GET ?token={value}"), await StatusOfAsync("GET ./", $"Authorization: Bearer {value}")));
    }

    [Fact]
    public async Task Cookie_ThatIsTheToken_IsRejected()
    {
        Client.DefaultRequestHeaders.Clear();

        Assert.Equal(401, await StatusOfAsync("GET api/runs", $"Cookie: orca{Client.BaseAddress!.Port}={Token}"));
    }

    [Theory]
    [InlineData("", 0, 200)]
    [InlineData("", 1, 413)]
    [InlineData("Transfer-Encoding: chunked", 1, 413)]
    public async Task Command_AtTheLimitOfItsSize_IsRejectedPastIt(string headers, int excess, int status) =>
        Assert.Equal(status, await StatusOfAsync("POST api/check", headers, "{}".PadRight(GuardedRoutes.MaxBody + excess)));

    protected override WebApplication Build(WebApplicationBuilder builder)
    {
        builder.Services.Configure<DashboardOptions>(options => options.Hosts.Add("*.team.example"));
        return base.Build(builder);
    }

    private async Task<string> SignInAsync(string token)
    {
        using var response = await Client.GetAsync($"?token={token}", Ct);
        return response.Headers.GetValues("Set-Cookie").Single().Split("; ")[0];
    }
}
