using Orca.Diagnostics.Model;
using Orca.Diagnostics.Processes;
using Orca.Plans;

namespace Orca.Diagnostics.EventPipe;

/// <summary>Watches .NET processes on this machine, through the diagnostics socket that each of them has.</summary>
/// <param name="findsListener">Whether to watch the process that listens on the target's port.</param>
/// <param name="named">The IDs or names of further processes, or the URLs that they listen on.</param>
/// <param name="clock">The clock.</param>
internal sealed class EventPipeSource(bool findsListener, IReadOnlyList<string> named, TimeProvider clock) : IDiagnosisSource
{
    private readonly List<ProcessWatch> _watches = [];

    /// <summary>Gets the name that tells these processes from their replicas on other machines, or null.</summary>
    public string? Host { get; init; }

    public async Task<Problem?> StartAsync(TargetModel model, RunPlan plan, CancellationToken ct)
    {
        var missing = await AttachAsync(model, plan, ct).ConfigureAwait(false);
        return model.NoteAllButFirst(missing.ConvertAll(process => process.Problem));
    }

    /// <summary>Begins to watch the processes that it finds, and returns the others.</summary>
    public async Task<List<MissingProcess>> AttachAsync(ObservationSink sink, RunPlan? plan, CancellationToken ct)
    {
        Dictionary<LocalProcess, string?> processes = [];
        List<MissingProcess> missing = [];
        foreach (var (name, search) in await SearchAsync(plan, ct).ConfigureAwait(false))
        {
            if (search.TryGet(out var found, out var problems))
            {
                Array.ForEach(found, process => processes.TryAdd(process, name));
            }
            else
            {
                missing.Add(new(name, problems[0]));
            }
        }

        if (processes.Count > ObservationSink.MaxServices)
        {
            return [new("", new($"Orca watches at most {ObservationSink.MaxServices} processes.") { Advice = "Name them by ID." })];
        }

        List<Task> preparing = [];
        foreach (var (process, name) in processes)
        {
            var attached = await ProcessWatch.StartAsync(process, NameAmong(process, [.. processes.Keys]), sink, clock, ct)
                .ConfigureAwait(false);
            if (!attached.TryGet(out var watch, out var problems))
            {
                missing.Add(new(name, problems[0]));
                continue;
            }

            lock (_watches)
            {
                _watches.Add(watch);
            }

            preparing.Add(watch.PrepareCountingAsync(ct));
        }

        await Task.WhenAll(preparing).ConfigureAwait(false);
        return missing;
    }

    public Task CompleteAsync(bool needsDetails, CancellationToken ct) =>
        Task.WhenAll(TakeWatches().Select(watch => watch.CompleteAsync(needsDetails, ct)));

    public async ValueTask DisposeAsync() => await CompleteAsync(needsDetails: false, CancellationToken.None).ConfigureAwait(false);

    public string NameAmong(LocalProcess process, List<LocalProcess> all)
    {
        var alike = all.FindAll(other => other.Name == process.Name);
        var number = process.HiddenSocket is null ? process.Id : alike.IndexOf(process) + 1;
        var name = alike.Count > 1 ? $"{process.Name} {number}" : process.Name;
        return Host is null ? name : $"{name} on {Host}";
    }

    public async Task<List<(string? Name, Outcome<LocalProcess[]> Found)>> SearchAsync(RunPlan? plan, CancellationToken ct)
    {
        List<(string?, Outcome<LocalProcess[]>)> searches = [];
        if (findsListener && plan is not null)
        {
            // Each scenario can have its own way to the target.
            foreach (var http in plan.Scenarios.Select(scenario => scenario.Http).DefaultIfEmpty(new()).Distinct())
            {
                searches.Add((null, await ProcessSearch.ByAddressAsync(plan.Target, http, clock, ct).ConfigureAwait(false)));
            }
        }

        foreach (var text in named)
        {
            searches.Add(ProcessSearch.IsAddress(text)
                ? (null, await ProcessSearch.ByAddressAsync(new(text), new(), clock, ct).ConfigureAwait(false))
                : (text, await ProcessSearch.ByIdOrNameAsync(text, clock, ct).ConfigureAwait(false)));
        }

        return searches;
    }

    private ProcessWatch[] TakeWatches()
    {
        lock (_watches)
        {
            ProcessWatch[] watches = [.. _watches];
            _watches.Clear();
            return watches;
        }
    }
}

/// <summary>A process that can't be watched on this machine, and why.</summary>
/// <param name="Name">Its name or ID, or null if it is only known by an address.</param>
/// <param name="Problem">Why not.</param>
internal sealed record MissingProcess(string? Name, Problem Problem)
{
    /// <summary>Returns whether a watcher of these processes may have it.</summary>
    public bool CanBe(IEnumerable<string> processes) => Name is null || processes.Any(other => ProcessSearch.IsSameName(Name, other));
}
