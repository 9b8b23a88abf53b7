#:sdk Orca.Sdk@0.0.0
using System.Runtime.InteropServices;

// The server's log shows the processor, and the thread that a response has woken.
var test = LoadTest.Create(args).Target("http://127.0.0.1:8000/");
test.Scenario("where", Load.Users(10, iterations: 20), async (user, ct) =>
{
    await user.Http.GetStringAsync($"/{RuntimeInformation.ProcessArchitecture}", ct);
    await user.Http.GetStringAsync(Thread.CurrentThread.Name == "Orca reactor" ? "/reactor" : "/pool", ct);
});
await test.RunAsync();
