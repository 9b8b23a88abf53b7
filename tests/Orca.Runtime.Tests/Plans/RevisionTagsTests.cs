using Orca.Plans;

namespace Orca.Tests.Plans;

public sealed class RevisionTagsTests
{
    private static readonly RunPlan Plan = new() { Name = "shop", Scenarios = [], Seed = 1 };

    [Theory]
    [InlineData("BRANCH_NAME=main GITHUB_SHA=", "")]
    [InlineData("GITHUB_SHA=a1 GITHUB_HEAD_REF= GITHUB_REF=refs/heads/release/2", "branch=release/2 commit=a1")]
    [InlineData("GITHUB_SHA=a1 GITHUB_HEAD_REF=fix GITHUB_REF=refs/pull/4/merge", "branch=fix commit=a1")]
    [InlineData("GITHUB_SHA=a1 GITHUB_REF=refs/tags/v1", "commit=a1")]
    [InlineData("CI_COMMIT_SHA=a1 CI_COMMIT_BRANCH=main GIT_BRANCH=other", "branch=main commit=a1")]
    [InlineData("BUILD_SOURCEVERSION=a1 SYSTEM_PULLREQUEST_SOURCEBRANCH=refs/heads/fix", "branch=fix commit=a1")]
    [InlineData("GIT_COMMIT=a1 BRANCH_NAME=PR-4 CHANGE_BRANCH=fix", "branch=fix commit=a1")]
    public void AddTo_VariablesOfACiSystem_TagsThePlan(string variables, string tags) => Assert.Equal(tags, Tag(Plan, variables));

    [Fact]
    public void AddTo_PlanWithItsOwnCommit_KeepsIt() =>
        Assert.Equal("branch=b commit=mine", Tag(Plan with { Tags = Plan.Tags.Add("commit", "mine") }, "CIRCLE_SHA1=a CIRCLE_BRANCH=b"));

    [Fact]
    public void AddTo_PlanNearItsLimits_StaysWithinThem()
    {
        var tags = Plan.Tags.AddRange(Enumerable.Range(1, PlanLimits.MaxTags - 1).Select(i => KeyValuePair.Create($"t{i}", "")));

        var tagged = RevisionTags.AddTo(Plan with { Tags = tags }, _ => new('a', PlanLimits.MaxTextLength + 1));

        Assert.Equal((PlanLimits.MaxTags, 256), (tagged.Tags.Count, tagged.Tags["commit"].Length));
    }

    private static string Tag(RunPlan plan, string variables)
    {
        var values = variables.Split(' ').Select(pair => pair.Split('=')).ToDictionary(pair => pair[0], pair => pair[1]);
        return string.Join(' ', RevisionTags.AddTo(plan, name => values.GetValueOrDefault(name)).Tags.Select(t => $"{t.Key}={t.Value}"));
    }
}
