using System.ComponentModel;
using System.Diagnostics;
using System.IO.Compression;
using Orca.Diagnostics.Processes;

namespace Orca.Diagnostics.Symbols;

/// <summary>The files inside a program that is published as a single file.</summary>
internal sealed class Bundle(string path)
{
    // The host comes first in the file. It has about 12 MB if it includes the runtime.
    private const int MaxHostBytes = 24 << 20, MaxFiles = 10_000, Format = 6;

    // In the host, this follows the position of the list of files.
    public static readonly byte[] Marker = Convert.FromHexString("8b1202b96a612038727b930214d7a03213f5b9e6efae3318ee3b2dce24b36aae");

    private readonly Dictionary<string, (long Start, long Size, bool IsCompressed)> _files = [];

    public IEnumerable<string> Names => _files.Keys;

    /// <summary>Returns the bundle that a process runs, or null if it is none, or can't be read.</summary>
    public static Bundle? Find(LocalProcess process)
    {
        try
        {
            // Linux keeps the file that was started, even after it is replaced.
            using var running = OperatingSystem.IsLinux() ? null : Process.GetProcessById(process.Id);
            return Open(running?.MainModule?.FileName ?? $"/proc/{process.Id}/exe");
        }
        catch (Exception e) when (e is ArgumentException or InvalidOperationException or Win32Exception)
        {
            return null;
        }
    }

    public static Bundle? Open(string program) => ProcessFiles.Try(() =>
    {
        using var reader = new BinaryReader(File.OpenRead(program));
        var host = reader.ReadBytes((int)Math.Min(reader.BaseStream.Length, MaxHostBytes));
        var marker = host.AsSpan().IndexOf(Marker);
        reader.BaseStream.Position = marker < sizeof(long) ? 0 : BitConverter.ToInt64(host, marker - sizeof(long));
        return reader.BaseStream.Position > 0 && reader.ReadInt32() == Format ? ReadList(reader, program) : null;
    });

    public byte[]? Read(string name) => ProcessFiles.Try(() =>
    {
        if (!_files.TryGetValue(name, out var file) || file.Size is < 0 or > ProcessFiles.MaxBytes)
        {
            return null;
        }

        using var program = File.OpenRead(path);
        program.Position = file.Start;
        using Stream content = file.IsCompressed ? new DeflateStream(program, CompressionMode.Decompress) : program;
        var bytes = new byte[file.Size];
        content.ReadExactly(bytes);
        return bytes;
    });

    // The header goes on with a minor version, the count, an ID, and five numbers. Each file has a byte for its type.
    private static Bundle ReadList(BinaryReader reader, string program)
    {
        var bundle = new Bundle(program);
        var (_, count, _, _) = (reader.ReadInt32(), reader.ReadInt32(), reader.ReadString(), reader.ReadBytes(5 * sizeof(long)));
        for (var index = 0; index < Math.Min(count, MaxFiles); index++)
        {
            var (start, size, compressedSize, _) = (reader.ReadInt64(), reader.ReadInt64(), reader.ReadInt64(), reader.ReadByte());
            bundle._files[reader.ReadString()] = (start, size, compressedSize > 0);
        }

        return bundle;
    }
}
