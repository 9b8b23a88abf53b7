using System.CommandLine;
using System.Globalization;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Orca.Hosting.Commands;
using Orca.Hosting.Connectors;
using Orca.Outputs.Views;
using Orca.Results.Text;
using Orca.Runs;
using Orca.Swarm;
using Orca.Tool.Output;
using RunDocument = Orca.Tool.Output.RunDocument;

namespace Orca.Tool.Commands;

/// <summary>A command that inspects a swarm without joining it.</summary>
internal abstract class SwarmCommand : ToolCommand
{
    protected SwarmCommand(string name, string description, params IReadOnlyList<string> examples)
        : base(name, description, examples)
    {
        this.AddOptions([.. RunOptions.Connection, RunOptions.Json]);
    }

    protected abstract Task<int> InspectAsync(SwarmOverview swarm, ParseResult parsed, CommandOutput output, CancellationToken ct);

    protected override async Task<int> InvokeAsync(ParseResult parsed, CancellationToken ct)
    {
        var output = new CommandOutput(parsed.Has(RunOptions.Json));
        using var host = CommandHost.BuildObserver(parsed);
        if (!string.IsNullOrWhiteSpace(host.Services.GetRequiredService<IConfiguration>()["Orca:SwarmKey"]))
        {
            await Console.Error.WriteLineAsync(Hosting.LegacyOptions.SwarmKeyRefusal).ConfigureAwait(false);
        }

        try
        {
            var swarm = parsed.Get(RunOptions.Swarm) ?? host.Services.GetRequiredService<IConfiguration>()["Orca:Swarm"] ?? "default";
            var connector = host.Services.GetRequiredService<ISwarmConnector>();
            if (!SwarmNames.Of(connector.Tenant, swarm).TryGet(out var names, out var problems))
            {
                return output.Problems(problems);
            }

            await using (connector.ConfigureAwait(false))
            {
                var overview = new SwarmOverview(connector.Store, names);
                return await overview.ReachAsync(ct).ConfigureAwait(false) is { } unreachable
                    ? output.Problem(unreachable)
                    : await InspectAsync(overview, parsed, output, ct).ConfigureAwait(false);
            }
        }
        catch (OptionsValidationException e)
        {
            return output.Problems([.. e.Failures.Select(failure => new Problem(failure))]);
        }
    }
}

/// <summary><c>orca drones</c>: lists the drones of a swarm.</summary>
internal sealed class DronesCommand : SwarmCommand
{
    private static readonly CommandOption OnlyWatchers = new(
        "--watchers", null, "List only the watchers. Without this option, --json lists only the drones.");

    public DronesCommand()
        : base(
            "drones",
            "Lists the drones (load generators) of a swarm with the runs that they take part in, and its watchers.",
            "orca drones --redis redis.internal:6379",
            "orca drones --redis redis.internal:6379 --tenant shop --json")
    {
        this.AddOptions(OnlyWatchers);
    }

    protected override async Task<int> InspectAsync(SwarmOverview swarm, ParseResult parsed, CommandOutput output, CancellationToken ct)
    {
        if (!(await swarm.GetWatchersAsync(TimeProvider.System, ct).ConfigureAwait(false)).TryGet(out var watchers, out var problems))
        {
            return output.Problems(problems);
        }

        if (parsed.Has(OnlyWatchers))
        {
            return ShowWatchers(watchers, output);
        }

        if (!(await swarm.GetDronesAsync(TimeProvider.System, ct).ConfigureAwait(false)).TryGet(out var drones, out problems))
        {
            return output.Problems(problems);
        }

        if (output.Json)
        {
            output.Value([.. drones.Select(drone => new DroneDocument(drone.Drone, drone.Host, drone.Version, drone.Run, drone.V, drone.Location))], ToolJsonContext.Default.IReadOnlyListDroneDocument);
        }
        else if (drones.Length == 0)
        {
            output.Text("No drones found. Start one with 'orca drone'.");
        }
        else
        {
            output.Text(CommandOutput.Format(Table.Of("Drones", drones,
            [
                new("drone", drone => drone.Drone),
                new("host", drone => drone.Host),
                new("location", drone => drone.Location is { } location ? new Cell(location) : null),
                new("version", drone => drone.Version),
                new("run", drone => drone.Run ?? "idle"),
            ])));
            if (drones.Select(drone => drone.Mismatch).OfType<string>().ToList() is [_, ..] mismatches)
            {
                mismatches.ForEach(mismatch => output.Text(PlainText.OneLine(mismatch)));
                output.Text(SwarmJson.VersionAdvice);
            }
        }

        if (!output.Json && watchers.Length > 0)
        {
            output.Text("");
            ShowWatchers(watchers, output);
        }

        return ExitCode.Passed;
    }

    private static int ShowWatchers(ListedWatcher[] watchers, CommandOutput output) => output.Result(
        [.. watchers.Select(one => new WatcherDocument(one.Name, one.Host, one.Version, one.Processes, one.IsWatching))],
        ToolJsonContext.Default.IReadOnlyListWatcherDocument,
        watchers.Length == 0 ? "No watchers found. Start one with 'orca watch'." : CommandOutput.Format(Table.Of("Watchers", watchers,
        [
            new("watcher", watcher => watcher.Name),
            new("host", watcher => watcher.Host),
            new("version", watcher => watcher.Version),
            new("processes", watcher => string.Join(", ", watcher.Processes)),
            new("state", watcher => watcher.IsWatching ? "watching" : "idle"),
        ])));
}

/// <summary><c>orca runs</c>: lists a swarm's recent runs.</summary>
internal sealed class RunsCommand() : SwarmCommand(
    "runs",
    "Lists a swarm's recent runs, most recently changed first.",
    "orca runs --redis redis.internal:6379",
    "orca runs --redis redis.internal:6379 --json")
{
    protected override async Task<int> InspectAsync(SwarmOverview swarm, ParseResult parsed, CommandOutput output, CancellationToken ct)
    {
        if (!(await swarm.GetRunsAsync(ct).ConfigureAwait(false)).TryGet(out var runs, out var problems))
        {
            return output.Problems(problems);
        }

        return output.Result(
            [.. runs.Select(run => new RunDocument(run.Run, run.Name, GetPhase(run), run.Verdict, run.Leader, run.Announced, run.Changed))],
            ToolJsonContext.Default.IReadOnlyListRunDocument,
            runs.Length == 0 ? "No recent runs found." : CommandOutput.Format(Table.Of("Runs", runs,
            [
                new("run", run => run.Run),
                new("phase", run => GetPhase(run)),
                new("verdict", run => run.Verdict ?? ""),
                new("took", run => run.Verdict is null ? "" : Figures.Clock(run.Changed - run.Announced)),
                new("changed", run => run.Changed.ToString("u", CultureInfo.InvariantCulture)),
                new("leader", run => run.Leader),
                new("plan", run => run.Name),
            ])));
    }

    private static string GetPhase(RunEntry run) => run.Phase.ToString().ToLowerInvariant();
}

/// <summary>A command that sends a request to the leader of a run.</summary>
internal abstract class RunRequestCommand : SwarmCommand
{
    private static readonly CommandOption Reason = new("--reason", "text", "The reason, shown in the report.");

    protected RunRequestCommand(string name, string description, params IReadOnlyList<string> examples)
        : base(name, description, examples)
    {
        Arguments.Add(Run);
        this.AddOptions(Reason);
    }

    protected Argument<string> Run { get; } = new("run") { Description = "The run ID, as listed by 'orca runs'." };

    /// <summary>Says who sends the request, and why.</summary>
    protected static string GetSender(ParseResult parsed) => $"{Environment.UserName} on {Environment.MachineName}" + (parsed.Get(Reason) is { } reason ? $": {reason}" : "");
}

/// <summary><c>orca stop</c>: asks a run's leader to end it.</summary>
internal sealed class StopCommand() : RunRequestCommand(
    "stop",
    "Stops a distributed run, which then writes its report.",
    "orca stop 20260102-030405-a1b2 --redis redis.internal:6379 --reason \"the target is down\"")
{
    protected override async Task<int> InspectAsync(SwarmOverview swarm, ParseResult parsed, CommandOutput output, CancellationToken ct)
    {
        var run = parsed.GetValue(Run)!;
        if (await swarm.StopAsync(run, GetSender(parsed), ct).ConfigureAwait(false) is { } problem)
        {
            return output.Problem(problem);
        }

        if (!output.Json)
        {
            output.Text($"Asked run '{run}' to stop. Its leader writes the report once the running iterations have ended.");
        }

        return ExitCode.Passed;
    }
}
