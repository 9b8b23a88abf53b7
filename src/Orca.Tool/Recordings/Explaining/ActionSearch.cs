using AngleSharp.Dom;
using Orca.Pages.Forms;
using Orca.Pages.Html;
using Orca.Tool.Recordings.Reading;
using Orca.Tool.Recordings.Selecting;
using Orca.Tool.Recordings.Words;

namespace Orca.Tool.Recordings.Explaining;

/// <summary>Finds the link or the form that sends a recorded request. It tries them with the code that the test will run.</summary>
internal sealed class ActionSearch(PageSource page, List<StoredText> texts)
{
    private const int LongestName = 80;

    private readonly PageTree _tree = page.Tree;

    public PageAction? Find(Exchange request)
    {
        var links = _tree.Links.Where(link => !request.Writes && link.GetAttribute("href") is [not '#', ..] href
            && page.Resolve(href)?.IsSameAs(request.Address) == true);
        var sent = request.Writes ? request.Body?.Form : request.Query;
        return links.Select(link => NameClick(link, new(), [], request)).OfType<PageAction>().MinBy(action => action.Scope is not null)
            ?? _tree.Forms.Select(form => Try(() => FillAndSubmit(form, sent ?? [], request))).OfType<PageAction>()
                .MinBy(action => action.Fills.Count);
    }

    private static T? Try<T>(Func<T?> action)
        where T : class
    {
        try
        {
            return action();
        }
        catch (PageException)
        {
            return null;
        }
    }

    private static bool Sends(Navigation? navigation, Exchange request)
    {
        if (navigation is { Update: not null, Script: { } script } && !PageLibraries.AreAlike(script, request))
        {
            return false;
        }

        if (navigation?.Fields is not { } fields || navigation is { Fields: [], IsBoosted: true })
        {
            return navigation is not null && !request.Writes && navigation.Address.IsSameAs(request.Address);
        }

        if (request.Method != (navigation.Body is null ? "GET" : "POST"))
        {
            return false;
        }

        if (request.Writes)
        {
            var isForm = request.Body is null or { Form: not null };
            return isForm && navigation.Address.IsSameAs(request.Address) && AreSent(fields, request.Body?.Form ?? []);
        }

        // A query that isn't in the page's charset has no text to type.
        var isText = !request.Query.Exists(field => field.Value.Contains('\uFFFD'));
        var address = new Uri(navigation.Address.AbsoluteUri.Split('?')[0] + request.Address.Query);
        return isText && request.Query.Count > 0 && address.IsSameAs(request.Address) && AreSent(fields, request.Query);
    }

    // Scripts remove hidden and empty fields, and an image button sends where it was hit.
    private static bool AreSent(List<Entry> fields, List<Field> sent)
    {
        return sent.TrueForAll(field => field.Value is "" || fields.Exists(entry => AreSame(entry, field)))
            && fields.TrueForAll(entry => entry.Type is not ("submit" or "image") || sent.Exists(field => AreSame(entry, field)));

        static bool AreSame(Entry entry, Field field) =>
            entry.Name == field.Name && (entry.Type == "image" || Plain(entry.Value) == Plain(field.Value));
    }

    private static string Plain(string value) => value.ReplaceLineEndings("\n");

    private PageAction? FillAndSubmit(IElement form, List<Field> sent, Exchange request)
    {
        var (input, controls) = (new FormInput(), _tree.ControlsOf(form));
        var defaults = input.EntriesOf(_tree, form, button: null, "UTF-8").ToLookup(entry => entry.Name, entry => Plain(entry.Value));
        List<Filling> fills = [];
        var fillable = controls.Where(control => control is { IsButton: false, IsDisabled: false })
            .Where(control => control.Name is not ("" or "__EVENTTARGET" or "__EVENTARGUMENT"));
        foreach (var group in fillable.GroupBy(control => control.Name))
        {
            var control = group.FirstOrDefault(each => each.IsField) ?? group.First();
            var values = sent.FindAll(field => field.Name == group.Key);
            if (values.Select(field => Plain(field.Value)).SequenceEqual(defaults[group.Key])
                || (values is [] && control.Type != "checkbox")
                || (!control.IsField && controls.Exists(each => each.IsButton && each.Name == group.Key)))
            {
                continue;
            }

            if (Fill([.. group.Where(control.IsInGroupOf)], values, input) is not { } filling)
            {
                return null;
            }

            fills.Add(filling);
        }

        // A link can post a form of Web Forms.
        var actions = new Actions(_tree, input);
        var clickable = controls.Where(control => control.IsButton).Select(control => control.Element)
            .Concat(sent.ValueOf("__EVENTTARGET") is "" ? [] : _tree.Links);
        var click = clickable.Where(element => Sends(Try(() => actions.Click(element, "")), request))
            .Select(element => NameClick(element, input, fills, request)).FirstOrDefault(action => action is not null);
        return click ?? (fills.Count > 0 && Sends(actions.Enter(form), request) ? new(fills, Scope: null, Click: null) : null);
    }

    private Filling? Fill(List<Control> group, List<Field> sent, FormInput input)
    {
        var control = group[0];
        var ways = from scope in ScopesOf(control.Element)
                   from name in control.Names.Where(name => name.Length <= LongestName).OrderBy(Shapes.MayVary)
                   let found = Try(() => new Finder(page, input, scope?.Recorded).Field(name))
                   where found?.Count == @group.Count && found[0].Index == control.Index
                   select new Filling(scope, name, control.Type, sent);
        if (ways.FirstOrDefault() is not { } filling)
        {
            return null;
        }

        if (control.Type == "file")
        {
            sent.ForEach(file => input.Attach(filling.Label, control, new(file.Value, default, Upload.AnyType)));
            return filling;
        }

        // A checkbox can have a hidden twin. A choice is written by its text, because its value is often an ID.
        var choices = control.IsCheckable ? group.ConvertAll(Choice.Of) : control.Options;
        var values = sent.Select(field => Plain(field.Value)).Where(value => !control.IsCheckable || choices.Exists(c => c.Value == value))
            .Select(value => choices.Find(choice => choice.Value == value) is { } chosen && IsClear(chosen) ? chosen.Text : value)
            .ToList();
        var isSwitch = group is [{ Type: "checkbox" }];
        values = isSwitch ? [values is [] ? "false" : "true"] : values;
        input.Fill(filling.Label, group, values);
        var fields = values.ConvertAll(value => new Field(control.Name, value));
        return filling with { Type = isSwitch ? "switch" : control.Type, Values = fields };

        bool IsClear(Choice chosen) => chosen.Text is not ""
            && choices.Count(each => each.Value == chosen.Text || each.Text.Equals(chosen.Text, StringComparison.OrdinalIgnoreCase)) == 1;
    }

    private PageAction? NameClick(IElement element, FormInput input, List<Filling> fills, Exchange request)
    {
        // A number in a text is often a count, which other users don't share.
        var names = Finder.NamesOf(element).Where(name => IsStored(name) || (name.Length <= LongestName && !Shapes.MayVary(name)))
            .ToList();
        var isAboutStored = texts.Exists(text => page.Address.AbsolutePath.ToLowerInvariant().HasWord(text.Slug));
        var row = (fills is [] || element.LocalName == "a") && !names.Exists(IsStored) && !isAboutStored
            ? Scope.RowOf(element, texts)
            : null;
        var ways = from scope in row is null ? ScopesOf(element) : [row]
                   from name in names
                   where Sends(Try(() => Click(name, scope)), request)
                   select new PageAction(fills, scope, name);
        return ways.FirstOrDefault();

        bool IsStored(string name) => texts.Exists(text => text.Text == name);

        Navigation? Click(string name, Scope? scope)
        {
            var (tree, found) = new Finder(page, input, scope?.Recorded).Clickable(name);
            return new Actions(tree, input).Click(found, name);
        }
    }

    private static IEnumerable<Scope?> ScopesOf(IElement element) => [null, .. Scope.Around(element).Take(10)];
}

/// <summary>What a person did on a page to send a request. Without a text to click, that ends with the Enter key.</summary>
internal sealed record PageAction(List<Filling> Fills, Scope? Scope, string? Click);

/// <summary>A field that differs from its default. Its type is that of its control, or <c>switch</c> for a single checkbox.</summary>
internal sealed record Filling(Scope? Scope, string Label, string Type, List<Field> Values);
