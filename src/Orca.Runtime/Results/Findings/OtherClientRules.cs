using Orca.Measurement;
using Orca.Plans;
using Orca.Results.Facts;
using Orca.Results.Text;
using static Orca.Results.Text.Phrases;

namespace Orca.Results.Findings;

/// <summary>The rules about the requests of other clients to other hosts than the target, which fail nothing.</summary>
internal static class OtherClientRules
{
    public static IEnumerable<RunFinding> RequestsShouldSucceed(RunOutcome run)
    {
        foreach (var work in run.Failed)
        {
            var requests = work.FindOthersWithoutLimit();
            if (FailureCause.FindAmong(requests, work.Work) is not { } cause)
            {
                continue;
            }

            var endpoint = work.Work.OtherClients.First(row => row.Value.Http == requests.MaxBy(http => http.Failed)).Key;
            var limit = $"To set your own limit, add a threshold such as \"{work.Name}/'{endpoint}' errors < 5%\".";
            var sent = work.Work.OtherClients.Values.Sum(row => row.Http.Requests);
            yield return new FailedOtherRequests(cause, requests.Sum(http => http.Failed), sent)
            {
                Scenario = work.Name,
                Subject = endpoint,
                Requests = (cause.Request, 0),
                Advice = new("expect-or-limit-other-errors", Join(FailureRules.AdviseToExpect(run, cause), limit)!) { Subject = endpoint },
            };
        }
    }

    public static IEnumerable<RunFinding> NoteMissingRows(RunOutcome run)
    {
        foreach (var (index, work) in run.Totals.Measured.Index().Where(one => one.Item.OtherClients.Count > 0))
        {
            var name = run.Plan.Scenarios[index].Name;
            if (work.OtherClients.Count > EndpointTable.Cap || work.OtherClients.ContainsKey(NameTable.OtherName))
            {
                yield return new PlainFinding("too-many-other-endpoints", Severity.Note,
                    $"The other clients of '{name}' requested more than {EndpointTable.Cap} endpoints, "
                    + $"and the rest is counted as '{NameTable.OtherName}'.");
            }
        }
    }
}

internal sealed record FailedOtherRequests(FailureCause Failure, long Failed, long Sent)
    : RunFinding("other-clients-failed", Severity.Warning)
{
    public override (string, double?)[] Values =>
        [("failed", Failed), ("requests", Sent), ("withThisCause", Failure.Count), ("status", Failure.Request?.Status)];

    public override string Describe() => $"{Part(Failed, Sent, "request")} to other hosts failed: {Failure.What}"
        + $"{(Failure.Count < Failed ? $" ({Figures.Count(Failure.Count)} of them)" : "")}.";
}
