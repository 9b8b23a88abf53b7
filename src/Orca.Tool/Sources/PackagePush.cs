namespace Orca.Tool.Sources;

/// <summary>Puts a packed test on a feed, for the drones.</summary>
internal static class PackagePush
{
    /// <summary>Pushes the packages to a feed. Default: the <c>defaultPushSource</c> of <c>nuget.config</c>.</summary>
    public static async Task<Problem?> PushAsync(this PackedProject packed, string? feed, CancellationToken ct)
    {
        var (exitCode, text) = await PackedProject.DotnetAsync(["nuget", "push", Path.Combine(packed.Feed, $"*.{packed.Version}.nupkg"), "--skip-duplicate", .. feed is null ? [] : (string[])["--source", feed]], ct).ConfigureAwait(false);
        return exitCode == 0 ? null
            : feed is null && text.Contains("Source parameter", StringComparison.OrdinalIgnoreCase) ? new Problem($"The drones can't fetch {packed.Id}, because there is no feed to push it to.") { Advice = "Add --push FEED, or set defaultPushSource in nuget.config." }
            : new Problem($"Pushing {packed.Id} {packed.Version} to {feed ?? "the defaultPushSource"} failed: {PackedProject.Errors(text)}");
    }
}
