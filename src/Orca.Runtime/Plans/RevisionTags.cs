namespace Orca.Plans;

/// <summary>Tags a plan with the commit and the branch that a CI system is building.</summary>
internal static class RevisionTags
{
    public const string Commit = "commit", Branch = "branch";

    private const string BranchPrefix = "refs/heads/";
    private const int MaxLength = 255;

    // The source of a pull request comes first, because the other variable then names a merge or its target.
    private static readonly Variables[] Systems =
    [
        new("GITHUB_SHA", "GITHUB_HEAD_REF", "GITHUB_REF"),
        new("CI_COMMIT_SHA", "CI_MERGE_REQUEST_SOURCE_BRANCH_NAME", "CI_COMMIT_BRANCH"),
        new("BUILD_SOURCEVERSION", "SYSTEM_PULLREQUEST_SOURCEBRANCH", "BUILD_SOURCEBRANCH"),
        new("BITBUCKET_COMMIT", "BITBUCKET_BRANCH"),
        new("CIRCLE_SHA1", "CIRCLE_BRANCH"),
        new("BUILDKITE_COMMIT", "BUILDKITE_BRANCH"),
        new("BUILD_VCS_NUMBER"),
        new("GIT_COMMIT", "CHANGE_BRANCH", "BRANCH_NAME", "GIT_BRANCH"),
    ];

    /// <summary>Adds the tags that the plan doesn't set itself.</summary>
    public static RunPlan AddTo(RunPlan plan, Func<string, string?> getVariable)
    {
        if (Array.Find(Systems, system => Read(system.OfCommit) is not null) is not { } found)
        {
            return plan;
        }

        var reference = found.OfBranch.Select(Read).OfType<string>().FirstOrDefault();
        return Add(Add(plan, Commit, Read(found.OfCommit)), Branch, reference is null ? null : FindBranch(reference));

        string? Read(string name) => getVariable(name)?.Trim() is { Length: > 0 } value ? value : null;
    }

    private static string? FindBranch(string reference)
    {
        if (reference.StartsWith(BranchPrefix, StringComparison.Ordinal))
        {
            return reference[BranchPrefix.Length..];
        }

        return reference.StartsWith("refs/", StringComparison.Ordinal) ? null : reference;
    }

    private static RunPlan Add(RunPlan plan, string tag, string? value) =>
        value is null || plan.Tags.Keys.Contains(tag, StringComparer.OrdinalIgnoreCase) || plan.Tags.Count >= PlanLimits.MaxTags
            ? plan
            : plan with { Tags = plan.Tags.Add(tag, PlainText.Cut(PlainText.OneLine(value), MaxLength)) };

    private sealed record Variables(string OfCommit, params string[] OfBranch);
}
