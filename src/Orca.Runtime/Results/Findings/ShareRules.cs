using Orca.Results.Facts;

namespace Orca.Results.Findings;

/// <summary>Warns if the load didn't come from the locations as the plan says. The leader's events have the details.</summary>
internal static class ShareRules
{
    public const string Lost = "location-lost";
    public const string Rounded = "shares-rounded";

    public static IEnumerable<RunFinding> LocationsShouldKeepTheirShares(RunOutcome run) =>
        from happened in run.Events
        where happened.Code is Lost or Rounded
        select new PlainFinding(happened.Code!, Severity.Warning, happened.Text) { Mention = Mention.Aside };
}
