using System.Collections.Immutable;
using Orca.Plans;
using Orca.Results.Facts;
using Orca.Results.Text;
using Orca.Results.Thresholds;
using static Orca.Results.Text.Phrases;

namespace Orca.Results.Findings;

/// <summary>Words the ranked findings as the first sentence: the decisive one and its effect, or how well the run passed.</summary>
internal sealed class FirstSentence(RunOutcome run, List<RunFinding> findings)
{
    private readonly ImmutableArray<ThresholdResult> _thresholds = SkippedThresholds.RemoveFrom(run);

    private string AllThresholds => _thresholds.Length == 2 ? "Both thresholds" : $"All {_thresholds.Length} thresholds";

    private string Held => $"{(_thresholds is [var only] ? $"The threshold '{only.Text}'" : AllThresholds)} passed.";

    public RunSentence Write() => findings is [{ IsReason: true } first, .. var others] ? WriteReason(first, others) : WritePassed();

    private static string? DescribeAsides(IEnumerable<RunFinding> others) => Join([.. others
        .Where(one => one.Mention is Mention.Aside or Mention.AsideWithAdvice).DistinctBy(one => (one.Code, one.Topic))
        .Select(one => Join(one.Describe(), one.Mention == Mention.AsideWithAdvice ? one.Advice?.Text : null))]);

    private RunSentence Advise(RunSentence sentence, Advice? advice) =>
        sentence with { Advice = advice?.For(run.Plan.Kind).Text, AdviceCode = advice?.Code };

    private RunSentence WriteReason(RunFinding first, List<RunFinding> others)
    {
        // The target may well have broken a threshold that is in doubt, so that comes before the drones' trouble.
        var isTrouble = first.Severity == Severity.Invalid && first.Violation?.Facts is null;
        var broken = isTrouble ? others.OfType<UndecidedThreshold>().FirstOrDefault(threshold => threshold.IsBroken) : null;
        others = others.FindAll(other => other != broken);
        var (lead, context) = (Find(Mention.Lead), Find(Mention.Context));
        RunFinding?[] order = first.Threshold is null ? [lead, first, context] : [lead, context, first];
        var told = order.OfType<RunFinding>().ToList();
        var requests = others.OfType<FailedRequests>().FirstOrDefault(other => other.Mention == Mention.OtherRequests);
        var words = told.Select(one => one == context ? (Text: one.Describe(), Effect: null) : one.Word())
            .SelectMany(one => new[] { one.Text, one.Effect }).ToList();
        words = broken is null ? words : [broken.DescribeValue(), .. words];
        var asides = DescribeAsides(
            others.Where(other => other.Code != first.Code && (other is not FullMachine || first.Because is not LateDrones)));
        var effect = Join([.. words.Skip(1), DescribeThresholds(broken ?? first, others), requests?.DescribeBeside(first), asides]);
        var request = first.Requests.First ?? (first is FailedIterations ? FailedRequest.From(run.Judged.Swarm.Starting?.Request) : null);
        return Advise(new(words[0]!) { Code = told[0].Code, Effect = effect, Request = request }, (lead ?? first).Advice);

        RunFinding? Find(Mention mention) =>
            others.Find(other => first.Severity == Severity.Failed && other.Mention == mention && other.Code != first.Code);
    }

    private RunSentence WritePassed()
    {
        var (summary, advice) = SummarizeQueues() ?? SummarizeListeners() ?? Summarize();
        var told = findings.Where(one => one.Severity == Severity.Warning || one.Mention == Mention.OtherRequests)
            .DistinctBy(one => (one.Code, one.Topic)).ToList();
        var asides = DescribeAsides(findings.Where(finding => finding is { Severity: Severity.Note } and not QueueSummary));
        if (told is not [var first, .. var others])
        {
            return Advise(new(summary) { Code = "passed", Effect = asides }, advice);
        }

        // Further advice stays beside its finding, or it would read as advice on the first.
        var (text, effect) = first.Word();
        var sentence = new RunSentence(text)
        {
            Code = first.Code,
            Effect = Join([effect, .. others.Select(other => Join(other.Describe(), other.Advice?.Text)), summary, asides]),
            Request = told.Select(finding => finding.Requests.First).FirstOrDefault(request => request is not null),
            IsWarning = first.Severity == Severity.Warning,
        };
        return Advise(sentence, (first.Mention == Mention.Lead ? null : first.Advice) ?? (others.Count == 0 ? advice : null));
    }

    /// <summary>Says how many thresholds the other findings are about: those that failed, or else those that are undecided.</summary>
    private string? DescribeThresholds(RunFinding first, List<RunFinding> others)
    {
        var (failed, undecided) = (Count(Severity.Failed), Count(Severity.Invalid));
        var (count, state) = failed > 0 ? (failed, "failed") : (undecided, undecided == 1 ? "is undecided" : "are undecided");
        if (count == 0)
        {
            return null;
        }

        if (first.Threshold is not null)
        {
            return $"{Figures.Count(count, "other threshold")} {state}.";
        }

        if (_thresholds.Length > 1)
        {
            return count == _thresholds.Length ? $"{AllThresholds} {state}." : $"{count} of {_thresholds.Length} thresholds {state}.";
        }

        // The failures of one scenario don't explain the threshold of another.
        if (failed == 1 && first.Scenario is { } scenario
            && !IsAboutWorkOf(run.Plan.Thresholds[run.Thresholds.IndexOf(_thresholds[0])], scenario))
        {
            return others.First(other => other.Threshold is not null).Describe();
        }

        if (failed == 0)
        {
            return first.Severity == Severity.Invalid ? "That leaves the threshold undecided." : "The threshold is undecided.";
        }

        // A stop or missing load doesn't make a threshold fail.
        return first.Severity == Severity.Failed ? "That broke the threshold." : "The threshold failed.";

        int Count(Severity severity) => others.Count(other => other.Threshold is not null && other.Severity == severity);
    }

    private bool IsAboutWorkOf(Threshold threshold, string scenario) => threshold.Statistic is { Name: { } channel, Of: not null }
        ? run.Judged.FindScenario(scenario)?.Deliveries.ContainsKey(channel) == true
        : threshold.IsAbout(scenario);

    private (string Text, Advice? Advice)? SummarizeQueues()
    {
        if (findings.OfType<QueueSummary>().ToList() is not [var first, ..] queues)
        {
            return null;
        }

        var counts = queues.Where(queue => queue.Severity == Severity.Note).Select(queue => queue.Describe());
        return (Join([.. counts, _thresholds.IsEmpty ? null : Held]) ?? "No message was lost.",
            SuggestThreshold($"delivery.{first.Subject}.p99", 100));
    }

    private (string Text, Advice? Advice)? SummarizeListeners()
    {
        if (run.Judged.Swarm.Listening is not { Listeners: > 0 } users)
        {
            return null;
        }

        var some = users.Reached > 0 && users.Reached < users.Listeners ? $"{Figures.Count(users.Reached)} of " : "";
        var text = $"{some}{Figures.Count(users.Listeners, "user")} received {Figures.Count(users.Messages, "message")} while listening.";
        if (!_thresholds.IsEmpty)
        {
            return ($"{text} {Held}", null);
        }

        var channel = run.Judged.Swarm.Deliveries.Where(named => named.Value.Delay.Count > 0).Select(named => named.Key)
            .Min(StringComparer.Ordinal);
        return (text, channel is null ? SuggestThreshold("gap.max", 5_000) : SuggestThreshold($"delivery.{channel}.p99", 100));
    }

    private (string Text, Advice? Advice) Summarize()
    {
        // A seed is quick, and would hide the rate that was asked for.
        var perSecond = run.Plan is { Workload: { } total, HasFollowers: true }
            ? run.Plan.FindAll(total.Name).Sum(one => run.Judged.GetRate(one.Name))
            : run.Judged.GetRate(JudgedWork.SwarmName);
        var (work, rate) = (run.Judged.Swarm, Rate(perSecond, run.Plan.RateUnit));
        if (run.Changes.Any(change => change.IsByHand) || run.Plan.HasFollowers)
        {
            rate = $"an average of {rate}";
        }

        if (_thresholds.Where(result => result is { Margin: not null, Value: not null }).MinBy(result => result.Margin) is { } closest)
        {
            var value = Figures.Value(closest);
            var margin = closest.Margin == 1 ? "" : $" The closest was '{closest.Wildcard?.Worst ?? closest.Text}', with {value}.";
            return _thresholds.Length == 1
                ? ($"The threshold '{closest.Text}' passed at {rate}, with {value}.", null)
                : ($"{AllThresholds} passed at {rate}.{margin}", null);
        }

        var (passed, p99) = (work.Passed, TimeStatistics.Milliseconds(work.Active().ValueAt(99)));
        var (statistic, without) = work.Thinking is null ? ("p99", "") : ("active.p99", " without think time");
        var share = passed == work.Finished
            ? Capitalize(All(passed, "iteration"))
            : $"{Figures.Count(passed)} of {Figures.Count(work.Finished, "iteration")}";
        var measured = run.Plan.Scenarios.Where((_, i) => run.Totals.Measured[i].Finished > 0).FirstOrDefault() ?? run.Plan.Scenarios[0];
        var among = 100 * work.Interrupted > work.Started ? " among those that finished" : "";
        return ($"{share} passed at {rate}, with a p99 of {Figures.Time(p99)}{without}{among}.",
            SuggestThreshold($"{measured.Name} {statistic}", 20));
    }

    private Advice? SuggestThreshold(string subject, int leastMilliseconds) =>
        _thresholds.IsEmpty && !run.Plan.IsOnce && SuggestedThreshold.WithRoom(run, subject, leastMilliseconds) is { } example
            ? new("add-time-threshold", $"To fail a run that is too slow, add a threshold such as '{example}'.")
            {
                WithoutCode = $"To fail a run that is too slow, add an option such as --threshold \"{example}\".",
            }
            : null;
}
