using System.IO.Compression;

namespace Orca.Hosting.Packing;

/// <summary>Reads and replaces a whole file in a package.</summary>
internal static class ZipEntries
{
    public static byte[] ReadAllBytes(this ZipArchiveEntry entry)
    {
        using var stream = entry.Open();
        using var contents = new MemoryStream();
        stream.CopyTo(contents);
        return contents.ToArray();
    }

    public static void WriteAllBytes(this ZipArchiveEntry entry, byte[] contents)
    {
        using var stream = entry.Open();
        stream.SetLength(0);
        stream.Write(contents);
    }
}
