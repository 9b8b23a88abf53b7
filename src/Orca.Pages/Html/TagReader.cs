using System.Net;
using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;
using System.Text;

namespace Orca.Pages.Html;

/// <summary>Goes through the tags of a page in UTF-8, past comments and scripts, without building a tree or allocating.</summary>
internal ref struct TagReader(ReadOnlySpan<byte> html, Span<char> name)
{
    private readonly ReadOnlySpan<byte> _html = html;
    private readonly Span<char> _name = name;
    private int _attributesAt;

    /// <summary>Gets the tag's name in lower case, cut to the length of the buffer.</summary>
    public ReadOnlySpan<char> Name { get; private set; }

    /// <summary>Gets a number that tells names apart.</summary>
    public long NameKey { get; private set; }

    public bool IsEndTag { get; private set; }

    public int AttributeCount { get; private set; }

    public int Start { get; private set; }

    public int End { get; private set; }

    public readonly bool IsVoid => Name is "area" or "base" or "br" or "col" or "embed" or "hr" or "img" or "input" or "link" or "meta"
        or "source" or "track" or "wbr";

    public bool Read()
    {
        var html = _html;
        var hasRawText = !IsEndTag
            && Name is "script" or "style" or "textarea" or "title" or "xmp" or "iframe" or "noembed" or "noframes" or "noscript";
        var at = hasRawText ? EndOfRawText() : End;
        while ((at = After((byte)'<', at)) < html.Length - 1)
        {
            var first = html[at] == '/' ? at + 1 : at;
            if (char.IsAsciiLetter((char)html[first]))
            {
                (Start, IsEndTag) = (at - 1, first > at);
                return ReadTag(first);
            }

            if (html[at..].StartsWith("!--"u8))
            {
                at = EndOfComment(at);
            }
            else if ((char)html[at] is '!' or '?' or '/')
            {
                at = After((byte)'>', at);
            }
        }

        return false;
    }

    /// <summary>Returns an attribute's value, or null.</summary>
    public readonly string? Get(string attribute)
    {
        var at = _attributesAt;
        while (NextAttribute(ref at, out var key, out var value))
        {
            if (Ascii.EqualsIgnoreCase(_html[key], attribute))
            {
                return WebUtility.HtmlDecode(Encoding.UTF8.GetString(_html[value]));
            }
        }

        return null;
    }

    /// <summary>Returns an attribute's value in lower case, or an empty text.</summary>
    public readonly string Keyword(string attribute) => Get(attribute)?.Trim().ToLowerInvariant() ?? "";

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static bool IsSpace(byte code) => code <= ' ' && (char)code is ' ' or '\n' or '\r' or '\t' or '\f';

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static bool EndsName(byte code) => code <= '>' && (code == '>' || code == '/' || IsSpace(code));

    private bool ReadTag(int at)
    {
        var html = _html;
        var (length, count, key) = (0, 0, 0L);
        for (; at < html.Length && !EndsName(html[at]); at++)
        {
            key = (key * 131) + (html[at] | 0x20);
            if (length < _name.Length)
            {
                _name[length++] = (char)(html[at] | 0x20);
            }
        }

        Name = _name[..length];
        (NameKey, _attributesAt) = (key, at);
        while (at < html.Length && html[at] != '>' && NextAttribute(ref at, out _, out _))
        {
            count++;
        }

        (AttributeCount, End) = (count, Math.Min(at + 1, html.Length));
        return true;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private readonly bool NextAttribute(ref int position, out Range key, out Range value)
    {
        var html = _html;
        var at = position;
        while (at < html.Length && (IsSpace(html[at]) || html[at] == '/'))
        {
            at++;
        }

        (key, value, position) = (default, default, at);
        if (at == html.Length || html[at] == '>')
        {
            return false;
        }

        do
        {
            at++;
        }
        while (at < html.Length && !EndsName(html[at]) && html[at] != '=');

        key = position..at;
        at = SkipSpaces(at);
        position = at < html.Length && html[at] == '=' ? ReadValue(SkipSpaces(at + 1), out value) : at;
        return true;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private readonly int ReadValue(int at, out Range value)
    {
        if (at < _html.Length - 1 && (char)_html[at] is '"' or '\'')
        {
            var after = After(_html[at], at + 1);
            value = (at + 1)..(after - 1);
            return after;
        }

        var end = _html[at..].IndexOfAny(" \n\r\t\f>"u8) is >= 0 and var length ? at + length : _html.Length;
        value = at..end;
        return end;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private readonly int SkipSpaces(int at)
    {
        while (at < _html.Length && IsSpace(_html[at]))
        {
            at++;
        }

        return at;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private readonly int After(byte code, int at)
    {
        // Most texts and values are so short that a call costs more than the search.
        var rest = _html[at..];
        if (rest.Length >= Vector128<byte>.Count
            && Vector128.Equals(Vector128.Create(rest), Vector128.Create(code)).ExtractMostSignificantBits() is not 0 and var near)
        {
            return at + BitOperations.TrailingZeroCount(near) + 1;
        }

        return rest.IndexOf(code) is >= 0 and var found ? at + found + 1 : _html.Length;
    }

    private readonly int EndOfComment(int at)
    {
        do
        {
            at = After((byte)'>', at);
        }
        while (at < _html.Length && !_html[..at].EndsWith("-->"u8) && !_html[..at].EndsWith("--!>"u8));

        return at;
    }

    private readonly int EndOfRawText()
    {
        // These close themselves inside <svg>.
        if (Name is "title" or "style" && _html[..End].EndsWith("/>"u8))
        {
            return End;
        }

        for (var at = After((byte)'<', End); at + Name.Length + 1 < _html.Length; at = After((byte)'<', at))
        {
            if (_html[at] == '/' && Ascii.EqualsIgnoreCase(_html.Slice(at + 1, Name.Length), Name) && EndsName(_html[at + Name.Length + 1]))
            {
                return at - 1;
            }
        }

        return _html.Length;
    }
}
