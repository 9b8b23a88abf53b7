using System.Buffers;
using System.Text;
using AngleSharp;
using AngleSharp.Dom;
using AngleSharp.Html.Dom;
using AngleSharp.Html.Parser;
using AngleSharp.Html.Parser.Tokens;
using Orca.Pages.Failures;

namespace Orca.Pages.Html;

/// <summary>A parsed page, with its forms and the controls that each owns.</summary>
internal sealed class PageTree
{
    private const int TokensPerCheck = 64;

    private static readonly ThreadLocal<IBrowsingContext> Context = new(() => BrowsingContext.New());

    private readonly Dictionary<IElement, (int Order, IElement? OpenForm)> _written = [];
    private readonly Dictionary<string, IElement> _ids = [];
    private readonly long _allocatedBefore = GC.GetAllocatedBytesForCurrentThread();
    private ILookup<IElement?, IElement>? _labelsByControl;
    private IElement? _openForm;
    private IElement? _newest;
    private int _templates;
    private int _tokens;

    public PageTree(PageSource source, ReadOnlySpan<byte> html)
    {
        Source = source;
        var text = ArrayPool<char>.Shared.Rent(html.Length + 1);
        var length = Encoding.UTF8.GetChars(html, text);
        var options = new HtmlParserOptions
        {
            DisableElementPositionTracking = true,
            IsScripting = true,
            MaximumDepth = 2 * Limits.Depth,
            OnCreated = (element, _) => Created(element),
            OnToken = (token, _) => Read(token),
        };
        Document = new HtmlParser(options, Context.Value!).ParseDocument(text.AsMemory(0, length));
        text.AsSpan(0, length).Clear();
        ArrayPool<char>.Shared.Return(text);
        Controls = CollectControls();
    }

    /// <summary>Takes a document that was built, and not parsed.</summary>
    public PageTree(PageSource source, IDocument document)
    {
        (Source, Document) = (source, document);
        Controls = CollectControls();
    }

    /// <summary>Takes over a tree that a script has changed.</summary>
    public PageTree(PageSource source, PageTree changed)
    {
        (Source, Document) = (source, changed.Document);
        foreach (var element in Document.All.Where(each => each.LocalName == "form" || IsControl(each)))
        {
            var form = changed._written.GetValueOrDefault(element).OpenForm;
            _written[element] = (_written.Count, form is not null && Document.Contains(form) ? form : null);
        }

        Controls = CollectControls();
    }

    public PageSource Source { get; }

    public IDocument Document { get; }

    /// <summary>Gets the fields and buttons, in the order of the page.</summary>
    public List<Control> Controls { get; }

    public List<IElement> Forms { get; } = [];

    public List<IElement> Links { get; } = [];

    public List<IElement> Labels { get; } = [];

    /// <summary>Returns a document without any nodes.</summary>
    public static IDocument NewDocument()
    {
        var document = new HtmlParser(default, Context.Value!).ParseDocument("");
        document.DocumentElement.Remove();
        return document;
    }

    /// <summary>Gets the radio buttons that the source checks, by their names.</summary>
    public ILookup<string, Control> CheckedRadios =>
        field ??= Controls.Where(control => control.Type == "radio" && control.Has("checked")).ToLookup(control => control.Name);

    /// <summary>Returns an element's position among all others, which is the same each time the page is parsed.</summary>
    public int PositionOf(IElement element) => Document.All.TakeWhile(each => each != element).Count();

    public List<Control> ControlsOf(IElement? form) => Controls.FindAll(control => control.Form == form);

    /// <summary>Returns the position of a control or a form in the source. A misplaced one can be earlier in the tree.</summary>
    public int OrderOf(IElement element) => _written.GetValueOrDefault(element).Order;

    public IEnumerable<IElement> LabelsOf(IElement control)
    {
        _labelsByControl ??= Labels.ToLookup(label => label.GetAttribute("for") is { } id
            ? _ids.GetValueOrDefault(id)
            : label.Descendants<IElement>().FirstOrDefault(element => IsControl(element) && element.GetAttribute("type") != "hidden"));
        var named = control.GetAttribute("aria-labelledby")?.Split(' ').Select(id => _ids.GetValueOrDefault(id)).OfType<IElement>();
        return _labelsByControl[control].Concat(named ?? []);
    }

    public static bool IsControl(IElement element) =>
        element.LocalName is "input" or "button" or "select" or "textarea" && element is IHtmlElement;

    /// <summary>Returns the elements that a CSS selector matches, or null if it isn't one.</summary>
    public static IHtmlCollection<IElement>? TrySelect(IParentNode parent, string css)
    {
        try
        {
            return parent.QuerySelectorAll(css);
        }
        catch (DomException)
        {
            return null;
        }
    }

    // A form owns the controls before its end tag, even if misplaced tags have closed it earlier. The finished tree doesn't show that.
    private void Created(IElement element)
    {
        _newest = element;
        if (_templates == 0 && element.LocalName == "form" && element is IHtmlElement)
        {
            _openForm = element;
            _written[element] = (_written.Count, null);
        }
        else if (IsControl(element))
        {
            _written[element] = (_written.Count, _openForm);
        }
    }

    private void Read(HtmlToken token)
    {
        if (token is HtmlTagToken { Name: "template" })
        {
            _templates = Math.Max(0, _templates + (token.Type == HtmlTokenType.EndTag ? -1 : 1));
        }
        else if (token.Type == HtmlTokenType.EndTag && _templates == 0 && token.Name == "form")
        {
            _openForm = null;
        }

        if (++_tokens % TokensPerCheck == 0)
        {
            CheckDepth(_templates + (_newest?.AndAncestors().Count() ?? 0));
            if (GC.GetAllocatedBytesForCurrentThread() - _allocatedBefore > Limits.ParsedMegabytes * Limits.Megabyte)
            {
                throw Limits.Exceeded(Source.Address, Limits.ParsedMegabytes, "MB of memory for its elements");
            }
        }
    }

    private void CheckDepth(int depth)
    {
        if (depth > Limits.Depth)
        {
            throw Limits.Exceeded(Source.Address, Limits.Depth, "nested tags");
        }
    }

    private List<Control> CollectControls()
    {
        List<IElement> controls = [];
        Collect(Document, controls, depth: 0);
        return [.. controls.Select((element, index) => new Control(this, element, index, OwnerOf(element)))];
    }

    private void Collect(INode parent, List<IElement> controls, int depth)
    {
        CheckDepth(depth);
        var children = parent.ChildNodes;
        for (var i = 0; i < children.Length; i++)
        {
            if (children[i] is not Element element || element.LocalName == "template")
            {
                continue;
            }

            if (element.Id is { Length: > 0 } id)
            {
                _ids.TryAdd(id, element);
            }

            var list = element.LocalName switch
            {
                "a" or "area" => Links,
                "form" => Forms,
                "label" => Labels,
                _ => IsControl(element) ? controls : null,
            };
            list?.Add(element);
            Collect(element, controls, depth + 1);
        }
    }

    private IElement? OwnerOf(IElement control) => control.GetAttribute("form") is { } id
        ? _ids.GetValueOrDefault(id) as IHtmlFormElement
        : _written.GetValueOrDefault(control).OpenForm ?? control.AndAncestors().OfType<IHtmlFormElement>().FirstOrDefault();
}
