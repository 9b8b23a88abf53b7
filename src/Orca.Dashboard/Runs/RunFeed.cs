using System.Collections.Concurrent;
using System.Globalization;
using System.Net.ServerSentEvents;
using System.Runtime.CompilerServices;
using System.Text.Json;
using Orca.Dashboard.Access;
using Orca.Dashboard.Pages;
using Orca.Hosting;
using Orca.Outputs.Files.Page;
using Orca.Plans;
using Orca.Results.Text;

namespace Orca.Dashboard.Runs;

/// <summary>Sends the views of a run as server-sent events. The ID of an event is the run time in milliseconds up to which it has the intervals.</summary>
/// <remarks>With <c>--live</c>, this process also generates the load. So an event has only the new intervals, and all tabs share it.</remarks>
internal sealed class RunFeed(TimeProvider clock, CancellationToken stopping)
{
    // A browser opens at most six connections to a server. Further tabs get one event for each request, as do those that ask
    // for that, because a proxy holds streams back.
    private const int MostStreams = 3;
    private const int MostShared = 32;

    private static readonly TimeSpan PollPeriod = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RepeatAfter = TimeSpan.FromSeconds(2);

    private readonly ConditionalWeakTable<RunView, ConcurrentDictionary<EventKey, Lazy<string>>> _shared = [];
    private int _streams;
    private long _polled;

    public async IAsyncEnumerable<SseItem<string>> StreamAsync(Visit visit, OrcaRun run, string scope, long after)
    {
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(visit.Aborted, stopping);
        var stays = Interlocked.Increment(ref _streams) <= MostStreams && visit.Query("single") != "true";
        try
        {
            while (true)
            {
                var (isLast, changed, view) = (ended.IsCancellationRequested, run.Tracker.Changed, RunView.Of(run));
                var data = GetShared(visit, view, scope, after);
                after = Math.Max(after, Milliseconds(view.Report.Intervals.LastOrDefault()?.To ?? default));
                yield return new(data) { EventId = after > 0 ? after.ToString(CultureInfo.InvariantCulture) : null, ReconnectionInterval = PollPeriod };
                if (view.IsOver || isLast || !stays)
                {
                    break;
                }

                await changed.WaitAsync(RepeatAfter, clock, ended.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
        finally
        {
            Interlocked.Decrement(ref _streams);
            if (!stays)
            {
                Volatile.Write(ref _polled, clock.GetTimestamp());
            }
        }
    }

    /// <summary>Gives the tabs without a stream the time to ask once more.</summary>
    public Task WaitForPollersAsync() => clock.GetElapsedTime(Volatile.Read(ref _polled)) < RepeatAfter ? Task.Delay(1.5 * PollPeriod, clock) : Task.CompletedTask;

    private static long Milliseconds(TimeSpan time) => time.Ticks / TimeSpan.TicksPerMillisecond;

    private string GetShared(Visit visit, RunView view, string scope, long after)
    {
        var events = _shared.GetOrCreateValue(view);
        EventKey key = new(visit.Root, visit.Right, visit.IsOnlooker, visit.MayDelete, view.IsOver ? "" : scope, view.IsOver ? 0 : after);
        return events.Count < MostShared ? events.GetOrAdd(key, new Lazy<string>(() => Write(visit, view, scope, after))).Value : Write(visit, view, scope, after);
    }

    // The last event has all blocks, so that the page no longer needs the server.
    private static string Write(Visit visit, RunView view, string scope, long after)
    {
        var page = new Markup();
        RunPage.WriteContent(visit, view, page);
        var report = view.IsOver ? view.Report : view.Report with { Intervals = [.. view.Report.Intervals.Where(interval => Milliseconds(interval.To) > after)] };
        var scenarios = view.Expected?.Scenarios.Where((_, i) => scope == "all" || scope == $"s{i}").ToList();
        var news = new
        {
            State = view.Word,
            Sentence = report.Sentence.Text,
            view.IsOver,
            Title = RunPage.GetTitle(view),
            Ink = RunPage.GetInk(report),

            // The length of a stage with fixed iterations is only its time limit.
            Seconds = view.Expected?.Scenarios.Max(scenario => scenario.Load[^1] is IterationsStage ? 0 : scenario.End.TotalSeconds),
            Shape = LoadShape.Of(scenarios ?? [], view.Changes),
            Page = PageData.Compress(json => json.WriteString("html", JsonEncodedText.Encode(page.ToString(), Visit.JsonOptions.Encoder))),
            Blocks = PageData.Blocks(report, id => report.StartTime is not null && (view.IsOver || id is "run" or "series" || id == scope))
                .ToDictionary(),
        };
        return JsonSerializer.Serialize(news, Visit.JsonOptions);
    }

    private readonly record struct EventKey(string Root, Right Right, bool IsOnlooker, bool MayDelete, string Scope, long After);
}
