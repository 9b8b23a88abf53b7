using AngleSharp.Dom;

namespace Orca.Pages.Html;

/// <summary>A field or a button.</summary>
internal sealed class Control(PageTree tree, IElement element, int index, IElement? form)
{
    public PageTree Tree => tree;

    public IElement Element => element;

    /// <summary>Gets its position among the page's controls, which is the same each time the page is parsed.</summary>
    public int Index => index;

    public IElement? Form => form;

    public string Name { get; } = element.GetAttribute("name") ?? "";

    /// <summary>Gets the type of an input or a button in lower case, or else <c>select</c> or <c>textarea</c>.</summary>
    public string Type { get; } = (element.LocalName, element.GetAttribute("type")?.ToLowerInvariant()) switch
    {
        ("input", null or "select" or "textarea") => "text",
        ("input", var type) => type,
        ("button", ("button" or "reset") and var type) => type,
        ("button", _) => "submit",
        var (name, _) => name,
    };

    public bool Submits => Type is "submit" or "image";

    public bool IsButton => Submits || Type is "button" or "reset";

    public bool IsCheckable => Type is "checkbox" or "radio";

    /// <summary>Gets whether it is a field that a person fills.</summary>
    public bool IsField => !IsButton && Type != "hidden";

    public bool IsDisabled => Has("disabled") || element.AndAncestors().Any(IsDisabledByParent);

    /// <summary>Gets the <c>value</c> attribute, or what a browser takes in its place.</summary>
    public string Value => this["value"] ?? (element.LocalName, Type) switch
    {
        ("input", "submit") => "Submit",
        (_, "checkbox" or "radio") => "on",
        _ => "",
    };

    /// <summary>Gets the texts by which a test finds a field, the most readable first.</summary>
    public string[] Names => field ??= [.. FindNames().OfType<string>().Select(Plain).Where(name => name.Length > 0)];

    /// <summary>Gets the captions of the groups that it is in.</summary>
    public IEnumerable<string> Legends =>
        from set in element.AndAncestors()
        where set.LocalName == "fieldset"
        from legend in set.Children.Where(child => child.LocalName == "legend").Take(1)
        select Plain(ShownText.Of(legend));

    public List<Choice> Options => field ??= [.. element.Descendants<IElement>().Where(IsOption).Select(Choice.OfOption)];

    public string? this[string attribute] => element.GetAttribute(attribute);

    /// <summary>Returns a label without the colon and the star that often follow it.</summary>
    public static string Plain(string label) => ShownText.Collapse(label).TrimEnd(':', '*', ' ');

    public bool Has(string attribute) => element.HasAttribute(attribute);

    public bool IsInGroupOf(Control other) =>
        this == other || (IsCheckable && Name.Length > 0 && Type == other.Type && Name == other.Name && Form == other.Form);

    private static bool IsOption(IElement element) => element.LocalName == "option";

    private static bool IsDisabledByParent(IElement child) =>
        child.ParentElement is { LocalName: "fieldset" } set && set.HasAttribute("disabled")
        && (child.LocalName != "legend" || child != set.Children.First(each => each.LocalName == "legend"));

    private IEnumerable<string?> FindNames() =>
        [.. tree.LabelsOf(element).Select(ShownText.Of), this["aria-label"], Name, element.Id, this["placeholder"]];
}

/// <summary>An option, a radio button, or a checkbox.</summary>
internal sealed record Choice(string Text, string Value, bool IsDisabled, bool IsDefault)
{
    public static Choice Of(Control box) => new(
        box.Tree.LabelsOf(box.Element).Select(ShownText.Of).FirstOrDefault(box.Value), box.Value, box.IsDisabled, box.Has("checked"));

    public static Choice OfOption(IElement option)
    {
        var text = string.Join(' ', option.TextContent.Split([' ', '\t', '\n', '\r', '\f'], StringSplitOptions.RemoveEmptyEntries));
        var isDisabled = option.HasAttribute("disabled")
            || (option.ParentElement is { LocalName: "optgroup" } group && group.HasAttribute("disabled"));
        var shown = ShownText.Collapse(option.GetAttribute("label") ?? text);
        return new(shown, option.GetAttribute("value") ?? text, isDisabled, option.HasAttribute("selected"));
    }
}
