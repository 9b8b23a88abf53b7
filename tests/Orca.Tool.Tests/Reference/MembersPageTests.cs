using Orca.Hosting;
using Orca.Plans;
using Orca.Results;
using static Orca.TestKit.GeneratedPage;

namespace Orca.Tests.Reference;

/// <summary>The page lists only the types with which a reader begins. Members are documented in their XML comments.</summary>
public sealed class MembersPageTests
{
    private static readonly Type[] ForTests =
    [
        typeof(LoadTest), typeof(Load), typeof(RunPlanBuilder), typeof(VirtualUser), typeof(Step), typeof(UserCookies),
        typeof(LoadTestContext), typeof(SetUpContext), typeof(DataFile), typeof(DataFeed), typeof(UserSocket), typeof(StreamMeter),
        typeof(ILoadTest), typeof(ISwarmSetup), typeof(ILoadTestStartup), typeof(LoadTestResult),
        typeof(PageUsers), typeof(WebPage), typeof(BlazorUsers), typeof(HubUsers),
    ];

    private static readonly Type[] ForHosts =
    [
        typeof(OrcaHostingExtensions), typeof(OrcaMediumExtensions), typeof(OrcaRunnerExtensions), typeof(OrcaDashboardExtensions),
        typeof(IOrcaRunner), typeof(OrcaRunRequest), typeof(OrcaRun), typeof(OrcaAccessRequest), typeof(IRunSink),
    ];

    [Fact]
    public void Types_ForTestsAndHosts_AreOnThePage() => Check("reference/members", ("tests", List(ForTests)), ("hosts", List(ForHosts)));

    private static string List(IEnumerable<Type> types) =>
        Table(["Type", "Summary"], types.Select(type => new[] { $"`{type.Name}`", FirstSentence(XmlComments.Summary(type)) }));
}
