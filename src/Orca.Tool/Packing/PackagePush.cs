using Orca.Hosting.Packing;
using Orca.Packages;

namespace Orca.Tool.Packing;

/// <summary>Puts a packed test on a feed, for the drones.</summary>
internal static class PackagePush
{
    /// <summary>Pushes the package to a feed. Default: the <c>defaultPushSource</c> of <c>nuget.config</c>.</summary>
    public static async Task<Problem?> PushAsync(this PackedProject packed, string? feed, CancellationToken ct) =>
        FeedPublisher.Open(feed, Environment.CurrentDirectory, Environment.GetEnvironmentVariable(FeedPublisher.KeyVariable)).TryGet(out var publisher, out var problems)
            ? await publisher.PushAsync(packed.Package, Console.Error.WriteLine, ct).ConfigureAwait(false)
            : problems[0];
}
