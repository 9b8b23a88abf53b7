using System.CommandLine;
using Orca.Hosting;
using Orca.Hosting.Commands;

namespace Orca.Tool.Commands;

/// <summary><c>orca watch</c>: runs beside a service, and watches it for the runs of a swarm.</summary>
internal sealed class WatchCommand : ToolCommand
{
    private static readonly CommandOption Process = new(
        "--process",
        "id or name",
        "The .NET process to watch during a run with --diagnose. Required. Can be repeated.",
        (options, text) => options.WatchedProcesses.Add(text));

    private static readonly CommandOption AllowLeakTests = new(
        "--allow-leak-tests",
        null,
        "Let 'orca leaks' force garbage collections in that process, and pause it for snapshots of its heap.",
        (options, _) => options.AllowLeakTests = true);

    private static readonly CommandOption WatcherName = new(
        "--name -n", "name", "The name of this replica in reports. Default: the machine's.", (options, text) => options.Name = text);

    public WatchCommand()
        : base(
            "watch",
            "Starts a watcher, which profiles a service on this machine. During a run with --diagnose, it reports to the leader why the service is slow.",
            "orca watch --redis redis.internal:6379 --process Shop",
            "orca watch --redis redis.internal:6379 --swarm staging --process Shop --process Payments") =>
        this.AddOptions([Process, AllowLeakTests, .. RunOptions.Connection, WatcherName, DroneCommand.Quiet]);

    protected override Task<int> InvokeAsync(ParseResult parsed, CancellationToken ct) =>
        DroneCommand.ServeAsync(parsed, builder => builder.AddOrcaWatcher(options => parsed.Apply(options).OwnsProcess = true), ct);
}
