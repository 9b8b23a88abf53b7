using Orca.Results.Facts;
using Orca.Results.Text;

namespace Orca.Results.Findings;

/// <summary>The rules about pages that fail no iteration.</summary>
internal static class PageRules
{
    // A visit can be sent to the log-in before it logs in, and again after it has logged out.
    private const int UsualPerLogin = 3;
    private const int MostNamed = 5;

    public static IEnumerable<RunFinding> UsersShouldLogIn(RunOutcome run) =>
        from scenario in run.Plan.Scenarios.Index()
        let pages = run.Totals.Measured[scenario.Index].Pages
        where pages is not null && pages.SentToLogin >= UsualPerLogin * (pages.FilledPasswords + 1)
        select new IgnoredLogin(pages.SentToLogin, pages.FilledPasswords)
        {
            Scenario = scenario.Item.Name,
            Subject = pages.LoginPage,
            Advice = new("log-in", "The figures are those of that page. Log in first, and check the result with EnsureText."),
        };

    public static IEnumerable<RunFinding> NoteMissingAssets(RunOutcome run)
    {
        if (run.Judged.Swarm.Pages?.MissingAssets is not { Count: > 0 } missing)
        {
            return [];
        }

        var named = missing.Select(asset => $"{asset.Key} ({asset.Value.Sample})").Order(StringComparer.Ordinal).Take(MostNamed);
        var text = $"Missing assets, which fail nothing: {string.Join(", ", named)}{(missing.Count > MostNamed ? ", and more" : "")}.";
        return [new PlainFinding("assets-missing", Severity.Note, text)];
    }
}

internal sealed record IgnoredLogin(long Sent, long Filled) : RunFinding("login-ignored", Severity.Warning)
{
    public override (string, double?)[] Values => [("sent", Sent), ("filled", Filled)];

    public override string Describe() => $"'{Scenario}' was sent to the log-in page {Subject} {Figures.Count(Sent, "time")}, and "
        + (Filled == 0 ? "never filled it." : $"filled it only {Figures.Count(Filled, "time")}.");
}
