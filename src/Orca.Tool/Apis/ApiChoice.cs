using Orca.Plans;

namespace Orca.Tool.Apis;

/// <summary>The operations that a test is to have.</summary>
/// <param name="Taken">They, in the order of the document.</param>
/// <param name="Named">Those that the user has named one by one.</param>
/// <param name="Beyond">Those beyond the limit.</param>
internal sealed record ApiChoice(List<ApiOperation> Taken, HashSet<ApiOperation> Named, List<ApiOperation> Beyond)
{
    private const int MostReads = 100;

    /// <summary>Chooses by tags, operation IDs, or names such as <c>GET /pets/{id}</c>. Simple paths come first.</summary>
    public static Outcome<ApiChoice> Create(List<ApiOperation> all, string[] only, bool writes)
    {
        if (Array.Find(only, text => !all.Exists(one => IsNamed(one, text) || HasTag(one, text))) is { } unknown)
        {
            string[] names = [.. all.SelectMany(one => one.Tags).Union(all.Select(one => one.Id ?? one.Name)).Select(PlainText.OneLine)];
            return new Problem($"The document has no tag or operation '{Redaction.ForDisplay(unknown)}'.")
            {
                Advice = NearestName.Advice(unknown, names),
            };
        }

        var named = all.Where(one => only.Any(text => IsNamed(one, text))).ToHashSet();
        var ofTags = all.Where(one => only is [] || only.Any(text => HasTag(one, text)))
            .Where(one => one.IsRead || (writes && one.Method is not ("OPTIONS" or "TRACE")));
        var wanted = named.Union(ofTags).OrderBy(one => (!named.Contains(one), one.InPath.Count, one.Form.Count('/'))).ToList();
        var beyond = wanted.Where(one => one.IsRead).Skip(MostReads).ToList();
        return wanted is []
            ? new Problem("None of these operations only reads.") { Advice = "Add --writes, or name a write with --only." }
            : new ApiChoice([.. wanted.Except(beyond).OrderBy(one => one.Number)], named, beyond);
    }

    private static bool HasTag(ApiOperation operation, string text) => operation.Tags.Contains(text, StringComparer.OrdinalIgnoreCase);

    private static bool IsNamed(ApiOperation operation, string text) =>
        text == operation.Id || (text.Split(' ', 2) is [var method, ['/', ..] path]
            && operation.Method.Equals(method, StringComparison.OrdinalIgnoreCase)
            && (operation.Route == path || operation.OwnPath == path));
}
