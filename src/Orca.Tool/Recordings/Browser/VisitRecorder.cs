using System.Collections.Concurrent;
using System.ComponentModel;
using System.Text;
using System.Text.Json;
using Orca.Tool.Recordings.Reading;
using PuppeteerSharp;

namespace Orca.Tool.Recordings.Browser;

/// <summary>Opens a browser with an empty profile, and logs what it sends and receives until its last window closes.</summary>
/// <remarks>It holds each response until it has the body, because a browser forgets bodies when it leaves a page.</remarks>
internal sealed class VisitRecorder(IBrowser browser, ICDPSession session)
{
    // While requests are held, a page that leaves its shared worker can crash the browser.
    private const string NoSharedWorkers = "--disable-shared-workers";

    // Under a compatibility layer of Windows, Edge would start itself again, and Orca would lose it.
    private const string NoRelaunch = "--edge-skip-compat-layer-relaunch";

    private readonly HarLog _log = new(TimeProvider.System);
    private readonly HashSet<string> _tabs = [];
    private readonly Lock _lock = new();
    private readonly ConcurrentQueue<Task> _handlers = [];
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Returns the HAR file of a visit. Cancellation ends the visit, as closing the window does.</summary>
    public static async Task<Outcome<byte[]>> RecordAsync(string program, Uri address, Action opened, CancellationToken ct)
    {
        try
        {
            var home = Environment.GetFolderPath(Environment.SpecialFolder.UserProfile);
            await using var profile = BrowserProfile.Create(program, home, Console.Error);
            await using var browser = await Puppeteer.LaunchAsync(new()
            {
                ExecutablePath = program,
                UserDataDir = profile.Folder,
                Headless = false,
                DefaultViewport = null,
                NetworkEnabled = false,

                // Chromium doesn't start as root with its sandbox.
                Args = OperatingSystem.IsLinux() && Environment.IsPrivilegedProcess
                    ? [NoSharedWorkers, NoRelaunch, "--no-sandbox"]
                    : [NoSharedWorkers, NoRelaunch],
            });
            profile.CheckUse();
            return await new VisitRecorder(browser, await browser.CreateCDPSessionAsync()).WatchAsync(address, opened, ct);
        }
        catch (Exception e) when (e is PuppeteerException or ProcessException or Win32Exception or TimeoutException
            or IOException or UnauthorizedAccessException)
        {
            return new Problem($"{program} didn't open a window: {e.Message.Trim().Split('\n')[^1].TrimEnd('.')}.")
            {
                Advice = $"Check the display, name another browser with --browser, or {InstalledBrowser.Instead}",
            };
        }
    }

    private static async Task UnlessClosedAsync(Func<Task> action)
    {
        try
        {
            await action();
        }
        catch (Exception e) when (e is PuppeteerException or TimeoutException)
        {
            // A person can close a tab, or leave a page, at any moment.
        }
    }

    private async Task<byte[]> WatchAsync(Uri address, Action opened, CancellationToken ct)
    {
        using var stop = ct.Register(() => _ended.TrySetResult());
        browser.Disconnected += (_, _) => _ended.TrySetResult();
        browser.TargetCreated += (_, created) => Begin(async () => await WatchTabAsync(await created.Target.PageAsync()));
        session.MessageReceived += Receive;
        await session.SendAsync("Target.setDiscoverTargets", new { discover = true });
        object[] patterns = [new { requestStage = "Request" }, new { requestStage = "Response" }];
        await session.SendAsync("Fetch.enable", new { patterns });
        var tab = (await browser.PagesAsync())[0];
        await WatchTabAsync(tab);
        Begin(async () =>
        {
            await tab.Client.SendAsync("Page.navigate", new { url = address.AbsoluteUri });

            // Otherwise, the first keys go to the address bar, which sends them to a search engine.
            await tab.BringToFrontAsync();
        });
        opened();

        await _ended.Task.WaitAsync(CancellationToken.None);
        await UnlessClosedAsync(browser.CloseAsync);

        // The handler of a tab that closed while it opened may never end.
        await Task.WhenAny(Task.WhenAll(_handlers), Task.Delay(TimeSpan.FromSeconds(2), TimeProvider.System, CancellationToken.None));
        lock (_lock)
        {
            return _log.Finish();
        }
    }

    private void Begin(Func<Task> handler) => _handlers.Enqueue(UnlessClosedAsync(handler));

    private async Task WatchTabAsync(IPage? tab)
    {
        if (tab is null)
        {
            return;
        }

        using var script = new StreamReader(typeof(VisitRecorder).Assembly.GetManifestResourceStream("typing.js")!);
        var source = await script.ReadToEndAsync();
        var watcher = await tab.CreateCDPSessionAsync();
        watcher.MessageReceived += Receive;
        await Task.WhenAll(watcher.SendAsync("Page.enable"), watcher.SendAsync("Runtime.enable"), watcher.SendAsync("Network.enable"));
        await watcher.SendAsync("Network.setBypassServiceWorker", new { bypass = true });
        await watcher.SendAsync("Runtime.addBinding", new { name = "orcaTyped" });
        await watcher.SendAsync("Page.addScriptToEvaluateOnNewDocument", new { source, runImmediately = true });
    }

    private void Receive(object? sender, MessageEventArgs message)
    {
        var data = message.MessageData;
        using var locked = _lock.EnterScope();
        switch (message.MessageID)
        {
            case "Fetch.requestPaused" when data.Number("responseStatusCode") > 0 || data.Text("responseErrorReason") is not "":
                Begin(() => ReadResponseAsync(data));
                break;
            case "Fetch.requestPaused":
                _log.Sent(data, _tabs.Contains(data.Text("frameId")));
                Begin(() => session.SendAsync("Fetch.continueRequest", new { requestId = data.Text("requestId") }));
                break;
            case "Network.requestWillBeSentExtraInfo":
                _log.SentRawHeaders(data);
                break;
            case "Network.responseReceivedExtraInfo":
                _log.GotRawHeaders(data);
                break;
            case "Network.webSocketCreated":
                _log.OpenedSocket(data);
                break;
            case "Network.webSocketFrameSent" or "Network.webSocketFrameReceived":
                _log.GotFrame(data, isSent: message.MessageID.EndsWith("Sent", StringComparison.Ordinal));
                break;
            case "Runtime.bindingCalled" when LooseJson.Parse(data.Text("payload")) is { } field:
                _log.Typed(field);
                break;
            case "Target.targetCreated" when data.Member("targetInfo").Text("type") == "page":
                _tabs.Add(data.Member("targetInfo").Text("targetId"));
                break;

            // On macOS, a browser outlives its windows.
            case "Target.targetDestroyed" when _tabs.Remove(data.Text("targetId")) && _tabs.Count == 0:
                _ended.TrySetResult();
                break;
        }
    }

    private async Task ReadResponseAsync(JsonElement paused)
    {
        var request = new { requestId = paused.Text("requestId") };
        byte[]? body = null;
        var type = paused.Fields("responseHeaders").ValueOf("Content-Type");

        // Waiting for the end of a stream would stop the application.
        if (paused.Text("resourceType") is "Document" or "XHR" or "Fetch" && MediaType.IsText(type) && !MediaType.IsEndless(type))
        {
            await UnlessClosedAsync(async () =>
            {
                var read = await session.SendAsync<JsonElement>("Fetch.getResponseBody", request);
                var isBase64 = read.Member("base64Encoded").ValueKind == JsonValueKind.True;
                body = isBase64 ? Convert.FromBase64String(read.Text("body")) : Encoding.UTF8.GetBytes(read.Text("body"));
            });
        }

        lock (_lock)
        {
            _log.Answered(paused, body);
        }

        await session.SendAsync("Fetch.continueRequest", request);
    }
}
