using System.Text.Json.Nodes;
using Orca.TestKit;
using Orca.TestKit.Servers;
using Orca.Tests.Execution.Http;
using Orca.Tests.Runs;
using Orca.Tests.Tool;

namespace Orca.Tests.Limits;

/// <summary>Orca under real limits of its process and its network, against a healthy target.</summary>
[Collection(MachineAlone.Name)]
public sealed class GeneratorLimitTests(HogProgram program) : IClassFixture<HogProgram>, IDisposable
{
    private static readonly string[] Tool = ["dotnet", OrcaProcess.Program];

    private readonly TempFolder _folder = new();

    private static string[] FewFiles => [Linux("prlimit"), "--nofile=1024"];

    // The target runs in the same new network, which has only a loopback and 100 ports.
    private string[] FewPorts =>
    [
        Linux("unshare"), "--map-root-user", "--net", "sh", "-c",
        $"""
        {Linux("ip")} link set lo up && echo 40000 40099 > /proc/sys/net/ipv4/ip_local_port_range && mkfifo ready || exit 99
        dotnet {program.Path} serve 8080 > ready & target=$!
        read line < ready; "$@"; code=$?; kill $target; exit $code
        """,
        "sh",
    ];

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(64, "run http://127.0.0.1:1/")]
    [InlineData(160, "drone --redis 127.0.0.1:1 --accept-from-leader")]
    [InlineData(199, null)]
    [InlineData(64, null)]
    public async Task Start_VeryFewOpenFiles_IsRefusedInOneLine(int limit, string? ofTool)
    {
        string[] command = ofTool is null ? ["dotnet", program.Path] : [.. Tool, .. ofTool.Split(' ')];

        var ended = await RunAsync([Linux("prlimit"), $"--nofile={limit}", .. command]);

        Assert.True(ended.ExitCode == ExitCode.BadInput, ended.ToString());
        Assert.Matches($@"\AOrca can't start, because this process may have only {limit} open files\. .*ulimit -n.*\n\z", ended.Error);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Run_MoreConnectionsThanOpenFiles_IsInvalidAndCountsWhatTheTargetGot(bool reactor)
    {
        var served = 0;
        await using var target = await HttpRun.KestrelAsync(_ => Task.FromResult(Interlocked.Increment(ref served)));
        var load = $"--users 1000 --for 3s --set scenarios.requests.pace=10s --set http.connections=perUser --set http.reactor={reactor}";

        var ended = await RunAsync([.. FewFiles, .. Tool, "run", $"{target.Address()}", .. load.Split(' ')]);

        var totals = AssertInvalid(ended, "open files", "ulimit -n")["totals"]!;
        Assert.Equal((served, 1_000 - served), ((int)totals["ok"]!, (int)totals["failed"]!));
        Assert.InRange(served, 600, 912);
        Assert.Contains($"{1_000 - served} failures", ended.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Run_OpenFilesAreNearlyUsedUpAtTheStart_IsInvalid()
    {
        await using var target = await HttpRun.KestrelAsync(_ => Task.CompletedTask);
        const string Inherit = """for i in {1..822}; do exec {file}</dev/null; done; exec "$@" """;
        string[] load = ["run", $"{target.Address()}", "--rate", "20", "--for", "1s"];

        var ended = await RunAsync([.. FewFiles, Linux("bash"), "-c", Inherit, "bash", .. Tool, .. load]);

        AssertInvalid(ended, "open files", "ulimit -n");
    }

    [Theory]
    [InlineData("sockets")]
    [InlineData("sockets at the start")]
    [InlineData("files, caught")]
    [InlineData("files, but for a gap")]
    public async Task Program_TestUsesUpTheOpenFiles_IsInvalid(string hog) =>
        AssertInvalid(await RunProgramAsync(FewFiles, hog), "open files", "ulimit -n");

    [Theory]
    [InlineData("files, by many users")]
    [InlineData("files, while threads start")]
    public async Task Program_TestLeaksAFileInEachIteration_EndsBeforeOneFails(string hog) =>
        Assert.Equal(0, (int)AssertInvalid(await RunProgramAsync(FewFiles, hog), "open files", "ulimit -n")["totals"]!["failed"]!);

    [Theory]
    [InlineData("large arrays")]
    [InlineData("small objects")]
    public async Task Program_TestFillsTheHeap_IsInvalid(string hog) =>
        AssertInvalid(await RunProgramAsync([Linux("env"), "DOTNET_GCHeapHardLimit=0x8000000"], hog), "memory", "--memory-limit");

    [Theory]
    [InlineData("threads")]
    [InlineData("blocking")]
    public async Task Program_TestUsesUpTheThreads_IsInvalid(string hog)
    {
        // The limit counts all threads of a user, and doesn't apply to root.
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "Only root can start a process as a user that has no others.");
        var user = 100_000 + Environment.ProcessId;
        OpenToAll(_folder.Path);
        string[] fewThreads = [Linux("setpriv"), $"--reuid={user}", $"--regid={user}", "--clear-groups", Linux("prlimit"), "--nproc=100"];

        AssertInvalid(await RunProgramAsync([.. fewThreads, "env", $"HOME={_folder.Path}"], hog), "threads", "ulimit -u");
    }

    [Fact]
    public async Task Program_TestWritesToAFullDisk_IsInvalid() =>
        AssertInvalid(await RunProgramAsync([Linux("env")], "disk"), "disk space", "Free space");

    [Theory]
    [InlineData("127.0.0.1")]
    [InlineData("localhost")]
    public async Task Run_MoreConnectionsThanPorts_IsInvalid(string host)
    {
        await SkipWithoutNamespacesAsync();
        var load = "--users 300 --for 2s --set scenarios.requests.pace=10s --set http.connections=perUser";

        var ended = await RunAsync([.. FewPorts, .. Tool, "run", $"http://{host}:8080/", .. load.Split(' ')]);

        var totals = AssertInvalid(ended, "local ports", "ip_local_port_range")["totals"]!;
        Assert.Equal((100, 200), ((int)totals["ok"]!, (int)totals["failed"]!));
    }

    [Fact]
    public async Task Program_TestUsesUpThePorts_IsInvalid()
    {
        await SkipWithoutNamespacesAsync();

        var ended = await RunAsync([.. FewPorts, "env", "HOG=ports", "dotnet", program.Path, "--target", "http://127.0.0.1:8080/"]);

        Assert.Equal(100, (int)AssertInvalid(ended, "local ports", "ip_local_port_range")["totals"]!["ok"]!);
    }

    [Fact]
    public async Task Run_AddressOfAFamilyThatTheMachineLacks_IsNotALackOfPorts()
    {
        await SkipWithoutNamespacesAsync();
        var withoutIPv6 = $"""{Linux("ip")} link set lo up; echo 1 > /proc/sys/net/ipv6/conf/lo/disable_ipv6; exec "$@" """;
        string[] network = [Linux("unshare"), "--map-root-user", "--net", "sh", "-c", withoutIPv6, "sh"];

        var ended = await RunAsync([.. network, .. Tool, .. "run http://[::1]:8080/ --rate 10 --for 1s".Split(' ')]);

        Assert.True(ended.ExitCode == ExitCode.Failed && !ended.Output.Contains("ran out of", StringComparison.Ordinal), ended.ToString());
    }

    [Fact]
    public async Task Find_MoreConnectionsThanOpenFiles_HasNoAnswer()
    {
        await using var target = await HttpRun.KestrelAsync(context => Task.Delay(TimeSpan.FromSeconds(2), TimeProvider.System));
        var search = $"find {target.Address()} --from 300 --max 400 --for 2s --until p99<10s";

        var ended = await RunAsync([Linux("prlimit"), "--nofile=512", .. Tool, .. search.Split(' ')]);

        Assert.True(ended.ExitCode == ExitCode.Invalid, ended.ToString());
        Assert.Contains("ran out of open files", Unwrap(ended.Output), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Drone_TestsProcessRunsOutOfOpenFiles_IsInvalid()
    {
        await using var redis = await RedisServer.StartAsync();
        await using var target = await HttpRun.KestrelAsync(_ => Task.CompletedTask);
        var script = $"""
            {string.Join(' ', FewFiles)} "$@" drone --redis {redis.PatientAddress} --allow Orca.Http \
                --allow-target 127.0.0.1 --cache cache > drone.log 2>&1 &
            drone=$!
            "$@" run {target.Address()} --redis {redis.PatientAddress} --users 1000 --for 3s \
                --set scenarios.requests.pace=10s --set http.connections=perUser
            code=$?; kill $drone; wait; exit $code
            """;

        var ended = await RunAsync(["sh", "-c", script, "sh", .. Tool]);

        Assert.Equal(1_000, (int)AssertInvalid(ended, "open files", "ulimit -n")["totals"]!["started"]!);
    }

    [Theory]
    [InlineData("run {0} --rate 10 --for 1s", 0)]
    [InlineData("run {0} --rate 10 --for 1s", 100_000)] // Enough for report.json, but not for the page.
    [InlineData("run {0} --rate 10 --for 1s --against {0} --rounds 1", 0)]
    [InlineData("find {0} --from 20 --max 20 --for 500ms --until p99<1m", 0)]
    public async Task Command_DiskOfTheReportsIsFull_GivesOneErrorAndNoPath(string command, int room)
    {
        await using var target = await HttpRun.KestrelAsync(_ => Task.CompletedTask);
        using var disk = MountedDisk.At(_folder.At("out"), megabytes: 1);
        disk.FillUpTo(room);
        var options = """--out out --set limits={"lateness":"30s","notStarted":1,"delivered":0}""";
        command = command.Replace("{0}", $"{target.Address()}", StringComparison.Ordinal);

        var ended = await RunAsync([.. Tool, .. $"{command} {options}".Split(' ')]);

        Assert.Equal(
            $"Can't write results to folder '{disk.Folder}': No space left on device. "
            + "Free space on that disk, or choose another folder with --out.",
            ended.Error.Trim());
        Assert.DoesNotContain("report.html", ended.Output, StringComparison.Ordinal);
        Assert.DoesNotContain("No space", ended.Output, StringComparison.Ordinal);
        Assert.Equal(ExitCode.Passed, ended.ExitCode);
    }

    internal static void OpenToAll(string folder)
    {
        if (!OperatingSystem.IsWindows())
        {
            const UnixFileMode others = UnixFileMode.OtherRead | UnixFileMode.OtherWrite | UnixFileMode.OtherExecute;
            File.SetUnixFileMode(folder, File.GetUnixFileMode(folder) | others);
        }
    }

    private static string Linux(string command)
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "These limits need Linux.");
        return Installed.Program(command);
    }

    private static string Unwrap(string output) => output.Replace("\n ", " ", StringComparison.Ordinal);

    private async Task SkipWithoutNamespacesAsync()
    {
        var tried = await RunAsync([Linux("unshare"), "--map-root-user", "--net", Linux("ip"), "link", "set", "lo", "up"]);
        Assert.SkipUnless(tried.ExitCode == 0, $"This machine can't create a network namespace: {tried.Error}");
    }

    private Task<OrcaProcess> RunAsync(string[] command) => OrcaProcess.RunCommandAsync(command, _folder.Path);

    private async Task<OrcaProcess> RunProgramAsync(string[] limit, string hog)
    {
        await using var target = await HttpRun.KestrelAsync(_ => Task.CompletedTask);
        return await RunAsync([.. limit, "env", $"HOG={hog}", "dotnet", program.Path, "--target", $"{target.Address()}"]);
    }

    private JsonNode AssertInvalid(OrcaProcess ended, string limit, string advice)
    {
        Assert.True(ended.ExitCode == ExitCode.Invalid, ended.ToString());
        var folder = Assert.Single(Directory.GetDirectories(_folder.At("orca-reports")));
        var report = JsonNode.Parse(File.ReadAllText(Path.Combine(folder, "report.json")))!;
        var reasons = report["reasons"]!.AsArray();
        Assert.All(reasons, reason => Assert.Equal("invalid", (string?)reason!["verdict"]));
        Assert.StartsWith($"The load generator ran out of {limit}", (string?)reasons[0]!["text"], StringComparison.Ordinal);
        Assert.Contains(advice, (string?)reasons[0]!["advice"], StringComparison.Ordinal);
        Assert.All(reasons, reason => Assert.DoesNotContain("target", $"{reason!["text"]} {reason["advice"]}", StringComparison.Ordinal));
        Assert.True(File.Exists(Path.Combine(folder, "report.html")), ended.ToString());
        return report;
    }
}
