using System.Text.Json.Nodes;
using Orca.Results;

namespace Orca.Tests.Oracles;

/// <summary>Law 0: the times of iterations, steps, and endpoints are those of the reference, in the report and in thresholds.</summary>
internal sealed partial class Laws
{
    private static readonly string[] Statistics = ["count", "min", "mean", "p50", "p75", "p90", "p95", "p99", "max"];

    private void TimesAreThoseOfTheReference()
    {
        Compare(work["response"], null, "");
        Compare(work["active"] ?? work["response"], null, "active.");
        Compare(work["responseOk"], null, "ok.");
        foreach (var place in script.AllActs.Select(Reference.PlaceOf).OfType<string>())
        {
            Compare(Named("steps", place)?["service"] ?? Named("endpoints", place)?["http"]?["total"], place, "");
        }

        void Compare(JsonNode? reported, string? place, string prefix)
        {
            if (FindTimes(place, prefix) is not { } times)
            {
                return;
            }

            foreach (var name in times.Count == 0 ? ["count"] : Statistics)
            {
                ExpectStatistic("The report", place, prefix, name, Number(reported?[name]), times);
            }
        }
    }

    private void ThresholdsReadTheSameTimes()
    {
        foreach (var (limit, result) in Limits.Where(limit => IsPlain(limit.Result)))
        {
            var name = limit.Statistic.Split('.')[^1];

            // Without a drone that never connected, the times are those of the successes, unless the target fails too.
            var isWithoutDrone = result.Reason?.Contains("without the quick failures", StringComparison.Ordinal) == true;
            if (isWithoutDrone && (_case.Target.Failing is not null || _case.Links.Any(link => link.ConnectsAt > 0)))
            {
                continue;
            }

            var prefix = isWithoutDrone ? "ok." : limit.Statistic[..^name.Length];
            if (Statistics.Contains(name) && FindTimes(limit.Place, prefix) is [_, ..] times)
            {
                var judged = limit is { Place: null, Statistic: "mean" } ? AddCutIterations(times, result) : times;
                ExpectStatistic("A threshold", limit.Place, prefix, name, result.Value ?? double.NaN, judged);
            }
        }
    }

    // Law 3: a mean that holds only without the interrupted iterations counts each of them with the grace period.
    private List<double> AddCutIterations(List<double> times, ThresholdResult result)
    {
        var cut = _reference.Iterations.Count(visit => visit.IsCut && _reference.IsMeasured(_reference.DueOf(visit))
            && visit.Deeds.Exists(deed => deed is { IsCut: true, Act: Get or Call }));
        List<double> all = [.. times, .. Enumerable.Repeat(1000 * _case.Grace, cut)];
        return times.Average() < result.Limit && all.Average() >= result.Limit ? all : times;
    }

    /// <summary>Returns the times that a statistic is about, or null if the reference doesn't know them.</summary>
    private List<double>? FindTimes(string? place, string prefix)
    {
        var act = FindAct(place);
        var mayThinkDuringRequest = script.Forgets && (act is InStep || prefix == "active.");
        var hasStartsAsIterations = place is null && script.IsOpen && !AllStarted && script.LogsIn;
        var wasGivenUp = act is Get { Handling: Handling.Forget }
            && _reference.Deeds.Exists(deed => ReferenceEquals(deed.Act, act)
                && (deed.IsCut || deed.Ended > script.End + _case.Grace || _reference.TimesOutAtStop(deed)));
        return mayThinkDuringRequest || hasStartsAsIterations || wasGivenUp || (prefix == "ok." && script.Forgets)
            ? null
            : _reference.Times(place, onlyOk: prefix == "ok.", onlyActive: prefix == "active.");
    }

    private Act? FindAct(string? place) => script.AllActs.FirstOrDefault(act => place is not null && Reference.PlaceOf(act) == place);

    // With a precision of 2, a percentile is up to 1% too high, and never too low. Times that leave something out have rounded extremes.
    private void ExpectStatistic(string reader, string? place, string prefix, string name, double value, List<double> times)
    {
        var right = Reference.Statistic(times, name);
        var isRounded = prefix != "" && name is "min" or "max";
        if (value >= (isRounded ? 0.99 * right : right) - 0.002 && value <= (name[0] == 'p' || isRounded ? 1.01 * right : right) + 0.002)
        {
            return;
        }

        var subject = FindAct(place) switch
        {
            null => "iterations",
            InStep => "a step",
            Get { Upgrades: true } => "handshakes",
            _ => "an endpoint",
        };
        Expect(false, 0, $"{reader} has other {prefix}times of {subject}", $"{place} {prefix}{name}: {value} for {right}.");
    }
}
