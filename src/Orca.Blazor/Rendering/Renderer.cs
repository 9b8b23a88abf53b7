using Orca.Pages.Failures;

namespace Orca.Blazor.Rendering;

/// <summary>Applies the render batches of one circuit to its components. A damaged one throws <see cref="InvalidDataException"/>.</summary>
internal sealed class Renderer(Func<Uri> address)
{
    /// <summary>The attribute that holds the ID of an element's <c>@ref</c>.</summary>
    public const string Reference = "__internal_ref";

    public const string ErrorBoundary = "blazor-error-boundary";

    // About what a node takes while a test searches the page.
    private const int NodeBytes = 500;
    private const long MostBytes = Limits.ParsedMegabytes * Limits.Megabyte;

    private readonly Dictionary<int, Node> _components = [];
    private readonly HashSet<Node> _prerendered = [];
    private long _bytes;
    private long _work;

    /// <summary>Gets the number of roots that have had their first render.</summary>
    public int RenderedRoots { get; private set; }

    /// <summary>Gets whether a root still shows what the server has prerendered.</summary>
    public bool HasPrerendered => _prerendered.Count > 0;

    public bool HasErrorBoundary { get; private set; }

    /// <summary>Ties a component to a root. Its first render replaces the prerendered content.</summary>
    public void Attach(int component, Node root)
    {
        (_components[component], root.Component) = (root, component);
        _prerendered.Add(root);
    }

    /// <summary>Returns whether the batch has changed anything.</summary>
    public bool Apply(ReadOnlySpan<byte> bytes)
    {
        var batch = new RenderBatch(bytes);
        var hasEdits = false;
        _work = 0;
        for (var i = 0; i < batch.ChangedCount; i++)
        {
            var (id, count, edits) = batch.Changed(i);
            var component = _components.GetValueOrDefault(id) ?? throw new InvalidDataException($"the page has no component {id}");
            if (_prerendered.Remove(component))
            {
                component.Clear();
                (RenderedRoots, hasEdits) = (RenderedRoots + 1, true);
            }

            Apply(batch, component, edits, count);
            hasEdits |= count > 0;
        }

        for (var i = 0; i < batch.DisposedCount; i++)
        {
            // Only a root still has its content. That of any other went with an edit of its parent.
            if (_components.Remove(batch.Disposed(i), out var gone) && !_prerendered.Remove(gone) && IsRoot(gone))
            {
                _bytes -= BytesBelow(gone);
                gone.Clear();
            }
        }

        return hasEdits;
    }

    private static bool IsRoot(Node component) => component[Markup.Root] is not null;

    private static long OwnBytes(Node node) =>
        NodeBytes + (2L * (node.Text?.Length ?? 0)) + node.Properties.Sum(each => 2L * (each.Name.Length + (each.Value?.Length ?? 0)));

    private static long BytesBelow(Node node) => node.Children.Sum(child => OwnBytes(child) + BytesBelow(child));

    private static Node ChildOf(Node parent, int index) =>
        (uint)index < parent.Children.Count ? parent.Children[index] : throw new InvalidDataException($"a node has no child {index}");

    private void Apply(in RenderBatch batch, Node component, long edits, int count)
    {
        var (parent, depth) = (component, component.Path().Count());
        List<(int From, int To)> moves = [];
        for (var i = 0; i < count; i++)
        {
            Grow(0);
            var edit = batch.EditAt(edits, i);
            switch (edit.Kind)
            {
                case EditKind.StepIn:
                    (parent, depth) = (ChildOf(parent, edit.Sibling), depth + 1);
                    break;
                case EditKind.StepOut when parent != component:
                    (parent, depth) = (parent.Parent!, depth - 1);
                    break;
                case EditKind.Move:
                    moves.Add((edit.Sibling, edit.Index));
                    break;
                case EditKind.EndOfMoves:
                    Permute(parent, moves);
                    break;
                default:
                    Change(batch, parent, edit, depth);
                    break;
            }
        }
    }

    private void Change(in RenderBatch batch, Node parent, Edit edit, int depth)
    {
        switch (edit.Kind)
        {
            case EditKind.Insert when (uint)edit.Sibling <= parent.Children.Count:
                Insert(batch, parent, edit.Sibling, edit.Index, depth);
                break;
            case EditKind.Remove:
                Remove(parent, edit.Sibling);
                break;
            case EditKind.SetAttribute:
                Set(ChildOf(parent, edit.Sibling), PropertyOf(batch, batch.FrameAt(edit.Index)));
                break;
            case EditKind.RemoveAttribute:
                Set(ChildOf(parent, edit.Sibling), new(batch.RequiredString(edit.Name), null));
                break;
            case EditKind.ChangeText or EditKind.ChangeMarkup:
                Remove(parent, edit.Sibling);
                Insert(batch, parent, edit.Sibling, edit.Index, depth);
                break;
            default:
                throw new InvalidDataException($"an edit of the kind {(int)edit.Kind} doesn't fit the page");
        }
    }

    private static void Permute(Node parent, List<(int From, int To)> moves)
    {
        var places = moves.Select(move => move.From).ToHashSet();
        moves.ForEach(move => ChildOf(parent, move.From));
        if (places.Count != moves.Count || !places.SetEquals(moves.Select(move => move.To)))
        {
            throw new InvalidDataException("its moves don't add up");
        }

        parent.Permute(moves);
        moves.Clear();
    }

    private static Property PropertyOf(in RenderBatch batch, Frame frame) =>
        new(batch.RequiredString(frame.First), frame.Handler == 0 ? batch.String(frame.Second) : null, frame.Handler);

    private void Remove(Node parent, int index)
    {
        var child = ChildOf(parent, index);
        _bytes -= OwnBytes(child) + BytesBelow(child);
        parent.RemoveAt(index);
    }

    private void Set(Node element, Property property)
    {
        var before = OwnBytes(element);
        element.Set(property);
        if (element.Properties.Length > Limits.Attributes)
        {
            throw Limits.Exceeded(address(), Limits.Attributes, "attributes in one tag", "");
        }

        Grow(OwnBytes(element) - before);
        HasErrorBoundary |= property.Name == "class" && element.HasClass(ErrorBoundary);
    }

    /// <summary>Inserts what one frame stands for, and returns how many children that makes.</summary>
    private int Insert(in RenderBatch batch, Node parent, int at, int index, int depth)
    {
        var frame = batch.FrameAt(index);
        switch (frame.Kind)
        {
            case FrameKind.Element:
                var element = Add(parent, at, new() { Name = batch.RequiredString(frame.Second).ToLowerInvariant() }, depth);
                InsertAll(batch, element, 0, index + 1, (long)index + frame.Length, depth + 1);
                return 1;
            case FrameKind.Text:
                Add(parent, at, new() { Text = batch.RequiredString(frame.First) }, depth);
                return 1;
            case FrameKind.Component:
                _components[frame.Second] = Add(parent, at, new() { Component = frame.Second }, depth);
                return 1;
            case FrameKind.Markup:
                Copy(Markup.Parse(batch.RequiredString(frame.First), address), parent, at, depth);
                return 1;
            case FrameKind.Region:
                CheckDepth(depth);
                return InsertAll(batch, parent, at, index + 1, (long)index + frame.Length, depth + 1);
            case FrameKind.Attribute:
                Set(parent, PropertyOf(batch, frame));
                return 0;
            case FrameKind.ElementReference:
                Set(parent, new(Reference, batch.RequiredString(frame.First)));
                return 0;

            // The server writes a frame that no browser needs as zeros.
            case 0 or (FrameKind)7 or (FrameKind)9 or FrameKind.NamedEvent:
                return 0;
            default:
                throw new InvalidDataException($"it has a frame of the kind {(int)frame.Kind}");
        }
    }

    private int InsertAll(in RenderBatch batch, Node parent, int at, int first, long end, int depth)
    {
        var added = 0;
        for (long index = first; index < end; index += Math.Max(1, batch.FrameAt((int)index).Length))
        {
            Grow(0);
            added += Insert(batch, parent, at + added, (int)index, depth);
        }

        return added;
    }

    private void Copy(Node source, Node parent, int at, int depth)
    {
        var copy = Add(parent, at, new() { Name = source.Name, Text = source.Text, Properties = source.Properties }, depth);
        HasErrorBoundary |= copy.HasClass(ErrorBoundary);
        for (var i = 0; i < source.Children.Count; i++)
        {
            Copy(source.Children[i], copy, i, depth + 1);
        }
    }

    private Node Add(Node parent, int at, Node node, int depth)
    {
        CheckDepth(depth);
        Grow(OwnBytes(node));
        parent.Insert(at, node);
        return node;
    }

    private void CheckDepth(int depth)
    {
        if (depth > Limits.Depth)
        {
            throw Limits.Exceeded(address(), Limits.Depth, "nested tags and components", "");
        }
    }

    // Frames can be used again and again, so a small batch could keep a processor busy without making the page any larger.
    private void Grow(long bytes)
    {
        (_bytes, _work) = (_bytes + bytes, _work + Math.Max(20, bytes));
        if (_bytes > MostBytes || _work > 2 * MostBytes)
        {
            throw Limits.Exceeded(address(), Limits.ParsedMegabytes, "MB of memory for its elements", "Show fewer rows at once.");
        }
    }
}
