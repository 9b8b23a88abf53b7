using Orca.Measurement;
using Orca.Results.Facts;
using Orca.Results.Text;
using Orca.Results.Verdicts;

namespace Orca.Results.Findings;

/// <summary>The rules about pages that fail no iteration.</summary>
internal static class PageRules
{
    // A visit can be sent to the log-in before it logs in, and again after it has logged out.
    private const int UsualPerLogin = 3;
    private const int MostNamed = 5;

    // From this share on, late renders could be a step's p95.
    private const double OftenLate = 0.05;

    public static IEnumerable<RunFinding> UsersMustLogIn(RunOutcome run, Judgement judged) =>
        from scenario in run.Plan.Scenarios.Index()
        let work = run.Totals.Measured[scenario.Index]
        let pages = work.Pages
        let violation = judged.Find(Rule.SentToLogin, scenario.Item.Name)
        where violation is not null || pages?.SentToLogin >= UsualPerLogin * (pages?.FilledPasswords + 1)
        let endpoint = LoginPages.FindUnreached(work).FirstOrDefault() ?? (pages.Logins.Keys.ToList() is [var only] ? only : null)
        let status = work.Endpoints.GetValueOrDefault(endpoint ?? "")?.Http.Statuses.Keys.FirstOrDefault(code => code is >= 300 and < 400)
        select new IgnoredLogin(pages.SentToLogin, pages.FilledPasswords)
        {
            Severity = violation is null ? Severity.Warning : Severity.Failed,
            Violation = violation,
            From = endpoint,
            Scenario = scenario.Item.Name,
            Subject = pages.LoginPage,
            Advice = new("log-in", "The metrics are those of that page. Log in first, and check that the log-in has worked. "
                + $"If the test expects this redirect, {FailureRules.NameExpectation(run, $"{(status > 0 ? status : 302)}")}."),
        };

    public static IEnumerable<RunFinding> StepsShouldSeeTheirLastRender(RunOutcome run) =>
        from scenario in run.Plan.Scenarios.Index()
        let late = (run.Totals.Measured[scenario.Index].Pages?.Watched ?? [])
            .Where(step => step.Value.Late > 0 && step.Value.Late >= OftenLate * step.Value.Count)
            .OrderByDescending(step => step.Value.Late).ThenBy(step => step.Key, StringComparer.Ordinal).ToList()
        where late.Count > 0
        select new LateRenders([.. late.Take(MostNamed).Select(step => step.Key)], late[0].Value.Late, late[0].Value.Count)
        {
            Scenario = scenario.Item.Name,
            Subject = late[0].Key,
            Advice = new("until", "Name a text that shows when the work is done, as in ClickAsync(\"Save\", until: \"Saved\", ct)."),
        };

    public static IEnumerable<RunFinding> PagesShouldActLikeABrowser(RunOutcome run)
    {
        if (run.Judged.Swarm.Pages?.BlockedForms is { Count: > 0 } forms)
        {
            yield return new PlainFinding("form-blocked", Severity.Warning, SentencesOf(forms))
            {
                Advice = new("form", "Fill and submit the form as a person has to."),
            };
        }

        static string SentencesOf(Dictionary<string, ErrorCount> kinds) =>
            string.Join(' ', kinds.OrderBy(kind => kind.Key, StringComparer.Ordinal).Take(MostNamed).Select(kind => kind.Value.Sample));
    }

    public static IEnumerable<RunFinding> NoteLeftCircuits(RunOutcome run) => run.Judged.Swarm.Pages is { LeftCircuits: > 0 } pages
        ?
        [
            new PlainFinding("circuit-not-opened", Severity.Note, $"{pages.CircuitPage} is an interactive Blazor page, but the test has "
                + "only loaded its HTML. To open its circuit, add the package Orca.Blazor, and call OpenBlazorAsync."),
        ]
        : [];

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
    /// <summary>Gets the only endpoint that redirects, or null.</summary>
    public string? From { get; init; }

    public override (string, double?)[] Values => [("sent", Sent), ("filled", Filled)];

    public override (string Text, string? Effect) Word() => (Describe(), From is null ? null : $"The redirects came from {From}.");

    public override string Describe() => $"'{Scenario}' was sent to the log-in page {Subject} {Figures.Count(Sent, "time")}, and "
        + (Filled == 0 ? "never filled it." : $"filled it only {Figures.Count(Filled, "time")}.");
}

internal sealed record LateRenders(string[] Steps, long Late, long Watched) : RunFinding("renders-late", Severity.Warning)
{
    public override (string, double?)[] Values => [("late", Late), ("watched", Watched)];

    public override string Describe() => $"The time of '{Subject}' in '{Scenario}' may be too short: the page changed again after "
        + $"{Figures.Count(Late, "such step")} of {Watched} that Orca watched."
        + (Steps.Length > 1 ? $" So may that of '{string.Join("', '", Steps[1..])}'." : "");
}
