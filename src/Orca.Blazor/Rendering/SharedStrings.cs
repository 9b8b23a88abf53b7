using System.Text;

namespace Orca.Blazor.Rendering;

/// <summary>Lets all users share the names and texts that their pages have in common. Thread-safe, and bounded.</summary>
internal static class SharedStrings
{
    private const int Longest = 2_048;

    // A text takes the place of another with the same hash.
    private static readonly string?[] Recent = new string?[8_192];

    public static string Of(ReadOnlySpan<byte> utf8)
    {
        if (utf8.Length > Longest)
        {
            return Encoding.UTF8.GetString(utf8);
        }

        Span<char> text = stackalloc char[utf8.Length];
        return Of(text[..Encoding.UTF8.GetChars(utf8, text)]);
    }

    public static string Of(ReadOnlySpan<char> text)
    {
        if (text.Length > Longest)
        {
            return text.ToString();
        }

        ref var place = ref Recent[string.GetHashCode(text) & (Recent.Length - 1)];
        return place is { } known && text.SequenceEqual(known) ? known : place = text.ToString();
    }
}
