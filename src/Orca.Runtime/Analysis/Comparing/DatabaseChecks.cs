using Orca.Results;
using Orca.Results.Counts;
using Orca.Results.Text;

namespace Orca.Analysis.Comparing;

/// <summary>Finds what the databases of two sides leave open: a schema that belongs to the other build, or uncounted queries.</summary>
internal static class DatabaseChecks
{
    private const string Remedy = "Let --prepare drop the database. If the service migrates at startup, fill it with --seed.";

    public static RunComparison Apply(RunComparison comparison)
    {
        var (baseline, candidate) = (ListUnknown(comparison.Baseline), ListUnknown(comparison.Candidate));
        var foreign = Describe("baseline", [.. baseline.Except(candidate)]) ?? Describe("new build", [.. candidate.Except(baseline)]);
        if (foreign is not null)
        {
            return comparison.ExitCode == ExitCode.Failed ? comparison.Warn(foreign) : Refuse(comparison, foreign);
        }

        var gap = CountTerms.FindQueryGap([.. comparison.Baseline, .. comparison.Candidate]);
        if (gap is not null && comparison.Finding == Finding.NotComparable && comparison.Sentence.Contains(gap, StringComparison.Ordinal))
        {
            var advice = $"To compare the other counts, add {CountTerms.AllowOption}.";
            return comparison with { Sentence = $"Orca can't compare the queries. {gap} {advice}", Warnings = [] };
        }

        // They were squashed, or are those of another branch or service. Either way, they affect both sides alike.
        return baseline is [] ? comparison : comparison.Warn($"The database has {Name(baseline)}, which neither build has.");
    }

    private static RunComparison Refuse(RunComparison sides, string sentence) =>
        new(sides.Baseline, sides.Candidate, sides.Tolerance) { Finding = Finding.NotComparable, Sentence = sentence };

    private static string[] ListUnknown(IEnumerable<RunReport> runs) =>
        [.. runs.SelectMany(run => run.Work?.UnknownMigrations ?? []).Distinct()];

    private static string? Describe(string side, string[] migrations) =>
        migrations is [] ? null : $"The {side} ran on a database with {Name(migrations)}, which its code lacks. {Remedy}";

    private static string Name(string[] migrations) => $"the {(migrations is [_] ? "migration" : "migrations")} {Phrases.List(migrations)}";
}
