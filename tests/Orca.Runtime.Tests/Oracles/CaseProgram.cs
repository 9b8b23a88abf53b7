using System.Text;
using Orca.Plans;
using Orca.TestKit;

namespace Orca.Tests.Oracles;

/// <summary>Writes a case as a <c>load.cs</c> that runs in the root of the repository, with the target in memory.</summary>
internal static class CaseProgram
{
    public static string Write(Case run)
    {
        var text = new StringBuilder(
            "#:project src/Orca.Hosting\n#:property PublishAot=false\n"
            + "using System.Diagnostics;\nusing System.Net;\nusing System.Security.Cryptography;\nusing System.Text;\n"
            + "using Orca;\nusing Orca.Hosting;\nusing Orca.Plans;\n\n");
        text.AppendLine($"// dotnet run load.cs {string.Join(' ', Options(run))}");
        text.AppendJoin("", run.Changes.Select(change => $"// By hand: {change}\n"));
        text.AppendJoin("", run.Links.Select((link, drone) => $"// Only in the oracle, drone {drone} has this network: {link}\n"));
        text.Append(run.DronesGiveUpAt is { } at ? $"// The leader sleeps, and the drones give up after {Write(at)} s.\n" : "");
        text.AppendLine($"await LoadTest.Create(args).Target(\"{run.Address}\").HttpTransport(() => Shop.Target)");
        text.AppendJoin("", run.Scripts.Select(WriteScenario));
        text.AppendJoin("", run.Limits.Select(limit => $"    .Plan(plan => plan.Threshold(\"{limit}\", abort: {Write(limit.Aborts)}))\n"));
        text.AppendLine("    .RunAsync();");
        text.AppendJoin('\n', (string[])
            ["", .. run.Scripts.SelectMany(WriteTest), "internal static class Shop", .. Block(WriteShop(run), "\n\n")]);
        return text.Append(Copy("SimulatedTarget.cs")).Append(Copy("OtherClient.cs")).ToString();
    }

    private static string Copy(string file) =>
        File.ReadAllText(Repository.PathOf("tests", "Orca.Runtime.Tests", "Oracles", file)).Split("namespace Orca.Tests.Oracles;\n")[1];

    private static string[] WriteShop(Case run) =>
    [
        "public static readonly SimulatedTarget Target =",
        $"    new(new() {{ {string.Join(", ", Settings(run.Target))} }}, TimeProvider.System);",
        $"public static ClientKind Kind {{ get; }} = ClientKind.{run.Client};",
        $"private static readonly HttpClient Own = OtherClient.Of(Target, \"{run.OwnAddress}\");",
        "public enum ClientKind { UserHandler, UserHttp, SharedHandler, Own }",
        "public static async Task<HttpResponseMessage> GetAsync(",
        $"    VirtualUser user, string path, CancellationToken ct, double timeout = {Write(run.Timeout)})",
        .. Block(
        [
            "using var limit = CancellationTokenSource.CreateLinkedTokenSource(ct);",
            "limit.CancelAfter(TimeSpan.FromSeconds(timeout));",
            "var client = Kind == ClientKind.Own ? Own : Kind != ClientKind.SharedHandler ? user.Http",
            "    : new(user.Context.SharedHttpHandler, false) { BaseAddress = user.Http.BaseAddress };",
            "return await client.GetAsync(path, limit.Token);",
        ], ""),
    ];

    private static IEnumerable<string> Options(Case run) =>
    [
        $"--drones {run.Drones} --set warmUp={Write(run.WarmUp)}s --set grace={Write(run.Grace)}s --set http.timeout={Write(run.Timeout)}s",
        .. run.Scripts.Where(script => script.IsOpen).Select(script => $"--set scenarios.{script.Name}.maxUsers={script.MaxUsers}"),
        .. run.Scripts.Where(script => script.Cookies is not null)
            .Select(script => $"--set scenarios.{script.Name}.http.cookies=p{$"{script.Cookies}"[1..]}"),
    ];

    private static IEnumerable<string> Settings(TargetKind target) => typeof(TargetKind).GetProperties()
        .Where(property => !Equals(property.GetValue(target), property.GetValue(new TargetKind())))
        .Select(property => $"{property.Name} = {Write(property.GetValue(target)!)}");

    private static string WriteScenario(Script script) =>
        $"    .Scenario<{script.Name}Test>(\"{script.Name}\", [{string.Join(", ", script.Load.Select(Write))}])\n"
        + (script.Pace > 0 ? $"    .Pace(\"{script.Name}\", TimeSpan.FromSeconds({Write(script.Pace)}))\n" : "");

    private static IEnumerable<string> WriteTest(Script script)
    {
        var (hasFeed, kind) = (script.Feed is not null, script.Feed?.IsUnique == true ? "Unique" : "Circular");
        var wrong = script.LockedOutEvery > 0 ? $"(user.Id + 1) % {script.LockedOutEvery} == 0 ? \"/login?wrong\" : " : "";
        var logIn = $"(await Shop.GetAsync(user, {wrong}$\"/login{(hasFeed ? "?row={Rows.Next(user)}" : "")}\", ct))"
            + ".EnsureSuccessStatusCode();";
        string[] run =
        [
            .. If(script.Identity == Identity.ReadsId, "_ = user.Id;"),
            .. If(script.Identity == Identity.ReadsCookies, "_ = user.Cookies;"),
            .. If(script.Identity == Identity.SetsState, "user.State = \"known\";"),
            .. If(hasFeed && !script.LogsIn, "var row = Rows.Next(user);"),
            .. Write(script.Acts, hasFeed && !script.LogsIn ? "?row={row}" : ""),
        ];
        string[] stop = [.. If(script.LogsIn, Write(new Get("/logout", Handling.Catch), "")), .. Write(script.Stop)];
        string[] members =
        [
            .. If(hasFeed, $"private static readonly DataFeed<int> Rows = DataFeed.{kind}(Enumerable.Range(0, {script.Feed?.Rows}));"),
            .. Method("SetUpAsync(LoadTestContext context", Write(script.SetUp)),
            .. Method("StartUserAsync(VirtualUser user", If(script.LogsIn, logIn)),
            .. Method("RunAsync(VirtualUser user", run),
            .. Method("StopUserAsync(VirtualUser user", stop),
            .. Method("TearDownAsync(LoadTestContext context", Write(script.TearDown)),
        ];
        return [$"public sealed class {script.Name}Test : ILoadTest", .. Block(members, "\n")];

        static string[] If(bool condition, string line) => condition ? [line] : [];

        static string[] Method(string head, string[] body) =>
            body.Length == 0 ? [] : [$"public async ValueTask {head}, CancellationToken ct)", .. Block(body, "")];
    }

    private static string[] Write(Hook hook) => hook switch
    {
        Hook.Works => ["await Task.Delay(50, ct);"],
        Hook.Throws => ["await Task.Delay(50, ct);", "throw new InvalidOperationException();"],
        Hook.Hangs => ["await Task.Delay(Timeout.Infinite, ct);"],
        _ => [],
    };

    private static string Write(LoadStage stage)
    {
        var time = $"seconds: {Write(stage.Duration.TotalSeconds)}";
        return stage switch
        {
            RateStage rate =>
                $"Load.RampRate({Write(rate.From)}m, {Write(rate.To)}m).For({time})"
                + (rate.Arrivals == ArrivalPattern.Poisson ? ".Poisson()" : ""),
            UsersStage users => $"Load.RampUsers({users.From}, {users.To}).For({time})",
            IterationsStage fixedCount => $"Load.Iterations({fixedCount.Iterations}, users: {fixedCount.Users}).For({time})",
            _ => $"Load.Pause({time})",
        };
    }

    private static IEnumerable<string> Write(IEnumerable<Act> acts, string query) => acts.SelectMany(act => act switch
    {
        Get get => [Write(get, query)],
        Allow allow => [$"user.Expect(\"{allow.What}\");"],
        Call call => [$"await Shop.Target.ServeAsync(\"{call.Path}\", \"\", null, ct);"],
        Think think => [$"await user.ThinkAsync(TimeSpan.FromSeconds({Write(think.Min)}), TimeSpan.FromSeconds({Write(think.Max)}));"],
        InStep step => [$"await user.StepAsync(\"{step.Name}\", async ct =>", .. Block(Write(step.Parts, query), ");")],
        Together => ["await Task.WhenAll([",
            .. act.Parts.SelectMany(branch => Block(Write([branch], query), "),").Prepend("Task.Run(async () =>")), "]);"],
        Repeat repeat => [$"foreach (var _ in Enumerable.Range(0, {repeat.Times}))", .. Block(Write(repeat.Parts, query), "")],
        Check check => [$"user.Check(\"{check.Name}\", {Write(check.Passes)});"],
        Count count => [$"user.Count(\"{count.Metric}\");"],
        Fail fail => [$"if ((user.Iteration + 1) % {fail.Every} == 0) {(fail.Throws ? "throw new InvalidOperationException()" : "user.Fail(\"wrong\")")};"],
        _ => (string[])[],
    });

    private static string Write(Get get, string query)
    {
        var address = $"$\"{get.Path}{query}\"";
        var send = get.Upgrades
            ? $"user.Http.SendAsync(new(HttpMethod.Get, {address}) {{ Headers = {{ {{ \"Upgrade\", \"websocket\" }} }} }}, "
                + "HttpCompletionOption.ResponseHeadersRead, ct)"
            : get.Deadline is { } deadline ? $"Shop.GetAsync(user, \"{get.Path}?hang\", ct, timeout: {Write(deadline)})"
            : $"Shop.GetAsync(user, {address}, ct)";
        return get.Handling switch
        {
            Handling.Ensure when get.Upgrades =>
                $"{{ if (await {send} is {{ StatusCode: >= HttpStatusCode.BadRequest }} refused) refused.EnsureSuccessStatusCode(); }}",
            Handling.Ensure => $"(await {send}).EnsureSuccessStatusCode();",
            Handling.Expect => $"user.Expect(\"4xx\", \"5xx\"); await {send};",
            Handling.Catch => $"try {{ await {send}; }} catch (Exception) when (!ct.IsCancellationRequested) {{ }}",
            Handling.Forget => $"_ = {send};",
            _ => $"await {send};",
        };
    }

    private static string Write(object value) => value switch
    {
        bool truth => truth ? "true" : "false",
        Break where => $"Break.{where}",
        string text => $"\"{text}\"",
        _ => FormattableString.Invariant($"{value}"),
    };

    private static IEnumerable<string> Block(IEnumerable<string> lines, string after) => ["{", .. Indent(lines), "}" + after];

    private static IEnumerable<string> Indent(IEnumerable<string> lines) => lines.Select(line => "    " + line);
}
