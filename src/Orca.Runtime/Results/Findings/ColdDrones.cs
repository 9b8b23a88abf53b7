using Orca.Plans;
using Orca.Results.Facts;
using Orca.Results.Text;

namespace Orca.Results.Findings;

/// <summary>The first interval was slow while drones that share few processors compiled the test.</summary>
internal sealed record ColdDrones(int Count, int Processors, double First, double Later) : RunFinding("cold-drones", Severity.Note)
{
    private const double LeastFactor = 1.2, LeastMilliseconds = 5;

    public TestKind Kind { get; init; }

    public override (string, double?)[] Values => [("drones", Count), ("processors", Processors), ("first", First), ("later", Later)];

    public static IEnumerable<RunFinding> Find(RunOutcome run)
    {
        var crowded = run.Started.Drones.GroupBy(drone => drone.Host)
            .Select(host => (Drones: host.Count(), Processors: ProcessorsOf(host.First())))
            .FirstOrDefault(host => host.Processors > 0 && host.Drones > host.Processors);
        if (crowded.Drones == 0 || run.Plan.WarmUp > TimeSpan.Zero)
        {
            return [];
        }

        var times = run.Series.Closed.Where(one => !one.Correction).Select(one => one.Total.Response?.P99).OfType<double>().ToList();
        if (times is not [var first, _, _, ..])
        {
            return [];
        }

        var later = times.Skip(1).Order().ElementAt((times.Count - 1) / 2);
        var isSlow = first >= Math.Max(LeastFactor * later, later + LeastMilliseconds);
        return isSlow ? [new ColdDrones(crowded.Drones, crowded.Processors, first, later) { Kind = run.Plan.Kind }] : [];

        int ProcessorsOf(ReportedDrone drone) =>
            run.Members.FirstOrDefault(member => member.Key.Drone == drone.Id)?.Newest?.Health.Processors ?? 0;
    }

    public override string Describe() =>
        $"The p99 was {Figures.Time(First)} at first, and about {Figures.Time(Later)} later. That can be the drones' own start, because "
        + $"{Count} of them share {Figures.Count(Processors, "CPU")}. To leave it out, "
        + (Kind == TestKind.Code ? "set 'warmUp' to a few seconds." : "add a warm-up such as --set warmUp=2s.");
}
