using System.Buffers;
using System.Globalization;
using System.Text.Json;
using Orca.Blazor.Circuits;
using Orca.Blazor.Rendering;
using Orca.Pages.Html;
using Orca.Tool.Recordings.Reading;
using Orca.Tool.Recordings.Selecting;
using Orca.Tool.Recordings.Words;

namespace Orca.Tool.Recordings.Circuits;

/// <summary>Plays the recorded pages and render batches, so that each event of a circuit meets the page that the person saw.</summary>
internal sealed class Playback(Recording recording, Visit visit)
{
    private readonly Queue<VisitStep> _pages = new(visit.Steps.Where(step => step.ShowsPage));
    private readonly Watcher _watcher = new(visit.Target);
    private readonly RecordedAnswers _answers = new(recording);
    private readonly Dictionary<string, Node> _roots = [];
    private readonly Dictionary<long, string> _fileFields = [];
    private readonly Queue<(long Id, byte[] Bytes)> _batches = [];
    private readonly List<string> _scriptCalls = [];
    private Markup _page = new(PageTree.NewDocument());
    private Renderer _renderer = new(() => visit.Target);
    private Exchange? _socket;
    private bool _hasRouter;

    /// <summary>Returns the visit with a step for each action in a circuit.</summary>
    public Visit Play()
    {
        try
        {
            foreach (var message in recording.Exchanges.SelectMany(HubMessage.Read).OrderBy(message => message.Time))
            {
                LoadPages(step => step.Response.Ended <= message.Time);
                _watcher.Now = message.Time;
                Handle(message);
            }

            Render(upTo: long.MaxValue);
        }
        catch (Exception e) when (BlazorPack.IsDamage(e))
        {
            _watcher.Lost.Add("what follows a message that Orca can't read");
        }

        _watcher.End();
        var steps = new Steps(_watcher.Lost).Of(_watcher.Acts);
        var others = visit.Steps.Except(_watcher.Acts.SelectMany(act => act.Loads));
        var lost = Sentences.List(_watcher.Lost.Distinct());
        return visit with
        {
            Steps = [.. steps.Concat(others).OrderBy(step => step.Request.Began)],
            Answers = _answers.Kept,
            Omissions = lost is "" ? [] : [$"Of the visit's Blazor circuit, the test doesn't repeat {lost}."],
            Notes =
            [
                .. visit.Notes,
                .. Sentences.Listing("Calls from scripts to .NET, left out", _scriptCalls.Distinct(), "Orca runs no JavaScript."),
                .. Sentences.Listing("Answers that may be private, left out", _answers.Private, "If the test needs one, use Answer."),
            ],
        };
    }

    private static string Text(object? argument) => Convert.ToString(argument, CultureInfo.InvariantCulture) ?? "";

    private static JsonElement Json(object? argument) => JsonElement.Parse(argument as string ?? "[]");

    private void LoadPages(Func<VisitStep, bool> isDue)
    {
        while (_pages.TryPeek(out var step) && isDue(step))
        {
            Render(upTo: long.MaxValue);
            var page = _pages.Dequeue().Html ?? new(step.Response.Address, default);
            (_page, _watcher.Now) = (new(page.Tree.Document), step.Request.Began);
            _watcher.Load(step, page, _page.Top);
        }
    }

    private void Handle(HubMessage message)
    {
        if (message.Method is "StartCircuit" or "UpdateRootComponents")
        {
            LoadPages(step => step.Request.Began <= message.Time);
        }

        _socket = message.Method is "StartCircuit" or "ConnectCircuit" ? message.Socket : _socket;
        if (message.Socket != _socket)
        {
            var isClick = message.Arguments is [_, _, "DispatchEventAsync", _, string json] && json.Contains("\"click\"");
            _watcher.Lost.AddRange(isClick ? ["a click in another tab"] : []);
        }
        else if (message.Method.StartsWith("JS.", StringComparison.Ordinal))
        {
            HandleServer(message.Method, message.Arguments);
        }
        else
        {
            HandleBrowser(message.Method, message.Arguments);
        }
    }

    private void HandleServer(string method, object?[] arguments)
    {
        switch (method, arguments)
        {
            case ("JS.AttachComponent", [long component, string place, ..]):
                _renderer.Attach((int)component, _roots.GetValueOrDefault(place) ?? new());
                break;
            case ("JS.RenderBatch", [long id, ReadOnlySequence<byte> bytes, ..]):
                _batches.Enqueue((id, bytes.ToArray()));
                break;
            case ("JS.BeginInvokeJS", [long handle, string name, var json, long result, ..]):
                _answers.Asked(handle, name, (ResultKind)result);
                RunScript(name.Replace("Blazor._internal.", ""), Json(json));
                break;
        }
    }

    private void HandleBrowser(string method, object?[] arguments)
    {
        switch (method, arguments)
        {
            case ("StartCircuit", [_, _, var markers, ..]):
                Start(Json(markers));
                break;
            case ("UpdateRootComponents", [var batch, ..]):
                Json(batch).Items("operations").ToList().ForEach(each => Place(each.Text("ssrComponentId"), each.Member("marker")));
                break;

            // The browser acknowledges a batch once it has applied it.
            case ("OnRenderCompleted", [long id, ..]):
                Render(id);
                break;
            case ("EndInvokeJSFromDotNet", [long handle, true, var json]):
                _answers.Answered(handle, Json(json));
                break;
            case ("BeginInvokeDotNetFromJS", [_, _, string name, var receiver, var json]):
                Call(name, receiver as long? ?? 0, Json(json));
                break;
            case ("OnLocationChanged", [var address, ..]) when _hasRouter && _watcher.Resolve(Text(address)) is { } to:
                _watcher.Move(to);
                break;
        }
    }

    private void Start(JsonElement markers)
    {
        (_renderer, _hasRouter) = (new(() => _watcher.Address), false);
        _roots.Clear();
        _batches.Clear();
        markers.EnumerateArray().ToList().ForEach(marker => Place(marker.Text("sequence"), marker));
    }

    /// <summary>Puts a root in the place of its marker, or at the end if the file lacks the page.</summary>
    private void Place(string id, JsonElement marker)
    {
        if (marker.ValueKind != JsonValueKind.Object)
        {
            return;
        }

        var place = _page.Markers.Find(each => each.Json.Text("descriptor") == marker.Text("descriptor"))?.Node;
        if (place is null)
        {
            _page.Top.Add(place = new());
        }

        if (!_roots.TryAdd(id, place) && place.Parent is not null && place != _roots[id])
        {
            place.ReplaceWith(_roots[id]);
        }
    }

    private void Render(long upTo)
    {
        while (_batches.TryPeek(out var batch) && batch.Id <= upTo)
        {
            if (_renderer.Apply(_batches.Dequeue().Bytes) && !_renderer.HasPrerendered)
            {
                _watcher.Rendered();
            }
        }
    }

    private void RunScript(string function, JsonElement arguments)
    {
        switch (function)
        {
            case "navigationManager.enableNavigationInterception":
                _hasRouter = true;
                break;
            case "navigationManager.navigateTo":
                _watcher.Expected = _watcher.Resolve(arguments[0].ToString());
                break;
            case "navigationManager.refresh":
                _watcher.Expected = _watcher.Address;
                break;
            case "InputFile.init":
                _fileFields[(long)arguments[0].Number("__dotNetObject")] = arguments[1].Text("__internalId");
                break;
        }
    }

    private void Call(string method, long receiver, JsonElement arguments)
    {
        if (method == "DispatchEventAsync")
        {
            _answers.Typed(arguments[1].Member("value"));
            _watcher.Raise(arguments[0].Text("eventName"), (long)arguments[0].Number("eventHandlerId"), arguments[1]);
        }
        else if (method == "NotifyChange" && _fileFields.TryGetValue(receiver, out var id)
            && _watcher.Top.FindAll(node => node[Renderer.Reference] == id) is [var field])
        {
            var files = arguments[0].EnumerateArray().Select(file => Field.OfPart("", "", file.Text("name"), file.Text("contentType")));
            _watcher.Choose(field, [.. files]);
        }
        else if (!method.StartsWith("OnSpacer", StringComparison.Ordinal))
        {
            _scriptCalls.Add(method);
        }
    }
}
