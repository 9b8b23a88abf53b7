#:sdk Orca.Sdk@3.0.0
using System.Diagnostics;

// The load of tests/long/clock/run. It also builds with Orca 2.8.
var test = LoadTest.Create(args);
var shape = test.Parameter("shape", "rate");
var seconds = test.Parameter("seconds", 10);
var requests = test.Parameter("requests", 40);
var file = new byte[2_000_000];
var sent = 0;

_ = shape switch
{
    "rate" => test.Scenario("get", Load.Rate(50).For(seconds: seconds), (user, ct) => user.Http.GetAsync("/", ct)),
    "compute" => test.Scenario("get", Load.Users(20).For(seconds: seconds), GetAndComputeAsync),
    _ => test.Scenario("each", Load.Iterations(requests, users: 1).For(minutes: 2), SendNextAsync),
};

await test.RunAsync();

static async Task GetAndComputeAsync(VirtualUser user, CancellationToken ct)
{
    using var response = await user.Http.GetAsync("/", ct);
    var began = Stopwatch.GetTimestamp();
    while (Stopwatch.GetElapsedTime(began).TotalMilliseconds < 5)
    {
        Thread.SpinWait(10);
    }
}

// The names of the endpoints sort in the order of the requests.
async Task SendNextAsync(VirtualUser user, CancellationToken ct)
{
    var path = $"/{shape}/{(char)('g' + (sent / 10))}{(char)('g' + (sent % 10))}";
    sent++;
    using var response = shape == "upload"
        ? await user.Http.PostAsync(path, new ByteArrayContent(file), ct)
        : await user.Http.GetAsync(path, ct);
}
