using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Text.RegularExpressions;
using Microsoft.Diagnostics.Tracing;
using Microsoft.Diagnostics.Tracing.Parsers.Clr;
using Orca.Diagnostics.Model;
using Orca.Diagnostics.Profiling;
using Orca.ServiceHook;

namespace Orca.Diagnostics.EventPipe;

/// <summary>
/// Turns the events of the steady session into the model's values and spans, and tells the trigger about signs of trouble.
/// </summary>
internal sealed partial class EventReader(
    ObservationSink model, Feed feed, StackTrigger trigger, ListenerSchedule schedule, SpanTimer timer, HeapReader heap)
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly Dictionary<int, DateTimeOffset> _lockedSince = [];
    private readonly Dictionary<int, Dictionary<string, string>> _endingCalls = [];
    private readonly QueryListeners _listeners = new();
    private readonly CircuitActions _actions = new();
    private TimeSpan? _lag;
    private GCReason _reason;
    private bool _hasDriverSpans;
    private DateTimeOffset? _pausedSince;
    private DateTimeOffset _from;
    private DateTimeOffset _to;
    private TimeSpan _paused;
    private TimeSpan _locked;

    /// <summary>Gets what counts the work, or null.</summary>
    public CountEvents? Counts { get; init; }

    /// <summary>Reads until the stream ends. Blocks.</summary>
    public void Read(Stream stream)
    {
        using var source = new EventPipeEventSource(stream);
        source.Clr.GCSuspendEEStart += start =>
        {
            if (start.Reason is GCSuspendEEReason.SuspendForGC or GCSuspendEEReason.SuspendForGCPrep)
            {
                _pausedSince ??= start.TimeStamp;
            }
        };
        source.Clr.GCStart += start => _reason = StackReader.IsInduced(start.Reason) ? GCReason.Induced : start.Reason;
        source.Clr.GCRestartEEStop += stop => EndPause(stop.TimeStamp);
        source.Clr.ContentionStart += start => _lockedSince[start.ThreadID] = start.TimeStamp;
        source.Clr.ContentionStop += stop =>
            _locked += _lockedSince.Remove(stop.ThreadID, out var since) ? stop.TimeStamp - since : default;
        heap.Follow(source);
        if (Counts is { } counts)
        {
            source.Clr.ExceptionStart += thrown => counts.TakeException(thrown.ExceptionType, thrown, ByClockOfSpans(thrown), _actions);
            source.Clr.GCAllocationTick += tick => counts.TakeAllocation(tick.TypeName, tick.AllocationAmount64, tick);
            source.Clr.WaitHandleWaitStart += counts.TakeWait;
        }

        source.Dynamic.All += Take;
        source.Process();
        if (source.EventsLost > 0)
        {
            model.NoteLoss($"{feed.Name} dropped some events: there were too many, or a query had more than about 30,000 characters.");
        }
    }

    /// <summary>Reads the attributes of a span, which come as <c>[key, value],[key, value]</c>.</summary>
    public static Dictionary<string, string> ReadTags(string text)
    {
        Dictionary<string, string> tags = [];
        var starts = TagStart().Matches(text);
        for (var index = 0; index < starts.Count; index++)
        {
            var (key, from) = (starts[index].Groups[1].Value, starts[index].Index + starts[index].Length);
            if (TargetSpan.Attributes.Contains(key))
            {
                tags.TryAdd(key, text[from..(index + 1 < starts.Count ? starts[index + 1].Index : Math.Max(from, text.Length - 1))]);
            }
        }

        return tags;
    }

    // An array in a query, such as [[1, 2],[3, 4]], begins no attribute.
    [GeneratedRegex(@"(?:^|\],)\[([^\d'""$\[\],-][^\[\],]{0,199}), ")]
    private static partial Regex TagStart();

    private static double Number(object? value) =>
        double.TryParse(Convert.ToString(value, CultureInfo.InvariantCulture), CultureInfo.InvariantCulture, out var number)
            ? number : double.NaN;

    private static Dictionary<string, string> ReadArguments(TraceEvent data)
    {
        Dictionary<string, string> fields = [];
        foreach (var pair in data.PayloadByName("Arguments") as IDictionary<string, object>[] ?? [])
        {
            fields[pair["Key"] as string ?? ""] = pair["Value"] as string ?? "";
        }

        return fields;
    }

    private void Take(TraceEvent data)
    {
        switch (data.ProviderName, data.EventName)
        {
            case (Providers.Spans, "ActivityStart" or "Activity/Start"):
                TakeStart(data);
                break;
            case (Providers.Spans, "Activity1Start" or "Activity1/Start"):
                Counts?.BeginRequest(ReadArguments(data), data);
                break;
            case (Providers.Spans, "ActivityStop" or "Activity/Stop") when data.PayloadValue(0) is not Providers.Hubs:
                TakeSpan(data);
                break;
            case (Providers.Spans, "Event") when data.PayloadValue(0) is QueryListeners.EntityFramework or QueryListeners.SqlClient:
                TakeQuery(data);
                break;
            case (Providers.Spans, "Event"):
                _endingCalls[data.ThreadID] = ReadArguments(data);
                break;
            case (Providers.Metrics, "CollectionStart" or "Collection/Start"):
                NextPeriod(data.TimeStamp);
                break;
            case (Providers.Metrics, "CounterRateValuePublished" or "UpDownCounterRateValuePublished"):
                TakeMetric(data, level: "value", amount: "rate");
                break;
            case (Providers.Metrics, "GaugeValuePublished"):
                TakeMetric(data, level: "lastValue", amount: "lastValue");
                break;
            case (Providers.Metrics, "HistogramValuePublished"):
                TakeMetric(data, level: "sum", amount: "sum");
                break;
            case (Providers.Metrics, "MultipleSessionsNotSupportedError" or "MultipleSessionsConfiguredIncorrectlyError"):
                model.NoteGap($"Another tool reads the meters of {feed.Name} with other settings, so they may be missing.");
                break;
            case (Providers.Metrics, "HistogramLimitReached" or "TimeSeriesLimitReached"):
                model.NoteGap($"{feed.Name} has more series than Orca can read, so the metrics of its calls and pools can be too low.");
                break;
            case (HookProtocol.Provider, _):
                Counts?.Hook.Take(data);
                break;
            case (Providers.HttpClient, _) when data.Opcode == TraceEventOpcode.Start:
                Counts?.BeginHttpActivity(data);
                break;
            case (_, "EventCounters"):
                TakeCounter(data);
                break;
        }

        // Without meters, other events have to end the period.
        if (data.TimeStamp - _to > Second * 2.5)
        {
            NextPeriod(data.TimeStamp);
        }
    }

    private void EndPause(DateTimeOffset now)
    {
        if (_pausedSince is { } since)
        {
            feed.AddPause(since, now);
            feed.AddReason(Signal.GcPause, $"{_reason}", (now - since).TotalSeconds);
            (_paused, _pausedSince) = (_paused + (now - since), null);
        }
    }

    // Waits that haven't ended count too. In a deadlock, none ends.
    private void NextPeriod(DateTimeOffset now)
    {
        (_from, _to) = (_to == default ? now : _to, now);
        foreach (var (thread, since) in _lockedSince)
        {
            _locked += now - since;
            _lockedSince[thread] = now;
        }

        Add(Instrument.Find(Instrument.GcPause), _from, _to, _paused.TotalSeconds);
        Add(Instrument.Find(Instrument.LockWait), _from, _to, _locked.TotalSeconds);
        (_paused, _locked) = (default, default);
    }

    private void Add(Instrument? instrument, DateTimeOffset from, DateTimeOffset to, double value)
    {
        if (instrument is not null)
        {
            feed.Add(instrument, from, to, value);
            trigger.Notice(instrument.Signal, value);
            if (instrument.Signal == Signal.Allocated)
            {
                Counts?.NoteReading(to);
            }

            heap.HasCircuits |= instrument.Signal == Signal.Circuits;
        }
    }

    // Its attributes come as "key=value,key=value". They include the connection string, so only two are read.
    private void TakeMetric(TraceEvent data, string level, string amount)
    {
        var tags = data.PayloadByName("tags") as string ?? "";
        var state = StateTag().Match(tags).Groups[1].Value;
        var name = data.PayloadByName("instrumentName") as string ?? "";
        if (name == Providers.Timers)
        {
            Counts?.Background.NoteTimers(Number(data.PayloadByName(level)));
        }

        if (Instrument.Find(name, new Dictionary<string, string> { ["state"] = state }) is { } instrument)
        {
            var value = Number(data.PayloadByName(instrument.IsLevel ? level : amount));
            Add(instrument, _from, _to, value);
            if (instrument.Signal == Signal.LimiterQueue)
            {
                feed.AddReason(Signal.LimiterQueue, PolicyTag().Match(tags).Groups[1].Value, value);
            }
        }
    }

    [GeneratedRegex(@"\bpolicy=([^,]*)")]
    private static partial Regex PolicyTag();

    [GeneratedRegex(@"\bstate=(\w+)")]
    private static partial Regex StateTag();

    private void TakeCounter(TraceEvent data)
    {
        if (data.PayloadValue(0) is IDictionary<string, object> outer && outer.TryGetValue("Payload", out var inner)
            && inner is IDictionary<string, object> counter && counter.TryGetValue("Name", out var name)
            && (counter.TryGetValue("Mean", out var value) || counter.TryGetValue("Increment", out value)))
        {
            if (name is "active-timer-count")
            {
                Counts?.Background.NoteTimers(Number(value));
            }

            // On a busy machine, a late period is followed by a short one.
            var period = counter.TryGetValue("IntervalSec", out var given) && Number(given) is > 0 and < 60 and var seconds ? seconds : 1;
            Add(Instrument.Find(name as string ?? ""), data.TimeStamp - (Second * period), data.TimeStamp, Number(value));
        }
    }

    private void TakeQuery(TraceEvent data)
    {
        schedule.CountEvent();
        var (fields, now) = (_actions.Assign(ReadArguments(data)), ByClockOfSpans(data));
        var (listener, name) = ($"{data.PayloadValue(0)}", $"{data.PayloadValue(1)}");
        if (QueryListeners.BeginsCommand(name, fields))
        {
            Counts?.Background.AddQuery(listener, QueryListeners.ReadTrace(fields));
        }

        if (QueryListeners.IsBeginning(name))
        {
            Counts?.TakeCommand(fields, data, now);
            return;
        }

        var site = listener == QueryListeners.SqlClient && fields.ContainsKey("Text") && QueryListeners.ReadParent(fields) is var (trace, _)
            ? Counts?.FindSite(trace, listener, data)
            : null;
        if (_listeners.Take(listener, name, fields, now, site ?? 0) is { } span)
        {
            feed.Add(span);
            timer.Add(span, data);
            schedule.Notice(span.TraceId, hasEndedQuickly: false);
        }
    }

    private DateTimeOffset ByClockOfSpans(TraceEvent data) => new DateTimeOffset(data.TimeStamp) - (_lag ?? default);

    // Events and spans have different clocks. The event that follows its span soonest shows by how much, and the clocks can drift.
    private void CompareClocks(TimeSpan lag)
    {
        var known = _lag + TimeSpan.FromMicroseconds(5);
        _lag = known < lag || lag.Duration() > TimeSpan.FromMinutes(1) ? known : lag;
    }

    private void TakeStart(TraceEvent data)
    {
        var fields = ReadArguments(data);
        if (data.PayloadValue(0) is not Providers.Hubs)
        {
            Counts?.BeginSpan(_actions.Assign(fields), data);
            return;
        }

        Counts?.BeginMessage(fields, data);
        if (_actions.Begin(fields) is { } message)
        {
            feed.Add(message);
            CompareClocks(data.TimeStamp - message.Start);
            var now = TargetModel.Seconds(data.TimeStamp);
            NoteIfUnheard(message.TraceId, now, now);
        }
    }

    private void NoteIfUnheard(string trace, double from, double to)
    {
        if (schedule.WereOn(from, to) is not { } wereOn || !(wereOn || _hasDriverSpans))
        {
            feed.NoteUnheard(trace);
        }
    }

    private void TakeSpan(TraceEvent data)
    {
        var fields = _actions.Assign(ReadArguments(data));
        _endingCalls.Remove(data.ThreadID, out var call);
        string Field(string name) => fields.GetValueOrDefault(name, "");

        timer.NoteEnd(Field("TraceId"), data);
        if (Field("Recorded") == "True" && !CircuitActions.IsOfBlazor($"{data.PayloadValue(0)}")
            && Enum.TryParse<ActivityKind>(Field("Kind"), out var kind)
            && long.TryParse(Field("Start"), CultureInfo.InvariantCulture, out var start) && start > 0 && start < DateTime.MaxValue.Ticks
            && long.TryParse(Field("Ticks"), CultureInfo.InvariantCulture, out var ticks) && ticks is >= 0 and <= TimeSpan.TicksPerDay)
        {
            var tags = ReadTags(Field("Tags"));
            if (call is not null && kind == ActivityKind.Client)
            {
                tags["http.request.method"] = call.GetValueOrDefault("Method", "");
                tags["url.full"] = call.GetValueOrDefault("Address", "");
                if (Enum.TryParse<HttpStatusCode>(call.GetValueOrDefault("Status"), out var status))
                {
                    tags["http.response.status_code"] = $"{(int)status}";
                }
            }

            var span = new ReceivedSpan(
                Field("TraceId"), Field("SpanId"), Field("ParentSpanId"), Field("DisplayName"), kind,
                new(start, TimeSpan.Zero), new(ticks), tags)
            {
                Site = Counts?.EndSpan(Field("SpanId"), kind, data) ?? 0,
            };
            feed.Add(span);
            timer.Add(span, data);
            _hasDriverSpans |= data.PayloadValue(0) is "Npgsql" or "MySqlConnector";
            if (kind == ActivityKind.Server)
            {
                CompareClocks(new(data.TimeStamp.ToUniversalTime().Ticks - start - ticks));
                schedule.Notice(Field("TraceId"), hasEndedQuickly: ticks < model.SlowFrom.Ticks);
                var end = TargetModel.Seconds(data.TimeStamp);
                NoteIfUnheard(Field("TraceId"), end - new TimeSpan(ticks).TotalSeconds, end);
            }
        }
    }
}
