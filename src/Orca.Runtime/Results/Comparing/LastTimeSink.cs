using Orca.Results.Console;

namespace Orca.Results.Comparing;

/// <summary>Adds a note with the p99 of the last run of the same plan. It must come before the sink that stores the report.</summary>
internal sealed class LastTimeSink(string folder) : IRunSink
{
    public string Name => "last time";

    public ValueTask<Outcome<RunReport>> StoreAsync(RunReport report, CancellationToken ct)
    {
        if (report is not { Verdict: not Verdict.Aborted, LoadChanges.IsEmpty: true, Totals.Response: { } times } || StoredRun.ListAlike(folder, report).FirstOrDefault(run => run.P99 is not null) is not { } last)
        {
            return new(report);
        }

        var target = last.Plan.Target();
        var where = target.Length == 0 || target == report.Plan.Target() ? "" : $", on {target}";
        return new(report with { Notes = report.Notes.Add($"p99 {Figures.Time(times.P99)} ({Figures.Time(last.P99)} last time{where})") });
    }
}
