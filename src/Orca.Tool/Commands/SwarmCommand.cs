using System.CommandLine;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Orca.Hosting.Commands;
using Orca.Hosting.Connectors;
using Orca.Outputs.Views;
using Orca.Results.Text;
using Orca.Swarm;
using Orca.Tool.Output;

namespace Orca.Tool.Commands;

/// <summary>A command that inspects a swarm without joining it.</summary>
internal abstract class SwarmCommand : ToolCommand
{
    protected SwarmCommand(string name, string description, params IReadOnlyList<string> examples)
        : base(name, description, examples)
    {
        this.AddOptions([.. RunOptions.Connection, RunOptions.Json]);
        this.AddOptions(this is IServerCommand ? [RunOptions.Server, RunOptions.AllowHttp] : []);
    }

    protected abstract Task<int> InspectAsync(SwarmOverview swarm, ParseResult parsed, CommandOutput output, CancellationToken ct);

    protected override async Task<int> InvokeAsync(ParseResult parsed, CancellationToken ct)
    {
        var output = new CommandOutput(parsed.Has(RunOptions.Json));
        if (this is IServerCommand command)
        {
            if (parsed.Has(RunOptions.Server))
            {
                return await command.AskServerAsync(parsed, output, ct).ConfigureAwait(false);
            }

            OptionUses.Warn(parsed, "the command has no --server", RunOptions.AllowHttp);
        }

        using var host = CommandHost.BuildObserver(parsed);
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

/// <summary>A command of a swarm that can ask the dashboard of <c>--server</c> instead of Redis.</summary>
internal interface IServerCommand
{
    Task<int> AskServerAsync(ParseResult parsed, CommandOutput output, CancellationToken ct);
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

/// <summary>A command that sends a request to the leader of a run.</summary>
internal abstract class RunRequestCommand : SwarmCommand
{
    protected static readonly CommandOption Reason = new("--reason", "text", "The reason, shown in the report.");

    protected RunRequestCommand(string name, string description, params IReadOnlyList<string> examples)
        : base(name, description, examples)
    {
        Arguments.Add(Run);
        this.AddOptions(Reason);
    }

    protected Argument<string> Run { get; } = new("run") { Description = "The run ID, as listed by 'orca runs'." };

    protected string GetPath(ParseResult parsed, string command) => $"api/runs/{Uri.EscapeDataString(parsed.GetValue(Run)!)}/{command}";

    /// <summary>Says who sends the request, and why.</summary>
    protected static string GetSender(ParseResult parsed) => $"{Environment.UserName} on {Environment.MachineName}" + (parsed.Get(Reason) is { } reason ? $": {reason}" : "");
}
