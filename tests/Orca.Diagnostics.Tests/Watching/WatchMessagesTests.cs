using System.IO.Compression;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Schema;
using Orca.Diagnostics.Model;
using Orca.Diagnostics.Processes;
using Orca.Diagnostics.Watching;

namespace Orca.Tests.Diagnostics.Watching;

public sealed class WatchMessagesTests
{
    private static readonly WatchBatch Batch = new("session", 7, WatchPhase.Watching,
    [
        new Observation.Watched("Shop on a", "Shop", "all", SharesProcess: false),
        new Observation.Gap("It restarted.", 12.5, IsLoss: true),
        new Observation.Level("Shop on a", Instrument.LockWait, Signal.LockWait, new(10, 11, 0.25, 0.5)),
        new Observation.Pause("Shop on a", new(10.125, 10.25, 1, 1)),
        new Observation.Reason("Shop on a", Signal.GcPause, "Induced", 0.125),
        new Observation.Caller("Shop on a", "SELECT ?", "Store.Read (Store.cs:41)"),
        new Observation.Span($"{1:x32}", new("Shop on a", $"{2:x16}", "", SpanKind.Query, "SELECT ?", 100, 200) { Rows = 5 }),
        new Observation.Unheard($"{1:x32}"),
    ]);

    // A leader and a watcher of different releases trust the number. Only a new optional field may change the hash alone.
    [Fact]
    public void Format_MessagesChange_ChangesToo()
    {
        var shapes = $"{WatchJson.Default.WatchOrder.GetJsonSchemaAsNode()}{WatchJson.Default.WatchBatch.GetJsonSchemaAsNode()}";

        var hash = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(shapes.ReplaceLineEndings(""))))[..8];

        Assert.Equal((2, "cac8f83c"), (WatchMessages.Format, hash));
    }

    [Fact]
    public void Read_WhatWasWritten_IsTheSame()
    {
        var order = new WatchOrder(WatchMessages.Format, "session", "a", TimeSpan.FromMinutes(1))
        {
            Beat = 3,
            Phase = WatchPhase.Finishing,
            Signs = new(1, 2, 3),
            Thinning = new(4),
        };
        var stacks = new StackCapture(1, 2, [new(ThreadActivity.Locked, "Stock.Reserve", "", 2.5) { IsNative = true }], []);

        Assert.Equal(order, WatchMessages.ReadOrder(WatchMessages.Write(order)));
        Assert.Null(WatchMessages.ReadOrder(WatchMessages.Write(order with { Format = WatchMessages.Format + 1 })));
        Assert.Equal(Batch.Observations.ToArray(), WatchMessages.ReadBatch(WatchMessages.Write(Batch))!.Observations.ToArray());
        var read = WatchMessages.ReadBatch(WatchMessages.Write(Batch with { Observations = [new Observation.Stacks("a", stacks)] }))!;
        Assert.Equal(stacks.Threads[0], Assert.IsType<Observation.Stacks>(read.Observations[0]).Capture.Threads[0]);
    }

    [Fact]
    public void ReadBatch_TextHasControlCharacters_IsOneLine()
    {
        var written = WatchMessages.Write(Batch with { Observations = [new Observation.Gap("a\e[2J\nb", null, false)] });

        Assert.Equal(new Observation.Gap("a [2J b", null, false), WatchMessages.ReadBatch(written)!.Observations[0]);
    }

    [Fact]
    public void ReadBatch_UnpacksToTooMuch_IsRefused() => Assert.Null(WatchMessages.ReadBatch(Pack(new byte[40 << 20])));

    [Fact]
    public void Read_DamagedMessages_AreRefusedOrFitTheModel()
    {
        var random = new Random(1);
        var (packed, accepted) = (WatchMessages.Write(Batch), 0);
        var json = System.Text.Json.JsonSerializer.SerializeToUtf8Bytes(Batch, WatchJson.Default.WatchBatch);
        for (var round = 0; round < 3_000; round++)
        {
            var message = round % 3 == 0 ? Damage(packed) : Pack(Damage(json));
            Assert.Null(WatchMessages.ReadOrder(message));
            Assert.Null(SharedSockets.ReadAnswer(message, "socket"));
            if (WatchMessages.ReadBatch(message) is { } batch)
            {
                var model = new TargetModel();
                new WatcherFeed(model, "a", isNamed: true).Add([.. batch.Observations]);
                Assert.InRange(model.Complete(DateTimeOffset.UnixEpoch).Services.Length, 0, 1);
                accepted++;
            }
        }

        Assert.InRange(accepted, 100, 2_900);

        byte[] Damage(byte[] bytes)
        {
            var damaged = bytes[..(random.Next(10) == 0 ? random.Next(1, bytes.Length) : bytes.Length)];
            damaged[random.Next(damaged.Length)] = (byte)"0179e-.,\"{}[]nx"[random.Next(15)];
            return damaged;
        }
    }

    private static byte[] Pack(byte[] json)
    {
        var packed = new byte[BrotliEncoder.GetMaxCompressedLength(json.Length)];
        BrotliEncoder.TryCompress(json, packed, out var length, quality: 1, window: 22);
        return packed[..length];
    }
}
