using System.Net;
using System.Runtime.InteropServices;
using System.Text;
using Orca.Pages.Failures;

namespace Orca.Pages.Html;

/// <summary>Puts the parts that Blazor streams after a page in their places, as its script does.</summary>
/// <remarks>
/// A part is a template in a <c>blazor-ssr</c> element. It replaces what is between the comments <c>bl:7</c> and <c>/bl:7</c>
/// of its component, or it ends the stream with a redirect or an error.
/// </remarks>
internal static class StreamedParts
{
    public static (byte[] Html, StreamEnd? End) Merge(ReadOnlySpan<byte> html, Uri address)
    {
        List<byte> page = new(html.Length);
        List<(string Component, Range Content)> parts = [];
        StreamEnd? end = null;
        var copied = 0;
        var tag = new TagReader(html);
        while (tag.Read())
        {
            if (tag is { Name: Tag.BlazorSsr, IsEndTag: false })
            {
                page.AddRange(html[copied..tag.Start]);
                end = ReadBatch(ref tag, html, parts) ?? end;
                copied = tag.End;
            }
        }

        page.AddRange(html[copied..]);
        if (parts.Count > Limits.StreamedParts)
        {
            throw Limits.Exceeded(address, Limits.StreamedParts, "streamed parts");
        }

        foreach (var (component, content) in parts)
        {
            Replace(page, component, html[content]);
        }

        return ([.. page], end);
    }

    private static StreamEnd? ReadBatch(ref TagReader tag, ReadOnlySpan<byte> html, List<(string, Range)> parts)
    {
        StreamEnd? end = null;
        while (tag.Read() && tag is not { Name: Tag.BlazorSsr, IsEndTag: true })
        {
            if (tag is not { Name: Tag.Template, IsEndTag: false })
            {
                continue;
            }

            var (component, type, isEnhanced) = (tag.Get("blazor-component-id"), tag.Keyword("type"), tag.Keyword("enhanced") == "true");
            var content = ReadTemplate(ref tag);
            if (component is not null)
            {
                parts.Add((component, content));
            }
            else if (type is StreamEnd.Redirect or StreamEnd.NotFound or StreamEnd.Error)
            {
                end = new(type, WebUtility.HtmlDecode(Encoding.UTF8.GetString(html[content])), isEnhanced);
            }
        }

        return end;
    }

    private static Range ReadTemplate(ref TagReader tag)
    {
        var (start, depth) = (tag.End, 1);
        while (tag.Read())
        {
            if (tag.Name is Tag.Template && (depth += tag.IsEndTag ? -1 : 1) == 0)
            {
                return start..tag.Start;
            }
        }

        return start..;
    }

    private static void Replace(List<byte> page, string component, ReadOnlySpan<byte> content)
    {
        var html = CollectionsMarshal.AsSpan(page);
        var opening = Encoding.UTF8.GetBytes($"<!--bl:{component}-->");
        var start = html.IndexOf(opening) + opening.Length;
        if (start >= opening.Length && html[start..].IndexOf(Encoding.UTF8.GetBytes($"<!--/bl:{component}-->")) is >= 0 and var length)
        {
            page.RemoveRange(start, length);
            page.InsertRange(start, content);
        }
    }
}

/// <summary>What Blazor streams in place of a status that it is too late for. The text is an address, or the error's message.</summary>
internal sealed record StreamEnd(string Type, string Text, bool IsEnhanced)
{
    public const string Redirect = "redirection";
    public const string NotFound = "not-found";
    public const string Error = "error";
}
