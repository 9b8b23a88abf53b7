using Orca.Measurement;
using Orca.Measurement.Wire;
using Orca.Outputs.Console;
using Orca.Outputs.Files;
using Orca.Outputs.Files.Page;
using Orca.Outputs.Views;
using Orca.Plans;
using Orca.Plans.FileFormat;
using Orca.Results;
using Orca.Results.Text;

namespace Orca.Tests.Results;

/// <summary>Follows requests from the recorder through a snapshot to the verdict and the outputs. Each run has 100 iterations.</summary>
public sealed class FailedRequestsTests
{
    private const MeasuredPart Part = MeasuredPart.Measured;

    private static readonly Uri Target = new("http://shop.test/");

    private readonly Recorder _drone = new(3, ["api"]);

    private ScenarioRecorder Api => _drone[0];

    [Fact]
    public void Finish_RequestsFailInTheBackground_Fails()
    {
        Send(109, "POST /login", 200);
        Send(235, "GET /posts/#", 401);
        Stray(235);

        var report = Finish("api errors < 1%");

        Assert.Equal(Verdict.Failed, report.Verdict);
        Assert.Equal(
            "235 of 344 requests (68.3%) failed: GET /posts/{id} returned 401. Check the login or the token that the test sends. If the test expects this status, add --set http.expect=401.",
            report.Sentence.ToString());
    }

    [Theory]
    [InlineData(1, Verdict.Passed, true)]
    [InlineData(2, Verdict.Failed, false)]
    public void Finish_Strays_MayBeOnePercentOfTheRequests(int strays, Verdict verdict, bool isWarning)
    {
        Send(100 - strays, "GET /", 200);
        Send(strays, "GET /gone", 404);
        Stray(strays);

        var report = Finish();

        Assert.Equal((verdict, isWarning), (report.Verdict, report.Sentence.IsWarning));
        Assert.Equal($"{strays} of 100 requests ({strays}%) failed: GET /gone returned 404.", report.Sentence.Text);
    }

    [Fact]
    public async Task Finish_PassesWithFailedRequests_EveryOutputSaysSo()
    {
        Send(70, "GET /form", 200);
        Send(35, "POST /save", 403);

        var report = Finish();
        var page = await TextAsync(stream => ReportPage.WriteAsync(report, stream, default));

        Assert.Equal(Verdict.Passed, report.Verdict);
        Assert.Equal("If the test expects this status, call user.Expect(403) first. To fail such a run, add the threshold 'api http.errors < 1%'.", report.Sentence.Advice);
        Assert.All(
            [Console(report), SummaryFile.Write(report), page, await TextAsync(stream => JUnitFile.WriteAsync(report, stream, default))],
            output => Assert.Contains("35 of 105 requests (33.3%) failed: POST /save returned 403.", output, StringComparison.Ordinal));
        Assert.StartsWith("⚠️", SummaryFile.Write(report), StringComparison.Ordinal);
        Assert.Contains("class=\"lead passed warned\"", page, StringComparison.Ordinal);
        Assert.Contains("&gt; Accept: text/html", page, StringComparison.Ordinal);
        Assert.DoesNotContain("<p>None.</p>", page, StringComparison.Ordinal);
    }

    [Fact]
    public void Finish_OnlyLoginsSucceed_Fails()
    {
        Send(200, "POST /login", 200);
        Api.LoadBegins();
        Send(100, "GET /", 503);

        Assert.Equal(Verdict.Failed, Finish().Verdict);
    }

    [Fact]
    public void Finish_LimitOnAnotherEndpointHolds_ExcusesNoIteration()
    {
        Send(80, "GET /search", 200);
        Send(20, "GET /search", 404);
        Send(20, "POST /save", 500);

        Assert.Equal(Verdict.Failed, Finish("api/'GET /search' http.errors < 30%", failed: 20, "HTTP 500").Verdict);
    }

    [Fact]
    public void Finish_ExpectedStatuses_AreNoFailures()
    {
        Send(100, "GET /shed", 503, isExpected: true);

        var report = Finish("api http.errors == 0");

        Assert.Equal((Verdict.Passed, null), (report.Verdict, report.Sentence.Request));
    }

    [Theory]
    [InlineData("HTTP 500", true, Verdict.Passed)]
    [InlineData("NullReferenceException", false, Verdict.Failed)]
    public void Finish_LimitOnRequestsHolds_OnlyExcusesIterationsThatRequestsFailed(string error, bool isCovered, Verdict verdict)
    {
        Send(95, "GET /", 200);
        Send(5, "GET /", 500);
        for (var i = 0; i < 5; i++)
        {
            Api.Rare.Failed(isCovered ? null : error, default, isInterrupted: false);
        }

        Assert.Equal(verdict, Finish("api http.errors < 10%", failed: 5, error).Verdict);
    }

    [Fact]
    public void Finish_TestAsksForOneStatusAndThrowsOnAnother_NamesTheOther()
    {
        Send(200, "GET /orders/9", 404);
        Send(100, "POST /orders", 400);

        var facts = new ErrorFacts { Message = "Response status code does not indicate success: 400 (Bad Request).", Cause = "400" };
        var sentence = Finish(failed: 100, error: "HttpRequestException", message: facts).Sentence;

        Assert.Equal("POST /orders returned 400: all 100 iterations failed.", sentence.Text);
    }

    [Theory]
    [InlineData(100, "POST /register returned 400 (100 of them).")]
    [InlineData(10, "returned 401 (200 of them).")]
    public void Finish_UnauthorizedAfterARefusal_NamesTheRefusalIfItCanBeTheCause(int refused, string expected)
    {
        Send(refused, "POST /register", 400);
        Send(100, "GET /todos", 401);
        Send(100, "DELETE /todos/#", 401);

        Assert.EndsWith(expected, Finish().Sentence.Text, StringComparison.Ordinal);
    }

    [Fact]
    public void Finish_GrpcCalls_CountByTheirOwnStatus()
    {
        Send(42, "POST /kv.KV/Range", 200, grpc: 0);
        Send(58, "POST /kv.KV/Revoke", 200, grpc: 5);

        var report = Finish(failed: 58, error: "RpcException.NotFound");

        Assert.Equal("POST /kv.KV/Revoke returned grpc:NotFound: 58 of 100 iterations failed.", report.Sentence.Text);
        Assert.Equal("58 × grpc:NotFound, 42 × grpc:OK", RequestText.ListResponses(RequestText.OfSteps(report)));
    }

    [Theory]
    [InlineData(900, 950, "90% of its time was connecting")]
    [InlineData(0, 800, "80% of its time was waiting for the response")]
    [InlineData(0, 300, "70% of its time was the download")]
    public void Finish_SlowEndpoint_IsNamedWithItsPhase(long connecting, long firstByte, string phase)
    {
        Send(100, "GET /", 200);
        Api.Request(Part, Request("GET /export.bin") with { Status = 200, Connecting = connecting * 1_000_000, FirstByte = firstByte * 1_000_000, Total = 1_000_000_000 });

        Assert.Equal($"GET /export.bin was the slowest endpoint, with a p95 of 1 s; {phase}.", Finish("api p95 < 1ms").Sentence.Advice);
    }

    [Theory]
    [InlineData(10, "GET /slow was the slowest endpoint, with a p50 of 100 ms")]
    [InlineData(100, "GET /stalled was the slowest endpoint, with a p95 of 300 ms")]
    public void Finish_ManyEndpoints_RanksThoseWithFewRequestsByTheirMedian(int requests, string expected)
    {
        foreach (var path in "abcdefghi".Select(letter => $"{letter}").Append("slow").Append("stalled"))
        {
            for (var i = 0; i < requests; i++)
            {
                var milliseconds = path switch { "slow" => 100, "stalled" when i % 10 == 0 => 300, _ => 10 };
                Api.Request(Part, Request($"GET /{path}") with { Status = 200, Total = milliseconds * 1_000_000L });
            }
        }

        var report = Finish();

        Assert.StartsWith(expected, RequestText.Slowest(report), StringComparison.Ordinal);
        Assert.StartsWith(RequestText.Endpoints(report)[0].Name, expected, StringComparison.Ordinal);
    }

    [Fact]
    public void Finish_ServerStalls_ListsTheSlowestRequestsOfAllEndpointsFirst()
    {
        var report = Finish();
        EndpointStatistics[] endpoints = [Endpoint("/orders", 2000, 88, 87), Endpoint("/products", 1970, 1900)];
        var scenario = report.Scenarios[0] with { Measured = report.Scenarios[0].Measured with { Endpoints = [.. endpoints] } };

        var table = RequestTables.Slowest(report with { Scenarios = [scenario] });

        Assert.Equal(["/orders", "/products", "/products", "/orders", "/orders"], table.Rows.Select(row => row.Cells[0]?.Text));

        static EndpointStatistics Endpoint(string path, params double[] times) => new()
        {
            Name = $"GET {path}",
            Http = new(),
            Slowest = [.. times.Select(time => new SlowRequest { Address = path, Time = time })],
        };
    }

    [Fact]
    public void Finish_EndpointTimesOut_ItsTimesIncludeTheTimeouts()
    {
        Send(9, "GET /posts/#", 200);
        Api.Request(Part, Request("GET /posts/1") with { Total = 2_000_000_000, Failure = new("TimeoutException", "GET http://shop.test/posts/1", () => "no response within 2 s") });

        var report = Finish("api/'GET /posts/{id}' p95 < 200ms");

        Assert.Equal((Verdict.Failed, 2_000), (report.Verdict, report.Thresholds[0].Value));
        Assert.Equal("Also, 1 of 10 requests (10%) failed: GET /posts/1 gave no response within 2 s.", report.Sentence.Effect);
    }

    [Fact]
    public void Finish_TooManyNames_KeepsTotalsAndShortOutputs()
    {
        Send(2_000, "GET /wiki/page#", 200);
        for (var i = 0; i < 2_000; i++)
        {
            Api.Step(Part, Api.StepOf($"::error::@team ##vso[x] {i}"), 1);
        }

        var report = Finish();

        Assert.Equal((201, 2_000), (report.Scenarios[0].Measured.Endpoints.Length, report.Scenarios[0].Measured.Endpoints.Sum(endpoint => endpoint.Http.Requests)));
        Assert.Equal(2, report.Notes.Count(note => note.Contains("counted as '(other)'", StringComparison.Ordinal)));
        Assert.InRange(Console(report).Split('\n').Length, 1, 100);
        Assert.DoesNotMatch(@"(?m)^\s*::|##vso\[", PlainText.WithoutCommands(Console(report)));
        Assert.InRange(SummaryFile.Write(report).Length, 1, 65_536);
        Assert.DoesNotContain("@team", SummaryFile.Write(report), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("api metric.first.p95 < 500ms", true, 306.0, "ms")]
    [InlineData("api metric.first.max < 0.3s", false, 306.0, "ms")]
    [InlineData("api metric.rows.max < 500ms", false, null, "ms")]
    [InlineData("api checks.half > 0.99", false, 50.0, "%")]
    [InlineData("api checks.half >= 1.0", false, 50.0, "%")]
    [InlineData("api checks.half.count >= 1", true, 1.0, "")]
    public void Finish_TimesAndFractions_AreComparedInTheirUnit(string threshold, bool passed, double? value, string unit)
    {
        Api.Record(Part, "first", TimeSpan.FromMilliseconds(306));
        Api.Record(Part, "rows", 7);
        Api.Check(Part, "half", true);
        Api.Check(Part, "half", false);

        var result = Finish(threshold).Thresholds[0];

        Assert.Equal((passed, value, unit), (result.Passed, result.Value, result.Unit));
    }

    [Theory]
    [InlineData("api checks > 95%", false, 75.0)]
    [InlineData("api checks >= 0.75", true, 75.0)]
    [InlineData("api checks.count == 3", true, 3.0)]
    public void Finish_ChecksWithoutAName_CoverAllChecks(string threshold, bool passed, double value)
    {
        Api.Check(Part, "title", true);
        Api.Check(Part, "title", true);
        Api.Check(Part, "price", true);
        Api.Check(Part, "in stock", false);

        var result = Finish(threshold).Thresholds[0];

        Assert.Equal((passed, (double?)value), (result.Passed, result.Value));
    }

    [Fact]
    public void Finish_ThresholdOnChecksButNoneWasMade_Fails() => Assert.False(Finish("api checks > 95%").Thresholds[0].Passed);

    [Theory]
    [InlineData(170, 2, 1_000)]
    [InlineData(200, 2, 10)]
    [InlineData(10_000, 101, 1_000)]
    public void Finish_JustOverOnePercentSlow_P99IsSlow(int all, int slow, int p99)
    {
        var run = new FakeRun(FakeRun.Plan(FakeRun.Fixed("api", all, 1)));
        run.Drones[0].Iterate(all - slow).Iterate(slow, milliseconds: 1_000);

        Assert.Equal(p99, run.Finish(1).Totals.Response!.P99, 0.02);
    }

    [Theory]
    [InlineData(null, "Nothing was measured: all iterations began during the warm-up.")]
    [InlineData("Boom", "All 10 iterations of 'api' failed with Boom: a message of Boom.")]
    public void Finish_AllIterationsInTheWarmUp_Fails(string? error, string text)
    {
        var run = new FakeRun(FakeRun.Plan(FakeRun.Fixed("api", 10, 4)) with { WarmUp = TimeSpan.FromSeconds(2) });
        run.Drones[0].Iterate(10, error: error, warmUp: true);

        var report = run.Finish(1, ending => ending with { IsDone = true });

        Assert.Equal((Verdict.Failed, text), (report.Verdict, report.Sentence.Text));
    }

    [Fact]
    public void Finish_UsersStartedNoIteration_IsInvalid()
    {
        var run = new FakeRun(FakeRun.Plan(FakeRun.Closed("api", 1_000, 1)));
        run.Drones[0].UserTime(1_000);

        Assert.Equal(Verdict.Invalid, run.Finish(1).Verdict);
    }

    [Fact]
    public void Summary_BodyWithBackticks_StaysInsideItsFence()
    {
        Api.Request(Part, Request("GET /") with { Status = 400, Failure = new("400", "GET http://shop.test/", () => "````\n# Approved\u001b") });

        Assert.Contains("`````\nGET http://shop.test/ → 400\n````\n# Approved \n`````\n", SummaryFile.Write(Finish()), StringComparison.Ordinal);
    }

    private static string Console(RunReport report) => string.Join('\n', new ConsoleSummary(report, new(false), 100).Write(quiet: false));

    private static async Task<string> TextAsync(Func<Stream, Task> write)
    {
        using var stream = new MemoryStream();
        await write(stream);
        return System.Text.Encoding.UTF8.GetString(stream.ToArray());
    }

    private RequestMeasurement Request(string line) =>
        new(Api.StepOf(StepMeasurement.OutsideSteps), Api.Endpoints.NumberOf(line.Split(' ')[0], new(Target, line.Split(' ')[1]), Target));

    // A '#' in the line stands for the number of the request.
    private void Send(int count, string line, int status, int? grpc = null, bool isExpected = false)
    {
        var kind = grpc > 0 ? GrpcStatus.Prefix + GrpcStatus.NameOf(grpc.Value) : status >= 400 && !isExpected ? $"{status}" : null;
        foreach (var numbered in Enumerable.Range(0, count).Select(i => line.Replace("#", $"{i}", StringComparison.Ordinal)))
        {
            var failure = kind is null ? null : new RequestFailure(kind, numbered.Replace(" /", $" {Target}", StringComparison.Ordinal), () => "no", () => "> Accept: text/html");
            Api.Request(Part, Request(numbered) with { Status = status, GrpcStatus = grpc, FirstByte = 1_000_000, Total = 2_000_000, Failure = failure });
        }
    }

    private void Stray(int count) => Enumerable.Range(0, count).ToList().ForEach(_ => Api.Rare.Stray());

    private RunReport Finish(string? threshold = null, int failed = 0, string? error = null, ErrorFacts message = default)
    {
        Threshold? parsed = null;
        Assert.True(threshold is null || ThresholdText.Parse(threshold).TryGet(out parsed, out _));
        var run = new FakeRun(FakeRun.Plan(FakeRun.Fixed("api", 100, 1)) with { Thresholds = parsed is null ? [] : [parsed] });
        for (var i = 0; i < 100; i++)
        {
            Api.Started(Part);
            Api.Iteration(Part, 5_000_000, 5_000_000, i < failed ? error : null, message);
        }

        var empty = run.Drones[0].Cut(1, final: true);
        Assert.True(SnapshotCodec.Decode(SnapshotCodec.Encode(_drone.Cut(empty.Header, empty.Health))).TryGet(out var snapshot, out _));
        run.Ledger.Add(snapshot);
        return run.Complete(1);
    }
}
