using System.Diagnostics;
using System.Net;
using System.Net.Http.Json;
using System.Net.Sockets;
using Orca.Diagnostics;
using Orca.Diagnostics.EventPipe;
using Orca.Diagnostics.Model;
using Orca.Diagnostics.Processes;
using Orca.Hosting.Services;
using Orca.Plans;
using Orca.Results;
using Orca.TestKit;
using Orca.TestKit.Servers;
using Orca.Tests.Runs;
using Orca.Tests.Tool;

namespace Orca.Tests.Diagnostics;

/// <summary>Watches real processes. How often the rules are right is measured by bench/causes/score.</summary>
[Collection(MachineAlone.Name)]
public sealed class EventPipeTests : IDisposable
{
    private readonly TempFolder _folder = new();

    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Diagnose_Shop_ReportHasItsSeriesAndSpans()
    {
        using var shop = await Shop.StartAsync();

        var run = await RunAsync(Shop.Requests, "--target", $"{shop.Address}", "--users", "1", "--for", "3s", "--diagnose", "--json");

        var report = Workshop.Good(RunReportJson.Read(run.Output));
        var diagnosis = report.Diagnosis!;
        Assert.StartsWith("SlowShop: ", Assert.Single(diagnosis.Watched));
        Assert.Equal(new(report.TracesSent!.Value, report.TracesSent.Value), diagnosis.Traces);
        Assert.Empty(diagnosis.Gaps);
        Assert.True(diagnosis.Endpoints.Single(split => split.Endpoint == "POST /checkout").Typical.Services > TimeSpan.Zero);
        Assert.Contains(report.Intervals.SelectMany(interval => interval.Series), value => value.Owner == "SlowShop");
    }

    [Fact]
    public async Task Watch_LockIsContended_StacksNameTheMethod()
    {
        using var shop = await Shop.StartAsync("--fault", "lock", "--rate", "1");
        using var client = new HttpClient { BaseAddress = shop.Address };
        using var stopping = new CancellationTokenSource();
        var model = new TargetModel();
        await using var source = new EventPipeSource(findsListener: false, [$"{shop.ProcessId}"], TimeProvider.System);
        Assert.Null(await source.StartAsync(model, Plan(null), Ct));

        // Each checkout holds the lock for more than a second.
        var checkouts = Enumerable.Range(0, 100)
            .Select(_ => client.PostAsJsonAsync("/checkout", new { product = 1 }, stopping.Token)).ToList();
        await Shop.UntilAsync(() => model.Read(Now().AddSeconds(-4), Now().AddSeconds(-3))
            .Exists(value => value is { Signal: Signal.LockWait, Mean: > 0.5 }));
        await source.CompleteAsync(needsDetails: true, Ct);
        await stopping.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => Task.WhenAll(checkouts));

        Assert.All(model.Complete(Now()).Services[0].Series[Signal.LockWait], sample => Assert.InRange(sample.From, -3_600, 0));
        var threads = model.Complete(Now()).Services[0].Captures.SelectMany(capture => capture.Threads).ToList();
        var (waiter, holder) = (Place("Stock.Reserve", "Stock.cs", "lock (_stock)"), Place("Stock.Reserve", "Stock.cs", "Thread.Sleep"));
        Assert.Contains(threads, busy => busy.Activity == ThreadActivity.Locked && busy.Method == waiter);
        Assert.Contains(threads, busy => busy is { Activity: ThreadActivity.Blocked, Call: "Thread.Sleep" } && busy.Method == holder);
    }

    [Fact]
    public async Task Watch_RunFails_CallHasItsMethodAndLine()
    {
        using var shop = await Shop.StartAsync("--fault", "downstream");
        using var client = new HttpClient { BaseAddress = shop.Address };
        var model = new TargetModel();
        await using var source = new EventPipeSource(findsListener: false, [$"{shop.ProcessId}"], TimeProvider.System);
        Assert.Null(await source.StartAsync(model, Plan(null), Ct));

        // Each third call takes half a second, so these outlast two captures.
        for (var count = 1; count <= 45; count++)
        {
            client.DefaultRequestHeaders.Remove("traceparent");
            client.DefaultRequestHeaders.Add("traceparent", $"00-{count:x32}-{count:x16}-01");
            using var response = await client.PostAsJsonAsync("/checkout", new { product = 1 }, Ct);
            model.NoteFailing();
        }

        await source.CompleteAsync(needsDetails: true, Ct);

        var caller = Assert.Single(model.Complete(Now()).Services[0].Callers);
        Assert.EndsWith("/charges", caller.Key);
        Assert.Equal(Place("Payments.ChargeAsync", "Payments.cs", "client.PostAsync"), caller.Value);
    }

    [Fact]
    public async Task Diagnose_OneRequestNeverEnds_StacksShowWhereItWaits()
    {
        using var shop = await Shop.StartAsync("--fault", "lock", "--rate", "1", "--strength", "500");
        var requests = Path.Combine(_folder.Path, "checkout.http");
        await File.WriteAllTextAsync(requests, "POST /checkout\nContent-Type: application/json\n\n{ \"product\": 1 }\n", Ct);

        var run = await RunAsync(
            requests, "--target", $"{shop.Address}", "--users", "1", "--for", "8s", "--set", "grace=1s", "--threshold", "max < 1s",
            "--diagnose", "--json");

        var causes = Workshop.Good(RunReportJson.Read(run.Output)).Diagnosis!.Causes;
        Assert.Contains(causes, cause => cause.Text.Contains(Place("Stock.Reserve", "Stock.cs", "Thread.Sleep"), StringComparison.Ordinal));
    }

    [Fact]
    public async Task Watch_ProcessHasAPrivateTemporaryFolder_FindsItsSocket()
    {
        await Shop.SkipWithoutNamespacesAsync("--mount");
        using var shop = await Shop.StartWithAsync(
            ["unshare", "--mount", "sh", "-c", "mount -t tmpfs none \"$0\" && TMPDIR=$0 exec dotnet \"$@\"", _folder.Path]);
        await using var source = new EventPipeSource(findsListener: true, [], TimeProvider.System);

        Assert.Empty(Directory.GetFileSystemEntries(_folder.Path));
        Assert.Null(await source.StartAsync(new(), Plan(shop.Address), Ct));
    }

    [Theory]
    [InlineData("TMPDIR={0}", "its diagnostics socket {0}/dotnet-diagnostic-")]
    [InlineData("TMPDIR={0}/missing", "is a .NET process, but has no diagnostics socket.")]
    [InlineData("DOTNET_EnableDiagnostics=0", "is a .NET process, but has no diagnostics socket.")]
    public async Task Watch_ServiceHasNoSocket_SaysSoAndAdvisesARestart(string variable, string sentence)
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "Only Linux shows what a process has loaded.");
        var program = LinkToDotnet();
        using var shop = await Shop.StartWithAsync(["env", variable.Replace("{0}", _folder.Path), program]);
        Array.ForEach(Directory.GetFiles(_folder.Path, "dotnet-diagnostic-*"), File.Delete);
        await using var byPort = new EventPipeSource(findsListener: true, [], TimeProvider.System);
        await using var byName = new EventPipeSource(findsListener: false, [Path.GetFileName(program)], TimeProvider.System);

        Problem?[] problems = [await byPort.StartAsync(new(), Plan(shop.Address), Ct), await byName.StartAsync(new(), Plan(null), Ct)];

        Assert.All(problems, problem => Assert.Contains(sentence.Replace("{0}", _folder.Path), problem!.What));
        Assert.All(problems, problem => Assert.StartsWith("Restart it", problem!.Advice));
    }

    [Fact]
    public async Task Watch_ServiceHasAnotherTemporaryFolder_FindsItsSocket()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "Only Linux shows which sockets are open.");
        using var shop = await Shop.StartWithAsync(["env", $"TMPDIR={_folder.Path}", "dotnet"]);
        await using var source = new EventPipeSource(findsListener: true, [], TimeProvider.System);

        Assert.Null(await source.StartAsync(new(), Plan(shop.Address), Ct));
    }

    // As in a pod whose containers both run as root, and whose sidecar drops all capabilities.
    [Fact]
    [Trait("Duration", "Long")]
    public async Task Diagnose_ServiceHasCapabilitiesThatOrcaLacks_SaysSoAndItsAdviceWorks()
    {
        await Shop.SkipWithoutNamespacesAsync("--mount");
        var (program, sockets) = (LinkToDotnet(), Directory.CreateDirectory(_folder.At("tmp")).FullName);
        using var shop = await Shop.StartWithAsync(
            ["unshare", "--mount", "sh", "-c", "mount -t tmpfs none \"$0\" && TMPDIR=$0 exec \"$@\"", sockets, program]);

        foreach (var process in (string[])[Path.GetFileName(program), $"{shop.ProcessId}"])
        {
            var refused = await RunWithAsync("-all", process);
            Assert.Equal(2, refused.ExitCode);
            Assert.Contains("has capabilities that Orca lacks", refused.Error);
            Assert.Contains("SYS_PTRACE", refused.Error);
        }

        var advised = await RunWithAsync("-all,+sys_ptrace", Path.GetFileName(program));
        Assert.True(advised.ExitCode == 0, advised.Error);

        async Task<(int ExitCode, string Error)> RunWithAsync(string capabilities, string process)
        {
            string[] command =
            [
                "--bounding-set", capabilities, "--inh-caps", "-all", "env", $"TMPDIR={sockets}", "dotnet", OrcaProcess.Program,
                "run", $"{shop.Address}products", "-n", "1", "--diagnose-process", process, "--quiet", "--out", _folder.Path,
            ];
            using var orca = Process.Start(new ProcessStartInfo(Installed.Program("setpriv"), command) { RedirectStandardError = true })!;
            var error = await orca.StandardError.ReadToEndAsync(Ct);
            await orca.WaitForExitAsync(Ct);
            return (orca.ExitCode, string.Join(' ', error.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries)));
        }
    }

    [Fact]
    public async Task Watch_ProcessExits_NamesAGap()
    {
        using var shop = await Shop.StartAsync();
        var model = new TargetModel();
        await using var source = new EventPipeSource(findsListener: true, [], TimeProvider.System);
        Assert.Null(await source.StartAsync(model, Plan(shop.Address), Ct));

        shop.Kill();
        await Shop.UntilAsync(() => !model.Complete(Now()).Gaps.IsEmpty);

        var gap = Assert.Single(model.Complete(Now()).Gaps);
        Assert.Equal($"SlowShop (process {shop.ProcessId}) exited or restarted, and isn't watched after that. It has no profile.", gap);
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task Find_TargetCrashes_IsTargetDownWithAGap()
    {
        using var shop = await Shop.StartAsync();

        var search = StartSeries("find", $"{shop.Address}products", "--until", "p50 < 20s", "--from", "50", "--for", "200ms");
        await KillAfterAsync(shop, runs: 1, search);
        var run = await search;

        Assert.Equal(1, run.ExitCode);
        Assert.Contains("TARGET DOWN", run.Output);
        Assert.Contains($"Not watched: Nothing on this machine listens on port {shop.Address.Port}", run.Output);
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task Against_NewBuildCrashes_IsNoBadInput()
    {
        using var baseline = await Shop.StartAsync();
        using var shop = await Shop.StartAsync();

        var comparison = StartSeries(
            "run", $"{shop.Address}products", "--against", $"{baseline.Address}products", "--rounds", "2", "--rate", "20", "--for", "1s");
        await KillAfterAsync(shop, runs: 2, comparison);
        var run = await comparison;

        Assert.NotEqual(2, run.ExitCode);
        Assert.Contains($"Not watched: Nothing on this machine listens on port {shop.Address.Port}", run.Output);
    }

    [Fact]
    public async Task Check_RestartedAfterAnEarlierRun_WatchesTheNewProcessAndNamesTheOld()
    {
        using var old = await Shop.StartAsync();
        old.Kill();
        await old.WaitForExitAsync();
        using var shop = await Shop.StartAsync("--urls", $"{old.Address}");
        var source = new EventPipeSource(findsListener: true, [$"{old.ProcessId}"], TimeProvider.System);
        await using var sink = new DiagnosisSink([source], watchedBefore: true);

        sink.Prepare(Plan(old.Address));
        Assert.Null(await sink.CheckAsync(Ct));
        var ended = new RunReport { RunId = "a", Verdict = Verdict.Passed, ExitCode = 0, StartTime = Now() };
        var diagnosis = Workshop.Good(await sink.StoreAsync(ended, Ct)).Diagnosis!;

        Assert.Contains($"process {shop.ProcessId},", Assert.Single(diagnosis.Watched));
        Assert.Equal([$"Not watched: No process has the ID {old.ProcessId}."], diagnosis.Gaps);
    }

    [Fact]
    public async Task ByAddress_WhileTheProcessExits_FindsItOrNothing()
    {
        using var shop = await Shop.StartAsync();
        using var process = Process.GetProcessById(shop.ProcessId);

        while (true)
        {
            var search = await ProcessSearch.ByAddressAsync(shop.Address, new(), TimeProvider.System, Ct);
            if (!search.TryGet(out var found, out var problems))
            {
                Assert.StartsWith("Nothing on this machine listens", problems[0].What);
                return;
            }

            Assert.Equal(shop.ProcessId, Assert.Single(found).Id);
            process.Kill();
        }
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task Diagnose_WithARoute_WatchesTheProcessAtItsEnd()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "Only Linux has 127.0.0.2, and shows who listens on a Unix socket.");
        using var other = await Shop.StartAsync();
        var (port, socket) = (other.Address.Port, Path.Combine(_folder.Path, "a shop.sock"));
        using var shop = await Shop.StartAsync("--urls", $"http://127.0.0.2:{port};http://unix:{socket}");
        string[] command = [$"http://localhost:{port}/products", "--rate", "5", "--for", "1s", "--diagnose", "--json"];

        foreach (var route in (string[][])[["--resolve", $"localhost:{port}:127.0.0.2"], ["--unix-socket", socket]])
        {
            var diagnosis = Workshop.Good(RunReportJson.Read((await RunAsync([.. command, .. route])).Output)).Diagnosis!;
            Assert.Contains($"process {shop.ProcessId},", Assert.Single(diagnosis.Watched));
        }

        var refused = await RunAsync([.. command, "--unix-socket", $"{socket}2"]);
        Assert.Equal(2, refused.ExitCode);
        Assert.Contains("--diagnose-process", refused.Error);
    }

    [Fact]
    public async Task ByName_StaleSocketHasTheIdOfAnotherProcessOrAThread_FindsNeither()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "Only Linux shows which sockets are open.");
        using var shop = await Shop.StartAsync();
        using var sleep = Process.Start("sleep", "600");
        var thread = Directory.GetDirectories($"/proc/{shop.ProcessId}/task")
            .First(folder => File.ReadAllText($"{folder}/comm").StartsWith(".NET Finalizer", StringComparison.Ordinal)).Split('/')[^1];
        string[] stale = [Stale($"{sleep.Id}"), Stale(thread)];
        try
        {
            Array.ForEach(stale, file => File.WriteAllText(file, ""));

            Assert.DoesNotContain(sleep.Id, await FindAsync("sleep"));
            Assert.Empty(await FindAsync(".NET Finalizer"));
            Assert.Empty(await FindAsync(thread));
            Assert.Contains(shop.ProcessId, await FindAsync("SlowShop"));
        }
        finally
        {
            sleep.Kill();
            Array.ForEach(stale, File.Delete);
        }

        static string Stale(string id) => Path.Combine(Path.GetTempPath(), $"dotnet-diagnostic-{id}-1-socket");

        static async Task<IEnumerable<int>> FindAsync(string text) =>
            (await ProcessSearch.ByIdOrNameAsync(text, TimeProvider.System, Ct)).TryGet(out var found, out _)
                ? found.Select(process => process.Id)
                : [];
    }

    // The runtime has a thread for its socket, one for each session, and one that reads the meters.
    [Fact]
    public async Task Diagnose_OrcaIsKilled_NothingStaysOn()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "Only Linux shows the names of threads.");
        using var shop = await Shop.StartAsync();
        string[] command =
            [OrcaProcess.Program, "run", $"{shop.Address}products", "--for", "5m", "--diagnose", "--quiet", "--out", _folder.Path];
        using var orca = Process.Start("dotnet", command);
        try
        {
            await Shop.UntilAsync(() => CountThreads(".NET EventPipe") > 1 && CountThreads("MetricsEventSou") > 0);
        }
        finally
        {
            orca.Kill();
        }

        await Shop.UntilAsync(() => CountThreads(".NET EventPipe") == 1 && CountThreads("MetricsEventSou") == 0);

        int CountThreads(string name) => Directory.GetDirectories($"/proc/{shop.ProcessId}/task")
            .Count(thread => LocalProcess.ReadProc($"{thread["/proc/".Length..]}/comm")?.Trim() == name);
    }

    [Fact]
    public async Task Begin_LeaderTookOver_WatchesFromThenOnAndNamesAGap()
    {
        using var shop = await Shop.StartAsync();
        await using var sink = new DiagnosisSink([new EventPipeSource(findsListener: true, [], TimeProvider.System)]);
        var started =
            new RunStarted { RunId = "a", Swarm = "b", Plan = Plan(shop.Address), Packages = [], Drones = [], StartTime = Now() };

        Assert.Null(await sink.CheckAsync(Ct));
        await sink.BeginAsync(started with { TakenOver = true }, Ct);
        var ended = new RunReport { RunId = "a", Verdict = Verdict.Passed, ExitCode = 0, StartTime = Now() };
        var report = Workshop.Good(await sink.StoreAsync(ended, Ct));

        Assert.Single(report.Diagnosis!.Watched);
        Assert.StartsWith("The leader was replaced", Assert.Single(report.Diagnosis.Gaps));
    }

    [Fact]
    public async Task Diagnose_NoDotnetProcessToWatch_IsBadInput()
    {
        await using var nginx = await NginxServer.StartAsync("location / { return 200 ok; }");
        var (address, free) = ($"http://127.0.0.1:{nginx.Port}/", Ports.Free());
        (string[] Arguments, string Sentence)[] cases =
        [
            ([address, "--diagnose"], "isn't a .NET process, or its diagnostics are switched off."),
            ([$"http://127.0.0.1:{free}/", "--diagnose"], $"Nothing on this machine listens on port {free}"),
            ([address, "--diagnose-process", "No.Such.Shop"], "No .NET process of this user is named 'No.Such.Shop'."),
            ([address, "--diagnose-process", $"{int.MaxValue}"], $"No process has the ID {int.MaxValue}."),
        ];

        foreach (var (arguments, sentence) in cases)
        {
            var run = await RunAsync(arguments);
            Assert.Equal(2, run.ExitCode);
            Assert.Contains(sentence, run.Error.ReplaceLineEndings(" "));
        }

        Assert.Empty(await nginx.StopAsync());
    }

    [Fact]
    public async Task FindOwners_WithLsofOrWithout_IsThisProcess()
    {
        Installed.Program("lsof");
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var port = ((IPEndPoint)listener.LocalEndpoint).Port;

        Assert.Equal([Environment.ProcessId], (await PortOwners.FindAsync([IPAddress.Loopback], port, TimeProvider.System, Ct))!);
        Assert.Equal([Environment.ProcessId], await PortOwners.AskLsofAsync(port, listener.LocalEndpoint.Equals, TimeProvider.System, Ct));
        Assert.Empty(await PortOwners.AskLsofAsync(port, _ => false, TimeProvider.System, Ct));
    }

    private static DateTimeOffset Now() => TimeProvider.System.GetUtcNow();

    private static string Place(string method, string file, string code)
    {
        var lines = File.ReadAllLines(Repository.PathOf("samples", "SlowShop", file));
        return $"{method} ({file}:{Array.FindIndex(lines, line => line.Contains(code, StringComparison.Ordinal)) + 1})";
    }

    private static RunPlan Plan(Uri? target) => new() { Name = "shop", Scenarios = [], Target = target };

    // A process has the name of the link, which no shop of another test has.
    private string LinkToDotnet() =>
        File.CreateSymbolicLink(_folder.At($"shop{Guid.NewGuid():n}"[..12]), Installed.Program("dotnet")).FullName;

    private async Task KillAfterAsync(Shop shop, int runs, Task series)
    {
        await Shop.UntilAsync(() =>
            series.IsCompleted || Directory.GetFiles(_folder.Path, "report.json", SearchOption.AllDirectories).Length >= runs);
        shop.Kill();
    }

    private Task<OrcaProcess> StartSeries(params string[] arguments) =>
        OrcaProcess.RunAsync(_folder.Path, [.. arguments, "--diagnose", .. RunOptionsTests.AnySpeed.Split(' ')]);

    private Task<OrcaProcess> RunAsync(params string[] arguments) => OrcaProcess.RunAsync(_folder.Path, ["run", .. arguments]);
}
