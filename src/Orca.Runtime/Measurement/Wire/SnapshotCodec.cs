namespace Orca.Measurement.Wire;

/// <summary>Converts snapshots to bytes and back.</summary>
/// <remarks>
/// The bytes begin with <c>ORCS</c> and the version, and fields follow. Readers skip unknown fields, so the version changes only if a
/// field changes its meaning.
/// </remarks>
internal static class SnapshotCodec
{
    public const byte Version = 1;

    /// <summary>The maximum length of a snapshot, in bytes.</summary>
    public const int MaxBytes = 64 << 20;

    private const int PrefixLength = 5;

    private static ReadOnlySpan<byte> Magic => "ORCS"u8;

    /// <param name="snapshot">The snapshot.</param>
    /// <param name="lean">Whether to leave out empty parts and error messages.</param>
    public static byte[] Encode(Snapshot snapshot, bool lean = false)
    {
        using var writer = new WireWriter();
        writer.Raw(Magic);
        writer.Raw([Version]);
        SnapshotWriter.Write(snapshot, writer, lean);
        return writer.Written.ToArray();
    }

    /// <summary>Decodes a snapshot, or returns a problem for invalid bytes. Time and memory are limited.</summary>
    public static Outcome<Snapshot> Decode(ReadOnlySpan<byte> bytes) =>
        PrefixProblem(bytes) is { } problem ? problem
        : SnapshotReader.Read(bytes[PrefixLength..]) is { } snapshot ? snapshot
        : Invalid(bytes);

    private static Problem? PrefixProblem(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length < PrefixLength || !bytes.StartsWith(Magic))
        {
            return new($"Decoding a snapshot of {bytes.Length} bytes failed: it doesn't start like a snapshot.");
        }

        if (bytes[Magic.Length] != Version)
        {
            return new($"Decoding a snapshot failed: it has version {bytes[Magic.Length]}, and this Orca supports version {Version}.")
            {
                Advice = "Run the same version of Orca on the leader and on all drones.",
            };
        }

        return bytes.Length <= MaxBytes
            ? null
            : new($"Decoding a snapshot failed: it has {bytes.Length} bytes, and the maximum is {MaxBytes}.");
    }

    private static Problem Invalid(ReadOnlySpan<byte> bytes) =>
        new($"Decoding a snapshot of {bytes.Length} bytes failed: its content is invalid or incomplete.");
}
