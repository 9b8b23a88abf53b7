using Orca.Measurement;
using Orca.Plans;
using Orca.Results.Facts;
using Orca.Results.Text;
using Orca.Results.Verdicts;

namespace Orca.Results.Findings;

/// <summary>The rules about bearer tokens.</summary>
internal static class TokenRules
{
    /// <summary>The share of the 401s that must fall into renewals, so that those are named as their cause.</summary>
    private const double NearlyAll = 0.9;

    public static readonly Advice CheckToken =
        new(Advice.CheckLogin, "Check that the token has the audience, issuer, scope, and rights that the target requires.");

    public static IEnumerable<RunFinding> TokensMustBeValid(RunOutcome run, Judgement judged)
    {
        if (run.Judged.Swarm.Tokens is not { } tokens)
        {
            yield break;
        }

        if (tokens.Lapsed > 0)
        {
            yield return new MissingToken(tokens.Lapsed, tokens.Lapse ?? "")
            {
                Advice = new("check-provider", "Check the log of the token's source, and run the test again."),
                Requests = (null, run.Judged.Swarm.Requests.Sum(http => http.Failed)),
            };
        }
        else if (tokens.Failed > 0)
        {
            yield return new FailedTokenRequests(tokens.Failed, tokens.Times.Count, tokens.Failure ?? "");
        }

        if (tokens.Lapsed == 0 && tokens.Expired > 0)
        {
            yield return new ExpiredToken(tokens.Expired) { Mention = Mention.Lead, Advice = AdviseRenewal(tokens, run.Plan.Kind) };
        }

        if (tokens.Refused > 0)
        {
            yield return ExplainRefusals(tokens) with { Mention = LeadIfCause(tokens.Refused) };
        }

        if (tokens is { Withheld: > 0, WithheldFrom: { } origin })
        {
            yield return new WithheldToken(tokens.Withheld)
            {
                Subject = origin,
                Mention = LeadIfCause(tokens.Withheld),
                Advice = new("send-own-token", "Set the header Authorization on those requests, or make that service the target."),
            };
        }

        if (tokens.RefusedRefreshes > 0)
        {
            yield return new RefusedRefreshes(tokens.RefusedRefreshes);
        }

        Mention LeadIfCause(long refused) =>
            2 * refused > run.Judged.Swarm.Requests.Sum(http => http.Failed) && judged.Violations.Exists(IsOfFailures)
                ? Mention.Lead
                : Mention.None;
    }

    public static IEnumerable<RunFinding> ProviderShouldUseTls(RunOutcome run) =>
        HttpAuth.FindWarnings(run.Plan).Select(text => new PlainFinding("provider-without-tls", Severity.Warning, text));

    private static bool IsOfFailures(Violation violation) => violation is { IsInDoubt: false }
        and ({ Rule: Rule.IterationsFailed or Rule.StraysFailed or Rule.RequestsFailedOnce or Rule.StartsFailed }
            or { Planned: { CountsFailures: true } or { Statistic.Kind: StatisticKind.HttpErrors } });

    private static RunFinding ExplainRefusals(TokenMeasurement tokens)
    {
        if (tokens.RefusedInRenewal < NearlyAll * tokens.Refused)
        {
            return new RefusedToken(tokens.Refused, tokens.Refusal) { Advice = CheckToken };
        }

        return new RevokedToken(tokens.RefusedInRenewal)
        {
            Advice = new("keep-old-token", "Have the provider keep the old token valid, or issue tokens for twice the length of the run."),
        };
    }

    private static Advice AdviseRenewal(TokenMeasurement tokens, TestKind kind) => new("renew-token", tokens switch
    {
        { ExpiredDespiteRenewal: > 0 } =>
            "Orca took it for valid. If it came without a lifetime, have its source send expires_in. "
            + "Otherwise, the target was too slow for that lifetime, or its clock is ahead of the provider's.",
        { ExpiredOfLogin: > 0 } => "To renew it, add --renew-login.",
        _ when kind == TestKind.Url => "To renew it, let Orca get it: with --auth oauth2, in place of the header.",
        _ when kind == TestKind.HttpFile => "To renew it, let Orca get it: with --auth oauth2, or with --login and --renew-login.",
        _ => "To renew it, let Orca get it: with --auth oauth2, or with user.UseTokenAsync in the user's start.",
    });
}

/// <summary>Requests and starts that had no valid token, because its source had failed.</summary>
internal sealed record MissingToken(long Count, string Why) : RunFinding("token-missing", Severity.Invalid)
{
    public override (string, double?)[] Values => [("withoutToken", Count)];

    public override string Describe() => $"Orca couldn't get a token in time, so {Figures.Count(Count, "request")} had no valid one. {Why}";
}

internal sealed record FailedTokenRequests(long Failed, long Sent, string Why) : RunFinding("token-requests-failed", Severity.Note)
{
    public override (string, double?)[] Values => [("failed", Failed), ("requests", Sent)];

    public override string Describe() => $"{Figures.Count(Failed)} of {Figures.Count(Sent, "request")} for a token failed. {Why}";
}

internal sealed record RefusedToken(long Refused, string? Why) : RunFinding("token-refused", Severity.Note)
{
    public override (string, double?)[] Values => [("refused", Refused)];

    public override string Describe() => $"The target refused the token of {Figures.Count(Refused, "request")}"
        + (Why is null ? "." : $": {PlainText.OneLine(Why).TrimEnd('.', ' ')}.");
}

internal sealed record WithheldToken(long Refused) : RunFinding("token-withheld", Severity.Warning)
{
    public override (string, double?)[] Values => [("refused", Refused)];

    public override string Describe() =>
        $"Orca sends the token only to the target, so it withheld it from {Subject}, which refused {Figures.Count(Refused, "request")}.";
}

internal sealed record RevokedToken(long Refused) : RunFinding("token-revoked", Severity.Note)
{
    public override (string, double?)[] Values => [("refused", Refused)];

    public override string Describe() => $"The target refused {Figures.Count(Refused, "request")} whose token Orca was renewing, "
        + "so a renewal probably revokes the old token.";
}

internal sealed record RefusedRefreshes(long Refused) : RunFinding("token-refresh-refused", Severity.Note)
{
    public override (string, double?)[] Values => [("refused", Refused)];

    public override string Describe() =>
        $"The identity provider refused {Figures.Count(Refused, "refresh token")}, so Orca sent the account's password instead.";
}

internal sealed record ExpiredToken(long Refused) : RunFinding("token-expired", Severity.Warning)
{
    public override (string, double?)[] Values => [("refused", Refused)];

    public override string Describe() => $"The target refused {Figures.Count(Refused, "request")} whose token had expired.";
}
