using AngleSharp.Dom;
using Orca.Pages.Html;

namespace Orca.Pages.Forms;

/// <summary>What a user has typed and chosen on one page. It knows controls by position, so it doesn't keep their tree alive.</summary>
internal sealed class FormInput
{
    // For each filled control, the values that it sends.
    private readonly Dictionary<int, string[]> _values = [];
    private readonly Dictionary<int, Upload[]> _files = [];
    private int? _last;

    public bool IsEmpty => _last is null;

    public Control? LastFilled(PageTree tree) => _last is { } index ? tree.Controls.ElementAtOrDefault(index) : null;

    public bool IsFilled(Control control) => _values.ContainsKey(control.Index);

    public string[]? ValuesOf(Control control) => _values.GetValueOrDefault(control.Index);

    /// <summary>Sets what a control sends, without any checks.</summary>
    public void Set(Control control, string[] values, bool isByUser) =>
        (_values[control.Index], _last) = (values, isByUser ? control.Index : _last);

    /// <summary>Fills one control, or a group of checkboxes or radio buttons.</summary>
    public void Fill(string field, List<Control> controls, IReadOnlyList<string> values)
    {
        var first = controls[0];
        if (first.Type == "file")
        {
            throw Cannot(field, first, "takes a file. Use SetInputFile");
        }

        if (values.Count != 1 && first.Type != "checkbox" && !(first.Type == "select" && first.Has("multiple")))
        {
            throw Cannot(field, first, $"takes one value, not {values.Count}");
        }

        if (first.IsCheckable)
        {
            Check(field, controls, values);
        }
        else if (first.Type == "select")
        {
            _values[first.Index] = [.. Choose(field, first, first.Options, values).Select(index => first.Options[index].Value)];
        }
        else
        {
            var value = FieldValue.Clean(first, values[0]);
            _values[first.Index] = value.Length > 0 || string.IsNullOrWhiteSpace(values[0])
                ? [value]
                : throw Cannot(field, first, $"takes a value such as {FieldValue.Example(first.Type)}, not {Quotes.Of(values[0])}");
        }

        _last = first.Index;
    }

    public void Attach(string field, Control control, Upload file)
    {
        if (control.Type != "file")
        {
            throw Cannot(field, control, "takes no file. Use Fill");
        }

        _files[control.Index] = control.Has("multiple") ? [.. _files.GetValueOrDefault(control.Index, []), file] : [file];
        _last = control.Index;
    }

    /// <summary>Gives the fields of a form their defaults again, if an element is its reset button.</summary>
    public void ResetBy(PageTree tree, IElement clicked)
    {
        if (tree.Controls.Find(control => control.Element == clicked) is { Type: "reset", Form: { } form })
        {
            foreach (var control in tree.ControlsOf(form))
            {
                _values.Remove(control.Index);
                _files.Remove(control.Index);
            }
        }
    }

    /// <summary>Returns what a form sends, by "constructing the entry list" of the HTML standard.</summary>
    /// <remarks>Unlike a browser, it ignores <c>wrap="hard"</c> and <c>dir="auto"</c>.</remarks>
    public List<Entry> EntriesOf(PageTree tree, IElement form, Control? button, string charset) =>
        EntriesOf(tree.ControlsOf(form), button, charset);

    /// <summary>Returns the values that a script reads in fields.</summary>
    public List<Entry> ValuesOf(IEnumerable<Control> controls) => EntriesOf(controls, button: null, charset: null);

    /// <summary>Returns this input for a page that a script has changed, where its controls have other positions.</summary>
    public FormInput MovedTo(PageTree tree, PageTree before)
    {
        var moved = new FormInput();
        var positions = before.Controls.ToDictionary(control => control.Element, control => control.Index);
        foreach (var control in tree.Controls)
        {
            var old = positions.GetValueOrDefault(control.Element, -1);
            if (_values.TryGetValue(old, out var values))
            {
                moved._values[control.Index] = values;
            }

            if (_files.TryGetValue(old, out var files))
            {
                moved._files[control.Index] = files;
            }

            moved._last = old == _last ? control.Index : moved._last;
        }

        return moved;
    }

    private List<Entry> EntriesOf(IEnumerable<Control> controls, Control? button, string? charset)
    {
        List<Entry> entries = [];
        foreach (var control in controls.Where(control => (!control.IsButton || control == button) && !control.IsDisabled))
        {
            var (name, type) = (control.Name, control.Type);
            if (type == "image")
            {
                var prefix = name.Length > 0 ? name + "." : "";
                entries.AddRange(new Entry(prefix + "x", "0", type), new Entry(prefix + "y", "0", type));
            }
            else if (name.Length > 0 && type == "file")
            {
                var files = _files.GetValueOrDefault(control.Index, [Upload.None]);
                entries.AddRange(files.Select(file => new Entry(name, file.Name, type, file)));
            }
            else if (name.Length > 0)
            {
                var values = _values.GetValueOrDefault(control.Index) ?? DefaultsOf(control, charset);
                var isReadOnly = IsFilled(control) && control.Has("readonly") && !control.IsCheckable;
                entries.AddRange(values.Select(value => new Entry(name, value, type) { IsReadOnly = isReadOnly }));
                if (charset is not null && control["dirname"] is { } direction && FieldValue.HasDirection(type))
                {
                    entries.Add(new(direction, FieldValue.DirectionOf(control), "hidden"));
                }
            }
        }

        return entries;
    }

    private static string[] DefaultsOf(Control control, string? charset) => control.Type switch
    {
        "checkbox" => control.Has("checked") ? [control.Value] : [],
        "radio" => control.Has("checked") && !control.Tree.CheckedRadios[control.Name].Any(other => Unchecks(other, control))
            ? [control.Value]
            : [],
        "select" => [.. DefaultOptions(control).Where(option => !option.IsDisabled).Select(option => option.Value)],
        "textarea" => [FieldValue.Clean(control, control.Element.TextContent)],
        "hidden" when charset is not null && control.Name.Equals("_charset_", StringComparison.OrdinalIgnoreCase) => [charset],
        _ => [FieldValue.Clean(control, control.Value)],
    };

    // A radio button that names a form further down is in the group of those without a form until that form is parsed.
    private static bool Unchecks(Control later, Control radio)
    {
        var (tree, moment) = (radio.Tree, radio.Tree.OrderOf(later.Element));
        return moment > tree.OrderOf(radio.Element) && FormThen(later) == FormThen(radio);

        IElement? FormThen(Control control) => control.Form is { } form && tree.OrderOf(form) < moment ? form : null;
    }

    private static IEnumerable<Choice> DefaultOptions(Control list)
    {
        var selected = list.Options.FindAll(option => option.IsDefault);
        if (list.Has("multiple"))
        {
            return selected;
        }

        var isDropDown = !int.TryParse(list["size"], out var size) || size <= 1;
        return selected.Count == 0 && isDropDown ? list.Options.Where(option => !option.IsDisabled).Take(1) : selected.TakeLast(1);
    }

    private static SortedSet<int> Choose(string field, Control control, List<Choice> choices, IReadOnlyList<string> values)
    {
        return [.. values.Select(value => Find(choice => choice.Value == value)
            ?? Find(choice => choice.Text.Equals(ShownText.Collapse(value), StringComparison.OrdinalIgnoreCase))
            ?? throw Cannot(field, control, $"has no choice {Quotes.Of(value)}. It has {Quotes.List(Texts(), value)}"))];

        int? Find(Func<Choice, bool> fits) =>
            choices.FindIndex(choice => !choice.IsDisabled && fits(choice)) is >= 0 and var at ? at : null;
        IEnumerable<string> Texts() => choices.Where(choice => !choice.IsDisabled).Select(choice => choice.Text);
    }

    private static PageException Cannot(string field, Control control, string why) =>
        new($"The field {Quotes.Of(field)} on {control.Tree.Source.Address.AbsolutePath} {why}.");

    private void Check(string field, List<Control> boxes, IReadOnlyList<string> values)
    {
        List<Control> chosen;
        if (boxes.Count == 1 && values is [var value] && bool.TryParse(value, out var isChecked))
        {
            chosen = isChecked ? boxes : [];
        }
        else
        {
            chosen = [.. Choose(field, boxes[0], boxes.ConvertAll(Choice.Of), values).Select(index => boxes[index])];
        }

        foreach (var box in chosen is [{ Type: "radio" } radio] ? radio.Tree.Controls.FindAll(radio.IsInGroupOf) : boxes)
        {
            _values[box.Index] = chosen.Contains(box) ? [box.Value] : [];
        }
    }
}
