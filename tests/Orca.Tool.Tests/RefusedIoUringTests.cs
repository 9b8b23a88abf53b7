using System.Text.Json.Nodes;
using Orca.TestKit;

namespace Orca.Tests.Tool;

/// <summary>Containers refuse io_uring with a seccomp filter. The reactor then makes the transfers of a batch one by one.</summary>
public sealed class RefusedIoUringTests
{
    private const int SetUp = 425, Enter = 426;

    [Theory]
    [InlineData(SetUp)]
    [InlineData(Enter)]
    public async Task Run_SystemRefusesTheCall_SendsEachRequestOnce(int call)
    {
        Assert.SkipUnless(OperatingSystem.IsLinux() && Environment.Is64BitProcess, "Only Linux has io_uring.");
        using var folder = new TempFolder();
        await using var target = await RecordingTarget.StartAsync();

        // The filter stays with its thread, and passes to the process that the thread starts.
        var ended = await Task.Factory.StartNew(
            () =>
            {
                Assert.SkipUnless(SystemCalls.TryRefuseOnThisThread(call), "This system has no seccomp filters.");
                return OrcaProcess.RunAsync(folder.Path, $"run {target.Url} --users 64 --for 1s --quiet {RunOptionsTests.AnySpeed}".Split(' '));
            },
            TestContext.Current.CancellationToken,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default).Unwrap();

        var totals = JsonNode.Parse(File.ReadAllText(Assert.Single(Directory.GetFiles(folder.Path, "report.json", SearchOption.AllDirectories))))!["totals"]!;
        Assert.Equal((0, target.Requests.Count, 0), (ended.ExitCode, (int)totals["ok"]!, (int)totals["failed"]!));
        Assert.InRange(target.Requests.Count, 64, int.MaxValue);
    }
}
