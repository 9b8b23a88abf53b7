using System.Collections.Concurrent;
using System.Text;
using System.Text.Json;
using AngleSharp.Dom;
using AngleSharp.Html.Dom;
using Orca.Pages.Html;

namespace Orca.Blazor.Rendering;

/// <summary>Turns HTML into nodes: a loaded page with the places of its interactive roots, or a block of markup in a batch.</summary>
internal sealed class Markup
{
    /// <summary>The attribute that marks the container of a root.</summary>
    public const string Root = "__internal_root";

    /// <summary>Its value for a root that no circuit renders.</summary>
    public const string InWebAssembly = "webassembly";

    private const string MarkerPrefix = "Blazor:";
    private const string StatePrefix = "Blazor-Server-Component-State:";
    private const int MostKept = 2_000;
    private const int LongestKept = 4_000;

    // Most blocks are written in a component's source, and so are the same for all users.
    private static readonly ConcurrentDictionary<string, Node> Kept = [];

    public Markup(INode html) => AddChildren(html, Top);

    public Node Top { get; } = new();

    public List<Marker> Markers { get; } = [];

    /// <summary>Gets what the components have persisted while they were prerendered.</summary>
    public string State { get; private set; } = "";

    /// <summary>Returns the nodes of a block. Others may have them too, so they must be copied.</summary>
    public static Node Parse(string html, Func<Uri> address)
    {
        if (html.AsSpan().IndexOfAny('<', '&') < 0)
        {
            // Blazor's script makes a space of an empty block.
            return new() { Text = html is "" ? " " : html };
        }

        if (Kept.TryGetValue(html, out var known))
        {
            return known;
        }

        // In a template, as in a browser, rows and options need no table or list around them.
        var page = new PageSource(address(), Encoding.UTF8.GetBytes($"<template>{html}"), "text/html; charset=utf-8");
        var block = new Markup(((IHtmlTemplateElement)page.Tree.Document.Head!.FirstElementChild!).Content).Top;
        if (html.Length <= LongestKept)
        {
            if (Kept.Count >= MostKept)
            {
                Kept.Clear();
            }

            Kept[html] = block;
        }

        return block;
    }

    private static Node ElementOf(IElement element) => new()
    {
        Name = SharedStrings.Of(element.LocalName.ToLowerInvariant()),
        Properties = [.. element.Attributes.Select(each => new Property(SharedStrings.Of(each.Name), SharedStrings.Of(each.Value)))],
    };

    private void AddChildren(INode from, Node parent)
    {
        var into = parent;
        foreach (var child in from.ChildNodes)
        {
            switch (child)
            {
                case IText text:
                    into.Add(new() { Text = SharedStrings.Of(text.Data) });
                    break;
                case IElement element:
                    var node = ElementOf(element);
                    into.Add(node);
                    AddChildren(element, node);
                    break;
                case IComment comment:
                    into = Read(comment.Data.Trim(), parent) ?? into;
                    break;
                default:
                    break;
            }
        }
    }

    /// <summary>Reads a comment. For a marker, it returns the node that takes what follows: a root if it was prerendered.</summary>
    private Node? Read(string comment, Node parent)
    {
        if (comment.StartsWith(StatePrefix, StringComparison.Ordinal))
        {
            State = comment[StatePrefix.Length..];
        }

        if (!comment.StartsWith(MarkerPrefix + "{", StringComparison.Ordinal))
        {
            return null;
        }

        var json = JsonElement.Parse(comment.AsSpan(MarkerPrefix.Length));
        if (!json.TryGetProperty("type", out var type))
        {
            return parent;
        }

        var root = new Node { Properties = [new(Root, type.ToString())] };
        parent.Add(root);
        var key = json.TryGetProperty("key", out var found) && found.ValueKind == JsonValueKind.Object ? $"{type}{found}" : null;
        var sequence = json.TryGetProperty("sequence", out var number) && number.ValueKind == JsonValueKind.Number ? number.GetInt32() : 0;
        Markers.Add(new(root, type.ValueEquals(InWebAssembly), key, sequence, json));
        return json.TryGetProperty("prerenderId", out var id) && id.ValueKind == JsonValueKind.String ? root : parent;
    }
}

/// <summary>The comment with which a page asks for an interactive root. Roots with the same key outlast a navigation.</summary>
internal sealed record Marker(Node Node, bool IsWebAssembly, string? Key, int Sequence, JsonElement Json);
