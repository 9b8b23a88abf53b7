using System.Buffers.Binary;

namespace Orca.Blazor.Rendering;

/// <summary>Reads the bytes of <c>JS.RenderBatch</c>. It throws <see cref="InvalidDataException"/> for what lies outside them.</summary>
/// <remarks>
/// All numbers are little-endian. The last 20 bytes locate five tables: the changed components, the frames that their edits refer to,
/// the disposed components, the disposed handlers, and the strings. Each but the last begins with its count.
/// </remarks>
internal readonly ref struct RenderBatch(ReadOnlySpan<byte> bytes)
{
    private const int EditSize = 16;
    private const int FrameSize = 20;

    private readonly ReadOnlySpan<byte> _bytes = bytes;
    private readonly Dictionary<int, string> _strings = [];

    public int ChangedCount => IntAt(Table(0));

    public int DisposedCount => IntAt(Table(2));

    /// <summary>Returns a changed component, with the number of its edits, and where they begin.</summary>
    public (int Component, int Count, long Edits) Changed(int index)
    {
        long at = IntAt(Table(0) + 4 + (4L * index));
        return (IntAt(at), IntAt(at + 4), at + 8);
    }

    public int Disposed(int index) => IntAt(Table(2) + 4 + (4L * index));

    public Edit EditAt(long edits, int index)
    {
        var at = edits + ((long)EditSize * index);
        return new((EditKind)IntAt(at), IntAt(at + 4), IntAt(at + 8), IntAt(at + 12));
    }

    public Frame FrameAt(int index)
    {
        if (index < 0 || index >= IntAt(Table(1)))
        {
            throw new InvalidDataException($"it has no frame {index}");
        }

        var at = Table(1) + 4 + ((long)FrameSize * index);
        return new((FrameKind)IntAt(at), IntAt(at + 4), IntAt(at + 8), BinaryPrimitives.ReadInt64LittleEndian(Slice(at + 12, 8)));
    }

    public string RequiredString(int index) => String(index) ?? throw new InvalidDataException("a name or a text is missing");

    public string? String(int index)
    {
        if (index == -1)
        {
            return null;
        }

        if (_strings.TryGetValue(index, out var known))
        {
            return known;
        }

        // Its length comes first, with seven bits in each byte.
        var (at, length) = ((long)IntAt(Table(4) + (4L * index)), 0);
        for (var (shift, hasMore) = (0, true); hasMore && shift < 28; shift += 7)
        {
            var part = Slice(at++, 1)[0];
            (length, hasMore) = (length | ((part & 0x7F) << shift), part >= 0x80);
        }

        return _strings[index] = SharedStrings.Of(Slice(at, length));
    }

    private long Table(int number) => IntAt(_bytes.Length - 20 + (4 * number));

    private int IntAt(long at) => BinaryPrimitives.ReadInt32LittleEndian(Slice(at, 4));

    private ReadOnlySpan<byte> Slice(long at, int length) => at >= 0 && at + length <= _bytes.Length
        ? _bytes.Slice((int)at, length)
        : throw new InvalidDataException("it points beyond its end");
}

/// <summary>A change to one child. <c>Index</c> is a frame or, for a move, the new place. <c>Name</c> is a removed attribute.</summary>
internal readonly record struct Edit(EditKind Kind, int Sibling, int Index, int Name);

/// <summary>A node or an attribute. Its kind says what the two numbers mean.</summary>
internal readonly record struct Frame(FrameKind Kind, int First, int Second, long Handler)
{
    /// <summary>Gets the number of frames that it takes up with all that is in it.</summary>
    public int Length => Kind is FrameKind.Element or FrameKind.Component or FrameKind.Region ? First : 1;
}

internal enum EditKind
{
    Insert = 1,
    Remove,
    SetAttribute,
    RemoveAttribute,
    ChangeText,
    StepIn,
    StepOut,
    ChangeMarkup,
    Move,
    EndOfMoves,
}

internal enum FrameKind
{
    Element = 1,
    Text,
    Attribute,
    Component,
    Region,
    ElementReference,
    Markup = 8,
    NamedEvent = 10,
}
