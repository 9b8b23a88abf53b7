using Orca.Plans;
using Orca.Results;

namespace Orca.Tests.Oracles;

/// <summary>Laws 13 to 15, about what happens before, between, and after the iterations.</summary>
internal sealed partial class Laws
{
    private bool IsFailedOrWarnsOf(string code) => report.Verdict != Verdict.Passed || (report.Sentence.IsWarning && Has(code));

    private static bool Fails(Hook hook) => hook is Hook.Throws or Hook.Hangs;

    private void OnlyAFailedSetUpPreventsTheLoad()
    {
        Expect(!Fails(script.SetUp) || report.Verdict == Verdict.Aborted, 14, "A failed setup doesn't abort the run", Sentence);
        var hasUsers = _reference.Visits.Exists(visit => visit is { Kind: VisitKind.Start, Thrown: null })
            && _reference.Visits.Count >= _case.Drones;
        Expect(report.StartTime is not null || !IsAlone || Fails(script.SetUp) || !hasUsers,
            13, "Failed starts on one drone keep the users of the others from running", Sentence);
    }

    private void UsersThatNeverStartCount()
    {
        var users = _reference.Visits.Where(visit => visit.Kind == VisitKind.Start).GroupBy(visit => visit.User).ToList();

        // The user of an arrival doesn't try again, so its failure stays in the warm-up.
        var never = users.Count(starts => starts.All(start => start.Thrown is not null)
            && starts.Any(start => !start.IsCut && (!script.IsOpen || _reference.IsMeasured(start.Ended))));
        if (never == 0 || Limits.Any(limit => limit.Limit.Place == Reference.Start))
        {
            return;
        }

        Expect(never > 0.01 * users.Count ? report.Verdict != Verdict.Passed : IsFailedOrWarnsOf("starts-failed"),
            13, $"{(script.IsOpen ? "Open" : "Closed")} users that never start pass", $"{never} of {users.Count}. {Sentence}");
    }

    private void ForgottenRequestsCount()
    {
        foreach (var get in script.AllActs.OfType<Get>().Where(get => get.Handling == Handling.Forget))
        {
            var (sent, http) = (_reference.Measured<Get>(get.Equals).ToList(), Named("endpoints", $"GET {get.Path}")?["http"]);
            var (counted, timed) = (Number(http?["requests"]), Number(http?["total"]?["count"]));
            var graceEnds = report.RunTime.TotalSeconds + _case.Grace;
            var answered = sent.Count(deed => deed.Status > 0 && deed.Ended < graceEnds);
            Expect(counted == sent.Count && timed >= answered, 13, "Requests that nobody awaits are missing",
                $"{get.Path}: {counted} with {timed} times for {sent.Count}.");
            Expect(!IsTargetHealthy || Math.Min(_case.Timeout, _case.Grace) <= _case.Target.Latency + _case.Target.Jitter
                || Number(http?["failed"]) == 0,
                13, "A healthy target fails requests that nobody awaits", Sentence);
        }
    }

    private void ThresholdsSeeAllRequests()
    {
        foreach (var (limit, result) in Limits.Where(
            limit => limit.Limit is { Place: not null, Statistic: "http.errors" } && IsPlain(limit.Result)))
        {
            var requests = _reference.Iterations.SelectMany(visit => visit.Deeds
                .Where(deed => deed.Act is Get && _reference.IsMeasured(deed.Began) && Reference.IsIn(deed, limit.Place))
                .Select(deed => Reference.HasFailed(visit, deed) ? 100.0 : 0)).ToList();
            if (requests.Count > 0 && (!script.Forgets || _reference.Deeds.TrueForAll(deed => deed.Act is not Get || deed.Status > 0)))
            {
                Expect(IsNear(result.Value ?? double.NaN, requests.Average(), 0), 13, "A threshold misses requests of its place",
                    $"{limit}: {result.Value} for {requests.Average()}.");
            }
        }
    }

    private void TargetThatAnswersIsNotUnreachable()
    {
        var mayEnd = _case.Limits.Any(limit => limit.Aborts);
        var hasAnswered = _reference.Deeds.Exists(deed => deed.Status > 0 && deed.Ended < report.RunTime.TotalSeconds);
        Expect(!run.WasEndedByRule || mayEnd || !hasAnswered, 13, "The run ends as if a target that answers were unreachable", Sentence);
    }

    private void EveryPartHasAConsequence()
    {
        Expect(!Fails(script.TearDown) || (report.Verdict != Verdict.Passed && Has("teardown-failed")),
            14, "A failed teardown passes", Sentence);
        Expect(_case.Scripts.Any(known => Fails(known.TearDown))
            || run.Scripted.TrueForAll(test => test.Script.Name != script.Name || test.IsTornDown),
            14, "Another part uses up the time of a teardown", Sentence);

        var hasFailedStop = _reference.Visits.Exists(visit => visit is { Kind: VisitKind.Stop, Thrown: not null });
        Expect(!hasFailedStop || IsFailedOrWarnsOf("stop-failed"), 14, "A failed stop is no warning", Sentence);

        var hasFailedCheck = _reference.Measured<Check>(check => !check.Passes).Any();
        Expect(!hasFailedCheck || IsFailedOrWarnsOf("checks-failed"), 14, "A failed check is no warning", Sentence);
    }

    private void CookiesStayWithTheirVisitor()
    {
        // A client of its own has its own cookies.
        if (!_case.Target.SetsCookies || _case.Client == ClientKind.Own)
        {
            return;
        }

        var isAnonymous = script is { IsOpen: true, LogsIn: false, Identity: Identity.None };
        var keeps = script.Cookies is { } named ? named == CookieMode.PerUser : !isAnonymous;
        foreach (var visits in _reference.Visits.GroupBy(visit => visit.User))
        {
            List<Deed> kept = [];
            foreach (var visit in visits)
            {
                var requests = visit.Deeds.FindAll(deed => deed.Line is not null);
                requests.ForEach(request => ExpectCookie(visit, request, requests.Concat(kept)));
                kept.InsertRange(0, keeps || visit.Kind == VisitKind.Start ? requests : []);
                kept = visit is { Kind: VisitKind.Stop } or { Kind: VisitKind.Start, IsCut: true } ? [] : kept;
            }
        }
    }

    private void ExpectCookie(Visit visit, Deed request, IEnumerable<Deed> session)
    {
        var cookie = request.Line!.Cookie;
        var isRight = cookie is null
            ? !session.Any(deed => deed.Status > 0 && deed.Ended < request.Began)
            : session.Any(deed => deed.Line!.SetCookie == cookie);
        if (!isRight)
        {
            var fault = cookie is null ? "A user loses its cookie" : $"The cookie of an earlier visitor reaches the next {visit.Kind}";
            Expect(false, 15, fault, $"User {visit.User} at {request.Began}: {cookie}.");
        }
    }
}
