using Orca.Plans;
using Orca.Plans.FileFormat;

namespace Orca.Tests.Plans.FileFormat;

public sealed class HttpReaderTests
{
    [Theory]
    [InlineData("[404, \"5xx\"]")]
    [InlineData("\"404, 5xx\"")]
    public void Read_ExpectAsArrayOrList_HasEachStatus(string json) =>
        Assert.Equal("404 5xx", string.Join(' ', PlanTexts.Plan(PlanTexts.With($$""" "http": { "expect": {{json}} } """)).Scenarios[0].Http.Expect));

    [Theory]
    [InlineData("expect", "[600]", "Expected a status")]
    [InlineData("expect", "[\"grpc:Missing\"]", "Expected a status")]
    [InlineData("expect", "[{}]", "Expected a status")]
    [InlineData("headers", "{ \"X A\": \"1\" }", "valid header name")]
    [InlineData("headers", "{ \"X\": \"a\\r\\nY: b\" }", "control character")]
    [InlineData("headers", "{ \"Content-Length\": 1 }", "follows from the body")]
    [InlineData("proxy", "\"proxy:3128\"", "address of a proxy")]
    [InlineData("certificateKey", "\"me.key\"", "'certificate' is missing")]
    public void Read_InvalidValue_ReturnsOneProblem(string key, string json, string message) =>
        Assert.Contains(message, PlanTexts.Problem(PlanTexts.With($$""" "http": { "{{key}}": {{json}} } """)).What);

    [Fact]
    public void Write_Defaults_HasOnlyTheKeysThatAreAlwaysWritten() => Assert.Equal(
        ["version", "compression", "timeout", "trust", "connections", "tlsResumption", "libraries"],
        PlanWriter.Http(new()).Select(member => member.Key));

    [Fact]
    public void Write_RandomSettingsOfScenarios_ReadsTheSame()
    {
        var random = new Random(9110);
        var plan = PlanTexts.Plan(PlanTexts.With(""));
        for (var i = 0; i < 300; i++)
        {
            plan = plan with { Scenarios = [.. "abc".Select(name => plan.Scenarios[0] with { Name = $"{name}", Http = Settings() })] };

            Assert.Equal(plan.Scenarios.Select(scenario => scenario.Http), PlanTexts.Plan(PlanFile.Write(plan)).Scenarios.Select(scenario => scenario.Http));
        }

        T Any<T>(params T[] values) => values[random.Next(values.Length)];

        HttpSettings Settings() => Any<HttpSettings>(new(), new() { Certificate = "a.pem" }, new() { Certificate = "a.pem", CertificateKey = "a.key" }) with
        {
            Expect = Any(true, false) ? [] : [Any("404", "grpc:NotFound")],
            Headers = Any("", "A", "AB").ToDictionary(name => $"X-{name}", _ => Any("", "1")),
            Redirects = Any(true, false),
            Cookies = Any(CookieMode.PerUser, CookieMode.PerIteration),
            Proxy = Any("machine", "none", "socks5://proxy.test:1080"),
        };
    }
}
