using Orca.Results;

namespace Orca.Tests.Oracles;

/// <summary>The part of law 5 about what a failed request fails.</summary>
internal sealed partial class Laws
{
    private void FailedRequestsFailWhatSentThem()
    {
        if (!AllStarted)
        {
            return;
        }

        ExpectFailed("iterations", "", Number(work["failed"]), _reference.Finished.Select(visit => (visit, (Deed?)null)));
        foreach (var step in script.AllActs.OfType<InStep>())
        {
            var done = _reference.Iterations.SelectMany(visit => visit.Deeds
                .Where(deed => ReferenceEquals(deed.Act, step) && !deed.IsCut && _reference.IsMeasured(deed.Began))
                .Select(deed => (visit, (Deed?)deed)));
            ExpectFailed("steps", step.Name, Number(Named("steps", step.Name)?["failed"]), done);
        }

        foreach (var path in script.AllActs.OfType<Get>().Select(get => get.Path).Distinct())
        {
            var sent = _reference.Iterations.SelectMany(visit => visit.Deeds
                .Where(deed => deed.Act is Get get && get.Path == path && _reference.IsMeasured(deed.Began))
                .Select(deed => (Failed: Reference.HasFailed(visit, deed), IsSure: !IsLeftToTheEnd(deed)))).ToList();
            var (least, most) = (sent.Count(one => one is (true, true)), sent.Count(one => one.Failed || !one.IsSure));
            var failed = Number(Named("endpoints", $"GET {path}")?["http"]?["failed"]);
            Expect(failed >= least && failed <= most, 5, "Other requests fail than those of the reference",
                $"{path}: {failed} for {least} to {most}.");
        }
    }

    private void ExpectFailed(string what, string name, double failed, IEnumerable<(Visit Visit, Deed? Step)> all)
    {
        var (least, most) = (0, 0);
        foreach (var (visit, step) in all)
        {
            var requests = visit.Deeds.FindAll(deed => deed.Act is Get && (step is null || deed.Steps.Contains(step)));
            var failures = requests.FindAll(deed => Reference.HasFailed(visit, deed));
            var hasFailedItself = (step?.Thrown ?? (step is null ? visit.Thrown : null)) is not null
                || (step is null && visit.Deeds.Exists(deed => deed.HasFailed));

            // If its iteration belongs to the warm-up, a late failure is a stray.
            var isMeasured = _reference.IsMeasured(_reference.DueOf(visit));
            var isSure = hasFailedItself || failures.Exists(deed => !IsLeftToTheEnd(deed) && (isMeasured || deed.Ended < step!.Ended));
            least += isSure ? 1 : 0;
            most += isSure || failures.Count > 0 || requests.Exists(IsLeftToTheEnd)
                || visit.Deeds.Exists(deed => deed.HasFailed && deed.Steps.Contains(step)) ? 1 : 0;
        }

        Expect(failed >= least, 5, $"Failed requests don't fail their {what}", $"{name} {failed} for {least}.");
        Expect(failed <= most, 5, $"More {what} fail than in the reference", $"{name} {failed} for {most}.");
    }

    private void LateFailuresCount()
    {
        if (!script.Forgets || !AllStarted)
        {
            return;
        }

        var uncovered = _reference.Finished.Count(visit => visit.Deeds.Exists(
            deed => deed.Act is Get && Reference.HasFailed(visit, deed) && !IsLeftToTheEnd(deed) && !_reference.IsCovered(visit, deed)));
        Expect(uncovered <= 0.01 * _reference.Iterations.Count || report.Verdict != Verdict.Passed,
            5, "Failures of requests that nobody awaits pass", $"{uncovered} of {_reference.Iterations.Count}. {Sentence}");
    }

    private void SomethingMustWork() => Expect(
        !HasPlainFailures || _reference.Finished.Count == 0 || _reference.Finished.Exists(_reference.HasWorked)
        || report.Verdict != Verdict.Passed,
        5, "A run passes in which no iteration worked", Sentence);

    // Orca gives up on a request that nobody awaits. Whether that is a timeout depends on how long it had.
    private bool IsLeftToTheEnd(Deed request) => request.Act is Get { Handling: Handling.Forget }
        && (request.IsCut || request.Ended >= report.RunTime.TotalSeconds + _case.Grace || _reference.TimesOutAtStop(request));
}
