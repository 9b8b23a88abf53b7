using System.Text;
using System.Text.Json;
using AngleSharp.Dom;
using Orca.Pages.Html;

namespace Orca.Pages.Forms;

/// <summary>Collects and encodes the values of one request of htmx.</summary>
internal sealed class HtmxValues(HtmxPage htmx, FormInput input, IElement source, Control? button, string method)
{
    private readonly Dictionary<IElement, Control> _controls = htmx.Tree.Controls.ToDictionary(control => control.Element);
    private readonly HashSet<IElement> _seen = [];

    public bool AreInAddress => method == "GET" || (method == "DELETE" && htmx.Version > 1);

    /// <summary>Gets the form whose fields are sent without being asked for, or null.</summary>
    public IElement? Form
    {
        get
        {
            var isLeftOut = source.LocalName != "form" && (htmx.Is4 ? AreInAddress : method == "GET");
            return isLeftOut ? null : _controls.GetValueOrDefault(source)?.Form ?? source.Closest("form");
        }
    }

    public bool IsMultipart => htmx.Is4
        ? FormBody.IsMultipart(htmx.Inherited(source, "encoding") ?? Form?.GetAttribute("enctype"))
        : htmx.Inherited(source, "encoding") == "multipart/form-data"
            || (source.LocalName == "form" && source.GetAttribute("enctype") == "multipart/form-data");

    /// <summary>Returns the members of <c>hx-vals</c> or <c>hx-headers</c>. Before version 4, those of all ancestors add up.</summary>
    public static IEnumerable<(string Name, JsonElement Value)> Declared(HtmxPage htmx, IElement element, string attribute)
    {
        var texts = htmx.Is4 ? [htmx.Inherited(element, attribute)] : element.AndAncestors().Select(each => HtmxPage.Own(each, attribute));
        return texts.Where(text => !string.IsNullOrEmpty(text))
            .SelectMany(text => htmx.Json(text!, "hx-" + attribute).EnumerateObject())
            .GroupBy(member => member.Name, member => member.Value)
            .Select(values => (values.Key, values.FirstOrDefault(value => value.ValueKind != JsonValueKind.Null, values.First())));
    }

    /// <summary>Returns a value as JavaScript turns it into text.</summary>
    public static string AsText(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.String => value.GetString()!,
        JsonValueKind.Array => string.Join(',', value.EnumerateArray().Select(AsText)),
        JsonValueKind.Object => "[object Object]",
        JsonValueKind.Number when value.TryGetDouble(out var number) => JsonSerializer.Serialize(number),
        _ => value.GetRawText(),
    };

    public List<Entry> Collect() => htmx.Is4 ? CollectFor4() : CollectFor2();

    public Uri AddTo(Uri address, List<Entry> entries)
    {
        if (entries is [])
        {
            return address;
        }

        if (!htmx.Is4)
        {
            return address.AddQuery(FormBody.Components(entries));
        }

        var kept = FormBody.EntriesOf(address).Where(old => !entries.Exists(entry => entry.Name == old.Name));
        return address.WithQuery(FormBody.SearchParams(kept.Concat(entries)));
    }

    public FormBody? BodyOf(List<Entry> entries)
    {
        if (AreInAddress)
        {
            // A DELETE of htmx 2 names a type all the same.
            return method == "GET" || IsMultipart || htmx.Is4 ? null : FormBody.OfQuery("");
        }

        if (IsMultipart)
        {
            return FormBody.Of(entries, "multipart/form-data", Encoding.UTF8);
        }

        return htmx.Is4
            ? FormBody.OfQuery(FormBody.SearchParams(entries), ";charset=UTF-8")
            : FormBody.OfQuery(FormBody.Components(entries));
    }

    private static void Override(List<Entry> entries, List<Entry> stronger)
    {
        entries.RemoveAll(entry => stronger.Exists(other => other.Name == entry.Name));
        entries.AddRange(stronger);
    }

    private static IEnumerable<Entry> EntriesOf(string name, JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Array => value.EnumerateArray().Select(item => new Entry(name, AsText(item), "hidden")),
        JsonValueKind.Object => [new(name, JsonSerializer.Serialize(value, FormBody.PlainJson), "hidden")],
        _ => [new(name, AsText(value), "hidden")],
    };

    private static Entry[] Pressed(Control? pressed) =>
        pressed is { Name: not "" } ? [new(pressed.Name, pressed["value"] ?? "", pressed.Type)] : [];

    // The form's values replace others of the same name, and hx-vals replaces those.
    private List<Entry> CollectFor2()
    {
        List<Entry> entries = [], ofForm = [];
        if (method != "GET" && Form is { } form)
        {
            Add(ofForm, form);
        }

        Add(entries, source);
        var own = _controls.GetValueOrDefault(source);
        ofForm.AddRange(Pressed(button ?? (source.LocalName == "button" || own?.Type == "submit" ? own : null)));
        foreach (var included in htmx.Selected(source, "include") ?? [])
        {
            Add(entries, included);
            included.Descendants<IElement>().Where(_ => included.LocalName != "form").ToList().ForEach(each => Add(entries, each));
        }

        // A file field without a file sends nothing, and so replaces nothing.
        Override(entries, ofForm.FindAll(entry => entry.File is not { Name: "" }));
        Override(entries, [.. Declared(htmx, source, "vals").SelectMany(member => EntriesOf(member.Name, member.Value))]);
        return Filter(entries.FindAll(entry => entry.File is not { Name: "" }), htmx.Inherited(source, "params"));
    }

    private static List<Entry> Filter(List<Entry> entries, string? names) => names switch
    {
        null or "*" => entries,
        "none" => [],
        ['n', 'o', 't', ' ', .. var others] =>
            entries.FindAll(entry => !others.Split(',', StringSplitOptions.TrimEntries).Contains(entry.Name)),
        _ => [.. names.Split(',', StringSplitOptions.TrimEntries).SelectMany(name => entries.Where(entry => entry.Name == name))],
    };

    private void Add(List<Entry> entries, IElement element)
    {
        if (!_seen.Add(element))
        {
            return;
        }

        if (element.LocalName == "form")
        {
            var again = input.ValuesOf(htmx.Tree.ControlsOf(element).Where(control => !_seen.Add(control.Element)));
            entries.RemoveAll(entry => again.Exists(other => other.Name == entry.Name && other.Value == entry.Value));
            entries.AddRange(input.EntriesOf(htmx.Tree, element, button: null, "UTF-8"));
        }
        else if (_controls.TryGetValue(element, out var control))
        {
            entries.AddRange(input.ValuesOf([control]));
        }
    }

    private List<Entry> CollectFor4()
    {
        List<Entry> entries = [];
        var own = _controls.GetValueOrDefault(source);
        if (Form is { } form)
        {
            entries.AddRange(input.EntriesOf(htmx.Tree, form, button: null, "UTF-8"));
            _seen.UnionWith(htmx.Tree.ControlsOf(form).Select(control => control.Element));
            entries.AddRange(Pressed(button ?? (own?.Type == "submit" ? own : null)));
        }
        else if (own is not null || source.LocalName == "fieldset" || (!AreInAddress && source.LocalName != "body"))
        {
            AddFields(entries, source);
        }

        htmx.Selected(source, "include")?.FindAll(each => each.LocalName != "body").ForEach(each => AddFields(entries, each));
        foreach (var (name, value) in Declared(htmx, source, "vals"))
        {
            var at = entries.FindIndex(entry => entry.Name == name);
            entries.RemoveAll(entry => entry.Name == name);
            entries.Insert(at < 0 ? entries.Count : at, new(name, AsText(value), "hidden"));
        }

        return entries;
    }

    private void AddFields(List<Entry> entries, IElement part)
    {
        var elements = part.Descendants<IElement>().Where(each => each.LocalName != "button").Prepend(part);
        entries.AddRange(elements.Where(each => each.GetAttribute("name") is { Length: > 0 } && _seen.Add(each)).SelectMany(ValuesOf));
    }

    // htmx 4 takes anything that has a name, also a form or an anchor, which have no value.
    private IEnumerable<Entry> ValuesOf(IElement named) => _controls.GetValueOrDefault(named) switch
    {
        null => [new(named.GetAttribute("name")!, "undefined", "hidden")],
        { IsDisabled: true } => [],
        { IsButton: true } pressed => Pressed(pressed),
        var control => input.ValuesOf([control]).Where(entry => entry.File is not { Name: "" }),
    };
}
