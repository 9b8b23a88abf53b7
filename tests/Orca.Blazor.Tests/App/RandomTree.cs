using System.Runtime.InteropServices;
using System.Text;
using Microsoft.AspNetCore.Components;
using Microsoft.AspNetCore.Components.Rendering;

namespace Orca.Tests.App;

/// <summary>A seeded tree of lists, keys, components, regions, and markup, which each of its buttons changes in some way.</summary>
[Route("/tree/{Seed:int}")]
public sealed class RandomTree : ComponentBase
{
    private static readonly string[] Tags = ["div", "span", "b", "section"];

    private static readonly (string Html, string Text)[] Blocks =
    [
        ("plain", "plain"), ("<i>a</i>&amp;<p>b</p>", "a& b "), ("<span hidden>no</span>yes", "yes"), ("", " "),
        ("<table><tr><td>c<td>d</table>", " c d "), ("<!-- x -->é😀", "é😀"), (" <svg><g></g></svg>", " "),
    ];

    private readonly Item _top = new(0, Kind.Region);
    private Random _random = new(0);
    private int _lastId;
    private bool _isLive;

    private enum Kind
    {
        Text,
        Markup,
        Element,
        Region,
        Component,
        KeyedList,
    }

    [Parameter]
    public int Seed { get; set; }

    public int Turn { get; private set; }

    /// <summary>Gets the text that the tree should show, with more spaces.</summary>
    public string Expected => $"Turn {Turn}. Change {Write(_top, new())}";

    public void Change()
    {
        Turn++;
        for (var left = _random.Next(1, 8); left > 0; left--)
        {
            var all = All(_top).ToList();
            Change(all[_random.Next(all.Count)]);
        }

        StateHasChanged();
    }

    protected override void OnInitialized()
    {
        _random = new(Seed);
        _top.Children.AddRange(Enumerable.Range(0, 3).Select(_ => Draw(depth: 3)));
    }

    // Prerendering never gets here.
    protected override void OnAfterRender(bool firstRender)
    {
        if (firstRender)
        {
            _isLive = true;
            StateHasChanged();
        }
    }

    protected override void BuildRenderTree(RenderTreeBuilder builder)
    {
        builder.OpenElement(0, "p");
        builder.AddAttribute(1, "title", _isLive ? "live" : null);
        builder.AddContent(1, $"Turn {Turn}. ");
        builder.OpenElement(2, "button");
        builder.AddAttribute(3, "onclick", EventCallback.Factory.Create(this, Change));
        builder.AddContent(4, "Change");
        builder.CloseElement();
        builder.CloseElement();
        Render(builder, _top, isKeyed: false);
    }

    private static IEnumerable<Item> All(Item item) => item.Children.SelectMany(All).Prepend(item);

    private static void Render(RenderTreeBuilder builder, Item item, bool isKeyed)
    {
        RenderFragment children = inner => item.Children.ForEach(child => Render(inner, child, item.Kind == Kind.KeyedList));
        switch (item.Kind)
        {
            case Kind.Component:
                builder.OpenComponent<Wrapper>(5);
                builder.SetKey(isKeyed ? item.Id : null);
                builder.AddComponentParameter(6, nameof(Wrapper.Content), children);
                builder.CloseComponent();
                break;
            case Kind.Element or Kind.KeyedList:
                builder.OpenElement(7, Tags[item.Id % Tags.Length]);
                builder.SetKey(isKeyed ? item.Id : null);
                builder.AddAttribute(8, "hidden", item.Version % 7 == 6);
                builder.AddAttribute(9, "title", item.Version % 2 == 0 ? null : $"v{item.Version}");
                builder.AddElementReferenceCapture(10, _ => { });
                children(builder);
                builder.CloseElement();
                break;
            case Kind.Region:
                builder.AddContent(11, children);
                break;
            case Kind.Markup:
                builder.AddMarkupContent(12, Blocks[item.Version % Blocks.Length].Html);
                break;
            default:
                builder.AddContent(13, $"<{item.Id}v{item.Version}>");
                break;
        }
    }

    private static StringBuilder Write(Item item, StringBuilder text)
    {
        var isElement = item.Kind is Kind.Element or Kind.KeyedList;
        if (isElement && item.Version % 7 == 6)
        {
            return text;
        }

        var edge = isElement && Tags[item.Id % Tags.Length] is "div" or "section" ? " " : "";
        text.Append(edge).Append(item.Kind switch
        {
            Kind.Text => $"<{item.Id}v{item.Version}>",
            Kind.Markup => Blocks[item.Version % Blocks.Length].Text,
            _ => "",
        });
        item.Children.ForEach(child => Write(child, text));
        return text.Append(edge);
    }

    private Item Draw(int depth)
    {
        var item = new Item(++_lastId, (Kind)_random.Next(depth == 0 ? 2 : 6)) { Version = _random.Next(7) };
        item.Children.AddRange(Enumerable.Range(0, item.Kind < Kind.Element ? 0 : _random.Next(6)).Select(_ => Draw(depth - 1)));
        return item;
    }

    private void Change(Item item)
    {
        var children = item.Children;
        switch (item.Kind < Kind.Element ? 0 : _random.Next(4))
        {
            case 1:
                children.Insert(_random.Next(children.Count + 1), Draw(depth: 2));
                break;
            case 2 when children.Count > 0:
                children.RemoveAt(_random.Next(children.Count));
                break;
            case 3:
                _random.Shuffle(CollectionsMarshal.AsSpan(children));
                break;
            default:
                item.Version++;
                break;
        }
    }

    private sealed class Wrapper : ComponentBase
    {
        [Parameter]
        public RenderFragment? Content { get; set; }

        protected override void BuildRenderTree(RenderTreeBuilder builder) => builder.AddContent(0, Content);
    }

    private sealed class Item(int id, Kind kind)
    {
        public int Id => id;

        public Kind Kind => kind;

        public int Version { get; set; }

        public List<Item> Children { get; } = [];
    }
}
