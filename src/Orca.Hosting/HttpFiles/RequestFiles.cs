using System.Text;
using Orca.Execution.Requests;

namespace Orca.Hosting.HttpFiles;

/// <summary>Reads the files that requests come from. Throws a <see cref="FormatException"/> with a sentence for the user.</summary>
internal static class RequestFiles
{
    /// <summary>The limit for one file, and for all requests together. They travel in the plan.</summary>
    public const int MaxSize = 1 << 20;

    public const string TooLarge = "The requests are larger than the limit of 1 MiB. "
        + "Send a large body as it is in a file, with '< ./file', --body @file, or curl's --data-binary @file.";

    private const int MaxUpload = 1 << 30;

    public static byte[] ReadBytes(string file) => Open(file, ReadAll);

    /// <summary>Reads a file that is sent as it is. If the plan has no room for it, it stays on the disk.</summary>
    public static RequestPart ReadBody(string file, long room) => Open(file, stream => (stream.CanSeek ? stream.Length : 0) switch
    {
        > MaxUpload => throw new FormatException($"{Path.GetFileName(file)} is larger than the limit of 1 GiB. Send it from a load.cs."),
        var length when length > room => UploadFile.Offer(stream),
        _ => new RequestPart(PartKind.Bytes) { Bytes = ReadAll(stream) },
    });

    /// <summary>Returns the full path of a file that can be read.</summary>
    public static string Find(string file) => Open(file, stream => stream.Name);

    private static byte[] ReadAll(FileStream stream)
    {
        // A pipe has no length.
        using var all = new MemoryStream();
        Span<byte> chunk = stackalloc byte[4096];
        while (stream.Read(chunk) is > 0 and var read)
        {
            all.Write(all.Length + read <= MaxSize ? chunk[..read] : throw new FormatException(TooLarge));
        }

        return all.ToArray();
    }

    private static T Open<T>(string file, Func<FileStream, T> read)
    {
        try
        {
            using var stream = File.OpenRead(file);
            return read(stream);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new FormatException(e is FileNotFoundException or DirectoryNotFoundException ? $"No file found at '{Path.GetFullPath(file)}'. Correct the path." : $"Can't read '{file}': {e.Message}");
        }
    }

    public static string ReadText(string file)
    {
        using var reader = new StreamReader(new MemoryStream(ReadBytes(file)), Encoding.UTF8);
        var text = reader.ReadToEnd();
        return text.AsSpan().IndexOfAny('\0', '\uFFFD') is >= 0 and var at
            ? throw new FormatException($"Line {text.AsSpan(0, at).Count('\n') + 1} of {Path.GetFileName(file)} isn't UTF-8 text. Save the file as UTF-8.")
            : text;
    }
}
