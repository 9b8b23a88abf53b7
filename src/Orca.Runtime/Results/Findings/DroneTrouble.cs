using System.Collections.Immutable;
using Orca.Measurement;
using Orca.Results.Facts;
using Orca.Results.Text;
using static Orca.Results.Text.Phrases;

namespace Orca.Results.Findings;

/// <summary>
/// A finding about some drones, which may explain other findings. Its severity is the one that it has if it explains none.
/// </summary>
internal abstract record DroneTrouble(string Code, Severity Severity, List<DroneWork> Work) : RunFinding(Code, Severity)
{
    /// <summary>Gets whether it is a <see cref="GeneratorTrouble.CutOff"/>. What other troubles explain counts as ever.</summary>
    public virtual bool CastsDoubt => false;

    /// <summary>Gets whether it is worth a remark if it explains nothing.</summary>
    public virtual bool IsNotable => true;

    /// <summary>Returns the part of a drone's work that isn't troubled, or null for none.</summary>
    public virtual Snapshot? Keep(DroneWork drone) => null;

    /// <summary>Returns whether it can be the cause of a finding that the run doesn't have without these drones.</summary>
    public virtual bool CanCause(RunFinding finding, RunOutcome run) => true;

    /// <summary>Returns those of the drones whose work a finding is about. A threshold can be about one location.</summary>
    public IEnumerable<DroneWork> WorkBehind(RunFinding finding) =>
        Work.Where(drone => drone.IsIn(finding.Violation?.Planned?.Location));

    public ImmutableArray<string> DronesBehind(RunFinding finding) =>
        WorkBehind(finding).Count() == Work.Count ? Drones : DroneWork.NamesOf(WorkBehind(finding));

    protected static string TheOthers(int count) => count == 1 ? "the other drone" : $"the other {Figures.Count(count)} drones";

    /// <summary>Such as <c>All 40 failures were on drone eu</c>.</summary>
    protected string WereOn(long count, long ofOthers, string one, string after = "")
    {
        var some = ofOthers == 0 ? All(count, one) : $"{Figures.Count(count)} of {Figures.Count(count + ofOthers, one)}";
        return $"{Capitalize(some)}{after} {(count == 1 ? "was" : "were")} on {Names(Drones)}";
    }
}

internal sealed record UnreachableDrones(List<DroneWork> Work, string Why, int Others, long OfOthers)
    : DroneTrouble("drone-unreachable", Severity.Warning, Work)
{
    public override bool CastsDoubt => true;

    public override (string, double?)[] Values => [("failed", Requests.Count), ("failedOnOthers", OfOthers)];

    public override string Describe() => $"{WereOn(Requests.Count, OfOthers, "failure")}, which never connected: {Why}. "
        + $"{Capitalize(TheOthers(Others))} {(OfOthers == 0 ? "had none" : "got through")}.";
}

/// <summary>Drones that were lost. Whatever cut them off from Redis may have cut them off from the target too.</summary>
internal sealed record CutOffDrones(List<DroneWork> Work) : DroneTrouble("drone-lost", Severity.Warning, Work)
{
    public override bool CastsDoubt => true;

    /// <remarks><see cref="DroneRules.NameLostDrones"/> names them in any case.</remarks>
    public override bool IsNotable => false;

    public override (string, double?)[] Values => [("since", Since.TotalMilliseconds)];

    public bool HaveLostRequests => Work.Exists(drone => drone.HasLostRequests);

    private TimeSpan Since => Work.Select(drone => drone.Member)
        .Min(member => member.WasLostAtOnce ? TimeSpan.Zero : (member.BeforeLoss ?? member.Newest!).Header.RunTime);

    public override Snapshot? Keep(DroneWork drone) => drone.BeforeLoss;

    public override string Describe() => $"Orca lost {Names(Drones)} after {Figures.Clock(Since)}."
        + (IsReason ? " The failures there from then on may be those of its network, so they don't count against the target." : "")
        + (HaveLostRequests ? $" {Figures.Count(Work.Sum(drone => drone.Unanswered), "request")} may never have reached it." : "");
}

internal sealed record FailingDrones(Concentration Found, string Code, Severity Severity) : DroneTrouble(Code, Severity, Found.Drones)
{
    public override (string, double?)[] Values => [("failed", Found.Count), ("of", Found.Of), ("failedOnOthers", Found.Others.Count)];

    public override string Describe()
    {
        var others = Found.Others.Count == 0 ? $" {Capitalize(TheOthers(Found.OtherDrones))} had none." : "";
        return $"{WereOn(Found.Count, Found.Others.Count, Found.IsWaiting ? "unanswered request" : "failure", Found.Where)}.{others}";
    }
}

internal sealed record SlowDrones(Concentration Found) : DroneTrouble("drone-slow", Severity.Note, Found.Drones)
{
    // A few lost packets are usual on a long way.
    public override bool IsNotable => Found.IsMajority;

    public override (string, double?)[] Values =>
        [("slow", Found.Count), ("of", Found.Of), ("time", Times.Slow), ("usual", Times.Usual), ("bytesPerSecond", BytesPerSecond)];

    private (double Slow, double Usual) Times => Found.Times!.Value;

    private double BytesPerSecond => Work.Average(drone => drone.BytesPerSecond);

    public override string Describe() =>
        $"{WereOn(Found.Count, Found.Others.Count, "slow request", Found.Where)}, which transferred "
        + $"{Figures.Bytes((long)BytesPerSecond)}/s{(Drones.Length == 1 ? "" : " each")}. They took about {Figures.Time(Times.Slow)}, "
        + $"and those of {TheOthers(Found.OtherDrones)} {Figures.Time(Times.Usual)}.";
}

internal sealed record FarDrones(List<DroneWork> Work, double Nearest) : DroneTrouble("drone-far", Severity.Note, Work)
{
    /// <summary>The round trips of a request on a new connection with TLS.</summary>
    private const int MostRoundTrips = 4;

    public override (string, double?)[] Values => [("distance", Farthest), ("nearest", Nearest)];

    private double Farthest => Work.Max(drone => drone.Distance);

    // Without these drones, a rare slow response can be missing by chance.
    public override bool CanCause(RunFinding finding, RunOutcome run) =>
        finding is BrokenThreshold { Result: { Unit: "ms", Value: { } value } result }
        && value - result.Limit <= MostRoundTrips * WorkBehind(finding).Max(drone => drone.Distance)
            * Math.Max(1, RequestsPerIteration(run.Judged.Swarm));

    public override string Describe()
    {
        var (least, most) = (Figures.Time(Work.Min(drone => drone.Distance)), Figures.Time(Farthest));
        return $"{Capitalize(Names(Drones))} {(Drones.Length == 1 ? "is" : "are")} {(least == most ? most : $"{least} to {most}")} "
            + $"from the target, and the nearest one {Figures.Time(Nearest)}. Each request of a drone takes at least that long.";
    }

    private static double RequestsPerIteration(ScenarioMeasurement work) =>
        (double)work.Requests.Sum(http => http.Requests) / Math.Max(1, work.Started);
}

internal sealed record DroneLoss() : RunFinding("drone-lost", Severity.Warning)
{
    public override string Describe() => $"Orca lost {Names(Drones)}.";

    public override bool YieldsTo(RunFinding earlier) => earlier is CutOffDrones or { Because: LostDrones };
}
