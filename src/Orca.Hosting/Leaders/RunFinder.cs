using System.Text.RegularExpressions;
using Orca.Hosting.History;
using Orca.Plans;
using Orca.Swarm;

namespace Orca.Hosting.Leaders;

/// <summary>Finds and lists runs in this host, in Redis, in the folder of reports, and in Elasticsearch, in that order.</summary>
internal sealed partial class RunFinder(
    RunBoard board, LedRuns led, SwarmWatch swarm, ReportHistory history, RunCatalog catalog, TimeProvider clock)
{
    private static readonly TimeSpan LongestWait = TimeSpan.FromSeconds(15);

    public static RunPlan? ReadPlan(Results.RunReport report) =>
        PlanFile.ReadOfReport(report.Plan).TryGet(out var plan, out _) ? plan : null;

    /// <summary>Waits until a run has its first progress or its result. Returns false if that takes too long.</summary>
    public async Task<bool> WaitForNewsAsync(OrcaRun run, CancellationToken ct)
    {
        var began = clock.GetTimestamp();
        while (run.Tracker.News.Progress is not { Document.IsOver: false } && !run.Completion.IsCompleted)
        {
            if (clock.GetElapsedTime(began) > LongestWait)
            {
                return run.Plan is not null;
            }

            await Task.Delay(TimeSpan.FromMilliseconds(20), clock, ct);
        }

        return true;
    }

    /// <summary>Returns whether a run has ended. If only Redis has a finished run, it waits until this host has read that.</summary>
    public async Task<bool> HasEndedAsync(OrcaRun run, CancellationToken ct)
    {
        if (run.Tracker.News.Progress is { Document.IsOver: true })
        {
            await ((Task)run.Completion.WaitAsync(LongestWait, clock, ct)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        return run.State == OrcaRunState.Ended;
    }

    /// <summary>Finds a run by its identity, or the latest one with an ID.</summary>
    /// <exception cref="IOException">Redis is unavailable or this host stops, and nothing else has the run.</exception>
    public async Task<OrcaRun?> FindAsync(string reference, bool asksArchive, CancellationToken ct)
    {
        var id = RunIdentity.GetId(reference);
        if (await FindHereAsync(id, ct) is { } here && (reference == id || reference == here.Summary.Identity))
        {
            return here;
        }

        // An ID can be used again, so a run in Redis comes before the reports of others.
        var (document, outage) = await ReadDocumentAsync(id, ct);
        document = RunIdentity.Names(reference, id, document?.Announced) ? document : null;
        var past = await history.FindRunAsync(document is null ? reference : RunIdentity.Of(id, document.Announced), ct);
        if (document is not { IsOver: false } && past is { IsUnfinished: false } && await ReadReportAsync(past, ct) is { } reported)
        {
            return reported;
        }

        if (document is not null)
        {
            await swarm.ReadAsync(ct);
            return await FollowAsync(id, ct);
        }

        if (asksArchive && await ReadArchiveAsync(past?.Head!.Identity ?? reference, ct) is { } archived)
        {
            return archived;
        }

        if (outage is not null)
        {
            throw new IOException(outage.ToString());
        }

        // Its process was killed, and no leader can take it over.
        return past is { IsUnfinished: true } && !past.IsRunning(clock.GetUtcNow()) ? await ReadReportAsync(past, ct) : null;
    }

    public async Task<IReadOnlyList<OrcaRunSummary>> ListAsync(CancellationToken ct)
    {
        var reading = catalog.ListAsync(ct);
        var listed = swarm.IsSwarm && (await swarm.ReadAsync(ct)).TryGet(out var runs, out _)
            ? runs.Entries.Select(entry => OrcaRunSummary.Of(entry) with { PlaceInLine = runs.Line.PlaceOf(entry.Run)?.Number })
            : [];
        var here = board.Going.Concat(led.Runs.Where(run => run.State == OrcaRunState.Ended)).Where(run => run.Plan is not null);
        var stored = (await reading).Runs.Select(run => OrcaRunSummary.Of(run.Summary));
        var all = here.Select(run => run.Summary).Concat(stored).Concat(listed).DistinctBy(run => run.Id);
        return [.. all.OrderBy(run => run.State == OrcaRunState.Ended).ThenByDescending(run => run.Time)];
    }

    [GeneratedRegex(@"\A[a-z0-9-]{1,60}\z")]
    private static partial Regex RunId();

    private async Task<OrcaRun?> FindHereAsync(string id, CancellationToken ct) => board.Find(id) is { } run
        ? await WaitUntilAnnouncedAsync(run, ct)
        : led.Runs.LastOrDefault(own => own.Id == id && own.State == OrcaRunState.Ended);

    // Starts of this host with the run's key have its place on the board, until each learns that it has lost the race.
    private async Task<OrcaRun> FollowAsync(string id, CancellationToken ct)
    {
        while (true)
        {
            if (await WaitUntilAnnouncedAsync(swarm.Follow(id), ct) is { } run)
            {
                return run;
            }
        }
    }

    /// <summary>Returns null for a start that has failed, which has left the board by then.</summary>
    private async Task<OrcaRun?> WaitUntilAnnouncedAsync(OrcaRun run, CancellationToken ct)
    {
        await Task.WhenAny(run.Announced.Task, run.Completion).WaitAsync(ct);
        if (run.IsFollowed && !await WaitForNewsAsync(run, ct))
        {
            throw new IOException($"Redis didn't return run {run.Id} in time.");
        }

        // A host that stops no longer reads runs. Without its plan, the run would seem to be aborted, and to be nobody's.
        if (run is { IsFollowed: true, Plan: null, Completion.IsCompleted: true } && await run.Completion is { IsLedElsewhere: true } left)
        {
            throw new IOException(left.Problems[0].ToString());
        }

        return run.Announced.Task.IsCompleted ? run : null;
    }

    private async Task<(RunDocument? Document, Problem? Outage)> ReadDocumentAsync(string id, CancellationToken ct)
    {
        if (!swarm.IsSwarm || !RunId().IsMatch(id))
        {
            return default;
        }

        if (!(await swarm.Store.ReadAsync(swarm.Names.Run(id), ["run"], ct)).TryGet(out var registers, out var problems))
        {
            return (null, problems[0]);
        }

        return registers.TryGetValue("run", out var register) && SwarmJson.ReadRun(register).TryGet(out var document, out _)
            ? (document, null)
            : default;
    }

    private static async Task<OrcaRun?> ReadReportAsync(PastRun past, CancellationToken ct) =>
        await ReportHistory.ReadAsync(past, ct) is { } report
            ? new(report.RunId, new(report.ExitCode, report, [])) { Plan = ReadPlan(report) }
            : null;

    private async Task<OrcaRun?> ReadArchiveAsync(string reference, CancellationToken ct)
    {
        var finished = (await catalog.ListAsync(ct)).Runs.Select(run => run.Summary);
        if (finished.FirstOrDefault(run => RunIdentity.Names(reference, run.Id, run.Announced)) is not { } found)
        {
            return null;
        }

        var summary = OrcaRunSummary.Of(found);
        var missing = new Problem($"This host has no report of run {found.Id}, only its summary from Elasticsearch.");
        return new(found.Id, new(summary.ExitCode!.Value, null, [missing])) { Listed = summary };
    }
}
