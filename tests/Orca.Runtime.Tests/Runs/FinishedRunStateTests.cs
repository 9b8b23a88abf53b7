using System.Text;
using Orca.Plans;
using Orca.Results;
using Orca.TestKit;
using Orca.Tests.Simulation;

namespace Orca.Tests.Runs;

public sealed class FinishedRunStateTests
{
    private const string Secret = "hunter2";
    private const string State = "state of drone-1";

    private static readonly string[] Secrets = [Secret, Convert.ToBase64String(Encoding.UTF8.GetBytes(Secret)), State];
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(3);

    private readonly DrivenSwarm _swarm = new();

    private static RunPlan Plan => Workshop.Good(PlanFile.ReadAnnounced($$"""
        {
          "package": "Driven.Tests@1.0.0", "seed": 1, "quorum": 2, "target": "http://ada:{{Secret}}@shop.test/?token={{Secret}}",
          "scenarios": { "open": { "load": [{ "rate": 10, "for": "10s" }], "parameters": { "password": "{{Secret}}" } } },
          "tags": { "apiKey": "{{Secret}}" }, "traces": { "link": "https://ada:{{Secret}}@traces.test/{id}?token={{Secret}}" },
          "http": {
            "headers": { "Authorization": "Bearer {{Secret}}" }, "proxy": "http://ada:{{Secret}}@proxy.test:3128",
            "auth": { "scheme": "basic", "user": "ada", "password": "{{Secret}}" }
          }
        }
        """)) with { Kind = TestKind.HttpFile, Titles = [$"GET /{Secret}"], ReplacedSecrets = [Secret] };

    private static RunSpec Spec => new(Plan)
    {
        Requests = new(Encoding.UTF8.GetBytes(Secret), HasLogin: false, [Secret]),
        RequestsHash = "hash",
        Shared = [SharedValue.Of("cart", Secret)],
        Rows = new(3, [4]),
    };

    private string Stored =>
        string.Concat(_swarm.Copy().Values.SelectMany(hash => hash).Select(register => Encoding.UTF8.GetString(register.Value.Span)));

    [Theory]
    [InlineData("nothing")]
    [InlineData("stop")]
    [InlineData("lost drone")]
    [InlineData("lost leader")]
    public async Task Store_AfterAnyEndOfTheLoad_HasOnlyTheMaskedPlan(string happens)
    {
        _swarm.AddDrones(2);
        var (_, result, leader) = _swarm.Lead(Spec);
        _swarm.World.Run(() => false, TimeSpan.FromSeconds(6));
        Assert.All(Secrets, text => Assert.Contains(text, Stored, StringComparison.Ordinal));

        switch (happens)
        {
            case "stop":
                _swarm.RequestStop("ada");
                break;
            case "lost drone":
                _swarm.Drones["drone-1"].Kill();
                break;
            case "lost leader":
                leader.Kill();
                result = _swarm.StandBy("heir").Result;
                break;
        }

        var report = (await _swarm.World.RunAsync(result, Limit)).Report!;

        AssertMasked();
        var followed = (await _swarm.World.RunAsync(_swarm.FollowAsync(), Limit))!;
        Assert.Equal((report.Plan.GetRawText(), report.Totals.Ok), (followed.Plan.GetRawText(), followed.Totals.Ok));
        Assert.All([report, followed], one => Assert.Equal(("hash", "3,4"), (one.Setup!.Requests, one.Tags[FeedPositions.Name])));
    }

    [Fact]
    public async Task Store_AfterARunWithoutQuorum_HasOnlyTheMaskedPlan()
    {
        Assert.Equal(Verdict.Aborted, (await _swarm.World.RunAsync(_swarm.Lead(Spec).Result, Limit)).Report!.Verdict);

        AssertMasked();
    }

    private void AssertMasked()
    {
        _swarm.World.Run(() => false, TimeSpan.FromSeconds(5));
        Assert.All(Secrets, text => Assert.DoesNotContain(text, Stored, StringComparison.Ordinal));
        Assert.Equal(PlanFile.WriteRedacted(Plan), _swarm.Document.Spec.Plan);
    }
}
