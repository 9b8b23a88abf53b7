using Orca.Results;
using Orca.Results.Text;

namespace Orca.Analysis.Comparing;

/// <summary>Adds a note with the p99 of the last run of the same plan. It must come before the sink that stores the report.</summary>
internal sealed class LastTimeSink(string folder) : IRunSink
{
    public string Name => "last time";

    public ValueTask<Outcome<RunReport>> StoreAsync(RunReport report, CancellationToken ct)
    {
        if (report is not { Verdict: not Verdict.Aborted, LoadChanges.IsEmpty: true, Totals: { Ok: > 0, Response: { } times } }
            || StoredRun.ListAlike(folder, report).FirstOrDefault(run => run.Head.Totals is { Ok: > 0, Response: not null })
                is not { Head: var last })
        {
            return new(report);
        }

        var target = last.Plan.Target();
        var where = target.Length == 0 || target == report.Plan.Target() ? "" : $", on {target}";
        var (name, now, before) = (report.Totals.Active, last.Totals.Active) is ({ } active, { } lastActive)
            ? ("active.p99", active.P99, lastActive.P99)
            : ("p99", times.P99, last.Totals.Response!.P99);
        return new(report with { Notes = report.Notes.Add($"{name} {Figures.Time(now)} ({Figures.Time(before)} last time{where})") });
    }
}
