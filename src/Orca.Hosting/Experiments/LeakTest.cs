using Microsoft.Extensions.Options;
using Orca.Analysis.Leaks;
using Orca.Hosting.Connectors;
using Orca.Hosting.Watchers;
using Orca.Plans;
using Orca.Results;
using Orca.Results.Text;

namespace Orca.Hosting.Experiments;

/// <summary>Runs the rounds of one test for leaks, and has the service's heap weighed after each.</summary>
internal sealed class LeakTest(
    LeakExperiment experiment,
    RunSpec spec,
    ExperimentOutput output,
    IOptions<OrcaOptions> configured,
    DiagnosticsPackage diagnostics,
    ISwarmConnector swarm,
    OrcaRun whole,
    TimeProvider clock)
{
    private readonly LeakLoad _load = new(spec.Plan, experiment.Iterations, experiment.Users);
    private readonly LeakSearch _search = new(isTimed: experiment.Iterations is null);
    private readonly long _began = clock.GetTimestamp();
    private readonly List<HeapReading> _underLoad = [];
    private LeakReport _report = new() { Name = spec.Plan.Name };
    private HeapReading[] _heaps = [];
    private int? _stopped;

    private LeakWording Wording => new(_search, _load);

    public async Task<LoadTestResult> RunAsync(Func<RunSpec, string, Task<LoadTestResult>> run)
    {
        if (!configured.Value.FindsLeaks)
        {
            // A program's setup has failed, and a run reports that.
            return await run(spec, configured.Value.Out).ConfigureAwait(false);
        }

        var opened = await diagnostics.OpenHeapsAsync(configured.Value, spec.Plan, swarm, whole.Stopping).ConfigureAwait(false);
        if (!opened.TryGet(out var probe, out var problems))
        {
            return new(ExitCode.BadInput, null, problems);
        }

        await using var _ = probe.ConfigureAwait(false);
        var obstacle = await WeighAsync(probe).ConfigureAwait(false);
        if (obstacle is not null && !_heaps.Any(heap => heap.SharesProcess))
        {
            return new(ExitCode.BadInput, null, [new(obstacle)]);
        }

        if (!output.CreateFolder(spec.Plan.Name, "leaks").TryGet(out var folder, out problems))
        {
            return new(ExitCode.BadInput, null, problems);
        }

        if (obstacle is null && _load.CreatePreparation() is { } first
            && await Preparation.RunAsync(spec with { Plan = first, Rows = _load.Rows }, run, output, folder, _load.SkipRowsOf)
                .ConfigureAwait(false) is { } end)
        {
            return end;
        }

        _report = _report with { Services = [.. _heaps.Select(heap => heap.Service)] };
        obstacle ??= await RunRoundsAsync(probe, next => run(next, Path.Combine(folder, "rounds"))).ConfigureAwait(false);
        if (_stopped is { } exitCode && _search.Rounds is [])
        {
            return output.GiveUp(folder, exitCode);
        }

        var report = Wording.Conclude(_report with { Result = _stopped is null ? LeakResult.CannotTell : LeakResult.Stopped }, obstacle);
        var finished =
            await output.FinishAsync(new LeakExperimentResult(report), folder, _stopped ?? report.ExitCode).ConfigureAwait(false);
        return finished with { Leaks = report };
    }

    /// <summary>Returns what ended the test early, or null.</summary>
    private async Task<string?> RunRoundsAsync(IHeapProbe probe, Func<RunSpec, Task<LoadTestResult>> run)
    {
        output.WriteLine($"Looking for leaks in {string.Join(", ", _report.Services)}. Each round ends with forced garbage collections.");
        try
        {
            while (_search.Next is { } kind)
            {
                if (await RunRoundAsync(kind, probe, run).ConfigureAwait(false) is { } obstacle)
                {
                    return obstacle;
                }

                if (_search.WantsSnapshot && _report.Notes.IsEmpty)
                {
                    await TakeSnapshotAsync(probe).ConfigureAwait(false);
                }
            }

            return _search.Result == LeakResult.NoLeak ? CheckForIdle() : null;
        }
        catch (OperationCanceledException) when (whole.Stopping.IsCancellationRequested)
        {
            // Without its last snapshot, a leak lacks only its names.
            _stopped = whole.StoppedExitCode;
            _report = _search.Next is null ? _report with { Notes = ["The test was stopped during its last snapshot."] } : _report;
            return _search.Next is null ? null : "The test was stopped before it had a result.";
        }
    }

    private async Task<string?> RunRoundAsync(LeakRoundKind kind, IHeapProbe probe, Func<RunSpec, Task<LoadTestResult>> run)
    {
        if (kind == LeakRoundKind.AfterRest)
        {
            output.WriteLine("The heap grows. The service now idles for a minute, so that caches can expire.");
            await Task.Delay(LeakSearch.Rest, clock, whole.Stopping).ConfigureAwait(false);
        }

        var (title, planned, before) = ($"{LeakExperimentResult.Name(kind),-10}", _load.CreatePlan(kind), _heaps);
        var result = await output.WatchAsync(title, default, run(spec with { Plan = planned, Rows = _load.Rows })).ConfigureAwait(false);
        whole.Stopping.ThrowIfCancellationRequested();
        if (result.Report is not { Verdict: not Verdict.Aborted } report)
        {
            // A run also aborts if the service is gone.
            var gone = _search.Rounds is [] ? null : await WeighAsync(probe).ConfigureAwait(false);
            _stopped = gone is null ? result.ExitCode : null;
            return gone ?? "A round was aborted before the test had a result.";
        }

        // A restart also makes requests fail, and is the better reason.
        if ((await WeighAsync(probe).ConfigureAwait(false) ?? LeakLoad.FindFlaw(report, planned)) is { } obstacle)
        {
            return obstacle;
        }

        _load.Add(kind, report);
        _underLoad.AddRange(kind == LeakRoundKind.Load ? _heaps : []);
        var room = ListRoom(before).Select(service => service.Rounds).DefaultIfEmpty(double.MaxValue).Min();
        if (kind != LeakRoundKind.AfterRest)
        {
            _load.LeaveRoom(room * LeakLoad.CountRequests(report));
        }

        _search.Add(new(kind, LeakLoad.CountRequests(report), _heaps.Sum(heap => heap.Bytes))
        {
            NativeBytes = _heaps.Any(heap => heap.NativeBytes is null) ? null : _heaps.Sum(heap => heap.NativeBytes),
            End = clock.GetElapsedTime(_began),
            RunId = report.RunId,
        });
        output.WriteLine($"{title} {Wording.DescribeRound()}");
        return kind == LeakRoundKind.Load && _search.Next is not null ? FindFull(before) : null;
    }

    /// <summary>Notes the processes that were idle in most rounds. If all were, returns that as an obstacle.</summary>
    private string? CheckForIdle()
    {
        var idle = _underLoad.GroupBy(heap => heap.Service)
            .Where(rounds => 2 * rounds.Count(heap => heap.WasIdle) > rounds.Count()).Select(rounds => rounds.Key).ToList();
        if (idle.Count == 0)
        {
            NoteOtherListener();
            return null;
        }

        var sentence = $"{Phrases.List(idle)} allocated almost nothing, so the requests probably went to another process. "
            + "Check --diagnose-process, and the target's address.";
        if (idle.Count == _heaps.Length)
        {
            return sentence;
        }

        _report = _report with { Notes = _report.Notes.Add(sentence) };
        return null;
    }

    // A busy process may only run its background jobs. But it may also be behind the listener, so this decides nothing.
    private void NoteOtherListener()
    {
        if (_heaps.All(heap => heap.OtherListener is not null))
        {
            var note = $"The target's port belongs to {_heaps[0].OtherListener}, which Orca didn't check. "
                + "If that is your service, leave out --diagnose-process.";
            _report = _report with { Notes = _report.Notes.Add(note) };
        }
    }

    // The test must not be what kills the service.
    private string? FindFull(HeapReading[] before) => (
        from room in ListRoom(before)
        where room.Rounds < 2
        let heap = room.Heap
        let free = LeakWording.Size(heap.FreeBytes!.Value)
        select $"The test ended early, because {heap.Service} has only {free} left below its memory limit.").FirstOrDefault();

    /// <summary>Lists how many more rounds like the last one each growing service has the memory for.</summary>
    private IEnumerable<(HeapReading Heap, double Rounds)> ListRoom(HeapReading[] before) =>
        from heap in _heaps
        join earlier in before on heap.Service equals earlier.Service
        let growth = heap.Bytes - earlier.Bytes + Math.Max(0, heap.NativeBytes - earlier.NativeBytes ?? 0)
        where growth > 0 && heap.FreeBytes is not null
        select (heap, (double)heap.FreeBytes!.Value / growth);

    /// <summary>Returns why a heap couldn't be read, or null.</summary>
    private async Task<string?> WeighAsync(IHeapProbe probe)
    {
        _heaps = await probe.ReadAsync(takesSnapshot: false, whole.Stopping).ConfigureAwait(false);
        return _heaps.Select(heap => heap.Fault).FirstOrDefault(fault => fault is not null);
    }

    // A missing snapshot costs only the names.
    private async Task TakeSnapshotAsync(IHeapProbe probe)
    {
        output.WriteLine("Orca asks for a snapshot of the heap, which pauses the service for seconds, and takes memory in it.");
        var heaps = await probe.ReadAsync(takesSnapshot: true, whole.Stopping).ConfigureAwait(false);
        var requests = Growth.CountRequests(_search.SinceRest);
        var kept =
            from objects in heaps.SelectMany(heap => heap.Kept ?? [])
            group objects by (objects.Type, objects.Holder) into same
            select same.First() with { Count = same.Sum(one => one.Count), Bytes = same.Sum(one => one.Bytes), Requests = requests };
        _report = _report with
        {
            Kept = [.. kept.OrderByDescending(objects => objects.Bytes)],
            Notes = [.. heaps.Select(heap => heap.Fault ?? heap.NoSnapshot).OfType<string>()],
        };
    }
}
