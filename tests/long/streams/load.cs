#:sdk Orca.Sdk@3.0.0
#:package Orca.SignalR@3.0.0
#:package Grpc.Net.Client@2.85.0
#:package Microsoft.AspNetCore.SignalR.Protocols.MessagePack@10.0.15
using Grpc.Core;
using Grpc.Net.Client;
using Microsoft.AspNetCore.Http.Connections;
using Microsoft.AspNetCore.SignalR.Client;
using Microsoft.Extensions.DependencyInjection;

// The jobs that tests/long/streams/run runs.
var test = LoadTest.Create(args).Target("http://127.0.0.1:8000/");
var (job, ws, etcd) = (test.Parameter("job", "counts"), test.Parameter("ws", ""), test.Parameter("etcd", ""));
var (listeners, seconds) = (test.Parameter("listeners", 3), test.Parameter("seconds", 8));
var bytes = Marshallers.Create<byte[]>(sent => sent, received => received);
byte[] key = [0x0A, 3, .. "tea"u8];
var (some, all) = (Load.Iterations(30, users: 3).For(seconds: seconds), Load.Users(listeners).For(seconds: seconds));
_ = job switch
{
    "counts" => AddHubs()
        .Scenario("ws", some, (user, ct) =>
            user.ConnectWebSocketAsync($"{ws}/fragments", socket => socket.DangerousDeflateOptions = new(), ct), EchoAsync)
        .Scenario("watch", all, WatchAsync, (user, _, ct) => user.ListenAsync(ct))
        .Scenario("put", some, PutAsync)
        .Threshold("watch gap.max < 10m"),
    "restart" => test.Scenario("hub", all, (user, ct) => ConnectAsync(user, HttpTransportType.WebSockets, false, ct), CallAsync)
        .Pace("hub", TimeSpan.FromSeconds(0.05)),
    "ticks" or "nothing" =>
        test.Scenario("listen", all, (user, ct) => user.ConnectWebSocketAsync($"{ws}/{job}", ct), async (user, socket, ct) =>
    {
        await socket.SendAsync("subscribe", ct);
        await user.ListenAsync(ct);
    }),
    "mute" => test.Scenario("ws", all, (user, ct) => user.ConnectWebSocketAsync($"{ws}/mute", ct), EchoAsync),
    "room" => AddRoom(12, 1, (user, hub, ct) => hub.InvokeAsync("SayBadly", user.Iteration, user.Stamp("chat"), ct)),
    "delay" => AddRoom(200, 0.05, (user, hub, ct) => user.Iteration % 2 == 0
        ? hub.InvokeAsync("SayLate", 20, user.Stamp("chat"), ct)
        : hub.InvokeAsync("SayLate", 0, user.Stamp("direct"), ct)),
    _ => throw new ArgumentException($"Unknown job '{job}'."),
};
await test.RunAsync();

LoadTest AddHubs()
{
    // Server-sent events can't carry a binary protocol.
    foreach (var (transport, isBinary) in new[]
    {
        (HttpTransportType.WebSockets, false), (HttpTransportType.WebSockets, true), (HttpTransportType.ServerSentEvents, false),
        (HttpTransportType.LongPolling, false), (HttpTransportType.LongPolling, true),
    })
    {
        test.Scenario($"hub-{transport}-{(isBinary ? "messagepack" : "json")}", some, (user, ct) =>
            ConnectAsync(user, transport, isBinary, ct), CallAsync);
    }

    return test;
}

LoadTest AddRoom(int messages, double pace, Func<VirtualUser, HubConnection, CancellationToken, Task> say) => test
    .Scenario("listen", all, JoinAsync, (user, _, ct) => user.ListenAsync(ct))
    .Scenario("speak", Load.Iterations(messages, users: 1).For(seconds: seconds), (user, ct) =>
        ConnectAsync(user, HttpTransportType.WebSockets, false, ct), say)
    .Pace("speak", TimeSpan.FromSeconds(pace))
    .Threshold("listen gap.max < 10m");

static async Task<HubConnection> ConnectAsync(VirtualUser user, HttpTransportType transport, bool isBinary, CancellationToken ct)
{
    await user.Http.PostAsync("/login", null, ct);
    user.Http.DefaultRequestHeaders.Authorization = new("Bearer", "token");
    var hub = user.CreateHub("/hub", transport, isBinary ? builder => builder.AddMessagePackProtocol() : null);
    await hub.StartAsync(ct);
    return hub;
}

static async Task<HubConnection> JoinAsync(VirtualUser user, CancellationToken ct)
{
    var hub = await ConnectAsync(user, HttpTransportType.WebSockets, isBinary: false, ct);
    hub.On<string>("Said", user.Received);
    await hub.InvokeAsync("Join", ct);
    return hub;
}

static async Task CallAsync(VirtualUser user, HubConnection hub, CancellationToken ct)
{
    await hub.InvokeAsync<string>("Echo", "hello", ct);
    await hub.InvokeAsync("Poke", ct);
    await hub.StreamAsync<int>("Three", ct).CountAsync(ct);
}

static async Task EchoAsync(VirtualUser user, UserSocket socket, CancellationToken ct)
{
    var text = new string('a', 10 + user.Random.Next(100_000));
    await socket.SendAsync(text, ct);
    if (await socket.ReceiveTextAsync(ct) != text)
    {
        user.Fail("another text");
    }
}

// These Protobuf messages are short enough to write as bytes.
async Task<IDisposable> WatchAsync(VirtualUser user, CancellationToken ct)
{
    var call = Etcd(user).AsyncDuplexStreamingCall(Method(MethodType.DuplexStreaming, "Watch", "Watch"), null, default);
    await call.RequestStream.WriteAsync([0x0A, (byte)key.Length, .. key], ct);
    await call.ResponseStream.MoveNext(ct);
    _ = call.ResponseStream.ReadAllAsync(CancellationToken.None).CountAsync(CancellationToken.None).AsTask();
    return call;
}

async Task PutAsync(VirtualUser user, CancellationToken ct) =>
    await Etcd(user).AsyncUnaryCall(Method(MethodType.Unary, "KV", "Put"), null, new(cancellationToken: ct), key);

CallInvoker Etcd(VirtualUser user) => GrpcChannel.ForAddress(etcd, new() { HttpHandler = user.HttpHandler }).CreateCallInvoker();

Method<byte[], byte[]> Method(MethodType type, string service, string name) => new(type, $"etcdserverpb.{service}", name, bytes, bytes);
