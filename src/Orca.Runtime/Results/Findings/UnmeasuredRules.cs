using Orca.Results.Facts;

namespace Orca.Results.Findings;

/// <summary>The rules about a target and scenarios that the figures and thresholds of a run say nothing about.</summary>
internal static class UnmeasuredRules
{
    /// <summary>A client with its own base address ignores <c>--target</c>.</summary>
    public static IEnumerable<RunFinding> TargetMustGetRequests(RunOutcome run)
    {
        if (UnseenTarget.FindOtherHost(run) is { } other)
        {
            var text = $"No measured request went to the target {run.Plan.Target!.Authority}. The first went to {other}.";
            yield return new PlainFinding("target-unused", UnseenTarget.WasMissed(run) ? Severity.Invalid : Severity.Warning, text)
            {
                Subject = other,
                Mention = Mention.Aside,
                Advice = new("use-target", "Use relative addresses, and give your own client the BaseAddress user.Context.Target.")
                {
                    WithoutCode = "Use relative addresses, or correct --target.",
                },
            };
        }
        else if (UnseenTarget.WasMissed(run))
        {
            yield return new PlainFinding("target-unused", Severity.Invalid, $"The target {run.Plan.Target!.Authority} got no request.")
            {
                Advice = new("send-to-target", "If the test reaches it in a way that Orca can't see, add --set http.otherClients=ignore."),
            };
        }

        if (UnseenTarget.WasSilent(run))
        {
            yield return new PlainFinding("target-silent", Severity.Invalid, "No request got a response, although none counts as failed.")
            {
                Advice = new("check-silent-target", "Check that the target runs. Expect a missing response only where it is intended."),
            };
        }
    }

    public static IEnumerable<RunFinding> RequestsMustBeSeen(RunOutcome run)
    {
        if (run.Judged.Swarm.Unwatched == 0)
        {
            yield break;
        }

        var blind = UnseenTarget.FindUnwatched(run).FirstOrDefault();
        var text = "Orca can't see other HTTP clients, because .NET's switch System.Net.Http.EnableActivityPropagation is off"
            + (blind is null ? "." : $", and the iterations of '{blind}' showed no request.");
        yield return new PlainFinding("clients-unwatched", blind is null ? Severity.Warning : Severity.Invalid, text)
        {
            Scenario = blind,
            Mention = Mention.Aside,
            Advice = new("watch-clients", "Turn the switch on, or give each client the handler context.SharedHttpHandler. "
                + "If the test has no other client, add --set http.otherClients=ignore."),
        };
    }

    /// <summary>The iterations of other scenarios can keep a threshold on all of them, however slow this one was.</summary>
    public static IEnumerable<RunFinding> EachScenarioShouldBeMeasured(RunOutcome run) =>
        from scenario in run.Plan.Scenarios.Index()
        where !run.EndedEarly && !run.Ending.IsProvisional
        where run.Totals.Measured[scenario.Index] is not ({ Finished: > 0 } or { Listening.Listeners: > 0 })
        let inWarmUp = run.Totals.WarmUp[scenario.Index].Started
        select new UnmeasuredScenario(inWarmUp)
        {
            Scenario = scenario.Item.Name,
            Mention = Mention.Aside,
            Advice = inWarmUp > 0
                ? new("shorten-warm-up", $"Shorten the warm-up, or give '{scenario.Item.Name}' a longer load or a 'startAfter'.")
                {
                    WithoutCode = "Shorten the warm-up, or raise --for.",
                }
                : new("lengthen-load", $"Give '{scenario.Item.Name}' more load or time."),
        };
}

internal sealed record UnmeasuredScenario(long InWarmUp) : RunFinding("scenario-unmeasured", Severity.Warning)
{
    public override (string, double?)[] Values => [("inWarmUp", InWarmUp)];

    public override string? Topic => Scenario;

    public override string Describe() =>
        $"'{Scenario}' was never measured: {(InWarmUp > 0 ? "all its iterations began during the warm-up" : "it started no iteration")}.";

    public override bool YieldsTo(RunFinding earlier) => earlier is NothingMeasured || (earlier.IsReason && earlier.Scenario == Scenario);
}
