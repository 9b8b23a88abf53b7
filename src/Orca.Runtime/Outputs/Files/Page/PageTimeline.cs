using System.Text.Json;
using Orca.Plans;
using Orca.Results;
using Orca.Results.Text;

namespace Orca.Outputs.Files.Page;

/// <summary>The run's time axis: intervals, the plan's stages, events, and periods with problems.</summary>
internal static class PageTimeline
{
    public static void Write(RunReport report, List<RunInterval> intervals, Utf8JsonWriter json)
    {
        var end = intervals.Count == 0 ? report.RunTime : intervals[^1].To;
        json.WriteNumber("seconds", Math.Max(Math.Round((end > report.RunTime ? end : report.RunTime).TotalSeconds, 3), 0.001));
        json.WriteNumber("interval", report.Interval.TotalSeconds);
        Column("from", interval => interval.From);
        Column("to", interval => interval.To);
        json.WriteStartArray("bands");
        WriteBands(report, intervals, json);
        json.WriteEndArray();
        json.WriteStartArray("marks");
        var marks = report.Events.Where(happened => happened.RunTime >= TimeSpan.Zero)
            .Select(happened => (At: happened.RunTime!.Value, Kind: JsonNamingPolicy.CamelCase.ConvertName(happened.Kind.ToString()), happened.Text))
            .Concat(report.LoadChanges.Select(change => (At: change.From, Kind: "loadChanged", Text: change.ToString())));
        foreach (var (at, kind, text) in marks.OrderBy(mark => mark.At))
        {
            json.WriteStartObject();
            json.WriteNumber("at", at.TotalSeconds);
            json.WriteString("kind", kind);
            json.WriteString("text", text);
            json.WriteEndObject();
        }

        json.WriteEndArray();
        json.WriteStartArray("stages");
        WriteStages(report, json);
        json.WriteEndArray();

        void Column(string name, Func<RunInterval, TimeSpan> value)
        {
            json.WriteStartArray(name);
            intervals.ForEach(interval => json.WriteNumberValue(Math.Round(value(interval).TotalSeconds, 3)));
            json.WriteEndArray();
        }
    }

    private static string NameOf(InvalidCause cause) => cause switch
    {
        InvalidCause.UsersExhausted => "users exhausted",
        InvalidCause.DroneLost => "drone lost",
        InvalidCause.Medium => "Redis connection",
        _ => cause.ToString().ToLowerInvariant(),
    };

    private static void WriteBands(RunReport report, List<RunInterval> intervals, Utf8JsonWriter json)
    {
        var periods = report.Scenarios.Select(scenario => scenario.Period).DefaultIfEmpty();
        var warmUps = periods.Select(period => (From: period?.From ?? TimeSpan.Zero, To: period?.MeasuredFrom ?? report.WarmUp));
        foreach (var (from, to) in warmUps.Where(warmUp => warmUp.From < warmUp.To).Distinct())
        {
            Band("warmUp", from, to, "warm-up", "excluded from metrics and thresholds");
        }

        foreach (var reason in report.Reasons)
        {
            foreach (var window in reason.Windows)
            {
                Band("invalid", window.From, window.To, reason.Cause is { } cause ? NameOf(cause) : "invalid", reason.Text);
            }
        }

        foreach (var interval in intervals)
        {
            if (interval.Wide)
            {
                Band("gap", interval.From, interval.To, "merged", "several intervals merged into one");
            }
            else if (!interval.Missing.IsEmpty)
            {
                Band("gap", interval.From, interval.To, $"without {string.Join(", ", interval.Missing)}", $"closed without the measurements of {string.Join(", ", interval.Missing)}");
            }
        }

        void Band(string kind, TimeSpan from, TimeSpan to, string label, string text)
        {
            json.WriteStartObject();
            json.WriteString("kind", kind);
            json.WriteNumber("from", from.TotalSeconds);
            json.WriteNumber("to", to.TotalSeconds);
            json.WriteString("label", label);
            json.WriteString("text", text);
            json.WriteEndObject();
        }
    }

    /// <summary>Writes the stages of the plan in the report, with the changes below them. The workload has one lane.</summary>
    private static void WriteStages(RunReport report, Utf8JsonWriter json)
    {
        if (!PlanFile.ReadOfReport(report.Plan).TryGet(out var plan, out _))
        {
            return;
        }

        foreach (var owner in plan.Loads.OrderBy(one => one.Follows is null ? TimeSpan.Zero : one.StartAfter))
        {
            var scenarios = plan.FindAll(owner.Name).ToList();
            var measured = report.Scenarios.FirstOrDefault(one => one.Name == scenarios[0].Name);
            var (at, end) = (measured?.Period?.From ?? owner.StartAfter, measured?.Period?.To ?? TimeSpan.MaxValue);
            List<LaneItem> stages = [.. owner.Load.Select(stage => new LaneItem(KindOf(stage), Label(stage), at, at += stage.Duration))];
            MoveUp(stages, measured?.Stages ?? []);
            stages[^1] = stages[^1] with { To = end = TimeSpan.Min(end, stages[^1].To) };
            WriteLane(owner.Name, stages, json);

            var own = report.LoadChanges.Where(change => scenarios.Exists(change.AppliesTo) && change.From < end).ToList();
            var held = own.Select((change, i) => new LaneItem(
                change.Load == ManualLoad.Pause ? "pause" : "changed",
                change.AppliesTo(owner) ? change.Load : $"{change.Scenario}: {change.Load}",
                TimeSpan.Max(change.From, stages[0].From),
                i + 1 < own.Count ? own[i + 1].From : end));
            if (own.Count > 0)
            {
                WriteLane("by hand", held.Where(item => item.From < item.To), json);
            }
        }
    }

    // A stage that began before its planned time shows that the iterations before it were done early.
    private static void MoveUp(List<LaneItem> stages, IEnumerable<StageStatistics> measured)
    {
        foreach (var stage in measured.Where(stage => stage.Number > 1 && stage.Number <= stages.Count))
        {
            var early = stages[stage.Number - 1].From - stage.From;
            var ended = stages.FindLastIndex(stage.Number - 2, item => item.Kind == "iterations");
            for (var i = ended; ended >= 0 && early > TimeSpan.Zero && i < stages.Count; i++)
            {
                stages[i] = stages[i] with { From = stages[i].From - (i > ended ? early : TimeSpan.Zero), To = stages[i].To - early };
            }
        }
    }

    private static void WriteLane(string name, IEnumerable<LaneItem> items, Utf8JsonWriter json)
    {
        json.WriteStartObject();
        json.WriteString("scenario", name);
        json.WriteStartArray("items");
        foreach (var item in items)
        {
            json.WriteStartObject();
            json.WriteString("kind", item.Kind);
            json.WriteString("label", item.Label);
            json.WriteNumber("from", item.From.TotalSeconds);
            json.WriteNumber("to", item.To.TotalSeconds);
            json.WriteEndObject();
        }

        json.WriteEndArray();
        json.WriteEndObject();
    }

    private static string KindOf(LoadStage stage) =>
        stage switch { RateStage => "rate", UsersStage => "users", IterationsStage => "iterations", _ => "pause" };

    private static string Label(LoadStage stage) =>
        (stage.Name is null ? "" : $"{stage.Name}: ") + WorkText.SayLoad(stage, between: "→");

    private sealed record LaneItem(string Kind, string Label, TimeSpan From, TimeSpan To);
}
