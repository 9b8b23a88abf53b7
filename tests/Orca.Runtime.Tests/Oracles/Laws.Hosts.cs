using Orca.Plans;
using Orca.Results;

namespace Orca.Tests.Oracles;

/// <summary>Laws 16 to 18, about drones that differ. The logs of their networks are the witness.</summary>
internal sealed partial class Laws
{
    private static readonly string[] Accusations = ["drone-unreachable", "drone-failures", "drone-slow"];

    private Trouble Trouble => _case.Links.Max(link => link.Trouble);

    private int Troubled => _case.Links.Index().MaxBy(link => link.Item.Trouble).Index;

    private List<Trip> TroubledTrips => run.Networks[Troubled].Log;

    private double PlannedUserTime => ((UsersStage)script.Load[0]).To * script.End;

    private List<Trip> OtherTrips => [.. run.Networks.Where((_, drone) => drone != Troubled).SelectMany(network => network.Log)];

    /// <summary>Gets whether the target and the drones without trouble keep every threshold.</summary>
    private bool IsAllElseWell => IsTargetHealthy && _case.Target.Latency < 1 && _case.Limits.All(limit => limit.Condition != "< 200ms"
        || _case.Links.All(link => link.RoundTrip + _case.Target.Latency < 0.19 && link.ConnectsAt < 0))
        && (_case.Links.All(link => link.ConnectsAt < 0) || _case.Limits.All(limit => limit.Place is null));

    private bool BlamesTheTargetsSpeed => report.Diagnosis is { Patterns.IsEmpty: false } || report.Reasons.Any(reason =>
        reason.AdviceCode is "start-target" or "check-for-crash" or "see-charts" or "check-log-or-allow-stuck"
        || reason.AdviceCode?.StartsWith("speed-up", StringComparison.Ordinal) == true);

    private List<Violation> CheckHosts()
    {
        if (report.StartTime is null)
        {
            Expect(script.LogsIn && Trouble != Trouble.None, 14, "The load never begins", Sentence);
            return _violations;
        }

        NoRunPassesWithoutItsLoad();
        NoSlowTargetPasses();
        if (_case.HasHardTroubles)
        {
            return CheckTroubles();
        }

        TimesAreThoseOfTheReference();
        ThresholdsReadTheSameTimes();
        DroneThatFailsIsNamed();
        DroneThatFallsBehindIsNamed();
        LostDroneFailsNoTarget();
        WhatTheTargetAnsweredCounts();
        NoDroneIsBlamedWithoutCause();
        EveryFigureHasItsDrone();
        DroneThatIsStillTryingKeepsTheRunGoing();
        DistanceIsNoPattern();
        DronesThatGaveUpPassNoRun();
        return _violations;
    }

    private void NoRunPassesWithoutItsLoad()
    {
        var served = run.Target.Log.Count(line => line.Path == "/home");
        var (done, planned) = script.Load[0] is RateStage rate
            ? (served, (double)rate.To * script.End)
            : (run.Visits.Sum(visit => Math.Max(0, Math.Min(visit.Ended, script.End) - Math.Max(0, visit.Began))), PlannedUserTime);

        // A threshold that allows errors also allows the requests that a broken replica gets instead of the target.
        var mayMissTarget = _case.Limits.Any(limit => limit.Condition == "< 60%");
        Expect(report.Verdict != Verdict.Passed || mayMissTarget || done >= 0.95 * planned,
            18, "A run passes without its load", $"{done} of {planned}. {Sentence}");
    }

    private void NoSlowTargetPasses() => Expect(
        report.Verdict != Verdict.Passed || _case.Target.Latency < 1.5 || _case.Limits.All(limit => limit.Place is null),
        19, "A slow target passes", Sentence);

    private void DroneThatFailsIsNamed()
    {
        var failed = TroubledTrips.Count(trip => trip.Status != 200);

        // If a drone's only user can't log in, its account is as likely a cause, however often it tries. So are two accounts of four.
        var mayBeAccounts = script.LogsIn && script.Load[0] is UsersStage stage && stage.To <= Math.Max(_case.Drones, 4);
        var code = Trouble switch
        {
            Trouble.Refused or Trouble.Firewall => "drone-unreachable",
            Trouble.FailingReplica when failed >= 10 && !mayBeAccounts => "drone-failures",
            Trouble.HangingReplica when failed >= 10 => "drone-slow",
            _ => null,
        };
        if (code is null || !IsAllElseWell || !OtherTrips.Exists(trip => trip.Status == 200) || !RanToItsEnd)
        {
            return;
        }

        Expect(Names(code, Troubled), 16, $"The drone with the trouble {Trouble} isn't named", Sentence);
        Expect(!BlamesTheTargetsSpeed, 16, $"The trouble {Trouble} of one drone brings advice about the target", Sentence);
        Expect(code != "drone-unreachable" || report.Verdict == Verdict.Invalid,
            16, "A drone that never connected doesn't make the run invalid", Sentence);
    }

    private void DroneThatFallsBehindIsNamed()
    {
        var slow = TroubledTrips.Count(trip => trip.Ended - trip.Sent > 2);
        if (Trouble == Trouble.Narrow && IsAllElseWell && slow >= 40 && 2 * slow > TroubledTrips.Count && RanToItsEnd)
        {
            Expect(Names("drone-slow", Troubled), 16, "The drone on a narrow link isn't named", Sentence);
            Expect(!BlamesTheTargetsSpeed, 16, "A narrow link counts as the target's limit", Sentence);
        }
    }

    private void LostDroneFailsNoTarget()
    {
        if (Trouble == Trouble.CutOff && !run.WasEndedByRule)
        {
            Expect(Findings.Any(finding => (finding.Because ?? finding.Code) == "drone-lost" && finding.Drones.Contains($"d{Troubled}")),
                16, "A lost drone isn't named", Sentence);
            Expect(!IsAllElseWell || report.Verdict != Verdict.Failed, 16, "A drone that was cut off fails the target", Sentence);
        }

        Expect(Trouble != Trouble.Stopped || !IsAllElseWell || report is { Verdict: Verdict.Passed, Sentence.IsWarning: false },
            16, "A drone that handed its load over spoils the run", Sentence);
    }

    private void WhatTheTargetAnsweredCounts()
    {
        var trips = run.Networks.SelectMany(network => network.Log).Where(trip => trip.Sent >= 0).ToList();
        var hasFailed = trips.Count(trip => trip.Status >= 500) > 0.05 * trips.Count
            || (Trouble == Trouble.HangingReplica && RanToItsEnd && (script.IsOpen || !script.LogsIn));
        Expect(!hasFailed || report.Verdict == Verdict.Failed, 16, "Failures of the target or of a replica don't fail the run", Sentence);

        var isTooSlow = _case.Target.Latency > 1.5 && _case.Limits.Any(limit => limit.Place is not null);
        var isInDoubt = Trouble is Trouble.CutOff or Trouble.Refused or Trouble.Firewall or Trouble.Late
            || _case.DronesGiveUpAt is not null;
        Expect(!isTooSlow || !RanToItsEnd || report.Verdict == Verdict.Failed || (isInDoubt && report.Verdict == Verdict.Invalid),
            16, "A drone's trouble hides a slow target", Sentence);
    }

    private void NoDroneIsBlamedWithoutCause()
    {
        foreach (var finding in Findings.Where(finding => Accusations.Contains(finding.Code)))
        {
            var bad = run.Networks.Select(network => network.Log.Count(trip => trip.Status != 200 || trip.Ended - trip.Sent > 2)).ToList();
            var named = finding.Drones.Sum(drone => bad[drone[1] - '0']);
            var hasTrouble = Trouble != Trouble.None && finding.Drones.Contains($"d{Troubled}");

            // A periodic fault of the target can hit mostly one of the drones without trouble.
            var ofTarget = bad.Sum() - (Trouble == Trouble.None ? 0 : bad[Troubled]);
            Expect(hasTrouble || (named > 0 && named >= 0.9 * ofTarget) || _case.Links.Any(link => link.ConnectsAt > 0),
                16, "A drone is blamed without cause", $"{finding.Text}");
        }
    }

    private void EveryFigureHasItsDrone()
    {
        foreach (var (drone, network) in report.Drones.Zip(run.Networks))
        {
            Expect(drone.Requests == network.Log.Count, 16, "A drone's requests differ from its log",
                $"{drone.Requests} for {network.Log.Count}.");
        }

        foreach (var request in report.Scenarios[0].Measured.Endpoints.SelectMany(endpoint => endpoint.Slowest))
        {
            var trips = request.Drone is [_, var rank] ? run.Networks[rank - '0'].Log : [];
            Expect(trips.Exists(trip => IsNear(1000 * (trip.Ended - trip.Sent), request.Time, 0)),
                16, "A slow request names another drone", $"{request}");
        }
    }

    private void DroneThatIsStillTryingKeepsTheRunGoing() => Expect(
        !run.WasEndedByRule || _case.Limits.Any(limit => limit.Aborts), 16, "One drone ends the run as unreachable", Sentence);

    private void DistanceIsNoPattern()
    {
        if (Trouble is Trouble.None or Trouble.Stopped && IsTargetHealthy)
        {
            Expect(report.Diagnosis is not { Patterns: [_, ..] }, 17, "Distance is a pattern of the target",
                $"{report.Diagnosis?.First?.Text}");
        }

        var (nearest, farthest) = (_case.Links.Min(link => link.RoundTrip), _case.Links.Max(link => link.RoundTrip));
        if (Trouble == Trouble.None && IsTargetHealthy && _case.Target.Latency < 0.1 && farthest - nearest > 0.2)
        {
            Expect(Names("drone-far", _case.Links.Index().MaxBy(link => link.Item.RoundTrip).Index, inSentence: false),
                17, "A far drone isn't named", Sentence);
        }
    }

    private void DronesThatGaveUpPassNoRun()
    {
        if (_case.DronesGiveUpAt is null || run.WasEndedByRule)
        {
            Expect(!Has("drones-gave-up"), 18, "Drones are said to have given up", Sentence);
            return;
        }

        Expect(report.Verdict != Verdict.Passed, 18, "A run whose drones gave up passes", Sentence);
        Expect(Has("drones-gave-up") && (report.Verdict == Verdict.Failed || report.Sentence.Code == "drones-gave-up"),
            18, "The sentence doesn't say why the drones stopped", Sentence);
        var load = report.Completeness.Scenarios[0];
        var (counted, planned) = script.Load[0] is RateStage rate
            ? (load.ArrivalsPlanned, (double)rate.To * script.End)
            : (load.UserTimePlanned.TotalSeconds, PlannedUserTime);
        Expect(IsNear(counted, planned, 0), 18, "Only a part of the plan counts as planned", $"{counted} of {planned}.");
    }

    private bool Names(string code, int drone, bool inSentence = true) =>
        Findings.Any(finding => finding.Code == code && finding.Drones.Contains($"d{drone}"))
        && (!inSentence || (report is { Verdict: Verdict.Passed, Sentence.IsWarning: false } || Sentence.Contains($"d{drone}")));
}
