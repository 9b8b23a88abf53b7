using Orca.Analysis.Leaks;
using Orca.Diagnostics.EventPipe;
using Orca.Diagnostics.Heaps;
using Orca.Diagnostics.Model;
using Orca.Diagnostics.Watching;
using Orca.Hosting;
using Orca.Hosting.Watchers;
using Orca.Plans;
using Orca.Swarm;

namespace Orca.Diagnostics;

/// <summary>Reads the heaps for one leak test: those of this machine, and the others through watchers.</summary>
internal sealed class HeapProbe : IHeapProbe
{
    private readonly LocalHeaps _local;
    private readonly WatchChannel? _channel;
    private readonly List<HeapLink> _links;
    private readonly CancellationTokenSource _ending = new();
    private readonly Task _holding;

    private HeapProbe(LocalHeaps local, WatchChannel? channel, ListedWatcher[] watchers)
    {
        var names = string.Join(HeapOrder.Separator, local.Missing.Select(process => process.Name));
        (_local, _channel) = (local, channel);
        _links = [.. watchers.Select((watcher, i) => new HeapLink(channel!, watcher, Label(watcher, watchers[..i]), names))];
        _holding = Task.WhenAll(_links.Select(link => link.HoldAsync(_ending.Token)));
    }

    public static async Task<Outcome<IHeapProbe>> OpenAsync(
        OrcaOptions options, RunPlan plan, WatchChannel? channel, TimeProvider clock, CancellationToken ct)
    {
        // With '--diagnose-redis', a namesake on this machine isn't the service.
        var source = new EventPipeSource(options.FindsListener, [.. options.DiagnoseProcesses], clock);
        var local = string.IsNullOrWhiteSpace(options.DiagnoseRedis)
            ? await LocalHeaps.FindAsync(source, plan, clock, ct).ConfigureAwait(false)
            : new([], [.. options.DiagnoseProcesses.DefaultIfEmpty().Select(name => new MissingProcess(name, new("")))]);
        if (local.Missing is [])
        {
            return new HeapProbe(local, null, []);
        }

        if (channel is null)
        {
            var problem = local.Missing[0].Problem;
            return problem with { What = problem.What.Replace("'--diagnose'", "Orca", StringComparison.Ordinal) };
        }

        return (await FindWatchersAsync(channel, local.Missing, ct).ConfigureAwait(false)).TryGet(out var watchers, out var problems)
            ? new HeapProbe(local, channel, watchers)
            : problems;
    }

    public async Task<HeapReading[]> ReadAsync(bool takesSnapshot, CancellationToken ct)
    {
        var remote = _links.Select(link => link.ReadAsync(takesSnapshot, ct));
        var readings = await Task.WhenAll(remote.Prepend(_local.ReadAsync(takesSnapshot, ct))).ConfigureAwait(false);
        if (_channel is null || !(await _channel.Watchers.ReadAsync(ct).ConfigureAwait(false)).TryGet(out var listed, out _))
        {
            listed = [];
        }

        var joined =
            from watcher in Offering(listed, _local.Missing)
            where !_links.Exists(link => link.Watcher.Id == watcher.Id)
            select new HeapReading(Label(watcher, [])) { Fault = $"Watcher {Label(watcher, [])} joined late, so a heap is missing." };
        return [.. readings.SelectMany(heaps => heaps), .. joined];
    }

    public async ValueTask DisposeAsync()
    {
        await _ending.CancelAsync().ConfigureAwait(false);
        await _holding.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _ending.Dispose();
    }

    // Tracing is off, so no watcher can tell whether its service gets the requests. Orca pauses only one that the user names.
    private static async Task<Outcome<ListedWatcher[]>> FindWatchersAsync(
        WatchChannel channel, List<MissingProcess> missing, CancellationToken ct)
    {
        if (missing.Find(process => process.Name is null) is { } unnamed)
        {
            return new Problem($"{unnamed.Problem.What} Through a watcher, a leak test needs the name of the service.".TrimStart())
            {
                Advice = "Add '--diagnose-process NAME', with the watcher's '--process'.",
            };
        }

        // Each replica counts, and one that has just started is listed after its next heartbeat.
        await Task.Delay(WatcherList.Heartbeat * 1.5, channel.Clock, ct).ConfigureAwait(false);
        if (!(await channel.Watchers.ReadAsync(ct).ConfigureAwait(false)).TryGet(out var listed, out var problems))
        {
            return problems;
        }

        if (missing.Find(process => Offering(listed, [process]) is []) is { } lacking)
        {
            return new Problem($"Swarm '{channel.Names.Swarm}' has no watcher for '{lacking.Name}'. {lacking.Problem.What}".TrimEnd())
            {
                Advice = "Start 'orca watch --allow-leak-tests' beside the service, with that name as its '--process'.",
            };
        }

        var watchers = Offering(listed, missing);
        if (watchers.Select(WatchMessages.FindMismatch).OfType<string>().FirstOrDefault() is { } mismatch)
        {
            return new Problem(mismatch) { Advice = "Run the same major version of Orca on the leader and all watchers." };
        }

        if (Array.Find(watchers, watcher => !watcher.AllowsLeakTests) is { } unwilling)
        {
            return new Problem($"Watcher {Label(unwilling, [])} (Orca {TargetText.Name(unwilling.Version)}) doesn't allow leak tests.")
            {
                Advice = "They pause the service. To allow that, start the watcher with '--allow-leak-tests'.",
            };
        }

        return watchers.Length <= WatcherSource.MaxWatchers
            ? watchers
            : new Problem($"A leak test takes at most {WatcherSource.MaxWatchers} watchers.") { Advice = "Test fewer replicas." };
    }

    private static ListedWatcher[] Offering(ListedWatcher[] watchers, List<MissingProcess> missing) =>
        Array.FindAll(watchers, watcher => missing.Exists(process => process.CanBe(watcher.Processes)));

    private static string Label(ListedWatcher watcher, ListedWatcher[] earlier) => TargetText.Clean(watcher.Name, 60)
        + (earlier.Count(other => other.Name == watcher.Name) is > 0 and var namesakes ? $" ({namesakes + 1})" : "");
}
