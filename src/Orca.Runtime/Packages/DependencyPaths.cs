using System.Collections.Immutable;
using NuGet.DependencyResolver;
using NuGet.LibraryModel;

namespace Orca.Packages;

/// <summary>Counts the paths through a graph of packages. NuGet's walker keeps a node for each, and has no limit.</summary>
/// <param name="context">The feeds. It keeps what they answer, so the walker doesn't ask again.</param>
/// <param name="runtime">The runtime identifier.</param>
internal sealed class DependencyPaths(RemoteWalkContext context, string runtime)
{
    public const int Most = 500_000;

    private int _count;

    public async Task<bool> AreTooManyAsync(LibraryRange root)
    {
        await CountAsync(root, ImmutableHashSet.Create(StringComparer.OrdinalIgnoreCase, root.Name));
        return _count > Most;
    }

    // Like the walker, it doesn't follow a dependency that a nearer package has too.
    private async Task CountAsync(LibraryRange range, ImmutableHashSet<string> nearer)
    {
        if (Interlocked.Increment(ref _count) > Most)
        {
            return;
        }

        var package = await ResolverUtility.FindLibraryCachedAsync(range, FrameworkPackages.Framework, runtime, null, context, default);
        var own = package.Data.Dependencies.FindAll(dependency => !nearer.Contains(dependency.Name));
        var below = nearer.Union(own.Select(dependency => dependency.Name));
        await Task.WhenAll(own.Select(dependency => CountAsync(dependency.LibraryRange, below)));
    }
}
