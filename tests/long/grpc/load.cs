#:sdk Orca.Sdk@3.0.0
#:package Grpc.Net.Client@2.85.0
using System.Text;
using Grpc.Core;
using Grpc.Net.Client;
using Grpc.Net.Client.Configuration;

// Each scenario calls the method of its name, tells the server what to do, and catches what goes wrong.
var test = LoadTest.Create(args).Target("http://127.0.0.1:8000/");
var aging = test.Parameter("aging", "");
var text = Marshallers.Create<string>(Encoding.UTF8.GetBytes, Encoding.UTF8.GetString);
var hedging = new MethodConfig
{
    Names = { new() { Service = "Cases", Method = "hedged" } },
    HedgingPolicy = new() { MaxAttempts = 2, HedgingDelay = TimeSpan.FromMilliseconds(500) },
};
Add("frozen", 5, ReadAsync, "send send hang");
Add("ended", 5, ReadAsync, "send send wait");
Add("short", 10, ReadAsync, "wait send", "send send send send send");
Add("refused", 20, ReadAsync, "refuse", "refuse", "send send", "send send", "send send");
Add("flooded", 5, ReadAsync, "send send flood");
Add("large", 6, GetAsync, "flood");
Add("hedged", 20, GetAsync, "wait send", "hang send");
Add("resent", 2_000, GetAsync, "send");
await test.Threshold("frozen gap.max < 1s").Threshold("ended gap.max < 1s").Threshold("short first.p95 < 1s")
    .Threshold("refused streams.errors < 39%").Threshold("large http.errors < 1%").Threshold("hedged http.errors == 0").RunAsync();

void Add(string name, int calls, Func<CallInvoker, string, string, Task> call, params string[] requests)
{
    var number = -1;
    test.Scenario(name, Load.Iterations(calls, users: 5).For(seconds: 60), async (user, _) =>
    {
        var options = new GrpcChannelOptions { HttpHandler = user.HttpHandler, ServiceConfig = new() { MethodConfigs = { hedging } } };
        var channel = GrpcChannel.ForAddress(name == "resent" ? new Uri(aging) : user.Context.Target!, options);
        try
        {
            await call(channel.CreateCallInvoker(), name, requests[Interlocked.Increment(ref number) % requests.Length]);
        }
        catch (RpcException) when (name != "hedged")
        {
            // Orca must count it anyway.
        }
    });
}

async Task GetAsync(CallInvoker invoker, string name, string request) =>
    await invoker.AsyncUnaryCall(Method(MethodType.Unary, name), null, default, request);

async Task ReadAsync(CallInvoker invoker, string name, string request)
{
    var options = new CallOptions(deadline: DateTime.UtcNow.AddSeconds(8));
    using var call = invoker.AsyncServerStreamingCall(Method(MethodType.ServerStreaming, name), null, options, request);
    await call.ResponseStream.ReadAllAsync().CountAsync();
}

Method<string, string> Method(MethodType type, string name) => new(type, "Cases", name, text, text);
