using Orca.Blazor.Circuits;
using Orca.Blazor.Rendering;
using Orca.Pages.Forms;
using Orca.Pages.Html;
using Orca.Pages.Loading;

namespace Orca.Blazor.Acting;

/// <summary>A document with its circuit, from one full load to the next. It turns a gesture into events, or into a navigation.</summary>
internal sealed class Session
{
    private readonly VirtualUser _user;

    public Session(VirtualUser user, PageSource page, Markup markup, Answers answers)
    {
        _user = user;
        Screen = new(page, markup.Top, user.Context.Clock);
        Circuit = new(user, Screen, answers);
        Input = new(Screen, Circuit);
        Filler = new(user, Screen, Circuit, Input);
    }

    public Screen Screen { get; }

    public Circuit Circuit { get; }

    public InputSimulator Input { get; }

    public Filler Filler { get; }

    public static PageException OutOfReach(string what) => new(
        $"{what} runs in WebAssembly, which Orca doesn't run. Record a visit with orca record, to test the calls that it sends.");

    /// <summary>Returns what a gesture is aimed at: the thing to click, the field that gets the key, or a form.</summary>
    public Node Find(Gesture gesture)
    {
        var view = Screen.View;
        var (finder, last) = (view.Find(gesture.Within), view.Input.LastFilled(view.Page.Tree));
        var target = view.NodeOf(gesture.Kind switch
        {
            GestureKind.Click => finder.Clickable(gesture.Text).Element,
            GestureKind.Press => finder.Field(gesture.Text)[0].Element,
            _ when gesture.Within is null && last is { Type: not ("textarea" or "select") } => last.Element,
            _ => finder.Form().Form,
        });
        lock (Screen.Lock)
        {
            var what = $"{NameOf(gesture)} on {Screen.Address.AbsolutePath}";
            if (target.Path().Any(node => node[Markup.Root] == Markup.InWebAssembly))
            {
                throw OutOfReach(what);
            }

            if (target.Path().Any(IsDisabled))
            {
                throw new PageException($"{what} is disabled.");
            }

            return Shown.IsShown(target) ? target : throw new PageException($"{what} is hidden.");
        }
    }

    /// <summary>Returns whether a click leaves the focus in the field that was typed in, as a click on a suggestion does.</summary>
    public bool KeepsFocus(Gesture gesture)
    {
        try
        {
            return Input.HasTyped && gesture.Kind == GestureKind.Click && Events.IsPrevented(Find(gesture), "onmousedown");
        }
        catch (PageException)
        {
            // Leaving the field may show or enable it.
            return false;
        }
    }

    /// <summary>Raises a gesture's events. If it needs a request, that is in <see cref="Screen.Wanted"/> afterwards.</summary>
    public void Perform(Gesture gesture, Node target, Expectation expected)
    {
        lock (Screen.Lock)
        {
            // A render may have replaced it meanwhile.
            target = target.Top == Screen.Top ? target : Find(gesture);
            expected.Begin(Screen);
            var effect = (gesture.Kind, target.Name) switch
            {
                (GestureKind.Click, _) => Input.Click(target),
                (GestureKind.Submit, "form") => Input.Submit(target, button: null),
                _ => Input.Press(target, gesture.Key, TypedBy(gesture.Key, target)),
            };
            effect = CheckForm(effect, gesture, target);

            // Some libraries validate on a button's click, without any submit.
            var isButton = gesture.Kind == GestureKind.Click && target.Path().Any(node => node.Name == "button");
            expected.Forms = effect.Submitted is { } form ? [form] : Screen.Top.FindAll(node => isButton && node.Name == "form");
            expected.HasSubmitted = effect.Submitted is not null;
            if (!(effect.Follows is { } next && Follow(next, gesture)) && !effect.IsHandled)
            {
                var cause = effect switch
                {
                    { IsPrevented: true } => "The page stops it with preventDefault.",
                    { Unsubmitted: not null } => "Without a submit button, Enter only submits a form from its only text field.",
                    _ => "It may need JavaScript, which Orca doesn't run, or lie in a component that isn't interactive.",
                };
                throw new PageException($"{NameOf(gesture)} on {Screen.Address.AbsolutePath} reaches no handler, link, or form. {cause}");
            }
        }
    }

    private static string? TypedBy(string key, Node field) => (key, field.Name) switch
    {
        ([_], _) => field["value"] + key,
        ("Enter", "textarea") => field["value"] + "\n",
        _ => null,
    };

    // The finder knows what a disabled fieldset does to its controls.
    private static bool IsDisabled(Node node) =>
        node["aria-disabled"] == "true" || (node["disabled"] is not null && node.Name != "fieldset");

    private static string NameOf(Gesture gesture) => gesture.Kind switch
    {
        GestureKind.Click => Quotes.Of(gesture.Text),
        GestureKind.Press => $"The key {gesture.Key} in {Quotes.Of(gesture.Text)}",
        _ => "The form",
    };

    // Such a link only carries a click for a script, as those of Bootstrap's menus do.
    private static bool IsForScript(Node link, string href) => href.StartsWith("javascript:", StringComparison.OrdinalIgnoreCase)
        || (href is ['#', ..] && (link["onclick"] ?? link["data-bs-toggle"] ?? link["data-toggle"]) is not null);

    /// <summary>Warns of a form that a browser wouldn't submit. A script may fill or submit it, so that fails nothing.</summary>
    private Effect CheckForm(Effect effect, Gesture gesture, Node target)
    {
        var meter = _user.PageMeter;
        if (effect.Unsubmitted is { } form && gesture.Kind == GestureKind.Submit)
        {
            ImplicitSubmission.Warn(meter, Screen.Address, isSubmitted: true);
            effect = Input.Submit(form, button: null);
        }
        else if (effect is { Unsubmitted: not null, IsHandled: true } && !Events.Reaches(target, "onkeydown", "onkeypress", "onkeyup"))
        {
            ImplicitSubmission.Warn(meter, Screen.Address, isSubmitted: false);
        }

        if (effect.Missing is { } field)
        {
            var name = Quotes.Of(field["aria-label"] ?? field["name"] ?? field["id"] ?? field["placeholder"] ?? field.Name!);
            meter.BlockedForm("required", $"The test submitted a form on {meter.NameOf(Screen.Address)} whose required field {name} was "
                + "empty. A browser doesn't.");
        }

        return effect;
    }

    /// <summary>Follows a link, or sends a form that has no handler. Returns false for a link that leads nowhere.</summary>
    private bool Follow(Node next, Gesture gesture)
    {
        var (href, view) = (next["href"]?.Trim(), Screen.View);
        var (element, fragment) = (view.ElementOf(next), Addresses.FragmentOf(href));
        var to = href is null ? null : view.Page.Resolve(href);
        if (href is not null && IsForScript(next, href))
        {
            return false;
        }

        if (to is not null && Circuit.Router.StaysOnPage(to, fragment))
        {
            return fragment is not "#";
        }

        // A fragment alone belongs to the base address, so it leads away from any other page.
        var actions = new Actions(view.Page.Tree, view.Input, _user.PageMeter.UsesLibraries);
        var navigation = (next.Name, href) switch
        {
            ("form", _) => actions.Enter(element),
            (_, ['#', ..]) when BlazorEnhancement.Takes(view.Page, element, to!) => BlazorEnhancement.Get(view.Page, to!),
            (_, ['#', ..]) => new(to!, view.Page.Referrer),
            _ => actions.Click(element, gesture.Text)!,
        };
        if (navigation.Update is not null)
        {
            throw new PageException($"{NameOf(gesture)} on {Screen.Address.AbsolutePath} is sent by a script such as htmx, which Orca "
                + "doesn't imitate on an interactive page. Send it with page.Call().");
        }

        Go(navigation with { Fragment = fragment }, next);
        return true;
    }

    private void Go(Navigation navigation, Node from)
    {
        var isOwnLink = from.Name == "a" && from["target"] is null or "" or "_self" && from["download"] is null;
        if (isOwnLink && navigation.Script is null && Circuit.Router.IsInteractive && Screen.Loaded.IsWithinBase(navigation.Address))
        {
            Circuit.Router.Follow(navigation);
        }
        else
        {
            Screen.Wanted = navigation;
        }
    }
}
