using Orca.Execution.Http;
using static Orca.Tests.Execution.Http.HttpRun;

namespace Orca.Tests.Execution.Http;

public sealed class DecodingStreamTests
{
    [Theory]
    [InlineData("gzip", 'g')]
    [InlineData("deflate", 'z')]
    [InlineData("deflate", 'd')]
    [InlineData("br", 'b')]
    public async Task Read_CutAtAnyByte_Throws(string encoding, char format)
    {
        var random = new Random(1);
        foreach (var text in (byte[][])[[0], new byte[16_384], random.GetItems("abc "u8, 500)])
        {
            var body = Compress(text, format);
            Assert.Equal(text, await DecodeAsync(body, encoding, 1));
            Assert.Equal(text, await DecodeAsync([.. body, 13, 10], encoding, 8192));
            for (var length = 1; length < body.Length; length++)
            {
                await Assert.ThrowsAsync<InvalidDataException>(() => DecodeAsync(body[..length], encoding, random.Next(1, 600)));
            }
        }

        Assert.Empty(await DecodeAsync([], encoding, 1));
    }

    [Fact]
    public async Task Read_SeveralGzipMembers_NeedsTheEndOfTheLast()
    {
        byte[] body = [.. Compress([1], 'g'), .. Compress([2], 'g')];

        Assert.Equal("0102", Convert.ToHexString(await DecodeAsync(body, "gzip", 100)));
        await Assert.ThrowsAsync<InvalidDataException>(() => DecodeAsync(body[..^1], "gzip", 100));
    }

    [Theory]
    [InlineData(200, null, "UndecodableBody×1")]
    [InlineData(206, "bytes 0-19/32", "")]
    public async Task Get_TruncatedDataInCompleteResponse_FailsUnlessItIsARange(int status, string? range, string errors)
    {
        await using var server = await KestrelAsync(async context =>
        {
            (context.Response.StatusCode, context.Response.Headers.ContentEncoding, context.Response.Headers.ContentRange) = (status, "gzip", range);
            await context.Response.Body.WriteAsync(Compress("Hello, world"u8.ToArray(), 'g').AsMemory(0, 20));
        });

        var measured = await RunAsync(server.Address(), (user, ct) => user.Http.GetAsync("/", ct));

        Assert.Equal((1, errors), (measured.Requests().Requests, measured.Requests().Errors.Text()));
    }

    // Empty reads come in between, as from a PipeReader.
    private static async Task<byte[]> DecodeAsync(byte[] body, string encoding, int chunkLength)
    {
        await using var stream = new DecodingStream(new MemoryStream(body), encoding);
        var (text, chunk, ct) = (new List<byte>(), new byte[chunkLength], TestContext.Current.CancellationToken);
        while (await stream.ReadAsync(Memory<byte>.Empty, ct) + await stream.ReadAsync(chunk, ct) is > 0 and var read)
        {
            text.AddRange(chunk.AsSpan(0, read));
        }

        Assert.Equal(0, await stream.ReadAsync(chunk, ct));
        return [.. text];
    }
}
