using System.Net;
using Orca.Results;
using Orca.TestKit;
using Orca.Tests.Execution.Logins;
using Orca.Tests.Simulation;

namespace Orca.Tests.Oracles;

/// <summary>A lapsed token never passes, and puts only refusals in doubt: the verdict against the log of a simulated API.</summary>
public sealed class TokenOracleTests
{
    [Fact]
    public void Seeds_ProviderAndTargetFail_BlameEachForItsOwn() => Seeds.Each(1, Seeds.Count(few: 40, many: 500), seed =>
    {
        var random = new Random(seed);
        var time = new SimulatedTime();
        using var provider = DrawProvider(random, time);
        var statistic = Fuzz.OneOf(random, null, "errors", "http.errors");
        var percent = statistic is null ? 1 : Fuzz.OneOf(random, 1, 10, 30);
        var throws = random.Next(2) == 0;

        var report = new ApiRun(time, provider)
        {
            Auth = Fuzz.OneOf(random, ApiRun.Client, ApiRun.Account),
            Drones = random.Next(1, 4),
            Stage = random.Next(2) == 0 ? Load.Rate(random.Next(4, 12)).For(seconds: 30) : Load.Users(random.Next(3, 6)).For(seconds: 30),
            Limits = statistic is null ? [] : [$"{statistic} <= {percent}%"],
            Throws = throws,
        }.Run();

        Assert.Empty(VerdictScript.Check(report));
        var valid = provider.Served.FindAll(request => request.User is "client" or "ann");
        var lapsed = provider.Served.Count - valid.Count;
        Assert.Equal(lapsed, FigureOf(report, "token-missing", "withoutToken"));
        var refused = FigureOf(report, "token-refused", "refused") + FigureOf(report, "token-revoked", "refused");
        Assert.Equal(valid.Count(request => request.Status == 401), refused);

        // A limit fails if it is broken without the refusals. The default of 1% leaves those out altogether.
        var inDoubt = lapsed > 0 ? provider.Served.Count(request => request.Status == 401) : 0;
        var failed = provider.Served.Count(request => request.Status >= 400) - inDoubt;
        var isBroken = 100 * failed > percent * (provider.Served.Count - (statistic is null ? inDoubt : 0));
        var otherwise = lapsed > 0 ? Verdict.Invalid : Verdict.Passed;
        var log = string.Join(", ", valid.CountBy(request => request.Status));
        Assert.True(
            report.Verdict == (isBroken ? Verdict.Failed : otherwise),
            $"It is {report.Verdict} under {statistic} <= {percent}%, with {log}, and {lapsed} lapsed. {report.Sentence}");
    });

    [Fact]
    public void Provider_RevokesTheOldTokenBeforeItAnswers_IsNamedAsTheCause()
    {
        var time = new SimulatedTime();
        using var provider = new FakeProvider(time) { Lifetime = 6, Delay = TimeSpan.FromSeconds(0.15), Revokes = true };

        var report = new ApiRun(time, provider) { Auth = ApiRun.Account }.Run();

        Assert.Equal("token-revoked", report.Sentence.Code);
        Assert.Equal("keep-old-token", report.Sentence.AdviceCode);
        Assert.Equal(provider.Served.Count(request => request.Status == 401), FigureOf(report, "token-revoked", "refused"));
    }

    [Fact]
    public void Target_RefusesTheAudience_IsQuotedWithoutTheToken()
    {
        var time = new SimulatedTime();
        using var provider = new FakeProvider(time) { Lifetime = 6, Delay = TimeSpan.FromSeconds(0.15), Status = () => 401 };

        var report = new ApiRun(time, provider).Run();

        Assert.Equal("The target refused the token of 300 requests: The audience of *** is invalid.", report.Sentence.Text);
    }

    [Fact]
    public void Target_RefusesOneTokenAndFailsOtherwise_LeadsWithTheOtherFailure()
    {
        var time = new SimulatedTime();
        var requests = 0;
        using var provider = new FakeProvider(time) { Status = () => requests++ == 0 ? 401 : 500 };

        Assert.Equal("iterations-failed", new ApiRun(time, provider).Run().Sentence.Code);
    }

    [Fact]
    public void Provider_RefusesAllRefreshTokens_PassesWithANote()
    {
        var time = new SimulatedTime();
        using var provider = new FakeProvider(time)
        {
            Lifetime = 6,
            Trouble = asked => asked.Grant == "refresh_token" ? FakeProvider.Json(400, new { error = "invalid_grant" }) : null,
        };

        var report = new ApiRun(time, provider) { Auth = ApiRun.Account }.Run();

        var refreshes = provider.Asked.Count(asked => asked.Grant == "refresh_token");
        Assert.Equal(Verdict.Passed, report.Verdict);
        Assert.Contains(report.Notes, note => note.Contains($"refused {refreshes} refresh tokens", StringComparison.Ordinal));
    }

    private static FakeProvider DrawProvider(Random random, SimulatedTime time)
    {
        var from = random.Next(5, 20);
        var to = from + Fuzz.OneOf(random, 0, 1, 8, 30);
        var trouble = Fuzz.OneOf<Func<HttpResponseMessage>>(
            random,
            () => new(HttpStatusCode.ServiceUnavailable),
            () => new(HttpStatusCode.Forbidden),
            () => FakeProvider.Json(400, new { error = "invalid_grant" }));
        var share = Fuzz.OneOf(random, 0, 0.03, 0.2, 0.5);
        var status = Fuzz.OneOf(random, 401, 404, 500);
        return new(time)
        {
            Lifetime = random.Next(6, 15),
            Delay = TimeSpan.FromMilliseconds(random.Next(300)),
            Trouble = asked => asked.At >= from && asked.At < to ? trouble() : null,
            Status = () => random.NextDouble() < share ? status : 200,
        };
    }

    private static double FigureOf(RunReport report, string code, string figure) =>
        report.Reasons.Concat(report.Remarks).Where(reason => reason.Code == code).Sum(reason => reason.Figures[figure]);
}
