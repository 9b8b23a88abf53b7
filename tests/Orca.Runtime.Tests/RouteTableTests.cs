using System.Text.RegularExpressions;
using Orca.Results;
using Orca.TestKit;
using Orca.Tests.Oracles;
using Orca.Tests.Plans;

namespace Orca.Tests;

public sealed class RouteTableTests
{
    private static readonly RouteTable Table = new(
    [
        "/repos/{owner}/{repo}", "/repos/{other}/{name}", "/repos/search", "/repos/{owner}/{repo}/pulls/{index}.{type}", "/größe/{x}",
        "/repos/{owner}/{repo}/pulls/{index}", "/repos/ada/settings/keys", "/files/{*path}", "/files/index", "/",
    ]);

    [Theory]
    [InlineData("repos/ada/tea", "/repos/{owner}/{repo}")]
    [InlineData("repos/ada/settings", "/repos/{owner}/{repo}")]
    [InlineData("repos/search", "/repos/search")]
    [InlineData("repos/search;session=1", "/repos/search")]
    [InlineData("repos/ada/tea/pulls/7.diff", "/repos/{owner}/{repo}/pulls/{index}.{type}")]
    [InlineData("repos/ada/tea/pulls/7", "/repos/{owner}/{repo}/pulls/{index}")]
    [InlineData("gr%C3%B6%C3%9Fe/1", "/größe/{x}")]
    [InlineData("files/a/b", "/files/{*path}")]
    [InlineData("files/index", "/files/index")]
    [InlineData("", "/")]
    [InlineData("repos/ada/", null)]
    [InlineData("repos/ada/tea/issues", null)]
    public void Find_Path_ReturnsTheMostSpecificTemplate(string path, string? template) => Assert.Equal(template, Table.Find(path));

    [Fact]
    public void Find_AnyTemplatesAndPaths_AgreesWithRegularExpressions() => Seeds.Each(1, Seeds.Count(few: 300, many: 10_000), seed =>
    {
        var random = new Random(seed);
        var templates = Enumerable.Range(0, 8).Select(_ => Draw(["a", "b", "{x}", "{x}.b", "a{x}", "{x}-{y}", "{x}{y}", "{", ""]))
            .ToList();
        templates.RemoveAll(template => !RouteTable.IsTemplate(template));
        var path = Draw(["a", "b", "ab", "a.b", "a-b", "-", ".b", ""]);

        var found = new RouteTable(templates).Find(path.AsSpan(1));

        var matching = templates.FindAll(one => Regex.IsMatch(path, $"^{Regex.Replace(one.Replace(".", "[.]"), "{.}", "[^/]+")}$"));
        Assert.True(found is null ? matching is [] : matching.Contains(found), $"{path}: {found} of {string.Join(' ', templates)}");
        Assert.True(!templates.Contains(path) || found == path);

        string Draw(string[] segments) => string.Concat(random.GetItems(segments, random.Next(1, 4)).Select(segment => $"/{segment}"));
    });

    [Theory]
    [InlineData("repos/{owner}")]
    [InlineData("/repos/{owner")]
    [InlineData("/{*rest}/a")]
    [InlineData("/a?b={c}")]
    [InlineData(@"/a\\..\\{x}")]
    public void Read_InvalidRoute_IsOneProblem(string route) =>
        Assert.Equal(RouteTable.Advice, PlanTexts.Problem(PlanTexts.With($$""" "http": { "routes": [ "{{route}}" ] } """)).Advice);

    [Theory]
    [InlineData("/users/{name}", Verdict.Passed, "GET /users/{name}")]
    [InlineData("", Verdict.Failed, "GET /users/ada, GET /users/bob, GET /users/{id}")]
    public void Run_Routes_NameTheRequestsOfEachClientOnEachDrone(string routes, Verdict verdict, string expected)
    {
        var plan = PlanTexts.Plan($$"""
            { "target": "http://shop.test/", "seed": 1, "http": { "routes": "{{routes}}" },
              "thresholds": [ "shop/'GET /users/{name}' count > 0" ],
              "scenarios": { "shop": { "load": [ { "rate": 5, "for": "2s" } ] } } }
            """.Replace("\"routes\": \"\"", ""));
        Script script = new("shop", [], [.. ((string[])["ada", "bob", "7"]).Select(name => new Get($"/users/{name}", Handling.Ignore))]);

        Assert.All(Enum.GetValues<ClientKind>(), client =>
        {
            var report = new OracleRun(new([script], new()) { Drones = 2, Client = client }).Run(plan);

            var names = report.Scenarios[0].Measured.Endpoints.Select(endpoint => endpoint.Name).Order(StringComparer.Ordinal);
            Assert.Equal((verdict, expected), (report.Verdict, string.Join(", ", names)));
            Assert.Equal(routes is "", report.Thresholds.Any(one => $"{one.Reason}".EndsWith("list /users/{name} in http.routes.")));
        });
    }
}
