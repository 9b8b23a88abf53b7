using AngleSharp;
using Orca.Blazor.Rendering;
using Orca.Tool.Recordings.Reading;
using Orca.Tool.Recordings.Selecting;

namespace Orca.Tool.Recordings.Circuits;

/// <summary>Makes the steps of a visit from what the person did. To the later stages, an action looks like a form that is sent.</summary>
/// <param name="lost">Takes what no test can repeat.</param>
internal sealed class Steps(List<string> lost)
{
    private readonly List<VisitStep> _steps = [];
    private readonly List<Act> _filled = [];
    private Act? _lastSent;

    public List<VisitStep> Of(List<Act> acts)
    {
        for (var i = 0; i < acts.Count; i++)
        {
            var (act, next) = (acts[i], acts.ElementAtOrDefault(i + 1));
            if (AsChoice(act, next) is { } choice)
            {
                (next!.Kind, next.Fill, next.Aim) = (ActKind.Fill, choice, null);
            }
            else if (!OnlyFocuses(act, next))
            {
                Add(AsSwitch(act));
            }
        }

        SendFilled();
        return _steps;
    }

    private static bool OnlyFocuses(Act act, Act? next) =>
        act.Kind == ActKind.Click && next?.Kind == ActKind.Fill && act.Field == next.Target;

    // A library's list is a field that can't be typed in. One click opens it, and the next chooses.
    private static CircuitFill? AsChoice(Act act, Act? next) =>
        act is { Kind: ActKind.Click, Fill: { Control: var control } list } && (control.Has("readonly") || control.Type == "hidden")
        && next is { Kind: ActKind.Click } && Shown.Text(next.Target) is [_, ..] text
        && (next.Target["role"] == "option" || (act.Renders?.Adds(text) == true && next.Target.Name != "button"))
            ? list with { Values = [new(list.Aim.Name, text)] }
            : null;

    // A library's checkbox can handle the click around a hidden field.
    private static Act AsSwitch(Act act)
    {
        if (act is { Kind: ActKind.Click, Fill: { Control.Type: "checkbox" } box } && act.Target["role"] is "checkbox" or "switch")
        {
            (act.Kind, act.Fill) = (ActKind.Fill, box with { Values = [new(box.Aim.Name, box.Control.Has("checked") ? "false" : "true")] });
        }

        return act;
    }

    private static Exchange ExchangeOf(Act act, List<CircuitFill> fills) => new()
    {
        Began = act.Time,
        Took = act.Done - act.Time,
        Method = act.Kind == ActKind.Link ? "GET" : "POST",
        Address = act.Page!.Address,
        Headers = [],
        Body = new("application/x-www-form-urlencoded", Form: [.. fills.SelectMany(fill => fill.Values)]),
        Kind = ExchangeKind.Page,
        IsCached = false,
        Status = 200,
        ResponseHeaders = [],
        ContentType = "text/html",
        Content = act.Page.Tree.Document.ToHtml(),
        RedirectsTo = null,
    };

    private void Add(Act act)
    {
        switch (act)
        {
            case { Kind: ActKind.Load, Loads: [var page, ..] }:
                SendFilled();
                _steps.Add(new([.. act.Loads.SelectMany(step => step.Hops)], page.IsPage) { Renders = act.Renders });
                break;
            case { Kind: ActKind.Fill, Fill: null }:
                lost.Add("the input to a field without a name");
                break;
            case { Kind: ActKind.Fill }:
                _filled.RemoveAll(earlier => earlier.Target == act.Target && IsReplaced(earlier));
                _filled.Add(act);
                break;
            case { Aim: null, Kind: not ActKind.Submit }:
                lost.Add(act.Kind == ActKind.Link ? "a navigation without a link" : "an action on an element without a name");
                break;
            default:
                AwaitTarget(act);
                Send(act, new([], act.Aim) { Key = act.Key, IsRefused = IsRefused(act) }, RendersOf(act));
                _lastSent = act;
                break;
        }

        // A box must be clicked as often as it was, and a list can take several choices.
        static bool IsReplaced(Act earlier) => earlier.Fill!.Control is { IsCheckable: false, Type: not ("file" or "select") } control
            && !control.Has("readonly");
    }

    // A person clicks again while the server is slow. A text that appears then may be the work of the earlier click.
    private Renders? RendersOf(Act act)
    {
        var isAgain = act.Kind == ActKind.Click && act.Target == _lastSent?.Target && _filled is []
            && _steps[^1].Renders is null or { NewTexts: [] };
        return isAgain && act.Renders is { } renders ? renders with { NewTexts = [] } : act.Renders;
    }

    // As in a test, the messages that the fields have brought count, and so do those that stay after a refusal.
    private bool IsRefused(Act act) => act.Kind != ActKind.Link
        && act.Errors.Except(_steps is [.., { Action.IsRefused: true }] ? [] : _filled.FirstOrDefault(act).OldErrors).Any();

    // A search as one types shows its results some time after the last key.
    private void AwaitTarget(Act click)
    {
        if (click is { Kind: ActKind.Click or ActKind.Link, Aim.Name: var name } && _filled is [.., { Renders: { } renders } last]
            && !renders.Before.Contains(name) && renders.Adds(name))
        {
            Send(last, new([], Aim: null) { OnlyWaits = true }, renders with { NewTexts = [name] });
        }
    }

    /// <summary>Sends the fields that no click has followed.</summary>
    private void SendFilled()
    {
        if (_filled is not [.., var last])
        {
            return;
        }

        if (last.Aim is { } box)
        {
            _filled.Remove(last);
            Send(last, new([], box), last.Renders);
        }
        else if (last.Renders is { NewTexts: [_, ..] })
        {
            Send(last, new([], Aim: null) { OnlyWaits = true }, last.Renders);
        }
        else if (last.Target.HandlerOf("onchange") != 0 && last.Fill!.Control is { Type: not ("select" or "file"), IsCheckable: false })
        {
            Send(last, new([], last.Fill.Aim) { Key = "Tab" }, last.Renders);
        }
        else
        {
            lost.AddRange(_filled.Select(act => $"the input to '{act.Fill!.Aim.Name}', after which the page shows no new text"));
            _filled.Clear();
        }
    }

    private void Send(Act act, CircuitAction action, Renders? renders)
    {
        var fills = _filled.ConvertAll(each => each.Fill!);
        _filled.Clear();
        List<Exchange> hops = [ExchangeOf(act, fills), .. act.Loads.SelectMany(step => step.Hops)];
        _steps.Add(new(hops, isPage: true) { Action = action with { Fills = fills }, Renders = renders });
    }
}
