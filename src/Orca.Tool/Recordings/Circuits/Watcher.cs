using System.Text.Json;
using Orca.Blazor.Rendering;
using Orca.Pages.Forms;
using Orca.Pages.Html;
using Orca.Pages.Values;
using Orca.Tool.Recordings.Reading;
using Orca.Tool.Recordings.Selecting;

namespace Orca.Tool.Recordings.Circuits;

/// <summary>Turns the events that a browser has sent into what the person did. It sees only those that have a handler.</summary>
internal sealed class Watcher(Uri address)
{
    private static readonly string[] OfMouse = ["pointerdown", "mousedown", "pointerup", "mouseup", "click"];
    private static readonly string[] OfKey = ["keydown", "keypress", "keyup"];

    // These come with a click or a key, or without any intent.
    private static readonly string[] InPassing =
        ["focus", "blur", "mouse", "pointer", "touch", "scroll", "wheel", "select", "paste", "beforeinput", "load", "error", "toggle"];

    private PageSource _loaded = new(address, default);
    private Node? _lastFilled;

    public List<Act> Acts { get; } = [];

    /// <summary>Gets the texts that were typed so far, without passwords.</summary>
    public List<string> Typed =>
    [
        .. Acts.Where(act => act is { Kind: ActKind.Fill, Fill.Control.Type: "text" or "textarea" or "search" or "email" })
            .Select(act => ShownText.Collapse(act.Fill!.Values[0].Value)).Where(text => text.Length > 2).Distinct(),
    ];

    /// <summary>Gets what the person did that no test can.</summary>
    public List<string> Lost { get; } = [];

    public Node Top { get; private set; } = new();

    public Uri Address { get; private set; } = address;

    /// <summary>Gets or sets where the last act leads by itself.</summary>
    public Uri? Expected { get; set; }

    public DateTimeOffset Now { get; set; }

    private Act? Last => Acts.LastOrDefault();

    private PageView View => new(Top, _loaded, Address, _lastFilled, new Dictionary<Node, Upload[]>());

    public Uri? Resolve(string link) => _loaded.Resolve(link is "" ? "./" : link);

    public void Load(VisitStep step, PageSource page, Node top)
    {
        var follows = Last is not null && Expected?.IsSameAs(step.Request.Address) == true;
        (follows ? Last! : Begin(ActKind.Load, top)).Loads.Add(step);
        (_loaded, Top, Address, Expected) = (page, top, page.Address, null);
        if (follows)
        {
            Rendered();
        }
    }

    public void Rendered() => Last?.Show(Now, Shown.Text(Top));

    public void End() => Last?.End(Top, View.Page, Typed);

    /// <summary>Notes a new address that the circuit's router shows.</summary>
    public void Move(Uri to)
    {
        if (Expected?.IsSameAs(to) != true && !Address.IsSameAs(to))
        {
            var links = Top.FindAll(node => node.Name == "a" && node["href"] is { } href && Resolve(href)?.IsSameAs(to) == true);
            var naming = new Naming(View, Typed);
            var aim = links.Where(Shown.IsShown).Select(naming.OfClick).OfType<Aim>().MinBy(each => each.Within is not null);
            Begin(ActKind.Link, links.FirstOrDefault(Top)).Aim = aim;
        }

        Address = to;
    }

    public void Choose(Node field, List<Field> files) => Fill(field, _ => files);

    public void Raise(string name, long handler, JsonElement arguments)
    {
        var node = Top.FindAll(each => each.HandlerOf($"on{name}") == handler).FirstOrDefault();
        var isMeant = name is "click" or "input" or "change" or "submit";
        if (node is not null && (isMeant || OfMouse.Contains(name) || OfKey.Contains(name)))
        {
            Raise(name, node, arguments);
        }
        else if (isMeant || !(OfKey.Contains(name) || Array.Exists(InPassing, name.StartsWith)))
        {
            Lost.Add($"the event {Quotes.Of(name)}");
        }
    }

    private static bool IsField(Node node) => node.Name is "input" or "select" or "textarea";

    private static bool IsCheckable(Node node) => node.InputType is "checkbox" or "radio";

    // A choice is written by its text, because its value is often an ID.
    private static string TextOf(Control control, string value)
    {
        var chosen = control.Type == "radio" ? Choice.Of(control) : control.Options.Find(option => option.Value == value);
        var isClear = control.Options.Count(each => each.Value == chosen?.Text || each.Text == chosen?.Text) <= 1;
        return chosen is { Text: not "" } && isClear ? chosen.Text : value;
    }

    private void Raise(string name, Node node, JsonElement arguments)
    {
        if (name is "input" or "change")
        {
            Enter(node, arguments.Member("value"), isDone: name == "change");
        }
        else if (name == "submit")
        {
            Submit(node);
        }
        else if (OfKey.Contains(name))
        {
            Press(name, node, arguments.Text("key"));
        }
        else if (arguments.Number("button") == 0)
        {
            Click(name, node, isByMouse: name != "click" || arguments.Number("detail") > 0);
        }
    }

    private Act Begin(ActKind kind, Node target)
    {
        End();
        Expected = null;
        Acts.Add(new(kind, Now, target, Shown.Text(Top)) { OldErrors = Shown.Errors(Top) });
        return Acts[^1];
    }

    /// <summary>Returns whether an event is a later one of the last act, or the same one on its way up.</summary>
    private bool Continues(string[] order, string name, Node node)
    {
        if (Last is not { Last: var (last, handled) } || !order.Contains(last))
        {
            return false;
        }

        var isAround = handled.Path().Contains(node);
        return name == last
            ? isAround && node != handled
            : Array.IndexOf(order, name) > Array.IndexOf(order, last) && (isAround || node.Path().Contains(handled));
    }

    private void Click(string name, Node node, bool isByMouse)
    {
        // Enter clicks a form's button, and a label clicks its field.
        var isImplied = Last is { Key: "Enter", Last.Name: "keydown" or "keypress" } && !isByMouse;
        if (isImplied || (IsCheckable(node) && Last is { Kind: ActKind.Click } && Last.Field == node))
        {
            return;
        }

        var goesOn = Continues(OfMouse, name, node);
        var act = goesOn ? Last! : Begin(ActKind.Click, node);
        act.Last = (name, node);
        if (!goesOn || node.Path().Skip(1).Contains(act.Target))
        {
            var (naming, fields) = (new Naming(View, Typed), node.FindAll(IsField));
            (act.Target, act.Aim, act.Field) = (node, naming.OfClick(node), fields is [var only] ? only : null);
            act.Fill = act.Field is null ? null : Describe(naming, act.Field, _ => []);
            Expected = node.Path().FirstOrDefault(each => each.Name == "a")?["href"] is { } href ? Resolve(href) : null;
        }
    }

    private void Press(string name, Node node, string key)
    {
        var field = IsField(node) ? node : _lastFilled?.Path().Contains(node) == true ? _lastFilled : null;
        if (field is null)
        {
            // A key in a control brings its own events.
            var isShortcut = key == "Escape" || (key != "Tab" && node.FindAll(each => IsField(each) || each.Name is "a" or "button") is []);
            Lost.AddRange(isShortcut ? ["a key outside a field"] : []);
            return;
        }

        if (key is not ("Enter" or "Escape" or "ArrowDown" or "ArrowUp") || (field.Name == "textarea" && key != "Escape"))
        {
            return;
        }

        if (Last?.Key == key && Continues([.. OfKey[..2], "submit", OfKey[2]], name, node))
        {
            Last.Last = (name, node);
        }
        else
        {
            var aim = Describe(new(View, Typed), field, _ => [])?.Aim;
            var act = Begin(ActKind.Press, field);
            (act.Aim, act.Key, act.Last) = (aim, key, (name, node));
        }
    }

    private void Submit(Node form)
    {
        var buttons = form.FindAll(node => node.Name == "button" ? node["type"] is null or "submit" : node.InputType == "submit");
        var isImplied = Last is { Kind: ActKind.Click, Last.Name: not "submit" } click
            ? click.Target.Path().Any(node => buttons.Contains(node) || (node["form"] is { } id && id == form["id"]))
            : Last is { Key: "Enter", Last.Name: "keydown" or "keypress" };
        if (!isImplied)
        {
            var aim = buttons is [var first, ..] ? new Naming(View, Typed).OfClick(first) : null;
            Begin(aim is null ? ActKind.Submit : ActKind.Click, buttons.FirstOrDefault(form)).Aim = aim;
        }

        Last!.Last = ("submit", form);
    }

    private void Enter(Node field, JsonElement value, bool isDone)
    {
        string[] values = value.ValueKind == JsonValueKind.Array
            ? [.. value.EnumerateArray().Select(each => JsonPath.TextOf(each) ?? "")]
            : [JsonPath.TextOf(value) ?? ""];
        if (!IsField(field))
        {
            // It has come up from a field, which may have no handler of its own.
            Lost.AddRange(_lastFilled?.Path().Contains(field) == true ? [] : ["an input to a field without a handler"]);
        }
        else if (field.InputType != "file" && !(isDone && field.IsFilled && !IsCheckable(field) && values.SequenceEqual([field["value"]])))
        {
            Fill(field, control => [.. values.Select(each => new Field("", TextOf(control, each)))]);
            field[IsCheckable(field) ? "checked" : "value"] = (IsCheckable(field), values) switch
            {
                (true, ["false"]) => null,
                (true, _) => "",
                _ => field["multiple"] is null ? values[0] : JsonSerializer.Serialize(values),
            };
        }
    }

    private void Fill(Node field, Func<Control, List<Field>> values)
    {
        if (Last is { Kind: ActKind.Fill, Fill: { } earlier } && Last.Target == field && field.InputType != "checkbox")
        {
            Last.Fill = earlier with { Values = Named(earlier.Aim, values(earlier.Control)) };
            return;
        }

        // A field reports its change when it loses the focus, which is after the button or the key has gone down.
        var fill = Describe(new(View, Typed), field, values);
        var isLate = !IsCheckable(field) && Last is { Last.Name: "pointerdown" or "mousedown" or "keydown" or "keypress" }
            && (Last.Kind == ActKind.Press ? Last.Target == field : Last.Field != field);
        if (isLate)
        {
            Acts.Insert(Acts.Count - 1, new(ActKind.Fill, Last!.Time, field, Last.Before) { Fill = fill, OldErrors = Last.OldErrors });
        }
        else
        {
            var box = IsCheckable(field) ? new Naming(View, Typed).OfClick(field.Path().FirstOrDefault(IsLabel, field)) : null;
            var act = Begin(ActKind.Fill, field);
            (act.Fill, act.Aim) = (fill, box);
        }

        (field.IsFilled, _lastFilled) = (true, field);

        static bool IsLabel(Node node) => node.Name == "label";
    }

    private static List<Field> Named(Aim aim, List<Field> values) => values.ConvertAll(value => value with { Name = aim.Name });

    private static CircuitFill? Describe(Naming naming, Node field, Func<Control, List<Field>> values) =>
        naming.ControlOf(field) is { } control && naming.OfField(control) is { } aim
            ? new(aim, control, Named(aim, values(control)))
            : null;
}
