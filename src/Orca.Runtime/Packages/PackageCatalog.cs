using NuGet.Common;
using NuGet.Packaging;
using NuGet.Protocol;
using NuGet.Protocol.Core.Types;

namespace Orca.Packages;

/// <summary>Suggests test packages and their versions. A feed that fails suggests nothing; resolving a package reports its problem.</summary>
internal sealed class PackageCatalog(PackageOptions options)
{
    private readonly PackageFeeds? _feeds = PackageFeeds.Open(options).TryGet(out var feeds, out _) ? feeds : null;

    /// <summary>Finds the test packages in folder feeds. A search of web feeds would suggest the code of strangers.</summary>
    public IEnumerable<string> FindTests() => (_feeds?.All ?? []).Where(feed => feed.IsFolder).SelectMany(feed => FindTests(feed.Source.Source));

    /// <summary>Finds the versions of a package on all feeds, the latest first.</summary>
    public async Task<IEnumerable<string>> FindVersionsAsync(string id, CancellationToken ct)
    {
        try
        {
            var lists = _feeds is not null && PackageIdValidator.IsValidPackageId(id) ? await Task.WhenAll(_feeds.For(id).Select(feed => feed.VersionsAsync(id, ct))) : [];
            return lists.SelectMany(list => list).Distinct().OrderDescending().Select(version => version.ToNormalizedString());
        }
        catch (Exception e) when (e is PackageFeedException or IOException)
        {
            return [];
        }
    }

    private static List<string> FindTests(string folder)
    {
        try
        {
            return [.. LocalFolderUtility.GetPackagesV2(folder, NullLogger.Instance).Concat(LocalFolderUtility.GetPackagesV3(folder, NullLogger.Instance))
                .Where(package => package.Nuspec.GetPackageTypes().Any(type => type.Name == "OrcaTest")).Select(package => package.Identity.Id)];
        }
        catch (Exception e) when (e is FatalProtocolException or IOException or UnauthorizedAccessException || FeedProblems.IsCorruption(e))
        {
            return [];
        }
    }
}
