using System.Text;

namespace Orca;

/// <summary>Opens a user's file as UTF-8, or as what its byte order mark says.</summary>
internal static class UnicodeFile
{
    /// <summary>Opens a file. If it isn't valid text, this method or the reader throws a <see cref="DecoderFallbackException"/>.</summary>
    public static StreamReader Open(string path)
    {
        using var lenient = new StreamReader(path);
        Span<char> start = stackalloc char[1024];
        var length = lenient.ReadBlock(start);

        // UTF-16 without a mark can be valid UTF-8, with a NUL beside each letter.
        if (start[..length].Contains('\0'))
        {
            throw new DecoderFallbackException("The file contains NUL characters.");
        }

        // A reader that finds a mark replaces invalid bytes, even if it was given a strict encoding.
        var codePage = lenient.CurrentEncoding.CodePage;
        var strict = Encoding.GetEncoding(codePage, EncoderFallback.ExceptionFallback, DecoderFallback.ExceptionFallback);
        return new(path, strict, detectEncodingFromByteOrderMarks: false);
    }
}
