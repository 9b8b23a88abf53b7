using System.Text;
using Orca.Execution;
using Orca.Plans;
using Orca.Plans.FileFormat;
using Orca.TestKit;
using static Orca.Tests.Plans.PlanTexts;

namespace Orca.Tests.Plans.FileFormat;

/// <summary>Plans with values as people type them.</summary>
public sealed class TypedValuesTests
{
    [Theory]
    [InlineData("""{ "rate": "100/min", "for": "5 min", "arrivals": "Poisson" }""", """{ "rate": "100/m", "for": "5m", "arrivals": "poisson" }""")]
    [InlineData("""{ "rate": 1.6666666667, "to": "2,5", "for": "1m 30S" }""", """{ "rate": 1.666667, "to": 2.5, "for": "90s" }""")]
    [InlineData("""{ "users": "1,000", "for": "1.00:00:00" }""", """{ "users": 1000, "for": "24h" }""")]
    public void Read_Stage_EqualsTheUsualForm(string typed, string usual) => Assert.Equal(PlanFile.Write(Plan(WithStage(usual))), PlanFile.Write(Plan(WithStage(typed))));

    [Fact]
    public void Read_SwitchesAndShares_EqualTheUsualForm() => Assert.Equal(
        PlanFile.Write(Plan(With(""" "http": { "compression": false }, "limits": { "notStarted": 0.05, "delivered": 0.9 } """))),
        PlanFile.Write(Plan(With(""" "http": { "compression": "False" }, "limits": { "notStarted": "5 %", "delivered": "0,9" } """))));

    [Theory]
    [InlineData("p95 < 500 ms", "swarm p95 < 500ms")]
    [InlineData("p(95)<500", "swarm p95 < 500ms")]
    [InlineData("http.errors < 0,5 %", "swarm http.errors < 0.5%")]
    [InlineData("checks.'A b' > 0.99", "swarm checks.'A b' > 99%")]
    [InlineData("browse OK.P95 < 500 µs", "browse ok.p95 < 0.5ms")]
    [InlineData("browse median < 2m 05s", "browse p50 < 125s")]
    [InlineData("browse p999 < 1s", "browse p99.9 < 1s")]
    [InlineData("browse rate > 6,000/min", "browse rate > 100/s")]
    [InlineData("browse metric.Queue.p(99.9) < 1e3", "browse metric.Queue.p99.9 < 1000")]
    [InlineData("errors avg < 1s", "errors mean < 1s")]
    public void Parse_Threshold_EqualsTheUsualForm(string typed, string usual)
    {
        Assert.True(ThresholdText.Parse(usual).TryGet(out var expected, out _));
        Assert.True(ThresholdText.Parse(typed).TryGet(out var actual, out _));
        Assert.Equal(expected with { Text = typed, RateUnit = typed.EndsWith("/min", StringComparison.Ordinal) ? "min" : null }, actual);
    }

    [Theory]
    [InlineData("browse checks.finds something > 99%")]
    [InlineData("checks.finds something > 99%")]
    [InlineData("checks.finds a thing > 99%")]
    [InlineData("browse metric.queue depth.max < 3")]
    public void Parse_NameWithSpaces_SuggestsQuotes(string text) => Assert.Contains("single quotes", Assert.Single(ThresholdText.Parse(text).Problems).Advice);

    [Fact]
    public void Read_Latin1_IsRejectedOutsideComments()
    {
        Assert.Equal("Save the file as UTF-8.", Problem(Latin1(With("\"name\": \"Müller\""))).Advice);
        Assert.Equal("\uFFFD", Plan(PlanFile.Write(Plan(Latin1(With("\"name\": \"\\ufffd\" /* Müller */"))))).Name);

        static string Latin1(string text) => Encoding.UTF8.GetString(Encoding.Latin1.GetBytes(text));
    }

    [Fact]
    public void Open_DataFileWithABackslash_FindsTheSubfolder() => Assert.Equal(Path.Combine("data", "sub", "x.csv"), DataFolder.Open("data", "sub\\x.csv").Path);

    [Fact]
    [Trait("Duration", "Slow")]
    public void Fuzz_MutatedPlan_IsRejectedOrWrittenSoThatItReadsTheSame() => Fuzz.Run(1000, random =>
    {
        var threshold = Fuzz.Mutate(random, "p(95)<500", "browse/'a b' Median < 1,5 s", "errors < 1 %", "metric.q.rate > 1,000/min");
        var text = Fuzz.OneOf(random, With($"\"thresholds\": [\"{threshold}\"]"), WithStage(Fuzz.Mutate(random, """{"rate":"100/min","users":"1e1","for":"1m 30s"}""")), Fuzz.Mutate(random, Full));
        if (Read(text).TryGet(out var plan, out _))
        {
            Assert.Equal(PlanFile.Write(plan), PlanFile.Write(Plan(PlanFile.Write(plan))));
        }
    });
}
