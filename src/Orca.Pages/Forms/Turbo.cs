using System.Text;
using AngleSharp.Dom;
using Orca.Pages.Html;

namespace Orca.Pages.Forms;

/// <summary>What only Turbo can send: a link with <c>data-turbo-method</c>, and a form whose method a browser lacks.</summary>
internal static class Turbo
{
    private const string StreamType = "text/vnd.turbo-stream.html";
    private const string PageTypes = "text/html, application/xhtml+xml";

    public static bool SendsForm(ScriptAction action) =>
        action.Setting("method")?.ToUpperInvariant() is "PUT" or "PATCH" or "DELETE" && action.Page.Contains("turbo"u8);

    public static Navigation? Request(ScriptAction action)
    {
        var method = (SendsForm(action) ? action.Setting("method") : MethodOfLink(action))?.ToUpperInvariant();
        if (method is not ("POST" or "PUT" or "PATCH" or "DELETE") || IsOff(action.Element) || IsOff(action.Form))
        {
            return null;
        }

        var (page, written) = (action.Page, action.Href ?? action.Setting("action"));
        if ((string.IsNullOrEmpty(written) ? page.Address : page.Resolve(written)) is not { } address || !address.HasOriginOf(page.Address))
        {
            return null;
        }

        var entries = action.Form is { } form ? EntriesOf(action, form) : FormBody.EntriesOf(address);
        var frame = FrameOf(action);
        var (position, token) = (frame is null ? -1 : action.Tree.PositionOf(frame), action.Meta("csrf-token"));
        return new(action.Form is null ? new(address.GetLeftPart(UriPartial.Path)) : address, page.Referrer)
        {
            Fields = entries,
            Body = BodyOf(entries, action.Setting("enctype"), action.Form is null ? null : address),
            Script = new(
                HttpMethod.Parse(method),
                [.. Headers($"{StreamType}, {PageTypes}"), ("X-CSRF-Token", token ?? ""), ("Turbo-Frame", frame?.Id ?? "")]),
            IsCall = true,
            Posted = action.Posted(action.Form, method),
            Update = (edit, response) => Update(edit, response, position),
        };
    }

    private static (string, string)[] Headers(string accept) => [("Accept", accept), ("X-Turbo-Request-Id", $"{Guid.NewGuid()}")];

    private static string? MethodOfLink(ScriptAction action) =>
        action.Href is not null && action.Element.GetAttribute("target") is null or "" or "_self"
        && !action.Element.HasAttribute("download")
            ? action.Element.GetAttribute("data-turbo-method")
            : null;

    private static bool IsOff(IElement? element) => element?.Closest("[data-turbo]")?.GetAttribute("data-turbo") == "false";

    private static List<Entry> EntriesOf(ScriptAction action, IElement form)
    {
        var entries = action.Input.EntriesOf(action.Tree, form, button: null, "UTF-8");
        return action.Button is { Name: not "" } button ? [.. entries, new(button.Name, button["value"] ?? "", button.Type)] : entries;
    }

    private static FormBody BodyOf(List<Entry> entries, string? enctype, Uri? action)
    {
        if (enctype?.ToLowerInvariant() is "multipart/form-data" or "text/plain")
        {
            return FormBody.Of(entries, "multipart/form-data", Encoding.UTF8);
        }

        // A form without entries repeats the query of its address.
        var sent = entries is [] && action is not null ? FormBody.EntriesOf(action) : entries.Where(entry => entry.File is null);
        return FormBody.OfQuery(FormBody.SearchParams(sent), ";charset=UTF-8");
    }

    private static IElement? FrameOf(ScriptAction action)
    {
        var around = (action.Form ?? action.Element).Closest("turbo-frame");
        var name = action.Element.GetAttribute("data-turbo-frame") ?? action.Form?.GetAttribute("data-turbo-frame")
            ?? around?.GetAttribute("target");
        var frame = name switch
        {
            "_top" => null,
            "_parent" => around?.ParentElement?.Closest("turbo-frame"),
            _ => FindFrame(action.Tree.Document, name) ?? around,
        };
        return frame?.HasAttribute("disabled") == false ? frame : null;
    }

    private static IElement? FindFrame(IParentNode page, string? id) =>
        page.QuerySelectorAll("turbo-frame").FirstOrDefault(frame => id is not null && frame.Id == id);

    private static void Update(PageEdit edit, ScriptResponse response, int frameAt)
    {
        if (response.Type.StartsWith(StreamType, StringComparison.Ordinal))
        {
            PageEdit.Parse(response.Page).Parts.QuerySelectorAll("turbo-stream").ToList().ForEach(stream => Apply(edit, stream));
            edit.Commit();
        }
        else if (!response.Type.Contains("html") || response.Page.IsEmpty)
        {
            return;
        }
        else if (frameAt >= 0)
        {
            var frame = edit.At(frameAt);
            var content = FindFrame(PageEdit.Parse(response.Page).Parts, frame.Id)
                ?? throw new PageException($"{response.Page.Place} lacks the turbo-frame {Quotes.Of(frame.Id ?? "")}.");
            PageEdit.Put(frame, "innerHTML", PageEdit.CopyOfChildren(content));
            edit.Commit();
        }
        else if (response.IsRedirected || response.Status != 200)
        {
            edit.Show(response.Page);
        }
    }

    private static void Apply(PageEdit edit, IElement stream)
    {
        var name = stream.GetAttribute("action") ?? "";
        if (name == "refresh")
        {
            // With an ID, it is the echo of this request, which Turbo ignores.
            edit.Then(() => stream.HasAttribute("request-id") ? null : Visit(edit.Page));
            return;
        }

        var place = name switch
        {
            "append" => "beforeend",
            "prepend" => "afterbegin",
            "before" => "beforebegin",
            "after" => "afterend",
            "replace" => "outerHTML",
            "update" => "innerHTML",
            "remove" => "delete",
            _ => throw ScriptAction.Cannot("The action", edit.Page, $"the turbo-stream {Quotes.Of(name)}"),
        };
        var content = stream.FirstElementChild is { } template ? PageEdit.ContentOf(template) : stream;
        var ids = content.ChildNodes.OfType<IElement>().Select(child => child.Id).Where(each => each is [_, ..]).ToHashSet();
        var targets = stream.GetAttribute("target") is { } id
            ? [.. edit.Document.All.Where(each => each.Id == id).Take(1)]
            : ScriptAction.Select(edit.Document, stream.GetAttribute("targets") ?? "", edit.Page);

        // What is added takes the place of a neighbor with the same ID.
        var parents = targets.Select(
            each => name switch { "append" or "prepend" => each, "before" or "after" => each.ParentElement, _ => null });
        var doubles = parents.OfType<IElement>().SelectMany(parent => parent.Children).Where(child => ids.Contains(child.Id));
        doubles.ToList().ForEach(child => child.Remove());
        targets.ForEach(target => PageEdit.Put(target, place, PageEdit.CopyOfChildren(content)));
    }

    private static Navigation Visit(PageSource page) => new(page.Address, page.Referrer)
    {
        Script = new(HttpMethod.Get, Headers(PageTypes)),
        IsCall = true,
        Update = (edit, response) => edit.Show(response.Page),
    };
}
