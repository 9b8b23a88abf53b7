using Orca.Blazor.Circuits;
using Orca.Blazor.Rendering;
using Orca.Pages.Forms;
using Orca.Pages.Html;
using Orca.Pages.Loading;

namespace Orca.Blazor.Acting;

/// <summary>A document with its circuit, from one full load to the next. It turns a gesture into events, or into a navigation.</summary>
internal sealed class Session
{
    public Session(VirtualUser user, PageSource page, Markup markup, Answers answers)
    {
        Screen = new(page, markup.Top, user.Context.Clock);
        Circuit = new(user, Screen, answers);
        Hands = new(Screen, Circuit);
        Filler = new(user, Screen, Circuit, Hands);
    }

    public Screen Screen { get; }

    public Circuit Circuit { get; }

    public Hands Hands { get; }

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
                (GestureKind.Click, _) => Hands.Click(target),
                (GestureKind.Submit, "form") => Hands.Submit(target, button: null),
                _ => Hands.Press(target, gesture.Key, gesture.Key is [_] ? target["value"] + gesture.Key : null),
            };

            // Some libraries validate on a button's click, without any submit.
            var isButton = gesture.Kind == GestureKind.Click && target.Path().Any(node => node.Name == "button");
            expected.Forms = effect.Submitted is { } form ? [form] : Screen.Top.FindAll(node => isButton && node.Name == "form");
            expected.HasSubmitted = effect.Submitted is not null;
            if (!(effect.Follows is { } next && Follow(next, gesture)) && !effect.IsHandled)
            {
                throw new PageException($"{NameOf(gesture)} on {Screen.Address.AbsolutePath} reaches no handler, link, or form. "
                    + "It may need JavaScript, which Orca doesn't run, or lie in a component that isn't interactive.");
            }
        }
    }

    // The finder knows what a disabled fieldset does to its controls.
    private static bool IsDisabled(Node node) =>
        node["aria-disabled"] == "true" || (node["disabled"] is not null && node.Name != "fieldset");

    private static string NameOf(Gesture gesture) => gesture.Kind switch
    {
        GestureKind.Click => Quotes.Of(gesture.Text),
        GestureKind.Press => $"The key {gesture.Key} in {Quotes.Of(gesture.Text)}",
        _ => "The form",
    };

    /// <summary>Follows a link, or sends a form that has no handler. Returns false for a link that leads nowhere.</summary>
    private bool Follow(Node next, Gesture gesture)
    {
        if (next["href"]?.Trim() is { } href && (href is ['#', ..] || href.StartsWith("javascript:", StringComparison.OrdinalIgnoreCase)))
        {
            return false;
        }

        var view = Screen.View;
        var (actions, element) = (new Actions(view.Page.Tree, view.Input), view.ElementOf(next));
        var navigation = next.Name == "form" ? actions.Enter(element) : actions.Click(element, gesture.Text);
        var isOwnLink = next.Name == "a" && next["target"] is null or "" or "_self" && next["download"] is null;
        if (navigation is { Script: null } && isOwnLink && Circuit.Router.IsInteractive && Screen.Loaded.IsWithinBase(navigation.Address))
        {
            Circuit.Router.Follow(navigation.Address);
        }
        else
        {
            Screen.Wanted = navigation;
        }

        return navigation is not null;
    }
}
