#:project ../../src/Orca.Hosting
using System.Threading.Channels;

var queue = Channel.CreateUnbounded<string>();

await LoadTest.Create(args)
    .Queue("shipped", TimeSpan.FromSeconds(10))
    .Scenario("order", Load.Rate(100).For(seconds: 5), (user, ct) => queue.Writer.WriteAsync(user.Stamp("shipped"), ct))
    .Scenario("ship", Load.Users(3).For(seconds: 5), (user, ct) =>
        user.ListenAsync(async token => user.Received(await queue.Reader.ReadAsync(token)), ct))
    .Threshold("delivery.shipped.p99 < 1s")
    .RunAsync();
