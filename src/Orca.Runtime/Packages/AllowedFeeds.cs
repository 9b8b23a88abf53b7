using System.IO.Enumeration;
using System.Security.Cryptography;
using System.Text;

namespace Orca.Packages;

/// <summary>Reserves package IDs for some feeds, so that a drone never takes a test from another one.</summary>
/// <param name="Feeds">The feeds. They are the first of the extra feeds.</param>
/// <param name="Patterns">The IDs, with <c>*</c> and <c>?</c>.</param>
internal sealed record AllowedFeeds(IReadOnlyList<string> Feeds, IReadOnlyList<string> Patterns)
{
    /// <summary>Adds the rule to options, with a separate cache, because a cache doesn't know which feed a package came from.</summary>
    public PackageOptions Apply(PackageOptions options) => Feeds.Count == 0 ? options : options with
    {
        Allowed = this,
        ExtraFeeds = [.. Feeds, .. options.ExtraFeeds.Except(Feeds)],
        CacheFolder = Path.Combine(options.CacheFolder, $".from-{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\n', [.. Feeds, "", .. Patterns]))))[..16]}"),
    };

    public bool Covers(string id) => Patterns.Count == 0 || Patterns.Any(pattern => FileSystemName.MatchesSimpleExpression(pattern, id));
}
