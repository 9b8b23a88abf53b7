using System.Collections.Immutable;
using System.Threading.Channels;
using Orca.Packages;
using Orca.Plans;
using Orca.Plans.Schedule;
using Orca.Swarm;

namespace Orca.Runs.Workers;

/// <summary>Runs the tests of one run on one drone, in the drone's process or in a child process.</summary>
/// <remarks>
/// Call the members in their order, one at a time. Call <see cref="ExtendLease"/>, <see cref="Update"/>, and <see cref="Stop"/> at any time
/// after <see cref="Start"/>. Failures are returned, not thrown. Disposing the worker ends its load.
/// </remarks>
internal interface ITestWorker : IAsyncDisposable
{
    /// <summary>Gets whether the setup will wait for .NET's optimizing compiler, once the tests are prepared.</summary>
    bool WaitsForCompiler => false;

    /// <summary>Gets warnings about the services of the tests once they are prepared, or null.</summary>
    string[]? Warnings => null;

    /// <summary>Installs and loads the package, and constructs the tests of all scenarios.</summary>
    Task<Problem?> PrepareAsync(WorkerAssignment assignment, CancellationToken ct);

    /// <summary>Runs the setup for the swarm of each test that has one.</summary>
    Task<Outcome<SwarmSetUp>> SetUpSwarmAsync(DroneInfo place, CancellationToken ct);

    /// <summary>Runs the setup of the tests, and starts the users that the share needs at run time zero.</summary>
    Task<Problem?> SetUpAsync(WorkerPlace place, CancellationToken ct);

    /// <summary>Opens one connection to the target, and sends no request. Returns null if the tests would open none.</summary>
    Task<ConnectionCheck?> CheckConnectionAsync(CancellationToken ct) => Task.FromResult<ConnectionCheck?>(null);

    /// <summary>Starts the load at run time zero, whose timestamp is <paramref name="start"/>.</summary>
    void Start(Share share, long start);

    /// <summary>Replaces the share of the load.</summary>
    void Update(Share share);

    /// <summary>Takes all changes of the load so far, at any time after the setup.</summary>
    void Follow(ImmutableArray<LoadChange> changes);

    /// <summary>Gets the latest heartbeat of the process that runs the tests, after <see cref="Start"/>.</summary>
    WorkerHeartbeat Heartbeat { get; }

    /// <summary>Allows the worker to start iterations until a timestamp. Before the first call it may start none.</summary>
    void ExtendLease(long until);

    /// <summary>Takes the timestamp of run time zero by the latest comparison of clocks, and its error. Only stamps use it.</summary>
    void Synchronize(long start, TimeSpan error)
    {
    }

    /// <summary>Takes the leader's receipt for the events of queues, after <see cref="Start"/>.</summary>
    void TakeReceipt(ReadOnlyMemory<byte> receipt)
    {
    }

    /// <summary>Ends the load: starts no more iterations.</summary>
    void Stop();

    /// <summary>Snapshots at the same run times on all drones. A new one replaces an unread one. Completes after the final one.</summary>
    ChannelReader<EncodedSnapshot> Snapshots { get; }

    /// <summary>Completes after the last iteration, the teardown of the tests, and the final snapshot, with a problem if one of these failed.</summary>
    Task<Problem?> Completion { get; }

    /// <summary>Runs the teardown for the swarm of each test that has one.</summary>
    Task<Problem?> TearDownSwarmAsync(CancellationToken ct);
}

/// <summary>Creates a worker for each run.</summary>
internal interface ITestWorkerFactory
{
    /// <summary>Why tests run in the drone's process although they should have their own, or null.</summary>
    Problem? NotIsolated => null;

    ITestWorker Create();
}

/// <summary>A heartbeat of the process that runs the tests.</summary>
/// <param name="Timestamp">When it was sent.</param>
/// <param name="IsDone">Whether the worker has finished its shares.</param>
/// <param name="Progress">How far its iterations stages have come, or null.</param>
internal sealed record WorkerHeartbeat(long Timestamp, bool IsDone, IterationProgress? Progress = null)
{
    /// <summary>The epoch of the newest share that the process had taken by then.</summary>
    public int Epoch { get; init; }
}

/// <summary>The run, spec, and package for a worker.</summary>
internal sealed record WorkerAssignment(string RunId, string Drone, string Life, RunSpec Spec, PackageLock Lock)
{
    public RunPlan Plan => Spec.Plan;

    /// <summary>The drone's location. Default: none.</summary>
    public string? Location { get; init; }

    /// <summary>The hosts that the drone allows. Default: all.</summary>
    public TargetRules Targets { get; init; } = TargetRules.Any;

    /// <summary>Gets packages from the leader. Default: none, so they come from the feeds.</summary>
    public ReceivePackage? Receive { get; init; }

    /// <summary>Asks the leader to end the load. The worker calls it on any thread, before its final snapshot. Default: nothing.</summary>
    public Action<StopRequest>? RequestStop { get; init; }

    /// <summary>Gets a sample of the test's warnings and errors, on any thread. Default: nothing does.</summary>
    public Action<TestLogEntry>? Logged { get; init; }

    /// <summary>Gets the folder with the files that the test has written, after the run. Default: the drone's log names it.</summary>
    public Action<string>? WroteFiles { get; init; }
}

/// <summary>The place of a drone among the drones of a run.</summary>
/// <param name="Drone">Its index, and the number of drones.</param>
/// <param name="Provisional">Its share if all drones start.</param>
/// <param name="SwarmSetUp">The result of the setup for the swarm.</param>
internal sealed record WorkerPlace(DroneInfo Drone, Share Provisional, SwarmSetUp SwarmSetUp)
{
    /// <inheritdoc cref="RunDocument.Placements"/>
    public ImmutableArray<Placement> Placements { get; init; } = [];

    /// <summary>How the drone replaces another, or null if it takes part from the start.</summary>
    public LateStart? Late { get; init; }

    /// <summary>The location of each drone by its index, or null if the plan has no locations.</summary>
    public string?[]? Locations { get; init; }
}

/// <summary>An encoded snapshot.</summary>
internal sealed record EncodedSnapshot(long Sequence, TimeSpan RunTime, bool Final, ReadOnlyMemory<byte> Bytes);
