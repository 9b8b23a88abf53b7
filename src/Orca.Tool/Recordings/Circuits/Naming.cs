using AngleSharp.Dom;
using Orca.Blazor.Acting;
using Orca.Blazor.Rendering;
using Orca.Pages.Forms;
using Orca.Pages.Html;
using Orca.Tool.Recordings.Explaining;
using Orca.Tool.Recordings.Selecting;
using Orca.Tool.Recordings.Words;
using Node = Orca.Blazor.Rendering.Node;

namespace Orca.Tool.Recordings.Circuits;

/// <summary>Finds the name that leads a test to an element. It tries each with the code that the test will run.</summary>
internal sealed class Naming(PageView view, List<string> typed)
{
    private const int LongestName = 80;
    private const int MostTries = 10;

    public Control? ControlOf(Node field) => view.Page.Tree.Controls.Find(control => view.NodeOf(control.Element) == field);

    public Aim? OfField(Control control)
    {
        var beside = control.Element.AndAncestors().Take(4).SelectMany(each => each.QuerySelectorAll("label")).Select(ShownText.Of);
        var own = control.Tree.LabelsOf(control.Element).Select(ShownText.Of).Append(control["aria-label"] ?? "");
        var names = own.Concat(beside.Take(MostTries)).Select(Control.Plain).Concat(control.Names);
        return Find(control.Element, names, (finder, name) => finder.Field(name).Exists(each => each.Element == control.Element));
    }

    /// <summary>Takes also an element inside the target, if no other handler gets its click first.</summary>
    public Aim? OfClick(Node target)
    {
        var element = view.ElementOf(target);
        var inside = element.QuerySelectorAll("*").Where(Reaches).Prepend(element).ToList();
        var names = inside.SelectMany(each => Finder.NamesOf(each).Where(name => name != each.Id)).Distinct().Take(MostTries);
        return Find(element, names.Append(element.Id ?? ""), (finder, name) => inside.Contains(finder.Clickable(name).Element));

        bool Reaches(IElement inner) => !view.NodeOf(inner).Path().TakeWhile(node => node != target)
            .Any(node => node.Name is "a" or "button" or "label" || node.InputType is "checkbox" or "radio"
                || Events.Handles(node, Events.OfPress));
    }

    // A number in a text is often a count, which other users don't share.
    private Aim? Find(IElement element, IEnumerable<string> texts, Func<Finder, string, bool> leadsThere)
    {
        var names = texts.Where(name => typed.Contains(name) || (name.Length is > 0 and <= LongestName && !Shapes.IsRandom(name)))
            .ToLookup(name => !typed.Contains(name) && (Shapes.MayVary(name) || typed.Exists(name.Contains)));
        var selectors = element.ClassList.Where(Scope.IsPlain).Reverse().Take(MostTries).Select(name => $"{element.LocalName}.{name}");
        var scopes = ScopesOf(element, isNamedByTyped: names[false].Any(typed.Contains)).ToList();
        var aims = from kind in (IEnumerable<string>[])[names[false], names[true], selectors]
                   from scope in scopes
                   from name in kind
                   select new Aim(scope, name);
        return aims.FirstOrDefault(aim =>
        {
            try
            {
                return leadsThere(view.Find(aim.Within), aim.Name);
            }
            catch (PageException)
            {
                return false;
            }
        });
    }

    // A recording can have one row with a typed text, but a load test makes many.
    private IEnumerable<string?> ScopesOf(IElement element, bool isNamedByTyped)
    {
        var rows = Scope.RowsAround(element).OrderBy(row => row.Element.LocalName is not ("tr" or "li" or "article")).ToList();
        var own = from row in rows
                  where !isNamedByTyped && row.Element.LocalName is "tr" or "li" or "article"
                  from text in typed
                  where ShownText.Of(row.Element).HasWord(text)
                  select Having(row.Selector, text);
        var parts = Scope.Around(element).Select(scope => scope.Selector).Where(selector => !Shapes.IsRandom(selector[1..]));
        var others = from row in rows
                     from cell in row.Element.Children.Select(ShownText.Of).Where(text => text.Length is > 0 and <= LongestName).Take(2)
                     orderby !typed.Contains(cell)
                     select Having(row.Selector, cell);
        return [.. own.Take(1), null, .. parts.Take(MostTries), .. others];

        static string Having(string selector, string text) => $"{selector}:contains({Scope.Quote(text)})";
    }
}
