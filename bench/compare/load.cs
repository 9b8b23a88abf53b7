// The load test of the benchmarks. They add the line '#:sdk Orca.Sdk@…', and build it in an empty folder against the packages.
using System.Net.WebSockets;

var test = LoadTest.Create(args);
var (users, rate, seconds) = (test.Parameter("users", 64), test.Parameter("rate", 0), test.Parameter("seconds", 10));
Func<VirtualUser, CancellationToken, ValueTask> iteration = test.Parameter("work", "get") switch
{
    "addresses" => async (user, ct) => await user.Http.GetStringAsync($"/wiki/user{user.Id}page{user.Iteration}", ct),
    "step" => async (user, ct) => await user.StepAsync("home", ct => user.Http.GetStringAsync("/", ct)),
    "gzip" => async (user, ct) => await user.Http.GetStringAsync("/zipped", ct),
    "chunks" => async (user, ct) => await user.Http.GetStringAsync("/chunks", ct),
    "length" => async (user, ct) => await user.Http.GetStringAsync("/length", ct),
    "faults" => FaultAsync,
#if STREAMS
    "echo" => EchoAsync,
    "counted" => (user, ct) => EchoOverAsync(user.HttpHandler, user, ct),
    "uncounted" => (user, ct) => EchoOverAsync(user.StreamHandler, user, ct),
#endif
    _ => async (user, ct) => await user.Http.GetStringAsync("/", ct),
};
var firstRate = test.Parameter("ramp", rate);
Orca.Plans.LoadStage load = rate > 0 ? Load.RampRate(firstRate, rate).For(seconds: seconds) : Load.Users(users).For(seconds: seconds);
await test.Target("http://127.0.0.1/").Scenario("load", load, iteration).RunAsync();

static async ValueTask FaultAsync(VirtualUser user, CancellationToken ct)
{
    using var limit = CancellationTokenSource.CreateLinkedTokenSource(ct);
    limit.CancelAfter(200);
    await user.Http.GetStringAsync((user.Iteration % 20) switch { 0 => "/reset", 5 => "/slow", 10 => "/half-close", _ => "/" }, limit.Token);
}

#if STREAMS
static async ValueTask EchoAsync(VirtualUser user, CancellationToken ct)
{
    var socket = (UserSocket)(user.State ??= await user.ConnectWebSocketAsync("/echo", ct));
    await socket.SendAsync("hello", ct);
    await socket.ReceiveTextAsync(ct);
}

// The two handlers differ only in whether they count messages.
static async ValueTask EchoOverAsync(HttpMessageHandler handler, VirtualUser user, CancellationToken ct)
{
    using var socket = new ClientWebSocket();
    using var invoker = new HttpMessageInvoker(handler);
    await socket.ConnectAsync(new UriBuilder(user.Context.Target!) { Scheme = "ws", Path = "/echo" }.Uri, invoker, ct);
    for (Memory<byte> message = "hello"u8.ToArray(); ;)
    {
        await socket.SendAsync(message, WebSocketMessageType.Text, endOfMessage: true, ct);
        await socket.ReceiveAsync(message, ct);
    }
}
#endif
