using Orca.Analysis.Leaks;
using Orca.Diagnostics.EventPipe;
using Orca.Diagnostics.Model;
using Orca.Diagnostics.Processes;
using Orca.Plans;

namespace Orca.Diagnostics.Heaps;

/// <summary>The heaps of processes on this machine.</summary>
/// <param name="Found">The processes that exist.</param>
/// <param name="Missing">The others.</param>
internal sealed record LocalHeaps(List<ProcessHeap> Found, List<MissingProcess> Missing)
{
    private string? OtherListener { get; init; }

    /// <summary>Finds the processes that a source would watch. It doesn't touch them.</summary>
    public static async Task<LocalHeaps> FindAsync(EventPipeSource source, RunPlan? plan, TimeProvider clock, CancellationToken ct)
    {
        List<LocalProcess> found = [];
        List<MissingProcess> missing = [];
        foreach (var (name, search) in await source.SearchAsync(plan, ct).ConfigureAwait(false))
        {
            found.AddRange(search.TryGet(out var processes, out var problems) ? processes.Except(found).ToList() : []);
            missing.AddRange(problems.Take(1).Select(problem => new MissingProcess(name, problem)));
        }

        if (found.Count > ObservationSink.MaxServices)
        {
            var tooMany = new Problem($"Orca watches at most {ObservationSink.MaxServices} processes.") { Advice = "Name them by ID." };
            return new([], [new("", tooMany)]);
        }

        if (OperatingSystem.IsWindows())
        {
            var unfit = found.Select(process => ProcessSearch.CheckOnWindows(process, ProcessSearch.FindDotnet()));
            missing.AddRange(unfit.OfType<Problem>().Select(problem => new MissingProcess(null, problem)));
        }

        // The process at the target's port gets the load, however little it allocates.
        var searches = await new EventPipeSource(findsListener: true, [], clock).SearchAsync(plan, ct).ConfigureAwait(false);
        var listeners = searches.SelectMany(search => search.Found.TryGet(out var processes, out _) ? processes : []).ToList();
        var heaps = found.ConvertAll(process =>
            new ProcessHeap(process, source.NameAmong(process, found), listeners.Contains(process), clock));
        return new(heaps, missing) { OtherListener = listeners.Exists(found.Contains) ? null : listeners.FirstOrDefault()?.ToString() };
    }

    /// <summary>Reads one after another, so that only one snapshot takes memory at a time.</summary>
    public async Task<HeapReading[]> ReadAsync(bool takesSnapshot, CancellationToken ct)
    {
        List<HeapReading> readings = [];
        foreach (var heap in Found)
        {
            var reading = await heap.ReadAsync(takesSnapshot, ct).ConfigureAwait(false);
            readings.Add(reading with { OtherListener = OtherListener });
        }

        return [.. readings];
    }
}
