using Orca.Diagnostics.EventPipe;
using Orca.Diagnostics.Model;
using Orca.Plans;
using Orca.Results.Text;
using Orca.Swarm;

namespace Orca.Diagnostics.Watching;

/// <summary>Watches the processes of this machine, and asks the swarm's watchers for those that aren't here.</summary>
internal sealed class WatcherSource(EventPipeSource local, WatchChannel channel) : IDiagnosisSource
{
    public const int MaxWatchers = 32;

    private static readonly TimeSpan Glance = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan LongestStart = TimeSpan.FromSeconds(20), LongestEnd = TimeSpan.FromSeconds(45);

    private readonly CancellationTokenSource _joining = new(), _ending = new();
    private readonly List<(WatcherLink Link, Task Running)> _links = [];
    private Wish? _wish;
    private Task _looking = Task.CompletedTask;

    /// <summary>Gets whether an option names the watchers' Redis, so that the user expects them to be asked.</summary>
    public bool IsExpected { get; init; }

    public TextWriter Warnings { get; init; } = Console.Error;

    // A value waits for a batch. The signs of trouble come that much later too, so it has to stay short.
    public TimeSpan Delay => ((IDiagnosisSource)local).Delay + TimeSpan.FromSeconds(_wish is null ? 0 : 0.6);

    private IEnumerable<WatcherLink> Links => _links.Select(each => each.Link);

    public async Task<Problem?> StartAsync(TargetModel model, RunPlan plan, CancellationToken ct)
    {
        var missing = await local.AttachAsync(model, plan, ct).ConfigureAwait(false);
        if (missing is [])
        {
            if (IsExpected)
            {
                model.NoteGap(
                    "Orca found the service on this machine, and watched it directly. It asked no watcher of '--diagnose-redis'.");
            }

            return null;
        }

        _wish = new(model, plan.LeaderTimeout, missing);
        if (await FindWatchersAsync(_wish, ct).ConfigureAwait(false) is { } unreachable)
        {
            return unreachable;
        }

        if (model.Goal != WatchGoal.Diagnosis && DescribeBystanders() is { } warning)
        {
            await Warnings.WriteLineAsync(warning.AsMemory(), ct).ConfigureAwait(false);
        }

        await WaitAsync(WatchPhase.Watching, LongestStart, ct).ConfigureAwait(false);
        var first = model.NoteAllButFirst([.. missing.Select(Explain).OfType<Problem>()]);
        _looking = LookForLateOnesAsync(_wish, _joining.Token);
        return first;
    }

    public async Task CompleteAsync(bool needsDetails, CancellationToken ct)
    {
        await StopJoiningAsync().ConfigureAwait(false);
        foreach (var link in Links)
        {
            link.Feed.Release();
            link.Finish(needsDetails && link.Feed.Counts);
        }

        await Task.WhenAll(local.CompleteAsync(needsDetails, ct), WaitAsync(WatchPhase.Ended, LongestEnd, ct)).ConfigureAwait(false);
        if (_wish is { Model: var model })
        {
            NoteGaps(model);
        }

        await StopAsync().ConfigureAwait(false);
    }

    public async ValueTask DisposeAsync()
    {
        await StopJoiningAsync().ConfigureAwait(false);
        await Task.WhenAll(local.DisposeAsync().AsTask(), StopAsync()).ConfigureAwait(false);
    }

    private string? DescribeBystanders()
    {
        var tried = Links.Where(link => !link.Feed.Counts).ToList();
        var services = tried.SelectMany(link => link.Watcher.Processes).Distinct().Select(TargetText.Name).Order(StringComparer.Ordinal);
        return tried.DistinctBy(link => string.Join(' ', link.Watcher.Processes)).Count() < 2 ? null
            : $"Warning: To find the service, Orca counts in each watched process for up to 30 s, which slows it: "
                + $"{Phrases.List(services)}. To avoid slowing the others, name the service with '--diagnose-process'.";
    }

    // A watcher that has just started, or whose Redis was emptied, is listed after its next heartbeat.
    private async Task<Problem?> FindWatchersAsync(Wish wish, CancellationToken ct)
    {
        var began = channel.Clock.GetTimestamp();
        while (true)
        {
            var problem = await AskNewOnesAsync(wish, ct).ConfigureAwait(false);
            if (wish.Missing.TrueForAll(wish.IsOffered) || channel.Clock.GetElapsedTime(began) > WatcherList.Heartbeat * 1.5)
            {
                return problem;
            }

            await Task.Delay(Glance * 5, channel.Clock, ct).ConfigureAwait(false);
        }
    }

    // Replicas come and go during a long run.
    private async Task LookForLateOnesAsync(Wish wish, CancellationToken ct)
    {
        while (true)
        {
            await Task.Delay(WatcherList.Heartbeat, channel.Clock, ct).ConfigureAwait(false);
            await AskNewOnesAsync(wish, ct).ConfigureAwait(false);
        }
    }

    private async Task<Problem?> AskNewOnesAsync(Wish wish, CancellationToken ct)
    {
        if (!(await channel.Watchers.ReadAsync(ct).ConfigureAwait(false)).TryGet(out var watchers, out var problems))
        {
            return problems[0];
        }

        foreach (var watcher in watchers.Where(watcher => wish.Missing.Exists(process => process.CanBe(watcher.Processes))))
        {
            if (!wish.Offers.Exists(offer => offer.Id == watcher.Id))
            {
                wish.Offers.Add(watcher);
                Ask(watcher, wish);
            }
        }

        return null;
    }

    private void Ask(ListedWatcher watcher, Wish wish)
    {
        var name = TargetText.Clean(watcher.Name, 60);
        if (WatchMessages.FindMismatch(watcher) is { } mismatch)
        {
            wish.Model.NoteLoss($"{mismatch} Update it.");
            return;
        }

        if (_links.Count >= MaxWatchers)
        {
            wish.Model.NoteLoss($"Only the first {MaxWatchers} watchers were asked. Name the service with '--diagnose-process'.");
            return;
        }

        var number = Links.Count(link => link.Watcher.Name == watcher.Name) + 1;
        var label = number == 1 ? name : $"{name} ({number})";
        var isNamed = wish.Missing.Exists(process => process.Name is not null && process.CanBe(watcher.Processes));
        var link = new WatcherLink(channel, watcher, wish.Timeout, new(wish.Model, label, isNamed), wish.Model);
        _links.Add((link, link.RunAsync(_ending.Token)));
    }

    // Only a process that is missing is bad input. A watcher that fails leaves a gap.
    private Problem? Explain(MissingProcess process)
    {
        var offers = _wish!.Offers.FindAll(watcher => process.CanBe(watcher.Processes));
        if (offers is [])
        {
            var none = $"Swarm '{channel.Names.Swarm}' has no watcher{(process.Name is null ? "" : " for it")}.";
            return process.Problem with { What = $"{none} {process.Problem.What}" };
        }

        var empty = Links.Where(link => link.FoundNothing && offers.Contains(link.Watcher)).ToList();
        return empty.Count < offers.Count ? null : new($"Watcher {empty[0].Feed.Label} found no process. {empty[0].Feed.FirstGap}")
        {
            Advice = "Check its '--process', and that it runs as the service's user and can see its processes.",
        };
    }

    private async Task WaitAsync(WatchPhase phase, TimeSpan longest, CancellationToken ct)
    {
        var began = channel.Clock.GetTimestamp();
        while (Links.Any(link => link.IsOnItsWayTo(phase)) && channel.Clock.GetElapsedTime(began) < longest * _wish!.Model.Patience)
        {
            await Task.Delay(Glance, channel.Clock, ct).ConfigureAwait(false);
        }
    }

    private void NoteGaps(TargetModel model)
    {
        var counted = Links.Where(link => link.Feed.Counts).SelectMany(link => link.Watcher.Processes).ToHashSet();
        foreach (var link in Links)
        {
            // Once the service has a watcher, those of other services matter only for the counts behind its calls.
            if (counted.Count > 0 && !counted.Overlaps(link.Watcher.Processes))
            {
                model.Untried ??= link.FindGap()?.Text;
                continue;
            }

            if (link.FindGap() is { } gap)
            {
                model.Add(gap);
            }
            else if (!link.Feed.Counts)
            {
                var why = link.FoundNothing
                    ? $"found no process. {link.Feed.FirstGap}"
                    : "saw none of this run's traces, so it doesn't count.";
                model.NoteGap($"Watcher {link.Feed.Label} {why}");
            }
        }
    }

    private async Task StopJoiningAsync()
    {
        await _joining.CancelAsync().ConfigureAwait(false);
        await _looking.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task StopAsync()
    {
        await _ending.CancelAsync().ConfigureAwait(false);
        await Task.WhenAll(_links.Select(each => each.Running)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>The processes that a run wants from watchers, and the watchers that may have them.</summary>
    private sealed record Wish(TargetModel Model, TimeSpan Timeout, List<MissingProcess> Missing)
    {
        public List<ListedWatcher> Offers { get; } = [];

        public bool IsOffered(MissingProcess process) => Offers.Exists(watcher => process.CanBe(watcher.Processes));
    }
}
