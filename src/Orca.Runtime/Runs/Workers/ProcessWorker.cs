using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Globalization;
using System.Threading.Channels;
using Microsoft.Extensions.Logging;
using Orca.Execution.Warmup;
using Orca.Isolation;
using Orca.Measurement;
using Orca.Packages;
using Orca.Plans;
using Orca.Plans.Schedule;
using Orca.Runs.Workers.Child;
using Orca.Swarm;

namespace Orca.Runs.Workers;

/// <summary>Runs tests in a child process. If they crash or hang, only that process ends, with everything that it has started.</summary>
internal sealed class ProcessWorker(ProcessWorkerOptions options) : ITestWorker
{
    private static readonly TimeSpan ExitTimeout = TimeSpan.FromSeconds(3);

    // How long the engine may take to interrupt iterations, after the grace periods of load and teardown.
    private static readonly TimeSpan InterruptTimeout = TimeSpan.FromSeconds(6);
    private static readonly TimeSpan StandstillTimeout = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan WatchPeriod = TimeSpan.FromSeconds(1);

    private readonly ILogger _logger = options.Loggers.CreateLogger<ProcessWorker>();
    private readonly Channel<EncodedSnapshot> _snapshots = Channel.CreateBounded<EncodedSnapshot>(
        new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropOldest });

    private readonly ConcurrentDictionary<int, TaskCompletionSource<ResponseBody>> _requests = new();
    private readonly TaskCompletionSource<Problem?> _completion = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly ChildLog _log = new(options.Loggers);
    private SecretMask _mask = SecretMask.None;
    private WorkerAssignment? _assignment;
    private ChildProcess? _child;
    private TestOutput? _output;
    private PackageLease? _packageLease;
    private TestFiles? _files;
    private Task _watchingExit = Task.CompletedTask;
    private OwnedLoop? _watchingLoad;
    private Problem? _exitProblem;
    private volatile HeartbeatBody _heartbeat = new(0, IsDone: false, Epoch: 0);
    private int _epoch;
    private long _deadline = long.MaxValue;
    private int _request;

    public ChannelReader<EncodedSnapshot> Snapshots => _snapshots.Reader;

    public Task<Problem?> Completion => _completion.Task;

    public bool WaitsForCompiler { get; private set; }

    public string[]? Warnings { get; private set; }

    private RunPlan Plan => _assignment!.Plan;

    private PackageOptions Packages => LeaderPackages.Configure(options.Packages, _assignment!.Receive);

    public async Task<Problem?> PrepareAsync(WorkerAssignment assignment, CancellationToken ct)
    {
        _assignment = assignment;
        _mask = SecretMask.For(assignment.Spec, options.Secrets.GetValueOrDefault);

        var began = options.Clock.GetTimestamp();
        using var runtime = new ChildRuntime();
        if (!(BuiltInPackage.IsIn(assignment.Lock) ? options.Host : await InstallAsync(assignment, runtime, ct)).TryGet(out var host, out var problems))
        {
            return problems[0];
        }

        host = host with
        {
            SparesCompiler = CompilerWait.ShouldSpareCompiler(Plan, options.Processors),
            HasSmallQuota = options.Processors < 1,
        };
        _output = new TestOutput(assignment.RunId, _logger) { Mask = _mask, SharesConsole = host.SharesConsole };
        if (!ChildProcess.Start(host, options.Environment, options.MemoryLimit, _output, options.Clock, Receive).TryGet(out _child, out problems))
        {
            return problems[0];
        }

        _watchingExit = WatchExitAsync(_child);
        var outcome = await TimeLimit.RunAsync<ResponseBody>(
            "Loading the test package and constructing its tests (setUpTimeout)",
            Plan.SetUpTimeout,
            options.Clock,
            async token => await RequestAsync(FrameKind.Prepare, CreatePrepareBody, token),
            ct);
        if (!outcome.TryGet(out var response, out problems))
        {
            return problems[0];
        }

        WorkerLog.ChildReady(_logger, assignment.RunId, _child.Id, options.Clock.GetElapsedTime(began).TotalMilliseconds);
        WaitsForCompiler = response.WaitsForCompiler;
        Warnings = response.Warnings;
        return response.Problem;
    }

    public async Task<Outcome<SwarmSetUp>> SetUpSwarmAsync(DroneInfo place, CancellationToken ct)
    {
        var response = await RequestAsync(FrameKind.SetUpSwarm, request => new PlaceBody { Request = request, Index = place.Index, Count = place.Count }, ct);
        return response.ProblemWithCode is { } problem ? problem : response.SwarmSetUp!;
    }

    public async Task<Problem?> SetUpAsync(WorkerPlace place, CancellationToken ct)
    {
        _mask.AddShared(place.SwarmSetUp.Shared);
        return (await RequestAsync(FrameKind.SetUp, Describe, ct)).ProblemWithCode;

        PlaceBody Describe(int request) => new()
        {
            Request = request,
            Index = place.Drone.Index,
            Count = place.Drone.Count,
            Provisional = ShareBody.Create(place.Provisional),
            Placements = place.Placements,
            Late = place.Late,
            Locations = place.Locations,
            SwarmSetUp = place.SwarmSetUp,
        };
    }

    public async Task<ConnectionCheck?> CheckConnectionAsync(CancellationToken ct) =>
        (await RequestAsync(FrameKind.CheckConnection, request => new RequestBody(request), ct)).Check;

    public void Start(Share share, long start)
    {
        LimitEnd(start, Plan.Duration);
        _heartbeat = _heartbeat with { Timestamp = options.Clock.GetTimestamp() };
        _watchingLoad = new OwnedLoop(WatchLoadAsync);
        _child!.Send(FrameCodec.EncodeJson(FrameKind.Start, ShareBody.Create(share, start)));
    }

    public void Follow(ImmutableArray<LoadChange> changes) => _child!.Send(FrameCodec.EncodeJson(FrameKind.Follow, changes));

    public void Update(Share share)
    {
        Volatile.Write(ref _epoch, Math.Max(_epoch, share.Epoch));
        _child!.Send(FrameCodec.EncodeJson(FrameKind.Update, ShareBody.Create(share)));
    }

    // A child that has finished an older share may not be done yet.
    public WorkerHeartbeat Heartbeat
    {
        get
        {
            var heartbeat = _heartbeat;
            WorkerHeartbeat known = heartbeat.Epoch >= Volatile.Read(ref _epoch)
                ? new(heartbeat.Timestamp, heartbeat.IsDone, heartbeat.Progress)
                : new(heartbeat.Timestamp, IsDone: false, heartbeat.Progress is { } progress ? progress with { BlocksDone = [] } : null);
            return known with { Epoch = heartbeat.Epoch };
        }
    }

    public void ExtendLease(long until) => _child!.Send(FrameCodec.EncodeJson(FrameKind.ExtendLease, new LeaseBody(until)));

    public void Synchronize(long start, TimeSpan error) =>
        _child!.Send(FrameCodec.EncodeJson(FrameKind.Synchronize, new ClockBody(start, error.Ticks)));

    public void TakeReceipt(ReadOnlyMemory<byte> receipt) => _child!.Send(FrameCodec.Encode(FrameKind.Receipt, receipt.Span));

    public void Stop()
    {
        LimitEnd(options.Clock.GetTimestamp(), TimeSpan.Zero);
        _child!.Send(FrameCodec.Encode(FrameKind.Stop, []));
    }

    public async Task<Problem?> TearDownSwarmAsync(CancellationToken ct) =>
        (await RequestAsync(FrameKind.TearDownSwarm, request => new RequestBody(request), ct)).Problem;

    public async ValueTask DisposeAsync()
    {
        if (_child is { } child)
        {
            child.Send(FrameCodec.Encode(FrameKind.End, []));
            await Task.WhenAny(child.Ended, Task.Delay(ExitTimeout, options.Clock));
            await child.DisposeAsync();
            if (_output!.Dropped > 0)
            {
                WorkerLog.OutputTotal(_logger, _assignment!.RunId, _output.Dropped);
            }
        }

        await _watchingExit;
        if (_watchingLoad is not null)
        {
            await _watchingLoad.DisposeAsync();
        }

        _files?.Dispose();
        _packageLease?.Dispose();
        _snapshots.Writer.TryComplete();
        _completion.TrySetResult(null);
    }

    // Returns the host for the child, which depends on what the package needs.
    private async Task<Outcome<ChildHost>> InstallAsync(WorkerAssignment assignment, ChildRuntime runtime, CancellationToken ct)
    {
        var installer = new PackageInstaller(Packages, options.Loggers.CreateLogger<PackageInstaller>(), options.Clock);
        if (!(await installer.InstallAsync(assignment.Lock, ct)).TryGet(out var installed, out var problems))
        {
            return problems;
        }

        _packageLease = installer.Hold(assignment.Lock);
        if (!Cultures.AreInstalled)
        {
            WorkerLog.NoCultures(_logger, assignment.RunId);
        }

        return TestPackageContents.Read(installed).TryGet(out var contents, out problems)
            && TestFiles.Create(installed, contents, assignment, Packages, options.Clock, _logger).TryGet(out _files, out problems)
                ? runtime.Configure(options.Host, installed, contents)
                : problems;
    }

    private PrepareBody CreatePrepareBody(int request) => new()
    {
        Request = request,
        RunId = _assignment!.RunId,
        Drone = _assignment.Drone,
        Life = _assignment.Life,
        Location = _assignment.Location,
        Spec = EncodedSpec.Of(_assignment.Spec with { Culture = _assignment.Spec.Culture ?? CultureInfo.CurrentCulture.Name }),
        Lock = PackageLockJson.Write(_assignment.Lock),
        CacheFolder = Path.GetFullPath(Packages.CacheFolder),
        TestFolder = _files?.Folder,
        Secrets = NamedSecrets(),
        Targets = _assignment.Targets.Patterns,
        LogLevel = Enum.GetValues<LogLevel>().First(IsLogged),
    };

    // A filter for Orca's own categories doesn't apply to those of the test.
    private bool IsLogged(LogLevel level) =>
        level == LogLevel.None || _logger.IsEnabled(level) || options.Loggers.CreateLogger(_assignment!.Lock.Root.Id).IsEnabled(level);

    private Dictionary<string, string> NamedSecrets() =>
        SecretMask.ListNamed(Plan).Where(options.Secrets.ContainsKey).ToDictionary(name => name, name => options.Secrets[name]);

    private async Task<ResponseBody> RequestAsync<T>(FrameKind kind, Func<int, T> body, CancellationToken ct)
    {
        var request = Interlocked.Increment(ref _request);
        var response = _requests[request] = new(TaskCreationOptions.RunContinuationsAsynchronously);
        _child!.Send(FrameCodec.EncodeJson(kind, body(request)));
        if (Volatile.Read(ref _exitProblem) is { } ended)
        {
            response.TrySetResult(new ResponseBody(request, ended));
        }

        await using var cancelling = ct.Register(() => _child.Send(FrameCodec.EncodeJson(FrameKind.Cancel, new RequestBody(request))));
        return await response.Task is { IsCanceled: false } result ? result : throw new OperationCanceledException(ct);
    }

    private void Receive(Frame frame)
    {
        switch (frame.Kind)
        {
            case FrameKind.Response when FrameCodec.Body<ResponseBody>(frame) is var response:
                if (_requests.TryRemove(response.Request, out var pending))
                {
                    pending.TrySetResult(response with { Problem = _mask.Hide(response.Problem) });
                }

                break;
            case FrameKind.Snapshot:
                var head = frame.Body.Span;
                _snapshots.Writer.TryWrite(new(
                    BinaryPrimitives.ReadInt64LittleEndian(head),
                    TimeSpan.FromTicks(BinaryPrimitives.ReadInt64LittleEndian(head[8..])),
                    head[16] != 0,
                    frame.Body[17..]));
                break;
            case FrameKind.Completed when FrameCodec.Body<ResponseBody>(frame) is var end:
                Interlocked.Exchange(ref _deadline, long.MaxValue);
                _completion.TrySetResult(end.ProblemWithCode);
                _snapshots.Writer.TryComplete();
                break;
            case FrameKind.Heartbeat:
                _heartbeat = FrameCodec.Body<HeartbeatBody>(frame);
                break;
            case FrameKind.RequestStop:
                _assignment!.RequestStop?.Invoke(FrameCodec.Body<StopRequest>(frame));
                break;
            case FrameKind.Logged:
                _assignment!.Logged?.Invoke(FrameCodec.Body<TestLogEntry>(frame));
                break;
            case FrameKind.Log:
                _log.Write(FrameCodec.Body<LogBody>(frame));
                break;
            default:
                break;
        }
    }

    // When the child ends, its pending requests fail with the reason.
    private async Task WatchExitAsync(ChildProcess child)
    {
        var problem = (await child.Ended).ToProblem(_assignment!.Lock.Root.ToString(), options.MemoryLimit);
        Volatile.Write(ref _exitProblem, problem);
        foreach (var (request, pending) in _requests)
        {
            pending.TrySetResult(new ResponseBody(request, problem));
        }

        _completion.TrySetResult(problem);
        _snapshots.Writer.TryComplete();
    }

    private void LimitEnd(long from, TimeSpan load)
    {
        var allowed = load + Plan.EndingTime + InterruptTimeout;
        var deadline = from + (long)(allowed.TotalSeconds * options.Clock.TimestampFrequency);
        var seen = Interlocked.Read(ref _deadline);
        if (deadline < seen)
        {
            Interlocked.CompareExchange(ref _deadline, deadline, seen);
        }
    }

    // A test may block all threads of its process, which then can't end by itself. A process that stands still has long been replaced in its run.
    private async Task WatchLoadAsync(CancellationToken ct)
    {
        while (!_completion.Task.IsCompleted)
        {
            if (options.Clock.GetTimestamp() > Interlocked.Read(ref _deadline))
            {
                _child!.Kill($"it was still running {InterruptTimeout.TotalSeconds:0} s after its load and its grace periods. Its iterations may never return and block all threads");
                return;
            }

            if (options.Clock.GetElapsedTime(_heartbeat.Timestamp) > StandstillTimeout)
            {
                _child!.Kill($"it stood still for {StandstillTimeout.TotalSeconds:0} s");
                return;
            }

            await Task.Delay(WatchPeriod, options.Clock, ct);
        }
    }
}

/// <summary>Creates workers that run tests in a child process.</summary>
internal sealed class ProcessWorkerFactory(ProcessWorkerOptions options) : ITestWorkerFactory
{
    public ITestWorker Create() => new ProcessWorker(options);
}

/// <summary>Configures workers that run tests in a child process.</summary>
internal sealed record ProcessWorkerOptions
{
    public required ChildHost Host { get; init; }

    public required PackageOptions Packages { get; init; }

    /// <summary>The secrets of the drone, by name. The child process gets only those that the plan names.</summary>
    public required IReadOnlyDictionary<string, string> Secrets { get; init; }

    /// <summary>The limit of the child's managed heap, in bytes. Default: none.</summary>
    public long? MemoryLimit { get; init; }

    /// <summary>The processors that the drone may use. Default: those of this process.</summary>
    public double Processors { get; init; } = ControlGroup.ReadOwn().Processors ?? System.Environment.ProcessorCount;

    /// <summary>The environment variables that the child gets. Default: those that most programs need.</summary>
    public ChildEnvironment Environment { get; init; } = ChildEnvironment.Default;

    public required TimeProvider Clock { get; init; }

    public required ILoggerFactory Loggers { get; init; }
}
