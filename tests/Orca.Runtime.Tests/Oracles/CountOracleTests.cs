using System.Net;
using Orca.Results;
using Orca.TestKit;
using Orca.Tests.Execution.Logins;
using Orca.Tests.Simulation;

namespace Orca.Tests.Oracles;

/// <summary>What Orca didn't see isn't zero: a threshold on counts against the log of a simulated service.</summary>
public sealed class CountOracleTests
{
    // Two steps share an endpoint.
    private static readonly string[] Paths = ["orders/1", "orders/2", "stats"];

    // What a threshold can name, and the start of those paths.
    private static readonly (string Subject, string Path)[] Scopes =
        [("browse", ""), ("browse/orders-1", "orders/1"), ("browse/stats", "stats"), ("'browse/GET /orders/{id}'", "orders")];

    [Fact]
    public void Seeds_WithAndWithoutGaps_PassOnlyOnCompleteCounts() => Seeds.Each(1, Seeds.Count(few: 40, many: 500), seed =>
    {
        var random = new Random(seed);
        var time = new SimulatedTime();
        var lapses = random.Next(4) == 0;
        using var service = DrawService(random, time, lapses);
        var (subject, path) = Fuzz.OneOf(random, Scopes);
        var limit = random.Next(1, 8);
        var isUpper = random.Next(4) > 0;

        // At this rate, each request is traced.
        var report = new ApiRun(time, service)
        {
            Drones = random.Next(1, 4),
            Stage = Load.Rate(2).For(seconds: 12),
            Paths = Paths,
            Throws = false,
            Limits = [$"{subject} target.{service.Kind} {(isUpper ? "<=" : ">=")} {limit}"],
        }.Run();

        var requests = service.Log.FindAll(request => request.Path.StartsWith(path, StringComparison.Ordinal));
        var mean = requests.Where(request => request.IsSeen).Average(request => (double?)request.Count);
        var isComplete = service.Gap != CountGap.LostWatcher && requests.TrueForAll(request => request.IsSeen);
        var expected = mean switch
        {
            _ when isUpper && mean > limit => Verdict.Failed,
            _ when lapses || !isComplete => Verdict.Invalid,
            _ => isUpper || mean >= limit ? Verdict.Passed : Verdict.Failed,
        };
        var result = report.Thresholds[0];
        Assert.True(report.Verdict == expected, $"'{result.Text}' is {report.Verdict} at {mean}, with {service.Gap}. {report.Sentence}");
        Assert.Equal(mean ?? -1, result.Value ?? -1, tolerance: 1e-6);
        Assert.True(isComplete || !result.Passed);
    });

    private static SimulatedService DrawService(Random random, SimulatedTime time, bool lapses)
    {
        var provider = new FakeProvider(time)
        {
            Lifetime = 8,
            Trouble = asked => lapses && asked.At > 1 ? new(HttpStatusCode.ServiceUnavailable) : null,
        };
        return new(provider, time)
        {
            Kind = Fuzz.OneOf(random, "queries", "calls", "exceptions"),
            Gap = random.Next(3) == 0 ? CountGap.None : Fuzz.OneOf(random, Enum.GetValues<CountGap>()),
            Counts = Paths.ToDictionary(path => path, _ => DrawCounts(random)),
        };
    }

    // Constant, cached, with two modes, or with a rare loop.
    private static Func<int> DrawCounts(Random random)
    {
        var usual = random.Next(1, 7);
        var requests = 0;
        return Fuzz.OneOf<Func<int>>(
            random,
            () => usual,
            () => requests++ == 0 ? usual : 0,
            () => random.Next(2) == 0 ? 1 : 2 * usual,
            () => random.Next(20) == 0 ? 50 : usual);
    }
}
