using Orca.Diagnostics.EventPipe;
using Orca.Diagnostics.Model;
using Orca.TestKit;

namespace Orca.Tests.Diagnostics.EventPipe;

public sealed class ReadingTests
{
    private const string Pool = "System.Threading.ThreadPoolWorkQueue:Dispatch";

    [Theory]
    [InlineData("Shop.Cart", "Add", "Cart.Add")]
    [InlineData("Shop.Cart+<AddAsync>d__3", "MoveNext", "Cart.AddAsync")]
    [InlineData("Shop.Cache`1[System.__Canon]", "Get", "Cache.Get")]
    [InlineData("Shop.Cart+<>c__DisplayClass2_0", "<Add>b__0", "a lambda in Cart.Add")]
    [InlineData("Program+<>c+<<<Main>$>b__0_1>d", "MoveNext", "a lambda in Program.Main")]
    [InlineData("Program", "<<Main>$>g__Hash|0_2", "Program.Hash")]
    [InlineData("Shop.Cart+<<Add>g__SaveAsync|3_0>d", "MoveNext", "Cart.SaveAsync")]
    public void Name_OfGeneratedCode_IsThatOfTheSource(string type, string method, string expected) =>
        Assert.Equal(expected, new Frame(type, method).Name);

    [Theory]
    [InlineData($"System.Threading.Monitor:Wait System.Threading.Tasks.Task:Wait Shop.A:B {Pool}", "Blocked A.B Task.Wait")]
    [InlineData($"System.Threading.WaitHandle:WaitOne System.Threading.Lock:EnterScope Shop.A:B {Pool}", "Locked A.B Lock.EnterScope")]
    [InlineData($"Shop.A:Locks {Pool}", "Locked A.Locks ")]
    [InlineData($"Interop+Crypto:Derive System.Security.Hash:Compute Shop.A:B {Pool}", "Running A.B Hash.Compute")]
    [InlineData("System.Threading.Monitor:Wait System.Threading.Tasks.Task:Wait Program:Main", null)]
    [InlineData($"System.Threading.Monitor:Wait {Pool}", null)]
    [InlineData(
        $"System.Threading.Monitor:Wait System.Threading.Tasks.Task:InternalWaitCore {Pool}",
        "Blocked Code without a frame of its own Task.Wait")]
    [InlineData($"System.Threading.Thread:Sleep Test:Run Orca.Execution.Users.UserLoop:Iterate {Pool}", null)]
    [InlineData(
        $"System.Security.Hash:Compute Microsoft.AspNetCore.Identity.PasswordHasher:Verify {Pool}",
        "Running PasswordHasher.Verify Hash.Compute")]
    [InlineData($"BCrypt.Net.BCrypt:Key BCrypt.Net.BCrypt:HashPassword Shop.A:B:7 {Pool}", "Running A.B (A.cs:7) BCrypt.HashPassword")]

    // Constructed from the names in SqlClient's source. It isn't a stack from Windows.
    [InlineData(
        "Microsoft.Data.SqlClient.SniNativeWrapper:SniReadSyncOverAsync "
        + $"Microsoft.Data.SqlClient.SqlCommand:ExecuteReader Shop.A:B {Pool}",
        "Blocked A.B SqlCommand.ExecuteReader")]
    [InlineData(
        "System.Threading.Monitor:Wait System.Threading.Tasks.Task:InternalWait "
        + $"Microsoft.Extensions.Hosting.HostingAbstractionsHostExtensions:Run Shop.Program:Main {Pool}",
        null)]
    public void Classify_ThreadOutsideManagedCode_TellsWhatItDoes(string stack, string? expected)
    {
        var frames = Frames.Parse(stack);

        var busy = Frame.Classify(frames, isNative: true, Frames.Parse("Shop.A:Locks").ToHashSet());

        Assert.Equal(expected, busy is null ? null : $"{busy.Activity} {busy.Method} {busy.Call}");
    }

    [Fact]
    public void Classify_ApplicationHasTheNamespaceOfALibrary_NamesItsMethod()
    {
        var own = new Frame("Microsoft.Data.Shop.Basket", "Add") { IsOwn = true };

        var busy = Frame.Classify([.. Frames.Parse("AutoMapper.Mapper:Map"), own], isNative: false, new HashSet<Frame>());

        Assert.Equal(new(ThreadActivity.Running, "Basket.Add", "Mapper.Map", 1), busy);
    }

    // The block is constructed. tests/long/dotnet-11/run gets them from the runtime.
    [Fact]
    public void Fuzz_BlockOfRuntimeAsync_GivesTheEventsBeforeTheDamage()
    {
        var block = Convert.FromHexString(
            "00000000 01 00000000 00000000 0700000000000000 03000000 0000000000000000 0000000000000000".Replace(" ", "")
            + "1400" + "0600 0800 0000 02 00 05 8002 1F".Replace(" ", "") + "0200 01 05".Replace(" ", ""));

        Assert.Equal(
            ["7 5 True 256,240", "7 5 False "],
            RuntimeAsyncEvents.Read(block).Select(one => $"{one.Thread} {one.Task} {one.IsNew} {string.Join(',', one.Stack)}"));
        Fuzz.Run(300, random =>
        {
            var damaged = block.ToArray();
            random.NextBytes(damaged.AsSpan(random.Next(block.Length - 4, block.Length), 1));
            Assert.Equal([256ul, 240ul], RuntimeAsyncEvents.Read(damaged)[0].Stack);
            Assert.InRange(RuntimeAsyncEvents.Read(block[..random.Next(block.Length)]).Count, 0, 1);
        });
    }

    [Fact]
    public void Fuzz_Tags_KeepOnlyWhatTheModelReads()
    {
        const string tags = "[db.npgsql.data_source, Host=db],[db.query.text, SELECT [a],[b] FROM t],[db.system.name, postgresql]";

        Assert.Equal(["SELECT [a],[b] FROM t", "postgresql"], EventReader.ReadTags(tags).Values);
        Fuzz.Run(500, random =>
            Assert.Empty(EventReader.ReadTags(Fuzz.Mutate(random, tags, "[url.full, ")).Keys.Except(TargetSpan.Attributes)));
    }

    [Theory]
    [InlineData("TenantId")]
    [InlineData("http.request.header.content-type")]
    [InlineData("Größe der Liste")]
    public void ReadTags_AnyNameFollows_EndsTheValue(string name) =>
        Assert.Equal(["ARRAY[[1, 2],[3, 4]]"], EventReader.ReadTags($"[db.query.text, ARRAY[[1, 2],[3, 4]]],[{name}, 7]").Values);

    [Fact]
    public void CheckOnWindows_ConstructedProcesses_AdvisesByWhoOwnsThePort()
    {
        LocalProcess[] dotnet = [new(int.MaxValue, "w3wp")];

        var kernel = ProcessSearch.CheckOnWindows(new(4, "System"), dotnet)!;

        Assert.Contains("HTTP.sys", kernel.What);
        Assert.EndsWith($"These .NET processes run: w3wp ({int.MaxValue}).", kernel.Advice);
        Assert.StartsWith("If it is a proxy", ProcessSearch.CheckOnWindows(new(80, "nginx"), dotnet)!.Advice);
        Assert.Null(ProcessSearch.CheckOnWindows(dotnet[0], dotnet));
    }

    [Fact]
    public void Sum_Awaits_KeepsTheInnermostOfRequestsThatHaveNoSpan()
    {
        TaskWait[] awaits =
        [
            Wait("Shop.Tickets+<PrintAsync>", 2, 1, 0, 0.5),
            Wait("Microsoft.AspNetCore.Routing.EndpointMiddleware+<Invoke>", 3, 2, 0, 1.5),
            Wait("Shop.Sweeper+<RunAsync>", 7, 6, 0, null),
            Wait("System.Net.Http.DiagnosticsHandler+<SendAsync>", 5, 4, 0.5, 1.5),
            Wait("Shop.Tickets+<PrintAsync>", 2, 5, 0.5, 1.5),
        ];

        Assert.Equal([new Awaited("Tickets.PrintAsync", "", 0, 0.5, IsOpen: false)], AwaitTree.Sum(awaits, end: 2));

        static TaskWait Wait(string type, int own, int task, double from, double? to) =>
            new(Frames.Parse($"{type}d__1:MoveNext")[0], own, task, from, to);
    }

    [Fact]
    public void ReadNetstat_InAnyLanguage_FindsTheListener()
    {
        const string output = """
              Proto  Lokale Adresse   Remoteadresse    Status       PID
              TCP    0.0.0.0:5080     0.0.0.0:0        ABHÖREN      17
              TCP    0.0.0.0:50800    0.0.0.0:0        ABHÖREN      18
              TCP    127.0.0.1:5080   127.0.0.1:4000   HERGESTELLT  19
              TCP    [::1]:5080       [::]:0           IN ASCOLTO   20
              UDP    0.0.0.0:5080     *:*                           21
            """;

        Assert.Equal([17, 20], PortOwners.ReadNetstat(output.ReplaceLineEndings("\r\n"), listener => listener.Port == 5080));
    }

    [Fact]
    public void IsDue_LastingSign_CapturesLessAndLessOftenUntilAnotherComes()
    {
        var trigger = new StackTrigger();

        var due = Enumerable.Range(0, 60).Where(second =>
        {
            trigger.Notice(Signal.Cpu, second >= 10 ? 1 : 0.1);
            trigger.Notice(Signal.LockWait, second == 50 ? 3 : 0);
            return trigger.IsDue(second);
        });

        Assert.Equal([10, 12, 16, 24, 40, 50], due);
    }
}
