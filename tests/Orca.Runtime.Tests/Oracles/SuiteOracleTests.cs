using Orca.Plans;
using Orca.Results;
using Orca.TestKit;

namespace Orca.Tests.Oracles;

/// <summary>Checks iterations for each user, <c>IdInRun</c>, polling, and the statistics of requests, seed after seed.</summary>
public sealed class SuiteOracleTests
{
    [Fact]
    [Trait("Duration", "Slow")]
    public void Seeds_WithTroublesAndAChangedLoad_AgreeWithTheLog() => Seeds.Each(0, Seeds.Count(few: 20, many: 400), seed =>
    {
        var suite = new Suite(new(seed));

        suite.CheckIterations();
        suite.CheckIds();
        suite.CheckTimes();
    });

    /// <summary>One iteration, which orders a job and polls it. Its requests have its number as their query.</summary>
    private sealed record Job(string Scenario, long Id, long IdInRun, long Iteration, int Drone)
    {
        public double? Waited { get; set; }

        public List<(string Path, double Time)> Requests { get; } = [];
    }

    private sealed class Suite : ILoadTest
    {
        private static readonly string?[] Places = [null, "job", "ready", "GET /order"];
        private static readonly string[] OfRequests = ["http.p95", "http.mean", "http.max", "http.firstByte.p50", "http.count"];

        private readonly List<Job> _jobs = [];
        private readonly int _users;
        private readonly int _each;
        private readonly int _looping;
        private readonly Trouble _trouble;
        private readonly OracleRun _run;
        private readonly RunReport _report;

        public Suite(Random random)
        {
            // With many users, several share a slot.
            (_users, _each, _looping) = (random.Next(10) == 0 ? 200 : random.Next(1, 9), random.Next(4, 12), random.Next(1, 6));
            var drones = random.Next(1, 4);
            _trouble = drones == 1 ? Trouble.None : random.GetItems([Trouble.None, Trouble.Stopped, Trouble.CutOff], 1)[0];
            Script[] scripts =
            [
                new("own", [Load.Users(_users, iterations: _each).For(seconds: 100)], []),
                new("loop", [Load.RampUsers(0, _looping).For(seconds: 2), Load.Users(_looping).For(seconds: 18)], []),
                new("open", [Load.Rate(3).For(seconds: 10)], []),
            ];
            random.Shuffle(scripts);
            Case drawn = new([.. scripts], new() { Jitter = 0.2, OutlierEvery = 17, Outlier = 1 })
            {
                Drones = drones,
                Links = [new(0, _trouble) { At = random.Next(1, 4) }, .. Enumerable.Repeat(new Link(), drones - 1)],
                Changes = [new("1", "loop", $"{random.Next(1, 10)} users", TimeSpan.FromSeconds(17), "a test")],
                Timeout = 5,
                Limits =
                [
                    .. from scope in (string[])["swarm", "own"]
                       from place in Places
                       from statistic in OfRequests
                       select new Limit(scope, place, statistic, statistic == "http.count" ? "> 0" : "< 1h"),
                    new("swarm", "ready", "p95", "< 1h"),
                ],
            };
            _run = new(drawn, random.Next()) { Tests = (_, _) => this, HandsOverIterations = true };
            _report = _run.Run();
        }

        public async ValueTask RunAsync(VirtualUser user, CancellationToken ct)
        {
            var (number, clock, polls) = (_jobs.Count, user.Context.Clock, 0);
            var job = new Job(user.Context.Scenario, user.Id, user.IdInRun, user.Iteration, user.Context.Drone.Index);
            _jobs.Add(job);
            await GetAsync("/home", ct);
            await user.StepAsync("job", async token =>
            {
                await GetAsync("/order", token);
                var began = clock.GetTimestamp();
                try
                {
                    await user.PollAsync("ready", IsDoneAsync, TimeSpan.FromSeconds(0.5), TimeSpan.FromSeconds(20));
                }
                finally
                {
                    job.Waited = clock.GetElapsedTime(began).TotalMilliseconds;
                }
            });

            // Some users are three times as slow as others.
            async Task<bool> IsDoneAsync(CancellationToken token)
            {
                await GetAsync("/status", token);
                return ++polls > job.Id % 3;
            }

            async Task GetAsync(string path, CancellationToken token)
            {
                var began = clock.GetTimestamp();
                try
                {
                    // The timeout of the handler runs on the run's clock.
                    using var client = new HttpMessageInvoker(user.HttpHandler, disposeHandler: false);
                    using var response = await client.SendAsync(new(HttpMethod.Get, $"{path}?{number}"), token);
                }
                finally
                {
                    job.Requests.Add((path, clock.GetElapsedTime(began).TotalMilliseconds));
                }
            }
        }

        public void CheckIterations()
        {
            var users = _jobs.Where(job => job.Scenario == "own").GroupBy(job => job.Id).ToList();
            Assert.Equal(_users, users.Count);
            foreach (var user in users)
            {
                var count = _trouble == Trouble.CutOff && user.First().Drone == 0 ? Math.Min(_each, user.Count()) : _each;
                Assert.Equal(Enumerable.Range(0, count), user.Select(job => (int)job.Iteration));
            }

            var (load, done) = (_report.Completeness.Scenarios.Single(one => one.Name == "own"), users.Sum(user => user.Count()));
            Assert.Equal((_users * _each, done), ((int)load.IterationsPlanned, (int)load.IterationsFinished!));
            var reasons = string.Join('\n', _report.Reasons.Select(reason => $"{reason.Verdict} {reason.Code}: {reason.Text}"));
            Assert.True(done == _users * _each || _report.Verdict == Verdict.Invalid, reasons);
            Assert.True(_trouble != Trouble.None || _report.Verdict == Verdict.Passed, reasons);
        }

        public void CheckIds()
        {
            var users = _jobs.DistinctBy(job => (job.Scenario, job.Id, job.IdInRun)).ToList();
            Assert.Distinct(users.Select(user => user.IdInRun));
            Assert.Distinct(users.Select(user => (user.Scenario, user.Id)));
            var planned = users.Where(user => user.Scenario == "own" || (user.Scenario == "loop" && user.Id < _looping));
            Assert.Equal(Enumerable.Range(0, _users + _looping), planned.Select(user => (int)user.IdInRun).Order());
        }

        public void CheckTimes()
        {
            foreach (var (limit, result) in _run.Case.Limits.Zip(_report.Thresholds))
            {
                var times = ListTimes(limit).Order().ToList();
                var expected = limit.Statistic.Split('.')[^1] switch
                {
                    "count" => times.Count,
                    "mean" => times.Average(),
                    "max" => times[^1],
                    var rank => times[(int)Math.Ceiling(times.Count * (rank == "p50" ? 0.5m : 0.95m)) - 1],
                };
                var tolerance = limit.Statistic == "http.count" ? 0 : 0.01 * expected;
                Assert.True(Math.Abs(result.Value!.Value - expected) <= tolerance, $"'{limit}' was {result.Value}, not {expected}.");
            }
        }

        private IEnumerable<double> ListTimes(Limit limit)
        {
            if (limit.Statistic == "p95")
            {
                return _jobs.Select(job => job.Waited).OfType<double>();
            }

            // The target's log lacks what a drone sent while it was cut off.
            var requests = _trouble == Trouble.CutOff
                ? from job in _jobs from request in job.Requests select (job.Scenario, request.Path, request.Time)
                : _run.Target.Log.Select(
                    line => (_jobs[int.Parse(line.Query[1..])].Scenario, line.Path, Time: 1000 * (line.Answered!.Value - line.Arrived)));
            return
                from request in requests
                where limit.Scenario == "swarm" || request.Scenario == limit.Scenario
                where (limit.Place, request.Path) is (null, _) or ("job", not "/home") or ("ready", "/status") or ("GET /order", "/order")
                where request.Time < 1000 * _run.Case.Timeout || limit.Statistic != "http.firstByte.p50"
                select request.Time;
        }
    }
}
