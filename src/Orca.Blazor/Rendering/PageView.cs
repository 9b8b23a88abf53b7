using System.Text.Json;
using AngleSharp.Dom;
using AngleSharp.Text;
using Orca.Pages.Forms;
using Orca.Pages.Html;

namespace Orca.Blazor.Rendering;

/// <summary>A copy of the page at one moment, as the document in which Orca.Pages finds fields, buttons, and texts.</summary>
/// <remarks>It is several times as large as the nodes, so a user that thinks must not keep it alive.</remarks>
internal sealed class PageView
{
    private readonly Dictionary<IElement, Node> _nodes = [];

    public PageView(Node top, PageSource loaded, Uri address, Node? lastFilled, IReadOnlyDictionary<Node, Upload[]> files)
    {
        var document = PageTree.NewDocument();
        AddChildren(document, top, (AngleSharp.Dom.Node)document);
        Page = loaded.Showing(address, document);
        foreach (var control in Page.Tree.Controls.Where(control => control.IsField).OrderBy(each => NodeOf(each.Element) == lastFilled))
        {
            var node = NodeOf(control.Element);
            if (files.TryGetValue(node, out var chosen))
            {
                Array.ForEach(chosen, file => Input.Attach(control.Name, control, file));
            }
            else if (node.IsFilled || (node.Name != "input" && node["value"] is not null))
            {
                Input.Set(control, ValuesOf(node), isByUser: node.IsFilled);
            }
        }
    }

    public PageSource Page { get; }

    public FormInput Input { get; } = new();

    /// <summary>Returns what a field sends. Blazor keeps the choices of a list with several as JSON.</summary>
    public static string[] ValuesOf(Node field) => field switch
    {
        { InputType: "checkbox" or "radio" } => field["checked"] is null ? [] : [field["value"] ?? "on"],
        { Name: "select" } when field["multiple"] is not null && field["value"] is ['[', ..] list =>
            JsonSerializer.Deserialize<string[]>(list)!,
        _ => [field["value"] ?? ""],
    };

    public Finder Find(string? within) => new(Page, Input, within);

    public Node NodeOf(IElement element) => _nodes[element];

    public IElement ElementOf(Node node) => _nodes.First(pair => pair.Value == node).Key;

    private void AddChildren(IDocument document, Node from, AngleSharp.Dom.Node parent)
    {
        var children = from.Children;
        for (var i = 0; i < children.Count; i++)
        {
            var child = children[i];
            if (child.Name is { } name)
            {
                var element = (Element)document.CreateElement(name.IsXmlName() ? name : "span");
                foreach (var (attribute, value, _) in child.Properties)
                {
                    if (value is not null && !attribute.StartsWith("__internal_", StringComparison.Ordinal))
                    {
                        element.AddAttribute(new Attr(attribute.ToLowerInvariant(), value));
                    }
                }

                parent.AddNode(element);
                _nodes[element] = child;
                AddChildren(document, child, element);
            }
            else if (child.Text is { } text)
            {
                parent.AddNode((AngleSharp.Dom.Node)document.CreateTextNode(text));
            }
            else
            {
                AddChildren(document, child, parent);
            }
        }
    }
}
