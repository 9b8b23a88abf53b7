using Orca.Runs.Workers.Child;
using Orca.TestKit;

namespace Orca.Tests.Runs.Workers;

public sealed class FrameCodecTests
{
    [Fact]
    public void Fuzz_FramesCutAnywhere_AreReadWholeOrNotAtAll() => Fuzz.Run(1000, random =>
    {
        var frames = CreateFrames(random);
        byte[] bytes = [.. frames.SelectMany(frame => frame)];
        var (cut, end) = (Fuzz.OneOf(random, bytes.Length, random.Next(bytes.Length)), 0);

        Assert.Equal(frames.TakeWhile(frame => (end += frame.Length) <= cut).ToList(), ReadAll(bytes[..cut]));
    });

    [Fact]
    public void Fuzz_DamagedFrames_AreRefusedOrReadAsWritten() => Fuzz.Run(1000, random =>
    {
        byte[] bytes = [.. CreateFrames(random).SelectMany(frame => frame)];
        bytes[random.Next(bytes.Length)] = (byte)random.Next(256);
        try
        {
            byte[] read = [.. ReadAll(bytes).SelectMany(frame => frame)];
            Assert.Equal(bytes[..read.Length], read);
        }
        catch (InvalidDataException e)
        {
            Assert.StartsWith("A frame has the invalid length", e.Message);
        }
    });

    private static List<byte[]> CreateFrames(Random random) => [.. Enumerable.Range(0, random.Next(1, 6)).Select(_ =>
    {
        var body = new byte[Fuzz.OneOf(random, 0, random.Next(600))];
        random.NextBytes(body);
        return FrameCodec.Encode(Fuzz.OneOf(random, Enum.GetValues<FrameKind>()), body).ToArray();
    })];

    private static List<byte[]> ReadAll(byte[] bytes)
    {
        using var stream = new MemoryStream(bytes);
        List<byte[]> frames = [];
        while (FrameCodec.Read(stream) is { } frame)
        {
            frames.Add(FrameCodec.Encode(frame.Kind, frame.Body.Span).ToArray());
        }

        return frames;
    }
}
