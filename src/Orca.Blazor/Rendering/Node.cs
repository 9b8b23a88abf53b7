namespace Orca.Blazor.Rendering;

/// <summary>An element, a text, or a container: a component or a block of markup, which counts as one child in Blazor's edits.</summary>
internal sealed class Node
{
    private List<Node>? _children;

    /// <summary>Gets the tag in lower case, or null for a text and a container.</summary>
    public string? Name { get; init; }

    public string? Text { get; set; }

    /// <summary>Gets the ID of the component that a container shows, or −1.</summary>
    public int Component { get; set; } = -1;

    /// <summary>Gets or sets whether the user has typed or chosen here.</summary>
    public bool IsFilled { get; set; }

    public Node? Parent { get; private set; }

    /// <summary>Gets or sets the attributes and handlers. Copies of a block of markup share the array, so it never changes.</summary>
    public Property[] Properties { get; set; } = [];

    public IReadOnlyList<Node> Children => _children ?? (IReadOnlyList<Node>)[];

    public Node Top => Parent?.Top ?? this;

    /// <summary>Gets the type of an input in lower case, or null for any other node.</summary>
    public string? InputType => Name == "input" ? this["type"]?.ToLowerInvariant() ?? "text" : null;

    /// <summary>Gets or sets an attribute. Null removes it.</summary>
    public string? this[string name]
    {
        get => IndexOf(name) is >= 0 and var index ? Properties[index].Value : null;
        set => Set(new(name, value));
    }

    /// <summary>Returns the ID of the handler for an attribute such as <c>onclick</c>, or 0.</summary>
    public long HandlerOf(string name) => IndexOf(name) is >= 0 and var index ? Properties[index].Handler : 0;

    public bool HasClass(string name) => this["class"] is { } classes && classes.Contains(name, StringComparison.Ordinal)
        && classes.Split(' ').Contains(name);

    public void Set(Property property)
    {
        var index = IndexOf(property.Name);
        Property[] added = property is { Value: null, Handler: 0 } ? [] : [property];
        Properties = index < 0 ? [.. Properties, .. added] : [.. Properties.AsSpan(0, index), .. added, .. Properties.AsSpan(index + 1)];
    }

    public void Add(Node child) => Insert(Children.Count, child);

    public void Insert(int index, Node child)
    {
        (_children ??= new(1)).Insert(index, child);
        child.Parent = this;
    }

    public Node RemoveAt(int index)
    {
        var child = Children[index];
        _children!.RemoveAt(index);
        child.Parent = null;
        return child;
    }

    public void Clear()
    {
        _children?.ForEach(child => child.Parent = null);
        _children = null;
    }

    /// <summary>Puts another node in this one's place.</summary>
    public void ReplaceWith(Node other)
    {
        var siblings = Parent!._children!;
        siblings[siblings.IndexOf(this)] = other;
        (other.Parent, Parent) = (Parent, null);
    }

    /// <summary>Moves children to each other's places, all at once.</summary>
    public void Permute(List<(int From, int To)> moves) =>
        moves.ConvertAll(move => (Child: Children[move.From], move.To)).ForEach(move => _children![move.To] = move.Child);

    /// <summary>Returns this node and those around it, the nearest first.</summary>
    public IEnumerable<Node> Path()
    {
        for (var node = this; node is not null; node = node.Parent)
        {
            yield return node;
        }
    }

    /// <summary>Returns the elements in and below this node that fit, in the order of the page.</summary>
    public List<Node> FindAll(Predicate<Node> fits, List<Node>? found = null)
    {
        found ??= [];
        if (Name is not null && fits(this))
        {
            found.Add(this);
        }

        for (var i = 0; i < _children?.Count; i++)
        {
            _children[i].FindAll(fits, found);
        }

        return found;
    }

    private int IndexOf(string name)
    {
        for (var i = 0; i < Properties.Length; i++)
        {
            if (Properties[i].Name == name)
            {
                return i;
            }
        }

        return -1;
    }
}

/// <summary>An attribute with its value, or an event with the ID of its handler.</summary>
internal readonly record struct Property(string Name, string? Value, long Handler = 0);
