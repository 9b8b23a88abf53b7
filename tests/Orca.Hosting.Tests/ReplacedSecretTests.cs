using Orca.Execution.Http;
using Orca.Plans;
using Orca.TestKit;

namespace Orca.Tests.Hosting;

public sealed class ReplacedSecretTests
{
    private static readonly PlanLayer Own = new("orca.json", """
        { "parameters": { "pin": { "secret": "a" }, "login": { "word": { "secret": "b" } } },
          "http": { "headers": { "X-Shop": { "secret": "c" } } },
          "scenarios": { "buy": { "load": [ { "users": 1, "for": "1s" } ], "parameters": { "card": { "secret": "d" } } } } }
        """);

    [Theory]
    [InlineData("parameters.pin")]
    [InlineData("parameters.PIN")]
    [InlineData("parameters.login.word")]
    [InlineData("parameters['login:word']")]
    [InlineData("parameters.card")]
    [InlineData("scenarios.buy.parameters.card")]
    [InlineData("scenarios.buy.parameters.pin")]
    [InlineData("http.headers.X-Shop")]
    [InlineData("scenarios.buy.http.headers.x-shop")]
    public void Read_TextInPlaceOfASecret_StaysMaskedForDronesAndLaterLeaders(string path)
    {
        var announced = Orca.Swarm.EncodedSpec.Of(new(Read(path, "tulip") with { Package = new("Acme.Shop", null) }));

        var plan = Workshop.Good(announced.Decode()).Plan;

        Assert.Contains("tulip", announced.Plan);
        Assert.DoesNotContain("tulip", PlanFile.WriteRedacted(plan));
        Assert.Equal("a *** b", SecretMask.For(new(plan), _ => null).Hide("a tulip b"));
    }

    [Fact]
    public void Read_ParameterThatEachScenarioOverrides_IsNamed() =>
        Assert.StartsWith("The parameter 'card' has no effect", Assert.Single(Read("parameters.card", "tulip").Warnings));

    [Fact]
    public void Read_ParameterThatTheChosenScenarioOverrides_IsNamed()
    {
        PlanLayer more = new("more", """
            { "parameters": { "card": "1" }, "scenarios": { "look": { "load": [ { "users": 1, "for": "1s" } ] } } }
            """);

        Assert.Empty(Workshop.Good(PlanFile.Read([Own, more], new())).Warnings);
        Assert.Single(Workshop.Good(PlanFile.Read([Own, more with { OnlyScenarios = ["buy"] }], new())).Warnings);
    }

    [Fact]
    public void Read_HeaderInAnotherCaseInEachLayer_TakesTheLast()
    {
        PlanLayer[] layers = [Own, Header("x-shop", "second"), Header("X-Shop", "third")];

        Assert.Equal(["third"], Workshop.Good(PlanFile.Read(layers, new())).Scenarios[0].Http.Headers.Values);

        static PlanLayer Header(string name, string value) => new(value, $$"""{ "http": { "headers": { "{{name}}": "{{value}}" } } }""");
    }

    [Fact]
    public void Redirected_TextInPlaceOfASecretHeader_StaysWithTheTarget()
    {
        var plan = Read("http.headers.X-Shop", "tulip") with { Target = new("http://shop.test/") };
        var headers = new RequestHeaders(plan.Scenarios[0].Http, plan, null, new Dictionary<string, string>());
        using var request = new HttpRequestMessage(HttpMethod.Get, plan.Target);
        headers.AddDefaults(request);
        Assert.True(request.Headers.Contains("X-Shop"));

        request.RequestUri = new("http://other.test/");
        headers.Redirected(request, plan.Target!);

        Assert.False(request.Headers.Contains("X-Shop"));
    }

    private static RunPlan Read(string path, string value)
    {
        var settings = Workshop.Good(PlanLayer.FromSettings("settings", new Dictionary<string, string> { [path] = value }));
        return Workshop.Good(PlanFile.Read([Own, settings], new()));
    }
}
