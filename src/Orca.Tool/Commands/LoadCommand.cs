using System.CommandLine;
using System.Text.Json.Nodes;
using Orca.Hosting.Commands;
using Orca.Plans;
using Orca.Runs.Leading;
using Orca.Swarm;
using Orca.Tool.Output;
using Orca.Tool.Servers;

namespace Orca.Tool.Commands;

/// <summary><c>orca load</c>: changes the load of a scenario during a run.</summary>
internal sealed class LoadCommand : RunRequestCommand, IServerCommand
{
    private readonly Argument<string[]> _change = new("load")
    {
        Description = "The load of the whole swarm: 800/s, 200 users, pause, or planned. A workload keeps its mix. "
            + "To change only one scenario, write its name first.",
        Arity = new(1, 3),
    };

    public LoadCommand()
        : base(
            "load",
            "Changes the load of a distributed run. All drones follow at the same time, 5 to 6 seconds later.",
            "orca load 20260102-030405-a1b2 checkout 800/s --redis redis.internal:6379",
            "orca load 20260102-030405-a1b2 browse 200 users --redis redis.internal:6379",
            "orca load 20260102-030405-a1b2 pause --redis redis.internal:6379 --reason \"the database restarts\"",
            "orca load 20260102-030405-a1b2 planned --redis redis.internal:6379") => Arguments.Add(_change);

    internal static (string Scenario, string Load) Split(string[] words) => words is [_] or [_, "users" or "user"]
        ? (LoadChange.AllScenarios, string.Join(' ', words))
        : (words[0], string.Join(' ', words[1..]));

    public async Task<int> AskServerAsync(ParseResult parsed, CommandOutput output, CancellationToken ct)
    {
        OptionUses.Warn(parsed, "a server records only who changes the load", Reason);
        var (scenario, load) = Split(parsed.GetValue(_change)!);
        JsonObject wanted = new() { ["scenario"] = scenario, ["load"] = load };
        var call = ServerCall.SendAsync(parsed, GetPath(parsed, "load"), wanted, ServerJsonContext.Default.ChangedLoad, ct);
        return (await call.ConfigureAwait(false)).TryGet(out var change, out var problems)
            ? output.Result(new(change.Scenario, change.Load, change.From), ToolJsonContext.Default.ChangeDocument, change.Text)
            : output.Problems(problems);
    }

    protected override Task<int> InvokeAsync(ParseResult parsed, CancellationToken ct) => ManualLoad.Parse(Split(parsed.GetValue(_change)!).Load).TryGet(out _, out var problems)
        ? base.InvokeAsync(parsed, ct)
        : Task.FromResult(new CommandOutput(parsed.Has(RunOptions.Json)).Problems(problems));

    protected override async Task<int> InspectAsync(SwarmOverview swarm, ParseResult parsed, CommandOutput output, CancellationToken ct)
    {
        var (scenario, load) = Split(parsed.GetValue(_change)!);
        var changing = swarm.ChangeLoadAsync(parsed.GetValue(Run)!, scenario, load, GetSender(parsed), TimeProvider.System, ct);
        if (!(await changing.ConfigureAwait(false)).TryGet(out var change, out var problems))
        {
            return output.Problems(problems);
        }

        var document = new ChangeDocument(change.Scenario, change.Load, change.From.TotalMilliseconds);
        return output.Result(document, ToolJsonContext.Default.ChangeDocument, change.ToString());
    }
}
