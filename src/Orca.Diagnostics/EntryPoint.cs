using Microsoft.Extensions.Logging;
using Orca.Diagnostics.EventPipe;
using Orca.Diagnostics.Model;
using Orca.Diagnostics.Otlp;
using Orca.Diagnostics.Watching;
using Orca.Hosting;
using Orca.Hosting.Connectors;
using Orca.Hosting.Services;
using Orca.Hosting.Watchers;
using Orca.Plans;
using Orca.Results;

namespace Orca.Diagnostics;

/// <summary>Creates a sink for each run that watches its target, and runs a watcher. Orca.Hosting finds this class by its name.</summary>
internal sealed class EntryPoint(TimeProvider clock) : IDiagnostics, IAsyncDisposable
{
    private OtlpReceiver? _receiver;

    public Outcome<IRunSink> CreateSink(OrcaOptions options, TargetWatch watch, ISwarmConnector swarm, ISwarmConnector watchers)
    {
        var local = new EventPipeSource(options.FindsListener, [.. options.DiagnoseProcesses], clock);
        List<IDiagnosisSource> sources =
        [
            WatchChannel.Open(watchers, options.Swarm, clock) is { } channel
                ? new WatcherSource(local, channel) { IsExpected = !string.IsNullOrWhiteSpace(options.DiagnoseRedis) }
                : local,
        ];
        if (!string.IsNullOrWhiteSpace(options.DiagnoseOtlp))
        {
            var token = string.IsNullOrWhiteSpace(options.DiagnoseOtlpToken) ? null : options.DiagnoseOtlpToken.Trim();
            var receiver = LazyInitializer.EnsureInitialized(ref _receiver, () => new(options.DiagnoseOtlp, token, Console.Error, clock));
            sources.Add(new OtlpSource(receiver, clock));
        }

        return new DiagnosisSink(sources, watch.WatchedBefore)
        {
            Swarm = WatchChannel.Open(swarm, options.Swarm, clock)?.Watchers,
            Goal = (options.CountWork, options.Diagnoses) switch
            {
                (false, _) => WatchGoal.Diagnosis,
                (true, false) => WatchGoal.Counts,
                _ => WatchGoal.Both,
            },
            Sampling = watch.Sampling,
            HasHook = watch.HasHook,
        };
    }

    public Task<Outcome<IHeapProbe>> OpenHeapsAsync(OrcaOptions options, RunPlan plan, ISwarmConnector watchers, CancellationToken ct) =>
        HeapProbe.OpenAsync(options, plan, WatchChannel.Open(watchers, options.Swarm, clock), clock, ct);

    public Task<Outcome<ChangedMethod[]>> FindChangedMethodsAsync(
        int processId, string folder, List<ChangedFile> changes, CancellationToken ct) =>
        MethodCoverage.ReadAsync(processId, folder, changes, clock, ct);

    public Stream OpenHook() => typeof(EntryPoint).Assembly.GetManifestResourceStream(HookFile.Name)!;

    public Task WatchAsync(OrcaOptions options, ISwarmConnector swarm, ILogger logger, CancellationToken ct)
    {
        var name = string.IsNullOrWhiteSpace(options.Name) ? Environment.MachineName : options.Name;
        var watcher = new Watcher(WatchChannel.Open(swarm, options.Swarm, clock)!, name, [.. options.WatchedProcesses], logger)
        {
            AllowsLeakTests = options.AllowLeakTests,

            // An idle process would keep the memory that reading stacks took.
            AfterRun = options.OwnsProcess ? () => GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, true, true) : null,
        };
        return watcher.RunAsync(ct);
    }

    public ValueTask DisposeAsync() => _receiver?.DisposeAsync() ?? default;
}
