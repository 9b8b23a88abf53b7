using System.Buffers;
using System.Runtime.InteropServices;
using Orca.Pages.Failures;

namespace Orca.Pages.Html;

/// <summary>Empties the elements of a page that can't affect a form, so that filling one doesn't pay for parsing all the rest.</summary>
/// <remarks>
/// An element is emptied only if the tags in it are properly nested, none belongs to a form, and none closes an element around it.
/// One thing differs: if a control shares its ID with an element that is left out, the control gets the label for that ID.
/// For the 60 kB page of bench/pages, reading the form takes a tenth of the CPU time of the whole tree, and 32 kB instead of 1.6 MB.
/// </remarks>
internal sealed class FormExcerpt
{
    private static readonly Role[] Roles = Array.ConvertAll(Enum.GetValues<Tag>(), RoleOf);

    private readonly List<(int Start, int End)> _cuts = [];

    // The open elements that can still be emptied, and those whose whole content has to stay.
    private readonly Stack<Open> _open = [];
    private readonly Stack<(ulong Name, bool IsForeign)> _kept = [];
    private bool _mayBeInParagraph;
    private bool _mayBeInLink;

    public static ReadOnlySpan<byte> Of(ReadOnlySpan<byte> html)
    {
        var (excerpt, at) = (new ArrayBufferWriter<byte>(), 0);
        foreach (var (start, end) in new FormExcerpt().FindCuts(html))
        {
            excerpt.Write(html[at..start]);
            at = end;
        }

        excerpt.Write(html[at..]);
        return excerpt.WrittenSpan;
    }

    private static Role RoleOf(Tag name) => name switch
    {
        Tag.Form or Tag.Input or Tag.Fieldset or Tag.Template or Tag.Frameset or Tag.Plaintext or Tag.Col => Role.Needed,
        Tag.Html or Tag.Body or Tag.Nobr or Tag.Rb or Tag.Rp or Tag.Rt or Tag.Rtc => Role.Needed,
        Tag.Label or Tag.Legend or Tag.Button or Tag.Select or Tag.Textarea or Tag.Object or Tag.Applet or Tag.Marquee => Role.Kept,
        Tag.Svg or Tag.Math => Role.Foreign,
        Tag.Table => Role.Table,
        Tag.Thead or Tag.Tbody or Tag.Tfoot or Tag.Caption or Tag.Colgroup => Role.Section,
        Tag.Tr => Role.Row,
        Tag.Td or Tag.Th => Role.Cell,
        Tag.Ul or Tag.Ol or Tag.Dl => Role.List,
        Tag.Li or Tag.Dt or Tag.Dd => Role.Item,
        >= Tag.H1 and <= Tag.H6 => Role.Heading,
        Tag.P or Tag.Hr or Tag.Xmp or (>= Tag.Address and <= Tag.Summary) => Role.Block,
        _ => Role.Other,
    };

    // These attributes can name any element of the page.
    private static bool NamesAnother(in TagReader tag) => (tag.Get("form") ?? tag.Get("aria-labelledby")) is not null;

    private List<(int Start, int End)> FindCuts(ReadOnlySpan<byte> html)
    {
        var tag = new TagReader(html);
        while (tag.Read())
        {
            var role = Roles[(int)tag.Name];
            var isKept = _kept.Count > 0 || role is Role.Kept or Role.Foreign;
            if (!(isKept ? Keep(tag, role, html) : Follow(tag, role)))
            {
                return [];
            }
        }

        return _cuts;
    }

    // Each of these returns false if only the parser can tell what the tag does.
    private bool Follow(in TagReader tag, Role role)
    {
        if (tag.IsEndTag)
        {
            Close(tag);
            return true;
        }

        // A paragraph or a link outlasts its end tag in a table or a template, and a link closes the one before it.
        var isBarrier = tag.Name is Tag.Table or Tag.Template;
        if ((isBarrier && _mayBeInParagraph) || (_mayBeInLink && (isBarrier || tag.Name == Tag.A)))
        {
            return false;
        }

        if (!IsInPlace(role) || _open.Count > Limits.Depth)
        {
            _open.Clear();
        }

        _mayBeInLink |= tag.Name == Tag.A;
        _mayBeInParagraph = role >= Role.List ? tag.Name == Tag.P : _mayBeInParagraph;
        if (role != Role.Needed && !tag.IsVoid)
        {
            _open.Push(new(tag.NameKey, role, tag.End, _cuts.Count));
        }

        return role != Role.Needed || !NamesAnother(tag);
    }

    private bool Keep(in TagReader tag, Role role, ReadOnlySpan<byte> html)
    {
        // In an image or a formula, a block or a link can close what is around that.
        if (role is not (Role.Other or Role.Foreign) || tag.Name == Tag.A)
        {
            _open.Clear();
        }

        if (role is Role.Needed or Role.Kept && NamesAnother(tag))
        {
            return false;
        }

        var isForeign = role == Role.Foreign || (_kept.TryPeek(out var parent) && parent.IsForeign);
        if (tag.IsVoid || tag.Name is Tag.Option or Tag.Optgroup || (isForeign && html[tag.End - 2] == '/'))
        {
            return true;
        }

        if (tag.IsEndTag)
        {
            return _kept.TryPop(out var last) && last.Name == tag.NameKey;
        }

        _kept.Push((tag.NameKey, isForeign));
        return _kept.Count <= Limits.Depth;
    }

    private void Close(in TagReader tag)
    {
        _mayBeInLink &= tag.Name != Tag.A;
        _mayBeInParagraph &= tag.Name != Tag.P;
        if (!_open.TryPop(out var element) || element.Name != tag.NameKey)
        {
            _open.Clear();
            return;
        }

        CollectionsMarshal.SetCount(_cuts, element.CutsBefore);
        _cuts.Add((element.ContentAt, tag.Start));
    }

    /// <summary>Returns whether a start tag can be left out with its parent's content. Elsewhere, it closes other elements.</summary>
    private bool IsInPlace(Role role)
    {
        var parent = _open.TryPeek(out var top) ? top.Role : Role.Needed;
        return role switch
        {
            Role.Needed or Role.Table => false,
            >= Role.List when _mayBeInParagraph => false,
            Role.Item => parent == Role.List,
            Role.Section => parent == Role.Table,
            Role.Row => parent is Role.Table or Role.Section,
            Role.Cell => parent == Role.Row,
            Role.Heading when parent == Role.Heading => false,
            _ => parent is not (Role.Table or Role.Section or Role.Row),
        };
    }

    private readonly record struct Open(ulong Name, Role Role, int ContentAt, int CutsBefore);

    private enum Role : byte
    {
        Other,

        /// <summary>The tag belongs to a form, or can change the elements around it.</summary>
        Needed,

        /// <summary>The same, and its content has to stay too.</summary>
        Kept,
        Foreign,
        Table,
        Section,
        Row,
        Cell,

        // This and the following ones end a paragraph.
        List,
        Item,
        Heading,
        Block,
    }
}
