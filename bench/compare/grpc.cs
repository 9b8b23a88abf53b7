#:package Grpc.Net.Client@2.85.0
// The load test of the row 'grpc' or, with 'bare URL', the same calls without Orca. See load.cs for how it is built.
using Grpc.Core;
using Grpc.Net.Client;

var bytes = Marshallers.Create<byte[]>(message => message, message => message);
var check = new Method<byte[], byte[]>(MethodType.Unary, "shop.Shop", "Check", bytes, bytes);
if (args is ["bare", var url])
{
    using var handler = new SocketsHttpHandler { SslOptions = { RemoteCertificateValidationCallback = (_, _, _, _) => true } };
    var invoker = GrpcChannel.ForAddress(url, new() { HttpHandler = handler }).CreateCallInvoker();
    await Task.WhenAll(Enumerable.Range(0, 64).Select(async _ =>
    {
        using var stop = new CancellationTokenSource();
        while (true)
        {
            await invoker.AsyncUnaryCall(check, null, new(cancellationToken: stop.Token), []);
        }
    }));
}

await LoadTest.Create(args).Target("http://127.0.0.1/").Scenario("load", Load.Users(64).For(seconds: 60), CallAsync).RunAsync();

async ValueTask CallAsync(VirtualUser user, CancellationToken ct)
{
    user.State ??= GrpcChannel.ForAddress(user.Context.Target!, new() { HttpHandler = user.HttpHandler }).CreateCallInvoker();
    await ((CallInvoker)user.State).AsyncUnaryCall(check, null, new(cancellationToken: ct), []);
}
