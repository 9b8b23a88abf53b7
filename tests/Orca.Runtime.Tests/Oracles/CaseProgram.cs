using System.Text;
using Orca.Plans;
using Orca.TestKit;

namespace Orca.Tests.Oracles;

/// <summary>Writes a case as a <c>load.cs</c> that runs in the root of the repository, with the target in memory.</summary>
internal static class CaseProgram
{
    public static string Write(Case run)
    {
        var text = new StringBuilder("#:project src/Orca.Hosting\nusing System.Net;\n\n");
        text.AppendLine($"// dotnet run load.cs {string.Join(' ', Options(run))}");
        text.AppendJoin("", run.Changes.Select(change => $"// By hand: {change}\n"));
        text.AppendLine($"var target = new SimulatedTarget(new() {{ {string.Join(", ", Settings(run.Target))} }}, TimeProvider.System);");
        text.AppendJoin("", run.Scripts.Where(script => script.Feed is not null).Select(script =>
            $"var {script.Name}Rows = DataFeed.{(script.Feed!.IsUnique ? "Unique" : "Circular")}(Enumerable.Range(0, {script.Feed.Rows}));\n"));
        text.AppendLine("await LoadTest.Create(args).Target(\"http://shop.test/\").HttpTransport(() => target)");
        text.AppendJoin("", run.Scripts.Select(Write));
        text.AppendJoin("", run.Limits.Select(limit => $"    .Plan(plan => plan.Threshold(\"{limit}\", abort: {Write(limit.Aborts)}))\n"));
        text.AppendLine("    .RunAsync();");
        text.AppendLine(run.Scripts.Any(script => script.LogsIn) ? Session : "");
        var target = File.ReadAllText(Repository.PathOf("tests", "Orca.Runtime.Tests", "Oracles", "SimulatedTarget.cs"));
        return text.Append(target[target.IndexOf("///", StringComparison.Ordinal)..]).ToString();
    }

    private static string Session => """

        internal sealed class Session(VirtualUser user, int row) : IAsyncDisposable
        {
            public static async Task<Session> StartAsync(VirtualUser user, int row, CancellationToken ct)
            {
                await user.Http.GetStringAsync($"/login?row={row}", ct);
                return new(user, row);
            }

            public async ValueTask DisposeAsync() => await user.Http.GetAsync($"/logout?row={row}");
        }

        """;

    private static IEnumerable<string> Options(Case run) =>
    [
        $"--drones {run.Drones} --set warmUp={Write(run.WarmUp)}s --set grace={Write(run.Grace)}s --set http.timeout={Write(run.Timeout)}s",
        .. run.Scripts.Where(script => script.IsOpen).Select(script => $"--set scenarios.{script.Name}.maxUsers={script.MaxUsers}"),
    ];

    private static IEnumerable<string> Settings(TargetKind target) => typeof(TargetKind).GetProperties()
        .Where(property => !Equals(property.GetValue(target), property.GetValue(new TargetKind())))
        .Select(property => $"{property.Name} = {Write(property.GetValue(target)!)}");

    private static string Write(Script script)
    {
        var row = script.Feed is null ? "0" : $"{script.Name}Rows.Next(user)";
        var takesRows = script is { Feed: not null, LogsIn: false };
        var head = script.LogsIn ? $"(user, ct) => Session.StartAsync(user, {row}, ct), async (user, _, ct)" : "async (user, ct)";
        var lines = Write(script.Acts, takesRows ? "?row={row}" : "");
        return string.Concat(Indent(
        [
            $".Scenario(\"{script.Name}\", [{string.Join(", ", script.Load.Select(Write))}], {head} =>",
            .. Block(takesRows ? lines.Prepend($"var row = {row};") : lines, ")"),
            .. script.Pace > 0 ? (string[])[$".Pace(\"{script.Name}\", TimeSpan.FromSeconds({Write(script.Pace)}))"] : [],
        ]).Select(line => line + "\n"));
    }

    private static string Write(LoadStage stage)
    {
        var time = $"seconds: {Write(stage.Duration.TotalSeconds)}";
        return stage switch
        {
            RateStage rate =>
                $"Load.RampRate({rate.From}, {rate.To}).For({time}){(rate.Arrivals == ArrivalPattern.Poisson ? ".Poisson()" : "")}",
            UsersStage users => $"Load.RampUsers({users.From}, {users.To}).For({time})",
            IterationsStage fixedCount => $"Load.Iterations({fixedCount.Iterations}, users: {fixedCount.Users}).For({time})",
            _ => $"Load.Pause({time})",
        };
    }

    private static IEnumerable<string> Write(IEnumerable<Act> acts, string query) => acts.SelectMany(act => act switch
    {
        Get get => [Write(get, $"await user.Http.GetAsync($\"{get.Path}{query}\", ct)")],
        Call call => [$"await target.ServeAsync(\"{call.Path}\", \"\", ct);"],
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

    private static string Write(Get get, string send) => get.Handling switch
    {
        Handling.Ensure => $"({send}).EnsureSuccessStatusCode();",
        Handling.Expect => $"user.Expect(\"4xx\", \"5xx\"); {send};",
        Handling.Catch => $"try {{ {send}; }} catch (Exception) when (!ct.IsCancellationRequested) {{ }}",
        _ => $"{send};",
    };

    private static string Write(object value) => value switch
    {
        bool truth => truth ? "true" : "false",
        string text => $"\"{text}\"",
        _ => FormattableString.Invariant($"{value}"),
    };

    private static IEnumerable<string> Block(IEnumerable<string> lines, string after) => ["{", .. Indent(lines), "}" + after];

    private static IEnumerable<string> Indent(IEnumerable<string> lines) => lines.Select(line => "    " + line);
}
