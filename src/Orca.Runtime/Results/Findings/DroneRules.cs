using System.Collections.Immutable;
using Orca.Measurement;
using Orca.Results.Facts;
using Orca.Results.Text;
using Orca.Results.Verdicts;
using static Orca.Results.Text.Phrases;

namespace Orca.Results.Findings;

/// <summary>The rules about drones that differ from the others. <see cref="DroneBlame"/> decides what their trouble explains.</summary>
internal static class DroneRules
{
    public const string LocationLost = "location-lost";
    public const string SharesRounded = "shares-rounded";

    private static readonly Advice CheckDrone = new(
        "check-drone", "Check what differs on that drone: its secrets, its network, or the replica that a balancer sends it to.");

    private static readonly Advice CheckLost = new("check-lost-drone", "Check the drone's network and its log.");

    private static readonly Advice CheckLink = new(
        "check-drone-link", "Check the drone's network and machine, or the replica that a balancer sends it to.");

    /// <summary>Returns each trouble once, the most specific first.</summary>
    public static IEnumerable<DroneTrouble> FindTroubles(RunOutcome run)
    {
        // Drones in one process share their machine, their secrets, and their network.
        if (run.Started.IsLocal || run.Drones.Count < 2)
        {
            yield break;
        }

        var failures = run.Comparison.Failures.ToLookup(found => found.IsWaiting);
        IEnumerable<DroneTrouble?> troubles =
        [
            .. FindCutOff(run),
            .. failures[false].Select(found =>
                new FailingDrones(found, "drone-failures", Severity.Note) { Advice = Qualify(CheckDrone, found) }),
            .. run.Comparison.SlowTimes.Select(found => new SlowDrones(found) { Advice = Qualify(CheckLink, found) }),
            .. failures[true].Select(found =>
                new FailingDrones(found, "drone-slow", Severity.Note) { Advice = Qualify(CheckLink, found) }),
            FindFar(run),
        ];
        HashSet<DroneWork> named = [];
        foreach (var trouble in troubles.OfType<DroneTrouble>().Where(one => !named.IsSupersetOf(one.Work)))
        {
            // What a lost drone did before its loss can be a trouble too.
            named.UnionWith(trouble is CutOffDrones ? [] : trouble.Work);
            yield return trouble with { Drones = DroneWork.NamesOf(trouble.Work) };
        }
    }

    /// <summary>Returns the drones that never connected, and those that outlived their loss, if a violation is about them.</summary>
    public static IEnumerable<DroneTrouble> FindCutOff(RunOutcome run, Violation? violation = null)
    {
        if (run.Unreachable.Exists(IsMeant))
        {
            yield return FindUnreachable(run);
        }

        if (run.CutOff.Exists(IsMeant))
        {
            yield return new CutOffDrones(run.CutOff) { Cause = InvalidCause.DroneLost, Advice = CheckLost };
        }

        bool IsMeant(DroneWork drone) => drone.IsIn(violation?.Planned?.Location);
    }

    /// <summary>Names the drones that the leader left out because they couldn't connect.</summary>
    public static IEnumerable<RunFinding> AllDronesShouldConnect(RunOutcome run)
    {
        if (run.Started.Unreachable is not [var first, ..] drones)
        {
            yield break;
        }

        ImmutableArray<string> names = [.. drones.Select(drone => drone.Id)];
        var (was, it) = names.Length == 1 ? ("was", "it") : ("were", "they");
        var why = FailureCause.WhyNoConnection(first.Check!.Kind, first.Check.Failure!, run.Plan.Target);
        var text = $"{Capitalize(Names(names))} {was} left out, because {it} couldn't connect to the target: {why}.";
        yield return new PlainFinding("drone-unreachable", Severity.Warning, text)
        {
            Drones = names,
            Mention = Mention.Aside,
            Advice = AdviseOnLocalhost(run, drones) ?? AdviseOnConnection(first.Check.Kind),
        };
    }

    /// <summary>Names the slow drones on which so many arrivals were interrupted that the run can't pass.</summary>
    public static IEnumerable<RunFinding> DronesMustKeepUp(Judgement judged) =>
        from held in judged.Held
        let names = DroneWork.NamesOf(held.Drones)
        let text = $"{Capitalize(Names(names))} fell behind: {Figures.Count((long)held.Load.Iterations, "arrival")} of "
            + $"'{held.Load.Scenario}' ({Figures.Percent(held.Load.Share)}) didn't finish there, and may never have reached the target."
        select new PlainFinding("drone-behind", Severity.Invalid, text)
        {
            Scenario = held.Load.Scenario,
            Drones = names,
            Cause = InvalidCause.Generator,
            Advice = CheckLink,
        };

    /// <summary>Names lost drones, also if little load is missing. If all are lost, the reason of the abort says so.</summary>
    public static IEnumerable<RunFinding> NameLostDrones(RunOutcome run)
    {
        var left = run.Drones.Where(drone => !drone.IsLost).Select(drone => drone.Member);
        var members = run.Members.Where(run.HasLost).Except(left).ToList();
        ImmutableArray<string> lost = [.. members.Select(member => member.Key.Drone).Distinct().Order(StringComparer.Ordinal)];
        var all = run.Started.Drones.Length + run.Members.Count(member => member.Standing?.Replaces is not null);
        return lost.IsEmpty || members.Count >= all
            ? []
            : [new DroneLoss { Drones = lost, Mention = Mention.Aside, Advice = LostDrones.Of(run).Advice }];
    }

    /// <summary>Warns if the load didn't come from the locations as the plan says. The leader's events have the details.</summary>
    public static IEnumerable<RunFinding> LocationsShouldKeepTheirShares(RunOutcome run) =>
        from happened in run.Events
        where happened.Code is LocationLost or SharesRounded
        select new PlainFinding(happened.Code!, Severity.Warning, happened.Text) { Mention = Mention.Aside };

    /// <summary>A proxy can answer in place of the target, for example with a page that says that it is blocked.</summary>
    public static IEnumerable<RunFinding> DronesShouldTakeOneWay(RunOutcome run)
    {
        var sides = run.Drones.Where(drone => drone.Requests.Any()).ToLookup(drone => drone.HasNote(ScenarioMeasurement.ProxyNote));
        if (sides.Count < 2)
        {
            yield break;
        }

        var (names, requests) = (DroneWork.NamesOf(sides[true]), sides[true].Sum(drone => drone.Requests.Sum(http => http.Requests)));
        var text = $"Only {Names(names)} used a proxy, so {Figures.Count(requests, "request")} may never have reached the target.";
        yield return new PlainFinding("drone-proxy", Severity.Warning, text)
        {
            Drones = names,
            Mention = Mention.Aside,
            Advice = new("check-drone-proxy", "Check HTTP_PROXY and HTTPS_PROXY there, or set http.proxy to none.")
            {
                WithoutCode = "Check HTTP_PROXY and HTTPS_PROXY there, or add --set http.proxy=none.",
            },
        };
    }

    /// <summary>Returns advice if the target is localhost and some of these drones run on another machine; otherwise null.</summary>
    public static Advice? AdviseOnLocalhost(RunOutcome run, IEnumerable<ReportedDrone> drones)
    {
        if (run.Started.IsLocal || run.Plan.Target is not { IsLoopback: true } target
            || drones.FirstOrDefault(drone => drone.Host != Environment.MachineName) is not { } remote)
        {
            return null;
        }

        return new("name-reachable-target", $"On each drone, {target.Host} is its own machine, and drone {remote.Id} runs on "
            + $"'{remote.Host}'. Use --target with an address that the drones can reach.");
    }

    // With two drones at an even rate, every tenth request of the target is from the same one.
    private static Advice Qualify(Advice advice, Concentration found) => found.IsMajority ? advice : new(
        advice.Code, $"{advice} A periodic fault of the target can also hit only one drone. To tell, run without that drone.");

    public static UnreachableDrones FindUnreachable(RunOutcome run)
    {
        var (cut, first, others) = (run.Unreachable, run.Unreachable[0], run.Peers.FindAll(drone => drone.HasGotThrough));
        var cause = FailureCause.FindAmong([.. first.Requests], first.Measured(0)!);
        var kind = first.Check?.Kind ?? cause?.Kind;
        var why = FailureCause.WhyNoConnection(kind, first.Check?.Failure ?? cause?.Request?.Body ?? "", run.Plan.Target);
        var roster = run.Started.Drones.Where(drone => cut.Exists(one => one.Name == drone.Id));
        return new(cut, why, others.Count, others.Sum(drone => drone.Requests.Sum(http => http.Failed)))
        {
            Cause = InvalidCause.Generator,
            Advice = AdviseOnLocalhost(run, roster) ?? AdviseOnConnection(kind),
            Requests = (cause?.Request, cut.Sum(drone => drone.Failures)),
        };
    }

    private static FarDrones? FindFar(RunOutcome run) => run.Comparison.FindFar() is [_, ..] far
        ? new(far, run.Drones.Where(drone => drone.Distance > 0).Min(drone => drone.Distance))
        {
            Advice = new("allow-for-distance", "Allow for the distance in the threshold, or run the drones nearer to the target."),
        }
        : null;

    private static Advice AdviseOnConnection(string? kind) => kind switch
    {
        "HttpRequestException.NameResolutionError" => new("check-drone-dns", "Check DNS on that machine."),
        "HttpRequestException.SecureConnectionError" =>
            new("check-drone-trust", "Check which certificate authorities that machine trusts, or name the target's in http.trust.")
            {
                WithoutCode = "Check which certificate authorities that machine trusts, or accept any with --set http.trust=any.",
            },
        HttpMeasurement.UnreachableProxy or HttpMeasurement.NoTunnel =>
            new("check-drone-proxy", "Check the proxy of that machine, or set http.proxy to none.")
            {
                WithoutCode = "Check the proxy of that machine, or add --set http.proxy=none.",
            },
        _ => new("check-drone-network", "Check the firewalls and routes between that machine and the target."),
    };
}
