using System.Net;
using NuGet.Common;
using NuGet.Configuration;
using NuGet.Packaging.Core;
using NuGet.Protocol;
using NuGet.Protocol.Core.Types;
using Orca.Plans;

namespace Orca.Packages;

/// <summary>Pushes packages to one feed. It uses NuGet's library, so the version and language of the SDK don't matter, and no command line shows the key.</summary>
internal sealed class FeedPublisher(PackageSource source, ISettings settings, string? key)
{
    public const string KeyVariable = "NUGET_API_KEY";

    private const int TimeoutSeconds = 300;
    private const string Placeholder = "none";
    private const string NotListed =
        "The feed doesn't list this version. Use a package ID that you own there, or, if you have just pushed it, wait until it's indexed.";

    private readonly PackageFeed _feed = new(source);

    /// <summary>Finds the feed to push to.</summary>
    /// <param name="feed">A folder, an address, or the name of a configured source.</param>
    /// <param name="root">The folder from which nuget.config files are looked for, upwards.</param>
    /// <param name="key">The API key. Default: the one that nuget.config has on Windows.</param>
    public static Outcome<FeedPublisher> Open(string feed, string root, string? key)
    {
        try
        {
            var settings = Settings.LoadDefaultSettings(root);
            var source = PackageFeeds.FindSource(feed, root, settings);
            if (PackageFeeds.Check([source], root) is { IsEmpty: false } problems)
            {
                return problems;
            }

            FeedCredentials.Use();
            return new FeedPublisher(source, settings, string.IsNullOrWhiteSpace(key) ? null : key.Trim());
        }
        catch (Exception e) when (PackageFeeds.Unreadable(root, e) is { } problem)
        {
            return problem;
        }
    }

    /// <summary>Pushes a package, unless the feed has its version. Feeds answer a duplicate with 400, 403, or 409, and other refusals too, so only their list can tell.</summary>
    /// <param name="file">The package's file.</param>
    /// <param name="report">Receives lines about what happens, with the feed's warnings.</param>
    /// <param name="ct">Canceled to give up.</param>
    public async Task<Problem?> PushAsync(string file, Action<string> report, CancellationToken ct)
    {
        var package = Nupkg.Dependencies(file).PackageIdentity;
        var name = Nupkg.Name(package);
        var wasListed = await IsListedAsync(package, ct);
        if (wasListed is true)
        {
            report($"Feed {_feed} already has {name}.");
            return null;
        }

        report($"Pushing {name} to feed {_feed} …");
        var warnings = new Warnings(text => report($"Warning: {Hide(text)}"));
        var failure = await UploadAsync(file, fallbackKey: null, warnings, ct);

        // Azure Artifacts wants a key beside the credentials, and takes any. Other feeds would reject a wrong one, so it comes second.
        if (key is null && StatusOf(failure) is HttpStatusCode.BadRequest)
        {
            var second = await UploadAsync(file, Placeholder, warnings, ct);
            failure = StatusOf(second) is HttpStatusCode.Unauthorized ? failure : second;
        }

        var status = StatusOf(failure);
        switch (wasListed is null ? null : await IsListedAsync(package, ct), failure)
        {
            case (false, null):
                report("The feed doesn't list it yet. The drones wait for it, up to the plan's joinTimeout.");
                return null;
            case (true, _) or (_, null):
                return null;
            case (null, _) when status is HttpStatusCode.Conflict:
                report("The feed returned 409 Conflict, and its list can't be read from here. Orca assumes that it has this version.");
                return null;
            default:
                var (cause, advice) = status is null ? FeedProblems.Cause(failure, isIndex: !_feed.IsFolder) : (failure.GetBaseException().Message, Advise(status.Value));
                return new($"Pushing {name} to feed {_feed} failed: {Hide(cause)}") { Advice = advice };
        }
    }

    private static HttpStatusCode? StatusOf(Exception? failure) => (failure?.GetBaseException() as HttpRequestException)?.StatusCode;

    // Null if it's unknown: a key may allow pushing, but not reading.
    private async Task<bool?> IsListedAsync(PackageIdentity package, CancellationToken ct)
    {
        try
        {
            return (await _feed.VersionsAsync(package.Id, ct)).Contains(package.Version);
        }
        catch (PackageFeedException)
        {
            return null;
        }
    }

    private async Task<Exception?> UploadAsync(string file, string? fallbackKey, ILogger log, CancellationToken ct)
    {
        try
        {
            var resource = (await Repository.Factory.GetCoreV3(_feed.Source).GetResourceAsync<PackageUpdateResource>(ct))!;
            await resource.PushAsync(
                [file], symbolSource: "", TimeoutSeconds, disableBuffering: false, endpoint => (FindKey(endpoint) ?? fallbackKey)!,
                getSymbolApiKey: _ => "", noServiceEndpoint: false, skipDuplicate: false, allowSnupkg: false,
                _feed.Source.AllowInsecureConnections, log).WaitAsync(ct);
            return null;
        }
        catch (Exception e) when (!ct.IsCancellationRequested)
        {
            return e;
        }
    }

    // Only Windows can decrypt the keys in nuget.config.
    private string? FindKey(string endpoint) =>
        key ?? (OperatingSystem.IsWindows() ? FindSavedKey(endpoint) ?? FindSavedKey(_feed.Source.Source) : null);

    private string? FindSavedKey(string address) =>
        SettingsUtility.GetDecryptedValueForAddItem(settings, ConfigurationConstants.ApiKeys, address);

    private string? Advise(HttpStatusCode status) => status switch
    {
        HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden => key is null
            ? $"Set {KeyVariable} to the feed's API key, or add credentials to <packageSourceCredentials> in nuget.config."
            : $"Check that the key in {KeyVariable}, and any <packageSourceCredentials> in nuget.config, may push this package.",
        HttpStatusCode.BadRequest when key is null => $"If the feed needs an API key, set {KeyVariable}. {NotListed}",
        HttpStatusCode.Conflict or HttpStatusCode.BadRequest => NotListed,
        _ => null,
    };

    // A feed may quote the key. A short one is a placeholder, and would match ordinary words.
    private string Hide(string text) => PlainText.OneLine(Redaction.HideCredentials(
        key is { Length: >= 8 } ? text.Replace(key, Credentials.Hidden, StringComparison.Ordinal) : text));

    /// <summary>Passes on NuGet's warnings, in which some feeds give the reason for a refusal.</summary>
    private sealed class Warnings(Action<string> report) : LoggerBase(LogLevel.Warning)
    {
        public override void Log(ILogMessage message)
        {
            // NuGet also warns of a missing key where none is needed, and names a command that works only on Windows.
            if (DisplayMessage(message.Level) && !message.Message.Contains("setApiKey", StringComparison.Ordinal))
            {
                report(message.Message);
            }
        }

        public override Task LogAsync(ILogMessage message)
        {
            Log(message);
            return Task.CompletedTask;
        }
    }
}
