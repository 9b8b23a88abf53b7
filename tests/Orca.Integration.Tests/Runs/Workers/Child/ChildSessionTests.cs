using System.Diagnostics;
using System.IO.Pipes;
using Microsoft.Extensions.Logging;
using Orca.Isolation;
using Orca.Packages;
using Orca.Plans.Schedule;
using Orca.Runs.Workers.Child;
using Orca.Swarm;
using Orca.TestKit;

namespace Orca.Tests.Runs.Workers.Child;

public sealed class ChildSessionTests
{
    private const string Plan = """{ "package": "Acme.Tests", "seed": 1, "grace": "1s", "scenarios": { "go": { "test": "sample", "maxUsers": 1, "load": [ { "rate": 1, "for": "1s" } ] } } }""";

    [Fact]
    public async Task Send_DroneReadsNoMore_ContinuesUntilTheDroneHasEnded()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Only on Unix does the exit code show that a process was killed.");
        using var shop = new Workshop().Add(TestPackage.WithTest("Acme.Tests", body: TestCompiler.Run + """
            public ValueTask TearDownAsync(LoadTestContext context, CancellationToken ct) { Console.WriteLine("over"); return default; }
            """));
        var pinned = await shop.ResolveAsync("Acme.Tests");
        var installed = await shop.InstallAsync(pinned);
        var folder = Workshop.Good(ApplicationFolder.Create(installed, Workshop.Good(TestPackageContents.Read(installed)), "run"));
        using var toChild = new AnonymousPipeServerStream(PipeDirection.Out, HandleInheritability.Inheritable);
        using var fromChild = new AnonymousPipeServerStream(PipeDirection.In, HandleInheritability.Inheritable);
        var start = Workshop.Good(ChildHost.Find()).CreateStartInfo(toChild.GetClientHandleAsString(), fromChild.GetClientHandleAsString(), ChildEnvironment.Default, null);
        start.Environment[ProcessGroup.Variable] = Guid.NewGuid().ToString("N");
        using var process = Process.Start(start)!;
        toChild.DisposeLocalCopyOfClientHandle();
        fromChild.DisposeLocalCopyOfClientHandle();
        var share = ShareBody.Create(new Share(0, TimeSpan.Zero, SlotSet.ForRank(0, 1)), TimeProvider.System.GetTimestamp());
        Request(FrameKind.Prepare, new PrepareBody
        {
            Request = 1,
            RunId = "run-1",
            Drone = "drone",
            Life = "life",
            Spec = EncodedSpec.Of(new(Workshop.Good(Orca.Plans.PlanFile.ReadAnnounced(Plan)))),
            Lock = PackageLockJson.Write(pinned),
            CacheFolder = shop.Cache,
            TestFolder = folder.Folder,
            Secrets = new Dictionary<string, string>(),
            Targets = [],
            LogLevel = LogLevel.None,
        });
        Request(FrameKind.SetUp, new PlaceBody { Request = 2, Index = 0, Count = 1, Provisional = share, SwarmSetUp = SwarmSetUp.None });

        fromChild.Dispose();
        toChild.Write(FrameCodec.EncodeJson(FrameKind.Start, share).Span);
        while (await process.StandardOutput.ReadLineAsync(TestContext.Current.CancellationToken) is { } line && line != "over")
        {
        }

        toChild.Dispose();
        await process.WaitForExitAsync(TestContext.Current.CancellationToken);
        Assert.Equal(137, process.ExitCode);

        void Request<T>(FrameKind kind, T body)
        {
            toChild.Write(FrameCodec.EncodeJson(kind, body).Span);
            Assert.Null(FrameCodec.Body<ResponseBody>(FrameCodec.Read(fromChild)!.Value).Problem);
        }
    }
}
