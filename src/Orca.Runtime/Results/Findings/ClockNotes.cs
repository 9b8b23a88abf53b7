using Orca.Measurement;
using Orca.Results.Facts;
using Orca.Results.Text;

namespace Orca.Results.Findings;

/// <summary>Says how much the kernel's clock has left out of the requests' times.</summary>
internal static class ClockNotes
{
    /// <summary>The share of the requests' p99 from which their waits are mentioned.</summary>
    private const double NotableShare = 0.1;

    private const double NotableMilliseconds = 5;

    public static IEnumerable<RunFinding> OnWaits(RunOutcome run)
    {
        var http = HttpMeasurement.Sum(run.Totals.Measured.SelectMany(work => work.Requests), run.Plan.Precision);
        var waited = TimeStatistics.Milliseconds(http.Waited.ValueAt(99));
        var time = TimeStatistics.Milliseconds(http.Total.ValueAt(99));
        if (http.ByKernel > 0 && waited >= Math.Max(NotableMilliseconds, NotableShare * time))
        {
            yield return new RequestsWaited(waited);
        }
    }
}

internal sealed record RequestsWaited(double P99) : RunFinding("requests-waited", Severity.Note)
{
    public override (string, double?)[] Values => [("waited", P99)];

    public override string Describe() => $"Requests waited {Figures.Time(P99)} inside Orca (p99). Their times leave that out.";
}
