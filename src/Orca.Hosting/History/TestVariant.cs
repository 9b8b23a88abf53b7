using System.Text.RegularExpressions;
using Orca.Results.Text;

namespace Orca.Hosting.History;

/// <summary>The runs of a test with the same settings, requests, and target.</summary>
/// <param name="Latest">The latest run that is known to have them, if any is.</param>
/// <param name="Runs">The runs, the latest first.</param>
internal sealed partial record TestVariant(FinishedRun Latest, List<FinishedRun> Runs)
{
    private const int MostSettings = 3;

    /// <summary>Gets what differs from the test's other variants, such as <c>rate 20 · basket large</c>. Alone, it's the target.</summary>
    public string Name { get; private init; } = "";

    /// <summary>Groups and names the runs of one test. Runs and variants have the latest first.</summary>
    public static List<TestVariant> List(IEnumerable<FinishedRun> runs)
    {
        // A run whose load is unknown could belong to any variant, so each has it.
        var byLoad = runs.ToLookup(run => run.Load);
        var unknown = byLoad[null];
        List<TestVariant> variants = [.. byLoad.Where(known => known.Key is not null)
            .Select(known => new TestVariant(known.First(), [.. known.Concat(unknown).OrderByDescending(run => run.Summary.Time)]))];
        return variants switch
        {
            [] => [new(unknown.First(), [.. unknown]) { Name = "unknown load" }],
            [var only] => [only with { Name = only.Latest.Summary.Target ?? only.SayRate() }],
            _ => TellApart(NameByDifferences(variants)),
        };
    }

    private static List<TestVariant> NameByDifferences(List<TestVariant> variants)
    {
        var hasTargets = variants.DistinctBy(variant => variant.Latest.Summary.Target).Count() > 1;
        var hasPlans = variants.DistinctBy(variant => variant.Latest.Summary.Fingerprint).Count() > 1;
        var hasEndpoints = variants.DistinctBy(variant => variant.Latest.Summary.Setup?.Endpoint).Count() > 1;
        var known = variants.Select(variant => variant.Latest.Summary.Settings).OfType<string[]>().ToList();
        var uses = known.SelectMany(settings => settings).OfType<string>().ToLookup(setting => setting);
        var differing = uses.Where(same => same.Count() < known.Count).Select(same => same.Key).ToHashSet();
        var hasScenarios = uses.Select(same => Scenario().Match(same.Key).Value).Where(name => name.Length > 0).Distinct().Count() > 1;
        return variants.ConvertAll(variant => variant with { Name = string.Join(" · ", ListParts(variant)) });

        List<string> ListParts(TestVariant variant)
        {
            var summary = variant.Latest.Summary;
            var own = (summary.Settings ?? []).Where(differing.Contains).OrderBy(setting => uses[setting].Count()).Take(MostSettings);
            List<string> parts = [.. own.Select(setting => Shorten(setting, hasScenarios))];
            if (hasEndpoints && summary.Setup?.Endpoint is { } endpoint)
            {
                parts.Insert(0, endpoint);
            }

            if (parts.Count == 0 && hasPlans && known.Count < variants.Count)
            {
                parts.Add(variant.SayRate());
            }
            else if (parts.Count == 0 && differing.Count > 0)
            {
                parts.Add($"without {Shorten(differing.First().Split('=')[0], hasScenarios)}");
            }

            return hasTargets ? [.. parts, summary.Target ?? "no target"] : parts;
        }
    }

    // Reports don't contain the requests, and summaries lack some settings.
    private static List<TestVariant> TellApart(List<TestVariant> variants)
    {
        var namesakes = variants.ToLookup(variant => variant.Name);
        return variants.ConvertAll(variant =>
        {
            if (namesakes[variant.Name].Count() == 1)
            {
                return variant;
            }

            var hasRequests = namesakes[variant.Name].DistinctBy(other => other.Latest.Summary.Setup?.Requests).Skip(1).Any();
            var first = variant.Runs.FindLast(run => run.Load is not null)!;
            var time = FormattableString.Invariant($"{first.SayDay(variants[0].Latest)}, {first.Summary.Time.UtcDateTime:HH:mm:ss} UTC");
            var since = $"{(hasRequests ? "requests" : "settings")} as of {time}";
            return variant with { Name = variant.Name.Length == 0 ? since : $"{variant.Name} · {since}" };
        });
    }

    /// <summary>Turns <c>scenarios.shop.load[0].rate=20</c> into <c>rate 20</c>, or <c>shop.rate 20</c>.</summary>
    private static string Shorten(string setting, bool withScenario)
    {
        var parts = setting.Split('=', 2);
        parts[0] = Filler().Replace(withScenario ? parts[0] : Scenario().Replace(parts[0], ""), "");
        return string.Join(' ', parts);
    }

    [GeneratedRegex(@"^scenarios\.[^.]+\.")]
    private static partial Regex Scenario();

    [GeneratedRegex(@"^scenarios\.|\bparameters\.|\bload\[0\]\.")]
    private static partial Regex Filler();

    private string SayRate() =>
        (Runs.Find(run => run.Flaw is null) ?? Latest).Summary.Rate is { } rate ? $"about {Phrases.Rate(rate)}" : "no load";
}
