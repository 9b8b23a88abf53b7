using System.Buffers.Binary;
using System.Numerics;
using System.Text;
using System.Text.Json.Nodes;

namespace Orca.Elasticsearch.Stored;

/// <summary>Reads the documents that Orca 1.0 couldn't store: a folder for each run, with segments of about 2 MiB.</summary>
/// <remarks>
/// A record has a marker, the payload's length, and its CRC-32C, four bytes each. The payload has the index and the ID, each after one byte of length,
/// and then the two lines of a bulk request.
/// </remarks>
internal static class LegacySpool
{
    private const int HeaderLength = 12;
    private const int MostSegmentBytes = 128 << 20;

    private static ReadOnlySpan<byte> Marker => "\u001eOS1"u8;

    /// <summary>Offers each segment as a temporary <see cref="DocumentFile"/>, and deletes the segment once the caller has stored all of it.</summary>
    public static IEnumerable<string> Convert(string folder, Dictionary<string, string> skipped)
    {
        foreach (var run in Directory.GetDirectories(folder).Order(StringComparer.Ordinal).Prepend(folder).Where(run => FindSegments(run).Any()))
        {
            using var held = TryLock(run, skipped);
            foreach (var segment in held is null ? [] : FindSegments(run))
            {
                var copy = Path.Combine(folder, $"{Path.GetFileName(run)}.{Path.GetFileName(segment)}{DocumentFile.Extension}");
                try
                {
                    var damaged = Copy(segment, copy);
                    if (File.Exists(copy))
                    {
                        yield return copy;
                    }

                    if (!File.Exists(copy))
                    {
                        Remove(segment, damaged, skipped);
                    }
                }
                finally
                {
                    File.Delete(copy);
                }
            }
        }
    }

    /// <summary>Reads all intact records, and counts the bytes between them.</summary>
    public static List<(string Index, byte[] Lines)> Read(ReadOnlySpan<byte> segment, out int damaged)
    {
        List<(string, byte[])> documents = [];
        damaged = 0;
        while (!segment.IsEmpty)
        {
            var payload = FindPayload(segment);
            if (payload.IsEmpty)
            {
                damaged++;
                segment = segment[1..];
                continue;
            }

            documents.Add(Decode(payload));
            segment = segment[(HeaderLength + payload.Length)..];
        }

        return documents;
    }

    private static IEnumerable<string> FindSegments(string run) => Directory.GetFiles(run, "*.seg", new EnumerationOptions())
        .Where(path => Path.GetFileName(path).Split('-')[0] is "run" or "drone").Order(StringComparer.Ordinal);

    // Orca 1.0 holds this file while its run lasts.
    private static FileStream? TryLock(string run, Dictionary<string, string> skipped)
    {
        var path = Path.Combine(run, "lock");
        try
        {
            return new(path, FileMode.OpenOrCreate, FileAccess.Read, FileShare.None);
        }
        catch (IOException error) when (File.Exists(path))
        {
            skipped[run] = error.Message;
            return null;
        }
    }

    private static int Copy(string segment, string copy)
    {
        if (new FileInfo(segment).Length > MostSegmentBytes)
        {
            throw new InvalidDataException($"{segment} is larger than 128 MiB, so Orca 1.0 didn't write it: move it out of the folder.");
        }

        var documents = Read(File.ReadAllBytes(segment), out var damaged);
        if (documents.Count > 0)
        {
            // Such as orca-intervals-nightly.
            using var file = new DocumentFile(copy, documents[0].Index.Split('-', 3)[^1]);
            documents.ForEach(document => file.Add(document.Lines));
            if (file.Failure is not null)
            {
                throw new IOException($"Can't write {copy}: {file.Failure}");
            }
        }

        return damaged;
    }

    private static void Remove(string segment, int damaged, Dictionary<string, string> skipped)
    {
        if (damaged == 0)
        {
            File.Delete(segment);
            return;
        }

        File.Move(segment, segment + ".damaged", overwrite: true);
        skipped[segment + ".damaged"] = $"{damaged} of its bytes are damaged. Its intact documents are stored.";
    }

    // Empty unless the bytes begin with an intact record.
    private static ReadOnlySpan<byte> FindPayload(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length < HeaderLength || !bytes.StartsWith(Marker) || BinaryPrimitives.ReadUInt32LittleEndian(bytes[4..]) > bytes.Length - HeaderLength)
        {
            return [];
        }

        var payload = bytes.Slice(HeaderLength, BinaryPrimitives.ReadInt32LittleEndian(bytes[4..]));
        var sum = uint.MaxValue;
        foreach (var value in payload)
        {
            sum = BitOperations.Crc32C(sum, value);
        }

        return ~sum == BinaryPrimitives.ReadUInt32LittleEndian(bytes[8..]) ? payload : [];
    }

    // Orca 1.0 named the index in the request's address instead of the action.
    private static (string Index, byte[] Lines) Decode(ReadOnlySpan<byte> payload)
    {
        var index = Encoding.UTF8.GetString(payload.Slice(1, payload[0]));
        var id = payload[(1 + payload[0])..];
        var lines = id[(1 + id[0])..];
        var end = lines.IndexOf((byte)'\n');
        var action = JsonNode.Parse(lines[..end])!.AsObject();
        action.First().Value!["_index"] = index;
        return (index, [.. Encoding.UTF8.GetBytes(action.ToJsonString()), .. lines[end..]]);
    }
}
