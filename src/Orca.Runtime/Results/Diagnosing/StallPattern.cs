using Orca.Results.Text;

namespace Orca.Results.Diagnosing;

/// <summary>Describes the longest <see cref="Gap"/> that is a stall.</summary>
internal static class StallPattern
{
    public const string Kind = "stall";

    public static DiagnosisFinding? Find(ScenarioTimeline timeline)
    {
        var gaps = Gap.FindAll(timeline).Where(gap => gap.IsUnusual).OrderByDescending(gap => gap.Length).ToList();
        if (gaps.Find(gap => gap.IsStall) is not { } stall)
        {
            return null;
        }

        var (from, to) = (Figures.Clock(stall.From), Figures.Clock(stall.To));
        var isEverywhere = timeline.Report.Scenarios.Length == 1
            || stall.Moments.TrueForAll(one => one.Interval.Scenarios.All(other => other is { Ok: 0, Steps.IsEmpty: true, Http: null }));
        var where = isEverywhere ? "" : timeline.Of(timeline.Iterations, "in");
        var progress = timeline.UsesHttp ? "got a response" : "passed";
        var what = stall.Moments.Exists(moment => moment.Finished > 0 || moment.Figures.Http?.Failed > 0) ? progress : "finished";
        var anyStep = timeline.Steps.Count > 1 ? ", in any step" : "";
        var waited = stall.Waiting.Select(request => request.Time).DefaultIfEmpty(stall.Next?.Times?.Max ?? 0).Max();
        var others = gaps.Where(gap => gap != stall && gap.Next?.Times?.Max >= gap.Length).OrderBy(gap => gap.From).ToList();
        string?[] evidence =
        [
            waited >= stall.Length / 2 ? $"Users waited for up to {Figures.Time(waited)}." : null,
            others.Count > 0
                ? $"It also happened at {Figures.Windows([.. others.Select(gap => new RunWindow(gap.From, gap.To))])}."
                : null,
            $"Just before, {Figures.Rate(Math.Round(stall.RateBefore, 1))} {progress}.",
        ];
        return new()
        {
            Kind = Kind,
            Scenario = isEverywhere ? null : timeline.Scenario.Name,
            Text = $"Nothing {what}{where} from {from} {(stall.Next is null ? "on" : $"to {to}")}{anyStep}.",
            Evidence = [.. evidence.OfType<string>()],
            From = stall.From,
            To = stall.To,
        };
    }
}
