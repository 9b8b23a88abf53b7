using System.Net;
using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;
using System.Text;

namespace Orca.Pages.Html;

/// <summary>Goes through the tags of a page in UTF-8, past comments and scripts, without building a tree or allocating.</summary>
internal ref struct TagReader(ReadOnlySpan<byte> html)
{
    private readonly ReadOnlySpan<byte> _html = html;
    private int _attributesAt;

    public Tag Name { get; private set; }

    /// <summary>Gets a number that tells names apart, also those that are <see cref="Tag.Other"/>.</summary>
    public ulong NameKey { get; private set; }

    public bool IsEndTag { get; private set; }

    public int Start { get; private set; }

    public int End { get; private set; }

    public readonly bool IsVoid => Name is >= Tag.Area and <= Tag.Wbr;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool Read()
    {
        var html = _html;
        var at = Name is >= Tag.Iframe and <= Tag.Xmp && !IsEndTag ? EndOfRawText() : End;
        while ((at = After(html, (byte)'<', at)) < html.Length - 1)
        {
            var first = html[at] == '/' ? at + 1 : at;
            if (char.IsAsciiLetter((char)html[first]))
            {
                (Start, IsEndTag) = (at - 1, first > at);
                ReadTag(html, first);
                return true;
            }

            at = SkipComment(html, at);
        }

        return false;
    }

    /// <summary>Returns an attribute's value, or null.</summary>
    public readonly string? Get(string attribute)
    {
        var at = _attributesAt;
        while (NextAttribute(_html, ref at, out var key, out var value))
        {
            if (Ascii.EqualsIgnoreCase(_html[key], attribute))
            {
                return WebUtility.HtmlDecode(Encoding.UTF8.GetString(_html[value]));
            }
        }

        return null;
    }

    public readonly bool HasMoreAttributesThan(int limit) => End - Start > limit && ReadAttributes(_html, _attributesAt).Count > limit;

    /// <summary>Returns an attribute's value in lower case, or an empty text.</summary>
    public readonly string Keyword(string attribute) => Get(attribute)?.Trim().ToLowerInvariant() ?? "";

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static bool IsSpace(byte code) => code <= ' ' && (char)code is ' ' or '\n' or '\r' or '\t' or '\f';

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static bool EndsName(byte code) => code <= '>' && (code == '>' || code == '/' || IsSpace(code));

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static bool NextAttribute(ReadOnlySpan<byte> html, ref int position, out Range key, out Range value)
    {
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
        at = SkipSpaces(html, at);
        position = at < html.Length && html[at] == '=' ? ReadValue(html, SkipSpaces(html, at + 1), out value) : at;
        return true;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static int ReadValue(ReadOnlySpan<byte> html, int at, out Range value)
    {
        if (at < html.Length - 1 && (char)html[at] is '"' or '\'')
        {
            var after = After(html, html[at], at + 1);
            value = (at + 1)..(after - 1);
            return after;
        }

        var end = html[at..].IndexOfAny(" \n\r\t\f>"u8) is >= 0 and var length ? at + length : html.Length;
        value = at..end;
        return end;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static int SkipSpaces(ReadOnlySpan<byte> html, int at)
    {
        while (at < html.Length && IsSpace(html[at]))
        {
            at++;
        }

        return at;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static int After(ReadOnlySpan<byte> html, byte code, int at)
    {
        // Most texts and values are so short that a call costs more than the search.
        var rest = html[at..];
        if (!rest.IsEmpty && rest[0] == code)
        {
            return at + 1;
        }

        if (rest.Length >= Vector128<byte>.Count
            && Vector128.Equals(Vector128.Create(rest), Vector128.Create(code)).ExtractMostSignificantBits() is not 0 and var near)
        {
            return at + BitOperations.TrailingZeroCount(near) + 1;
        }

        return rest.IndexOf(code) is >= 0 and var found ? at + found + 1 : html.Length;
    }

    /// <summary>Finds the end of a tag, if possible without reading its attributes, which halves the time for a page.</summary>
    /// <remarks>
    /// The next <c>&gt;</c> ends the tag unless it is in a quoted value. Without single quotes, the last double quote before it would
    /// have opened that value, and would follow an equals sign or a space.
    /// </remarks>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static int EndOfAttributes(ReadOnlySpan<byte> html, int start)
    {
        var lastQuote = start;
        for (var at = start; at <= html.Length - Vector256<byte>.Count; at += Vector256<byte>.Count)
        {
            var block = Vector256.Create(html[at..]);
            var ends = PositionsOf('>', block);
            var beforeEnd = ~ends & (ends - 1);
            var quotes = PositionsOf('"', block) & beforeEnd;
            lastQuote = quotes == 0 ? lastQuote : at + BitOperations.Log2(quotes);
            var mayBeInValue = ends != 0 && html[lastQuote - 1] is <= (byte)' ' or (byte)'=';
            if (mayBeInValue || (PositionsOf('\'', block) & beforeEnd) != 0)
            {
                break;
            }

            if (ends != 0)
            {
                return at + BitOperations.TrailingZeroCount(ends) + 1;
            }
        }

        return ReadAttributes(html, start).End;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static uint PositionsOf(char code, Vector256<byte> block) =>
        Vector256.Equals(block, Vector256.Create((byte)code)).ExtractMostSignificantBits();

    private static (int Count, int End) ReadAttributes(ReadOnlySpan<byte> html, int at)
    {
        var count = 0;
        while (NextAttribute(html, ref at, out _, out _))
        {
            count++;
        }

        return (count, Math.Min(at + 1, html.Length));
    }

    /// <summary>Returns where to continue after a <c>&lt;</c> that begins no tag.</summary>
    private static int SkipComment(ReadOnlySpan<byte> html, int at)
    {
        if (!html[at..].StartsWith("!--"u8))
        {
            return (char)html[at] is '!' or '?' or '/' ? After(html, (byte)'>', at) : at;
        }

        do
        {
            at = After(html, (byte)'>', at);
        }
        while (at < html.Length && !html[..at].EndsWith("-->"u8) && !html[..at].EndsWith("--!>"u8));

        return at;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private void ReadTag(ReadOnlySpan<byte> html, int at)
    {
        var key = 0UL;
        for (; at < html.Length && !EndsName(html[at]); at++)
        {
            key = Tags.Append(key, html[at]);
        }

        (Name, NameKey, _attributesAt) = (Tags.Find(key), key, at);
        End = at < html.Length && html[at] == '>' ? at + 1 : EndOfAttributes(html, at);
    }

    private readonly int EndOfRawText()
    {
        // These close themselves inside <svg>.
        if (Name is Tag.Title or Tag.Style && _html[..End].EndsWith("/>"u8))
        {
            return End;
        }

        var name = _html[(Start + 1).._attributesAt];
        for (var at = After(_html, (byte)'<', End); at + name.Length + 1 < _html.Length; at = After(_html, (byte)'<', at))
        {
            if (_html[at] == '/' && Ascii.EqualsIgnoreCase(_html.Slice(at + 1, name.Length), name) && EndsName(_html[at + name.Length + 1]))
            {
                return at - 1;
            }
        }

        return _html.Length;
    }
}
