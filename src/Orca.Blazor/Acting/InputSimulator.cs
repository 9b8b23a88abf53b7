using Orca.Blazor.Circuits;
using Orca.Blazor.Rendering;
using Orca.Pages.Forms;

namespace Orca.Blazor.Acting;

/// <summary>A mouse and a keyboard: the events of a click or a key in a browser's order, and what a browser does after them.</summary>
/// <remarks>Callers hold the screen's lock.</remarks>
internal sealed class InputSimulator(Screen screen, Circuit circuit)
{
    private readonly FormRules _forms = new(screen);
    private Node? _hovered;
    private Node? _focused;
    private bool _hasTyped;

    /// <summary>Gets whether a field has a text for which it hasn't raised <c>change</c>.</summary>
    public bool HasTyped => _hasTyped;

    public Effect Click(Node target)
    {
        Hover(target);
        var pointer = Raise(target, "onpointerdown");
        var mouse = pointer.IsPrevented ? default : Raise(target, "onmousedown");
        if (!mouse.IsPrevented)
        {
            Focus(target.Path().FirstOrDefault(TakesFocus));
        }

        Raise(target, "onpointerup");
        _ = pointer.IsPrevented ? default : Raise(target, "onmouseup");
        var effect = Activate(target);
        return effect with { IsHandled = effect.IsHandled || Events.Reaches(target, Events.OfPress[..^1]) };
    }

    /// <summary>Presses a key in a field. A key with a text is typed, and replaces the field's value by <paramref name="typed"/>.</summary>
    public Effect Press(Node field, string key, string? typed = null)
    {
        Focus(field);
        var (isHandled, isPrevented) = Raise(field, "onkeydown", key);
        if (!isPrevented && (typed is not null || key == "Enter"))
        {
            var press = Raise(field, "onkeypress", key);
            (isHandled, isPrevented) = (isHandled || press.IsHandled, press.IsPrevented);
        }

        var effect = isPrevented ? new(IsHandled: false, IsPrevented: true) : AfterKey(field, key, typed);
        isHandled |= Raise(field, "onkeyup", key).IsHandled;
        return effect with { IsHandled = effect.IsHandled || isHandled };
    }

    /// <summary>Gives a field a value at once, as pasting or choosing does.</summary>
    public void Enter(Node field, string value)
    {
        Focus(field);
        FormRules.KeepDefault(field);
        field["value"] = value;
        MarkFilled(field);
        Raise(field, "oninput");
        _hasTyped = true;
    }

    /// <summary>Raises <c>change</c> for what was typed. Returns whether it is handled.</summary>
    public bool Commit()
    {
        (var hasTyped, _hasTyped) = (_hasTyped, false);
        return hasTyped && Raise(_focused!, "onchange").IsHandled;
    }

    public Effect Submit(Node form, Node? button)
    {
        var (isHandled, isPrevented) = Raise(form, "onsubmit");
        return new(isHandled, Submitted: isHandled ? form : null, Follows: isHandled || isPrevented ? null : button ?? form)
        {
            Missing = _forms.FindMissing(form, button),
        };
    }

    public void MarkFilled(Node field)
    {
        (field.IsFilled, screen.LastFilled) = (true, field);
        screen.Changed();
    }

    private static bool TakesFocus(Node node) =>
        node.Name is "input" or "button" or "select" or "textarea" || node["tabindex"] is not null || IsLink(node);

    private static bool IsLink(Node node) => node.Name is "a" or "area" && node["href"] is not null;

    // Web components that act as buttons take the same attribute.
    private static bool Submits(Node node) => node.Name == "button"
        ? node["type"]?.ToLowerInvariant() is not ("button" or "reset")
        : node.InputType is "submit" or "image" || (node.Name?.Contains('-') == true && node["type"] == "submit");

    private Node? FormOf(Node control) => _forms.FormOf(control);

    // An element that has left the page gets no events, and the server has forgotten its handlers.
    private (bool IsHandled, bool IsPrevented) Raise(Node target, string name, string? key = null) =>
        target.Top == screen.Top ? Events.Raise(circuit, target, name, key) : default;

    private void Hover(Node target)
    {
        if (target == _hovered)
        {
            return;
        }

        var (before, after) = (_hovered?.Path().ToList() ?? [], target.Path().ToList());
        foreach (var device in (string[])["onpointer", "onmouse"])
        {
            _ = _hovered is null ? default : Raise(_hovered, device + "out");
            before.Except(after).ToList().ForEach(left => Raise(left, device + "leave"));
            Raise(target, device + "over");
            after.Except(before).Reverse().ToList().ForEach(entered => Raise(entered, device + "enter"));
        }

        Raise(target, "onpointermove");
        Raise(target, "onmousemove");
        _hovered = target;
    }

    private void Focus(Node? next)
    {
        if (next == _focused)
        {
            return;
        }

        Commit();
        if (_focused is not null)
        {
            Raise(_focused, "onblur");
            Raise(_focused, "onfocusout");
        }

        _focused = next;
        if (next is not null)
        {
            Raise(next, "onfocus");
            Raise(next, "onfocusin");
        }
    }

    /// <summary>Raises <c>click</c>, and does what the nearest link, button, box, or label does then.</summary>
    private Effect Activate(Node target)
    {
        if (target.InputType is "checkbox" or "radio")
        {
            return new(Toggle(target));
        }

        var (isHandled, isPrevented) = Raise(target, "onclick");
        var active = target.Path().FirstOrDefault(node => IsLink(node) || Submits(node) || node.Name is "button" or "label" or "input");
        var effect = active switch
        {
            null => default,
            _ when isPrevented && !IsEnhancedLink(active) => new Effect(IsHandled: false, IsPrevented: true),
            { Name: "label" } label => ActivateFieldOf(label),
            var link when IsLink(link) => new(IsHandled: false, Follows: link),
            var button when button["type"]?.ToLowerInvariant() == "reset" => FormOf(button) is { } form ? Reset(form) : default,
            var button => Submits(button) && FormOf(button) is { } form ? Submit(form, button) : default,
        };
        return effect with { IsHandled = effect.IsHandled || isHandled };
    }

    private Effect Reset(Node form)
    {
        var (isHandled, isPrevented) = Raise(form, "onreset");
        if (!isPrevented)
        {
            _forms.Reset(form);
        }

        return new(isHandled || !isPrevented, IsPrevented: isPrevented);
    }

    // Enhanced navigation listens for clicks before the circuit does, so preventDefault comes too late for it.
    private bool IsEnhancedLink(Node node) => IsLink(node) && !circuit.Router.IsInteractive
        && screen.Loaded.Resolve(node["href"]!) is { } to && BlazorEnhancement.Takes(screen.Loaded, screen.View.ElementOf(node), to);

    private Effect ActivateFieldOf(Node label)
    {
        var fields = label["for"] is { } id ? screen.Top.FindAll(node => node["id"] == id) : label.FindAll(node => node.Name == "input");
        if (fields.Find(node => node.InputType is not (null or "hidden")) is not { } field || field["disabled"] is not null)
        {
            return default;
        }

        Focus(field);
        return Activate(field);
    }

    /// <summary>Returns whether it has done something. A box in a plain form changes what that sends.</summary>
    private bool Toggle(Node box)
    {
        var before = box["checked"];
        FormRules.KeepDefault(box);
        box["checked"] = before is null || box.InputType == "radio" ? "" : null;
        var (isHandled, isPrevented) = Raise(box, "onclick");
        if (isPrevented || (before is null) == (box["checked"] is null))
        {
            box["checked"] = before;
            return isHandled;
        }

        var others = box.InputType == "radio" && box["name"] is { } name
            ? screen.Top.FindAll(node => node != box && node.InputType == "radio" && node["name"] == name)
            : [];
        others.ForEach(FormRules.KeepDefault);
        others.ForEach(other => other["checked"] = null);
        MarkFilled(box);
        return Raise(box, "oninput").IsHandled | Raise(box, "onchange").IsHandled | isHandled | FormOf(box) is not null;
    }

    private Effect AfterKey(Node field, string key, string? typed)
    {
        if (typed is not null)
        {
            Enter(field, typed);
            return new(Events.Reaches(field, "oninput"));
        }

        if (key == "Tab")
        {
            var isHandled = Commit() || Events.Handles(field, ["onblur"]) || Events.Reaches(field, "onfocusout");
            Focus(null);
            return new(isHandled);
        }

        if (key != "Enter" || field.Name != "input")
        {
            return default;
        }

        // Enter presses the form's first button.
        var isCommitted = Commit();
        var form = FormOf(field);
        var effect = (form, form is null ? null : screen.Top.FindAll(node => Submits(node) && FormOf(node) == form).FirstOrDefault()) switch
        {
            (null, _) => default,
            (_, null) => ImplicitSubmission.IsAllowed(field.InputType, _forms.FieldsOf(form).Select(each => each.InputType))
                ? Submit(form, button: null)
                : new(IsHandled: false) { Unsubmitted = form },
            (_, var button) => button["disabled"] is null ? Activate(button) : throw new PageException(
                $"The form's first button is disabled on {screen.Address.AbsolutePath}. Use ClickAsync with another one."),
        };
        return effect with { IsHandled = effect.IsHandled || isCommitted };
    }
}

/// <summary>What an action has reached: a handler, a form's handler, or a link, a button, or a form that needs a request.</summary>
internal readonly record struct Effect(bool IsHandled, Node? Submitted = null, Node? Follows = null, bool IsPrevented = false)
{
    /// <summary>Gets the form that the Enter key didn't submit, because it has no submit button.</summary>
    public Node? Unsubmitted { get; init; }

    /// <summary>Gets an empty required field of the submitted form.</summary>
    public Node? Missing { get; init; }
}
