using System.Buffers;
using Orca.Pages.Failures;

namespace Orca.Pages.Html;

/// <summary>Empties the elements of a page that can't affect a form, so that filling one doesn't pay for parsing all the rest.</summary>
/// <remarks>
/// An element is emptied only if the tags in it are properly nested, and none belongs to a form.
/// For the 60 kB page of bench/pages, reading the form takes 0.3 ms and 32 kB this way, and 2.6 ms and 1.6 MB with the whole tree.
/// </remarks>
internal static class FormExcerpt
{
    public static ReadOnlySpan<byte> Of(ReadOnlySpan<byte> html)
    {
        var (excerpt, at) = (new ArrayBufferWriter<byte>(), 0);
        foreach (var (start, end) in FindCuts(html))
        {
            excerpt.Write(html[at..start]);
            at = end;
        }

        excerpt.Write(html[at..]);
        return excerpt.WrittenSpan;
    }

    private static List<(int Start, int End)> FindCuts(ReadOnlySpan<byte> html)
    {
        List<(int Start, int End)> cuts = [];
        Stack<Open> open = [];
        Stack<(long Name, bool IsForeign)> kept = [];
        var tag = new TagReader(html, stackalloc char[16]);
        while (tag.Read())
        {
            var role = RoleOf(tag.Name);
            var isForeign = role == Role.Foreign || (kept.TryPeek(out var parent) && parent.IsForeign);
            var isEmpty = tag.IsVoid || (isForeign && html[tag.End - 2] == '/');
            if (role is Role.OfForm or Role.TextOfForm)
            {
                // These can name any element of the page.
                if ((tag.Get("form") ?? tag.Get("aria-labelledby")) is not null)
                {
                    return [];
                }

                open.Clear();
            }
            else if (!tag.IsEndTag)
            {
                Push(open, tag, role, cuts.Count, isEmpty);
            }
            else if (!open.TryPop(out var element) || element.Name != tag.NameKey)
            {
                open.Clear();
            }
            else if (kept.Count == 0)
            {
                cuts.RemoveRange(element.CutsBefore, cuts.Count - element.CutsBefore);
                cuts.Add((element.ContentAt, tag.Start));
            }

            // Only the parser knows where a label or a control with misplaced tags ends.
            if (!isEmpty && !Keep(kept, tag, role, isForeign))
            {
                return [];
            }
        }

        return cuts;
    }

    /// <summary>Follows the elements whose whole content has to stay. Returns false if a tag in one is misplaced.</summary>
    private static bool Keep(Stack<(long Name, bool IsForeign)> kept, in TagReader tag, Role role, bool isForeign)
    {
        if (tag.Name is "option" or "optgroup" || (kept.Count == 0 && role is not (Role.TextOfForm or Role.Foreign)))
        {
            return true;
        }

        if (tag.IsEndTag)
        {
            return kept.TryPop(out var last) && last.Name == tag.NameKey;
        }

        kept.Push((tag.NameKey, isForeign));
        return kept.Count <= Limits.Depth;
    }

    private static void Push(Stack<Open> open, in TagReader tag, Role role, int cuts, bool isEmpty)
    {
        // In another place, these tags close elements around them.
        var parent = open.TryPeek(out var top) ? top.Role : Role.OfForm;
        var isInPlace = role switch
        {
            Role.Item => parent == Role.List,
            Role.Section => parent == Role.Table,
            Role.Row => parent is Role.Table or Role.Section,
            Role.Cell => parent == Role.Row,
            _ => parent is not (Role.Table or Role.Section or Role.Row),
        };
        if (!isInPlace || role == Role.Table || open.Count > Limits.Depth)
        {
            open.Clear();
        }

        if (!isEmpty)
        {
            open.Push(new(tag.NameKey, role, tag.End, cuts));
        }
    }

    private static Role RoleOf(ReadOnlySpan<char> name) => name switch
    {
        "form" or "input" or "fieldset" or "template" or "frameset" or "plaintext" or "col" => Role.OfForm,
        "label" or "legend" or "button" or "select" or "textarea" => Role.TextOfForm,
        "svg" or "math" => Role.Foreign,
        "ul" or "ol" or "dl" => Role.List,
        "li" or "dt" or "dd" => Role.Item,
        "table" => Role.Table,
        "thead" or "tbody" or "tfoot" or "caption" or "colgroup" => Role.Section,
        "tr" => Role.Row,
        "td" or "th" => Role.Cell,
        _ => Role.Other,
    };

    private readonly record struct Open(long Name, Role Role, int ContentAt, int CutsBefore);

    private enum Role
    {
        Other,
        OfForm,
        TextOfForm,
        Foreign,
        List,
        Item,
        Table,
        Section,
        Row,
        Cell,
    }
}
