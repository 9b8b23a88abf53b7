using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Diagnostics;
using Orca.Isolation;
using Orca.Packages;
using Orca.Plans;

namespace Orca.Runs.Workers.Child;

/// <summary>Handles the drone's frames in the child process, with a worker that runs the tests.</summary>
internal sealed class ChildSession(Stream output) : IAsyncDisposable
{
    private static readonly TimeSpan HeartbeatPeriod = TimeSpan.FromMilliseconds(200);

    private readonly TaskCompletionSource _completion = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly ConcurrentDictionary<int, CancellationTokenSource> _running = new();
    private readonly Lock _writing = new();
    private readonly ManualResetEvent _ended = new(initialState: false);
    private InProcessWorker? _worker;
    private ForwardedLoggers? _loggers;
    private Task _pumping = Task.CompletedTask;
    private int _epoch;

    /// <summary>Completes when the drone has sent its last frame.</summary>
    public Task Completion => _completion.Task;

    /// <summary>Handles frames on this thread. If the drone ends, kills this process.</summary>
    public void Listen(Stream input)
    {
        while (FrameCodec.Read(input) is { } frame)
        {
            Handle(frame);
        }

        // Without the drone, this process may not load the target, and nothing receives its results.
        ProcessGroup.Kill(Environment.ProcessId, Environment.GetEnvironmentVariable(ProcessGroup.Variable)!);
        Process.GetCurrentProcess().Kill();
    }

    public async ValueTask DisposeAsync()
    {
        if (_worker is not null)
        {
            await _worker.DisposeAsync();
        }

        await _pumping;
        _ended.Set();
        if (_loggers is not null)
        {
            await _loggers.DisposeAsync();
        }
    }

    private void Handle(in Frame frame)
    {
        switch (frame.Kind)
        {
            case FrameKind.Prepare when FrameCodec.Body<PrepareBody>(frame) is var body:
                Respond(body.Request, async token => new ResponseBody(body.Request, await PrepareAsync(body, token))
                {
                    WaitsForCompiler = _worker is { WaitsForCompiler: true },
                    Warnings = _worker?.Warnings,
                });
                break;
            case FrameKind.SetUpSwarm when FrameCodec.Body<PlaceBody>(frame) is var body:
                Respond(body.Request, token => SetUpSwarmAsync(body, token));
                break;
            case FrameKind.SetUp when FrameCodec.Body<PlaceBody>(frame) is var body:
                Respond(body.Request, async token => new ResponseBody(body.Request, await _worker!.SetUpAsync(ToPlace(body), token)));
                break;
            case FrameKind.CheckConnection when FrameCodec.Body<RequestBody>(frame) is var body:
                Respond(body.Request, async token =>
                    new ResponseBody(body.Request, null) { Check = await _worker!.CheckConnectionAsync(token) });
                break;
            case FrameKind.TearDownSwarm when FrameCodec.Body<RequestBody>(frame) is var body:
                Respond(body.Request, async token => new ResponseBody(body.Request, await _worker!.TearDownSwarmAsync(token)));
                break;
            case FrameKind.Cancel:
                if (_running.TryGetValue(FrameCodec.Body<RequestBody>(frame).Request, out var cancelled))
                {
                    _ = cancelled.CancelAsync();
                }

                break;
            case FrameKind.Start when FrameCodec.Body<ShareBody>(frame) is var body:
                _worker!.Start(body.ToShare(), body.Start);
                _pumping = Task.Run(PumpAsync);
                new Thread(Beat) { IsBackground = true, Name = "Orca heartbeat" }.Start();
                break;
            case FrameKind.Update when FrameCodec.Body<ShareBody>(frame) is var body:
                _worker!.Update(body.ToShare());
                Volatile.Write(ref _epoch, Math.Max(_epoch, body.Epoch));
                break;
            case FrameKind.Follow:
                _worker!.Follow(FrameCodec.Body<ImmutableArray<LoadChange>>(frame));
                break;
            case FrameKind.ExtendLease:
                _worker!.ExtendLease(FrameCodec.Body<LeaseBody>(frame).Until);
                break;
            case FrameKind.Synchronize when FrameCodec.Body<ClockBody>(frame) is var clock:
                _worker!.Synchronize(clock.Start, TimeSpan.FromTicks(clock.Error));
                break;
            case FrameKind.Receipt:
                _worker!.TakeReceipt(frame.Body);
                break;
            case FrameKind.Stop:
                _worker!.Stop();
                break;
            case FrameKind.End:
                _completion.TrySetResult();
                break;
            default:
                throw new InvalidDataException($"A drone of another version sent a {frame.Kind}.");
        }
    }

    private void Respond(int request, Func<CancellationToken, Task<ResponseBody>> work)
    {
        var cancelled = _running[request] = new();
        _ = Task.Run(async () =>
        {
            try
            {
                Send(FrameCodec.EncodeJson(FrameKind.Response, await work(cancelled.Token)));
            }
            catch (OperationCanceledException) when (cancelled.IsCancellationRequested)
            {
                Send(FrameCodec.EncodeJson(FrameKind.Response, new ResponseBody(request, null) { IsCanceled = true }));
            }
            catch (Exception e)
            {
                var problem = new Problem($"The test's process failed with {e.GetType().FullName}: {e.Message}");
                Send(FrameCodec.EncodeJson(FrameKind.Response, new ResponseBody(request, problem)));
            }
        });
    }

    private Task<Problem?> PrepareAsync(PrepareBody body, CancellationToken ct)
    {
        if (!PackageLockJson.Read(body.Lock).TryGet(out var pinned, out var problems)
            || !body.Spec.Decode().TryGet(out var spec, out problems))
        {
            return Task.FromResult<Problem?>(problems[0]);
        }

        Cultures.Use(spec.Culture ?? "");
        _loggers = new ForwardedLoggers(body.LogLevel, log => Send(FrameCodec.EncodeJson(FrameKind.Log, log)));
        _worker = new InProcessWorker(new InProcessWorkerOptions
        {
            Packages = new PackageOptions { ConfigurationRoot = body.CacheFolder, CacheFolder = body.CacheFolder },
            Secrets = new Dictionary<string, string>(body.Secrets, StringComparer.OrdinalIgnoreCase),
            Clock = TimeProvider.System,
            Loggers = _loggers,
            OwnsProcess = true,
            TestFolder = body.TestFolder,
        });
        var assignment = new WorkerAssignment(body.RunId, body.Drone, body.Life, spec, pinned)
        {
            Location = body.Location,
            Targets = new([.. body.Targets]),
            RequestStop = request => Send(FrameCodec.EncodeJson(FrameKind.RequestStop, request)),
            Logged = entry => Send(FrameCodec.EncodeJson(FrameKind.Logged, entry)),
        };
        return _worker.PrepareAsync(assignment, ct);
    }

    private async Task<ResponseBody> SetUpSwarmAsync(PlaceBody body, CancellationToken ct) =>
        (await _worker!.SetUpSwarmAsync(new DroneInfo(body.Index, body.Count), ct)).TryGet(out var result, out var problems)
            ? new ResponseBody(body.Request, null) { SwarmSetUp = result }
            : new ResponseBody(body.Request, problems[0]);

    private static WorkerPlace ToPlace(PlaceBody body) => new(
        new DroneInfo(body.Index, body.Count),
        body.Provisional!.ToShare(),
        body.SwarmSetUp!)
    {
        Placements = body.Placements,
        Late = body.Late,
        Locations = body.Locations,
    };

    private async Task PumpAsync()
    {
        await foreach (var snapshot in _worker!.Snapshots.ReadAllAsync())
        {
            var body = new byte[17 + snapshot.Bytes.Length];
            BinaryPrimitives.WriteInt64LittleEndian(body, snapshot.Sequence);
            BinaryPrimitives.WriteInt64LittleEndian(body.AsSpan(8), snapshot.RunTime.Ticks);
            body[16] = snapshot.Final ? (byte)1 : (byte)0;
            snapshot.Bytes.Span.CopyTo(body.AsSpan(17));
            Send(FrameCodec.Encode(FrameKind.Snapshot, body));
        }

        Send(FrameCodec.EncodeJson(FrameKind.Completed, new ResponseBody(0, await _worker.Completion)));
    }

    // On a separate thread, so that heartbeats get through even if a test blocks all threads of the pool.
    private void Beat()
    {
        while (!_pumping.IsCompleted)
        {
            var epoch = Volatile.Read(ref _epoch);
            var (_, isDone, progress) = _worker!.Heartbeat;
            var heartbeat = new HeartbeatBody(TimeProvider.System.GetTimestamp(), isDone, epoch, progress);
            Send(FrameCodec.EncodeJson(FrameKind.Heartbeat, heartbeat));
            _ended.WaitOne(HeartbeatPeriod);
        }
    }

    private void Send(ReadOnlyMemory<byte> frame)
    {
        lock (_writing)
        {
            try
            {
                output.Write(frame.Span);
            }
            catch (IOException)
            {
                // The drone has ended, so Listen kills this process.
            }
        }
    }
}
