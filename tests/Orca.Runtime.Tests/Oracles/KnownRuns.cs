using System.Net;
using Orca.Plans;
using Orca.Results;
using Orca.Tests.Execution;
using Orca.Tests.Execution.Logins;
using Orca.Tests.Results;
using Orca.Tests.Simulation;

namespace Orca.Tests.Oracles;

/// <summary>Runs whose true values follow from planted delays and faults, without any of Orca's measuring.</summary>
internal static class KnownRuns
{
    private const int BodyMs = 70, ThinkMs = 300;

    // 100 iterations in 10 s go ten times through these waits for the headers. The first two and the last get the status 500.
    private static readonly double[] Waits = [100, 110, 130, 160, 200, 250, 310, 380, 460, 550];
    private static readonly double[] Ok = Waits[2..^1];
    private static readonly double[] Failed = [.. Waits.Except(Ok)];
    private static readonly LoadStage Hundred = Load.Rate(10).For(seconds: 10);

    public static Dictionary<string, KnownRun> All { get; } = new(Enum.GetValues<WorkKind>().Select(Work))
    {
        ["requests"] = new([.. ListOfIterations(), .. ListOfRequests(), .. ListOfMetrics()], limits => Run(RequestAsync, Hundred, limits)),
        ["other client"] = new([.. ListOfOtherClient()], RunOtherClient),
        ["streams"] = new([.. ListOfStreams()], limits => Run(StreamAsync, Hundred, limits)),
        ["channel"] = new([.. ListOfChannel()], limits => Run(ChatAsync, Load.Rate(1).For(seconds: 10), limits)),

        // The only user is free for every fourth arrival.
        ["dropped"] = new(Share("dropped", 75, of: 100), limits => Run((user, ct) => WaitAsync(user, 350, ct), Hundred, limits, users: 1)),
        ["stuck"] = new([new("stuck", 20, "%")], limits => Run(HangSometimesAsync, Hundred, limits)),

        // Over 20 s, the values are 10, 20, and so on, and end with 200.
        ["target metric"] = new(
            [
                .. from truth in ((string Name, double Value)[])[("min", 10), ("mean", 105), ("p75", 152.5), ("max", 200), ("last", 200)]
                   select new Truth($"target.queue.{truth.Name}", truth.Value),
            ],
            limits => new SimulatedMetric(at => [10 * at]).Run([.. limits])),

        // Messages enter every 20 ms, leave every 25 ms, and then take another 200 ms.
        ["slow queue"] = new(
            [
                .. Times("delivery.shipped.", [.. Enumerable.Range(0, 500).Select(number => 225.0 + (5 * number))]),
                new("delivery.shipped.rate", 40, "/s"),
            ],
            limits => new QueueRun(new() { Capacity = 40 }) { Drones = 3, Limits = limits }.Run()),
        ["faulty queue"] = new(
            [
                .. Amount("delivery.shipped.", 350),
                .. Share("delivery.shipped.lost", 100, of: 450),
                .. Share("delivery.shipped.duplicates", 50, of: 400),
            ],
            limits => new QueueRun(new() { Fates = ChooseFate }) { Drones = 3, Limits = limits }.Run()),
    };

    private static Fate ChooseFate(int number) =>
        (number % 10) switch { 1 or 2 => Fate.Dropped, 3 => Fate.Doubled, 4 => Fate.Refused, _ => Fate.Delivered };

    private static IEnumerable<Truth> ListOfIterations() =>
        from part in ((string Name, double[] Waits)[])[("", Waits), ("ok.", Ok), ("failed.", Failed)]
        from truth in (Truth[])
        [
            .. Times(part.Name, part.Waits, plus: BodyMs + ThinkMs),
            .. Times($"service.{part.Name}", part.Waits, plus: BodyMs + ThinkMs),
            .. Times($"active.{part.Name}", part.Waits, plus: BodyMs),
            .. Amount(part.Name, 10 * part.Waits.Length),
        ]
        select truth;

    private static IEnumerable<Truth> ListOfRequests() =>
        from scope in (string[])["shop", "shop/get", "shop/'GET /page'"]
        from truth in (Truth[])
        [
            .. Times("http.", Waits, plus: BodyMs), .. Times("http.ok.", Ok, plus: BodyMs), .. Times("http.firstByte.", Waits),
            .. Times("", Waits, plus: scope == "shop" ? BodyMs + ThinkMs : BodyMs),
            .. Amount("http.", 100), .. Amount("", 100), .. Amount("ok.", 70), .. Amount("failed.", 30),
            .. Share("http.errors", 30, of: 100), .. Share("errors", 30, of: 100),
        ]
        select truth with { Statistic = $"{scope} {truth.Statistic}" };

    private static IEnumerable<Truth> ListOfOtherClient() =>
        from truth in (Truth[])
        [
            .. Times("", Waits, plus: BodyMs), .. Times("ok.", Ok, plus: BodyMs),
            .. Times("http.", Waits, plus: BodyMs), .. Times("http.ok.", Ok, plus: BodyMs), .. Times("http.firstByte.", Waits),
            .. Amount("http.", 100), .. Amount("", 100), .. Amount("ok.", 70), .. Amount("failed.", 30),
            .. Share("http.errors", 30, of: 100), .. Share("errors", 30, of: 100),
        ]
        select truth with { Statistic = $"shop/'GET /page' {truth.Statistic}" };

    private static RunReport RunOtherClient(string[] limits)
    {
        using var target = new PlantedTarget();
        using var client = OtherClient.Of(target);
        return Run(SendAsync, Hundred, limits);

        async ValueTask SendAsync(VirtualUser user, CancellationToken ct)
        {
            target.Clock = user.Context.Clock;
            using var response = await client.GetAsync($"/page?{user.Iteration % 10}", ct);
        }
    }

    private static Truth[] ListOfMetrics() =>
    [
        .. Share("checks", 140, of: 200), .. Share("checks.quick", 40, of: 100),
        .. Times("metric.wait.", Waits), .. Amount("metric.wait.", 100), new("metric.wait.sum", 10 * Waits.Sum(), "ms"),
        .. Amount("metric.items.", 300), new("metric.items.sum", 300),
        new("metric.level.min", 5), new("metric.level.max", 11), new("metric.level.last", 6),
    ];

    private static async ValueTask RequestAsync(VirtualUser user, CancellationToken ct)
    {
        var wait = Waits[user.Iteration % 10];
        user.Check("quick", wait < 200);
        user.Check("any", true);
        user.Record("wait", TimeSpan.FromMilliseconds(wait));
        user.Count("items", 3);
        user.Gauge("level", 5 + (user.Iteration % 7));
        await user.ThinkAsync(TimeSpan.FromMilliseconds(ThinkMs));
        using var response = await user.StepAsync("get", _ => user.Http.GetAsync($"/page?{user.Iteration % 10}", ct));
    }

    // Nine messages arrive after the load, and so are in no rate.
    private static Truth[] ListOfStreams() =>
    [
        new("messages.sent", 100), new("messages.sent.rate", 10, "/s"),
        new("messages.received", 200), new("messages.received.rate", 19.1, "/s"),
        .. Times("first.", Waits), .. Times("gap.", Waits, plus: 40), .. Share("streams.errors", 30, of: 100),
    ];

    private static async ValueTask StreamAsync(VirtualUser user, CancellationToken ct)
    {
        var wait = Waits[user.Iteration % 10];
        using var stream = user.OpenStream("feed");
        stream.Sent();
        await WaitAsync(user, wait, ct);
        stream.Received();
        await WaitAsync(user, wait + 40, ct);
        stream.Received();
        if (Failed.Contains(wait))
        {
            stream.Fail("reset");
        }
    }

    private static Truth[] ListOfChannel() =>
    [
        .. Times("delivery.chat.", Waits), .. Amount("delivery.chat.", 40), .. Share("delivery.chat.lost", 30, of: 70),
        .. Share("delivery.chat.duplicates", 20, of: 60), .. Share("delivery.chat.reordered", 10, of: 60),
    ];

    private static async ValueTask ChatAsync(VirtualUser user, CancellationToken ct)
    {
        var stamps = Enumerable.Range(0, 7).Select(_ => user.Stamp("chat")).ToList();
        await WaitAsync(user, Waits[user.Iteration], ct);
        Array.ForEach([0, 2, 1, 6, 6, 6], number => user.Received(stamps[number]));
    }

    private static ValueTask HangSometimesAsync(VirtualUser user, CancellationToken ct) =>
        WaitAsync(user, user.Iteration % 5 == 4 ? 1e6 : 20, ct);

    private static KeyValuePair<string, KnownRun> Work(WorkKind kind)
    {
        var name = $"{kind}".ToLowerInvariant();
        var (count, unit) = kind is WorkKind.Allocated or WorkKind.Sent ? (4_000, "B") : (4, "");
        return new(name, new([new($"target.{name}", count, unit)], limits =>
        {
            var time = new SimulatedTime();
            using var service = new SimulatedService(new FakeProvider(time), time, hasHook: true)
            {
                Kind = name,
                Counts = new() { ["orders"] = () => count / 2, ["stats"] = () => 3 * count / 2 },
            };
            return new ApiRun(time, service) { Stage = Load.Rate(2).For(seconds: 12), Paths = ["orders", "stats"], Limits = limits }.Run();
        }));
    }

    private static Truth[] Times(string prefix, double[] sorted, double plus = 0) =>
    [
        new($"{prefix}min", sorted[0] + plus, "ms"),
        new($"{prefix}mean", sorted.Average() + plus, "ms"),
        new($"{prefix}p65", sorted[(int)Math.Ceiling(0.65 * sorted.Length) - 1] + plus, "ms"),
        new($"{prefix}max", sorted[^1] + plus, "ms"),
    ];

    private static Truth[] Amount(string prefix, int count) => [new($"{prefix}count", count), new($"{prefix}rate", count / 10.0, "/s")];

    private static Truth[] Share(string name, int count, int of) => [new(name, count), new(name, 100.0 * count / of, "%")];

    private static ValueTask WaitAsync(VirtualUser user, double milliseconds, CancellationToken ct) =>
        new(Task.Delay(TimeSpan.FromMilliseconds(milliseconds), user.Context.Clock, CancellationToken.None).WaitAsync(ct));

    private static RunReport Run(Func<VirtualUser, CancellationToken, ValueTask> iterate, LoadStage load, string[] limits, int users = 100)
    {
        using var target = new PlantedTarget();
        var run = new OracleRun(new([new("shop", [load], []) { MaxUsers = users }], new()))
        {
            Transport = target,
            Tests = (_, time) =>
            {
                target.Clock = time;
                return new FakeLoadTest { Run = iterate };
            },
        };
        return run.Run(run.Plan with { Precision = 3, Thresholds = Thresholds.Parse(limits) });
    }

    private sealed class PlantedTarget : HttpMessageHandler
    {
        public TimeProvider? Clock { get; set; }

        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken ct)
        {
            var wait = Waits[request.RequestUri!.Query[1] - '0'];
            await Task.Delay(TimeSpan.FromMilliseconds(wait), Clock!, ct);
            return new(Ok.Contains(wait) ? HttpStatusCode.OK : HttpStatusCode.InternalServerError) { Content = new SlowBody(Clock!) };
        }
    }

    private sealed class SlowBody(TimeProvider clock) : HttpContent
    {
        protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context) =>
            Task.Delay(TimeSpan.FromMilliseconds(BodyMs), clock);

        protected override bool TryComputeLength(out long length)
        {
            length = 0;
            return false;
        }
    }
}

internal sealed record KnownRun(Truth[] Truths, Func<string[], RunReport> Run);

/// <summary>The true value of a statistic. Without a unit, it is a whole number.</summary>
internal sealed record Truth(string Statistic, double Value, string Unit = "");
