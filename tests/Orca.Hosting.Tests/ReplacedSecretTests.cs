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
        var announced = PlanFile.Write(Read(path, "tulip"));

        var plan = Workshop.Good(PlanFile.Read([new("run document", announced)], new()));

        Assert.Contains("tulip", announced);
        Assert.DoesNotContain("tulip", PlanFile.WriteRedacted(plan));
        Assert.Equal("a *** b", SecretMask.For(plan, _ => null).Hide("a tulip b"));
    }

    [Fact]
    public void Read_ParameterThatEachScenarioOverrides_IsNamed() =>
        Assert.StartsWith("The parameter 'card' has no effect", Assert.Single(Read("parameters.card", "tulip").Warnings));

    private static RunPlan Read(string path, string value)
    {
        var settings = Workshop.Good(PlanLayer.FromSettings("settings", new Dictionary<string, string> { [path] = value }));
        return Workshop.Good(PlanFile.Read([Own, settings], new()));
    }
}
