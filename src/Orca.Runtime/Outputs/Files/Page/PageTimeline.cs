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
        if (report.WarmUp > TimeSpan.Zero)
        {
            Band("warmUp", TimeSpan.Zero, report.WarmUp, "warm-up", "excluded from metrics and thresholds");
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

    /// <summary>Writes the stages of the plan in the report with the changes below them, and ignores what it can't read.</summary>
    private static void WriteStages(RunReport report, Utf8JsonWriter json)
    {
        var (plan, changes) = (report.Plan, report.LoadChanges);
        if (plan.ValueKind != JsonValueKind.Object || !plan.TryGetProperty("scenarios", out var scenarios) || scenarios.ValueKind != JsonValueKind.Object)
        {
            return;
        }

        foreach (var scenario in scenarios.EnumerateObject())
        {
            if (scenario.Value.ValueKind != JsonValueKind.Object || !scenario.Value.TryGetProperty("load", out var load) || load.ValueKind != JsonValueKind.Array)
            {
                continue;
            }

            List<LaneItem> stages = [];
            var at = GetDuration(scenario.Value, "startAfter") ?? TimeSpan.Zero;
            foreach (var stage in load.EnumerateArray())
            {
                var length = GetDuration(stage, "for") ?? GetDuration(stage, "pause") ?? TimeSpan.Zero;
                var (kind, label) = GetLabel(stage);
                stages.Add(new(kind, label, at, at + length));
                at += length;
            }

            MoveUp(stages, report.Scenarios.FirstOrDefault(one => one.Name == scenario.Name)?.Stages ?? []);
            at = stages is [.., var last] ? last.To : at;
            WriteLane(scenario.Name, stages, json);
            if (stages is [var first, ..] && changes.Where(change => change.AppliesTo(scenario.Name) && change.From < at).ToList() is [_, ..] own)
            {
                var held = own.Select((change, i) => new LaneItem(
                    change.Load == ManualLoad.Pause ? "pause" : "changed", change.Load, change.From > first.From ? change.From : first.From, i + 1 < own.Count ? own[i + 1].From : at));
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

    private static (string Kind, string Label) GetLabel(JsonElement stage)
    {
        var to = GetNumber(stage, "to");
        if (GetNumber(stage, "rate") is { } rate)
        {
            return ("rate", (to is { } end ? $"{Figures.Number(rate)} → {Figures.Number(end)}" : Figures.Number(rate)) + "/s");
        }

        if (GetNumber(stage, "iterations") is { } iterations)
        {
            return ("iterations", Figures.Count(Figures.Number(iterations), "iteration"));
        }

        return GetNumber(stage, "users") is { } users
            ? ("users", (to is { } last ? $"{Figures.Number(users)} → {Figures.Number(last)}" : Figures.Number(users)) + " users")
            : ("pause", "pause");
    }

    private static double? GetNumber(JsonElement stage, string name)
    {
        if (stage.ValueKind != JsonValueKind.Object || !stage.TryGetProperty(name, out var value))
        {
            return null;
        }

        // A rate is a number, or text with a unit.
        return value.ValueKind switch
        {
            JsonValueKind.Number => value.GetDouble(),
            JsonValueKind.String when double.TryParse(value.GetString()!.Split('/')[0], System.Globalization.CultureInfo.InvariantCulture, out var rate) => rate,
            _ => null,
        };
    }

    private static TimeSpan? GetDuration(JsonElement stage, string name) =>
        stage.ValueKind == JsonValueKind.Object && stage.TryGetProperty(name, out var value) && value.ValueKind == JsonValueKind.String && DurationText.TryParse(value.GetString(), out var length)
            ? length
            : null;

    private sealed record LaneItem(string Kind, string Label, TimeSpan From, TimeSpan To);
}
