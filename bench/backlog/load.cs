#:sdk Orca.Sdk@3.0.0
using System.Collections;
using System.Reflection;
using System.Text.Json.Nodes;
using Orca.Plans;
using Orca.Results;

// Runs each case of cases.json as a scenario against its own port, and writes what Orca measured to measured.json. See record.mjs.
var cases = JsonNode.Parse(await File.ReadAllTextAsync("cases.json"))!.AsArray();
var test = LoadTest.Create(args).Target("http://127.0.0.1/").Results(results => results.AddSink<MeasurementSink>());

// The cases wait until a scenario with the same code has had it compiled.
var wait = new PauseStage(TimeSpan.FromSeconds(15));
test.Scenario("compile", Load.Rate(5).For(seconds: 8), Get("http://127.0.0.1:10000/"));
foreach (var one in cases.OfType<JsonNode>())
{
    var load = new RateStage((int)one["from"]!, (int)one["to"]!, TimeSpan.FromSeconds((int)one["warmUp"]! + (int)one["seconds"]!));
    test.Scenario($"case{one["seed"]}", [wait, (bool)one["poisson"]! ? load.Poisson() : load], Get($"http://127.0.0.1:{one["port"]}/"));
}

// Long intervals save processor time, and change no total.
var warmUp = wait.Duration + TimeSpan.FromSeconds((int)cases[0]!["warmUp"]!);
await test.Plan(plan => plan.Seed(1).WarmUp(warmUp).Interval(TimeSpan.FromSeconds(10))).RunAsync();

static Func<VirtualUser, CancellationToken, Task> Get(string address) => (user, ct) => user.Http.GetByteArrayAsync(address, ct);

// No report has the measurements at the edges of the load, so this reads Orca's internal types.
internal sealed class MeasurementSink : IRunSink
{
    public string Name => "measurements";

    public async ValueTask EndAsync(RunReport report, CancellationToken ct)
    {
        var scenarios = report.Scenarios.Select((scenario, i) => new JsonObject
        {
            ["rate"] = scenario.Measured.Rate,
            ["measured"] = Describe(((IList)Get(report, "Detail.Measured")!)[i]!),
            ["warmUp"] = Describe(((IList)Get(report, "Detail.WarmUp")!)[i]!),
        });
        await File.WriteAllTextAsync("measured.json", new JsonArray([.. scenarios.Skip(1)]).ToJsonString(), ct);
    }

    private static JsonObject Describe(object work)
    {
        var backlog = (Get(work, "Edges.Backlogs") as IDictionary)?["0"];
        var errors = (IDictionary)Get(work, "Errors")!;
        return new()
        {
            ["started"] = Count(work, "Started"),
            ["dropped"] = Count(work, "Dropped"),
            ["missed"] = Count(work, "Missed"),
            ["interrupted"] = Count(work, "Interrupted"),
            ["errors"] = new JsonObject(errors.Keys.Cast<string>().Select(kind => KeyValuePair.Create(kind, Count(errors[kind], "Count")))),
            ["ok"] = Times(work, "ResponseOk"),
            ["failed"] = Times(work, "ResponseFailed"),
            ["lateness"] = Times(work, "Lateness"),
            ["first"] = Times(work, "FirstArrivals"),
            ["overdue"] = Times(work, "Edges.Overdue"),
            ["overdueCut"] = Count(work, "Edges.OverdueCut"),
            ["atStart"] = Count(backlog, "AtStart"),
            ["atEnd"] = Count(backlog, "AtEnd"),
            ["carried"] = Count(backlog, "Carried"),
        };
    }

    private static JsonNode? Count(object? of, string path) => (long?)Get(of, path) ?? 0;

    private static JsonArray Times(object of, string path) =>
    [
        .. from bucket in (Get(of, $"{path}.Buckets") as IEnumerable ?? Array.Empty<object>()).Cast<object>()
           from time in Enumerable.Repeat(Math.Round((long)Get(bucket, "Lowest")! / 1e6), (int)(long)Get(bucket, "Count")!)
           select (JsonNode)time,
    ];

    private static object? Get(object? of, string path) => path.Split('.').Aggregate(of, (owner, name) =>
        owner?.GetType().GetMember(name, BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic).Single() switch
        {
            FieldInfo field => field.GetValue(owner),
            PropertyInfo property => property.GetValue(owner),
            _ => null,
        });
}
