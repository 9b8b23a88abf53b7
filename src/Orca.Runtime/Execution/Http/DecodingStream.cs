using System.IO.Compression;
using Orca.Execution.Platform;

namespace Orca.Execution.Http;

/// <summary>Removes one content encoding from a body. .NET could do this too, but it doesn't say how many bytes arrived. Reads only asynchronously.</summary>
internal sealed class DecodingStream(Stream encoded, string encoding) : ForwardStream(new Source(encoded))
{
    /// <summary>The value of the header <c>Accept-Encoding</c> that asks for compression.</summary>
    public const string Accepted = "gzip, br";

    private const int MaxEncodings = 5;

    private Stream? _decoder;
    private bool _hasEnded;

    /// <summary>Gets how many encoded bytes were read.</summary>
    public long EncodedBytes => Encoded.Bytes;

    /// <summary>Gets whether the body is a part of the encoded data, and so may lack its end.</summary>
    public bool IsRange { get; init; }

    private Source Encoded => (Source)Inner;

    /// <summary>Returns the encodings to remove from a response, the outermost first. Returns none if the test gets the body as it came.</summary>
    /// <exception cref="InvalidDataException">The body has a compression that the request didn't accept, and that .NET can't read.</exception>
    public static string[] EncodingsOf(HttpRequestMessage request, HttpResponseMessage response)
    {
        if (!response.Content.Headers.NonValidated.TryGetValues("Content-Encoding", out var values))
        {
            return [];
        }

        var header = values.ToString();
        if (header is "gzip" or "br")
        {
            return [header];
        }

        var names = header.ToLowerInvariant().Split(',', StringSplitOptions.TrimEntries);
        var encodings = Array.FindAll(names, name => name is not ("" or "identity"));
        Array.Reverse(encodings);
        var unknown = Array.Find(encodings, name => name is not ("gzip" or "x-gzip" or "br" or "deflate"));
        if (encodings.Length > MaxEncodings
            || (unknown is "zstd" or "compress" && !request.Headers.NonValidated["Accept-Encoding"].ToString().Contains(unknown, StringComparison.OrdinalIgnoreCase)))
        {
            throw new InvalidDataException($"The body has the encoding '{values}', which the request didn't accept.");
        }

        return unknown is null ? encodings : [];
    }

    /// <summary>Removes the encodings from a body in memory. Returns null if that fails, or gives more than some bytes.</summary>
    public static ArraySegment<byte>? Decode(ArraySegment<byte> body, IEnumerable<string> encodings, int maxLength)
    {
        using var decoded = encodings.Select(name => name.ToLowerInvariant()).Where(name => name != "identity").Reverse()
            .Aggregate((Stream)new MemoryStream([.. body]), (inner, name) => new DecodingStream(inner, name));
        using var plain = new MemoryStream();
        var chunk = new byte[16 * 1024];
        try
        {
            while (plain.Length <= maxLength && Blocking.Wait(decoded.ReadAsync(chunk, 0, chunk.Length)) is > 0 and var read)
            {
                plain.Write(chunk, 0, read);
            }
        }
        catch (InvalidDataException)
        {
            return null;
        }

        return plain.Length > maxLength ? null : new(plain.GetBuffer(), 0, (int)plain.Length);
    }

    public override int Read(Span<byte> buffer) => throw new NotSupportedException();

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken ct = default)
    {
        if (_hasEnded)
        {
            return 0;
        }

        _decoder ??= encoding switch
        {
            "br" => new BrotliStream(Encoded, CompressionMode.Decompress),

            // The RFC means the zlib format, whose first byte names the method 8, but some servers leave that frame out.
            "deflate" => (await Encoded.PeekAsync(ct) & 0x0F) == 8 ? new ZLibStream(Encoded, CompressionMode.Decompress) : new DeflateStream(Encoded, CompressionMode.Decompress),
            _ => new GZipStream(Encoded, CompressionMode.Decompress),
        };

        int read;
        try
        {
            Encoded.HasRunOut = false;
            read = await _decoder.ReadAsync(buffer, ct);
        }
        catch (Exception e) when (e is InvalidDataException or (InvalidOperationException and not ObjectDisposedException))
        {
            throw new InvalidDataException($"The body isn't valid {encoding}, although its header Content-Encoding says so.");
        }

        if (read > 0 || buffer.IsEmpty)
        {
            return read;
        }

        // .NET's decoders end silently when they ask for more and get nothing.
        if (Encoded is { HasRunOut: true, Bytes: > 0 } && !IsRange && !(_decoder is GZipStream gzip && await IsCompleteAsync(gzip, buffer, ct)))
        {
            throw new InvalidDataException($"The body ends in the middle of its {encoding} data.");
        }

        while (await Encoded.ReadAsync(buffer, ct) > 0)
        {
            // A decoder stops at the end of its data, but the response is complete only at the end of the body.
        }

        _hasEnded = true;
        return 0;
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            _decoder?.Dispose();
        }

        base.Dispose(disposing);
    }

    // This decoder asks for more even at its end, because another member may follow. Only there does a byte of padding make it stop.
    private async ValueTask<bool> IsCompleteAsync(GZipStream gzip, Memory<byte> buffer, CancellationToken ct)
    {
        (Encoded.Next, Encoded.HasRunOut) = (0, false);
        try
        {
            return await gzip.ReadAsync(buffer, ct) == 0 && !Encoded.HasRunOut;
        }
        catch (InvalidDataException)
        {
            return false;
        }
    }

    private sealed class Source(Stream inner) : ForwardStream(inner)
    {
        /// <summary>Gets or sets a byte that the next read returns.</summary>
        public byte? Next { get; set; }

        /// <summary>Gets or sets whether the last read found the end.</summary>
        public bool HasRunOut { get; set; }

        public long Bytes { get; private set; }

        public async ValueTask<byte?> PeekAsync(CancellationToken ct)
        {
            var first = new byte[1];
            return Next = await ReadAsync(first, ct) == 1 ? first[0] : null;
        }

        public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken ct = default)
        {
            if (Next is { } first && !buffer.IsEmpty)
            {
                (buffer.Span[0], Next) = (first, null);
                return 1;
            }

            var read = await Inner.ReadAsync(buffer, ct);
            Bytes += read;
            HasRunOut = read == 0 && !buffer.IsEmpty;
            return read;
        }
    }
}
