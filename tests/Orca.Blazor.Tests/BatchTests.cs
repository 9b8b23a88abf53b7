using System.Reflection;
using System.Runtime.InteropServices;
using Microsoft.AspNetCore.Components;
using Microsoft.AspNetCore.Components.Server;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using Orca.Blazor.Rendering;
using Orca.Pages.Html;
using Orca.TestKit;
using Orca.Tests.App;

namespace Orca.Tests;

// Blazor's own renderer and writer make the batches.
[Trait("Duration", "Slow")]
public sealed class BatchTests
{
    private static readonly Uri Address = new("http://shop.example/");

    [Fact]
    public async Task Batches_OfSeededTrees_LeadToTheTreesText()
    {
        await Seeds.EachAsync(0, Seeds.Count(60, 3_000), async seed =>
        {
            var (renderer, root) = Attach();
            foreach (var (batch, expected) in await Recorder.RecordAsync(seed, turns: 15))
            {
                renderer.Apply(batch);

                Assert.Equal((seed, expected, expected), (seed, Shown.Text(root), ShownText.Of(ViewOf(root).Page.Tree.Document)));
            }
        });
    }

    [Fact]
    public async Task Fuzz_DamagedBatch_IsAppliedOrRefused()
    {
        var (refused, count) = (0, Seeds.Count(20, 1_000));
        await Seeds.EachAsync(0, count, async seed =>
        {
            var (batches, random) = (await Recorder.RecordAsync(seed, turns: 3), new Random(seed));
            for (var attempt = 0; attempt < 50; attempt++)
            {
                var ((renderer, root), damaged) = (Attach(), random.Next(batches.Count));

                var error = Record.Exception(() =>
                {
                    batches.ForEach(each => renderer.Apply(each == batches[damaged] ? Damage(each.Batch, random) : each.Batch));
                    ViewOf(root);
                });

                Assert.True(error is null or InvalidDataException or PageException, $"Seed {seed}: {error}");
                refused += error is null ? 0 : 1;
            }
        });

        Assert.InRange(refused, 10 * count, 49 * count);
    }

    [Fact]
    public void Batch_ThatRepeatsAFrameWithoutEnd_IsRefused()
    {
        // One component with 100,000 edits, each of which inserts a region of 100,000 frames that show nothing.
        const int Count = 100_000;
        int[] edits = [0, Count, .. Enumerable.Repeat<int[]>([1, 0, 0, -1], Count).SelectMany(edit => edit)];
        int[] frames = [Count, 5, Count, 0, 0, 0, .. new int[5 * Count]];
        int[] all = [.. edits, 1, 0, .. frames, 0, 4 * edits.Length, 4 * (edits.Length + 2), 4 * (edits.Length + 2 + frames.Length), 0, 0];

        Assert.Throws<PageLimitException>(() => Attach().Renderer.Apply(MemoryMarshal.AsBytes(all.AsSpan())));
    }

    private static (Blazor.Rendering.Renderer Renderer, Node Root) Attach()
    {
        var (renderer, root) = (new Blazor.Rendering.Renderer(() => Address), new Node());
        renderer.Attach(0, root);
        return (renderer, root);
    }

    private static PageView ViewOf(Node root) =>
        new(root, new(Address, default), Address, lastFilled: null, new Dictionary<Node, Pages.Forms.Upload[]>());

    private static byte[] Damage(byte[] batch, Random random)
    {
        var damaged = random.Next(10) == 0 ? batch[..random.Next(batch.Length)] : [.. batch];
        int[] numbers = [-1, 0, 1, 2, 5, 9, 10, int.MaxValue, int.MinValue, random.Next(batch.Length)];
        for (var left = random.Next(1, 4); left > 0 && damaged.Length >= 4; left--)
        {
            var at = random.Next(2) == 0 ? random.Next(damaged.Length - 3) : 4 * random.Next(damaged.Length / 4);
            BitConverter.TryWriteBytes(damaged.AsSpan(at), numbers[random.Next(numbers.Length)]);
        }

        return damaged;
    }

    private sealed class Recorder()
        : Microsoft.AspNetCore.Components.RenderTree.Renderer(new ServiceCollection().BuildServiceProvider(), NullLoggerFactory.Instance)
    {
        private static readonly Type Writer =
            typeof(CircuitOptions).Assembly.GetType("Microsoft.AspNetCore.Components.Server.Circuits.RenderBatchWriter")!;

        private readonly RandomTree _tree = new();
        private readonly List<(byte[] Batch, string Text)> _batches = [];

        public override Dispatcher Dispatcher { get; } = Dispatcher.CreateDefault();

        public static async Task<List<(byte[] Batch, string Text)>> RecordAsync(int seed, int turns)
        {
            await using var recorder = new Recorder();
            var parameters = ParameterView.FromDictionary(new Dictionary<string, object?> { [nameof(RandomTree.Seed)] = seed });
            await recorder.Dispatcher.InvokeAsync(
                () => recorder.RenderRootComponentAsync(recorder.AssignRootComponentId(recorder._tree), parameters));
            for (var turn = 0; turn < turns; turn++)
            {
                await recorder.Dispatcher.InvokeAsync(recorder._tree.Change);
            }

            return [.. recorder._batches];
        }

        protected override void HandleException(Exception exception) => throw exception;

        protected override Task UpdateDisplayAsync(in Microsoft.AspNetCore.Components.RenderTree.RenderBatch renderBatch)
        {
            var bytes = new MemoryStream();
            using (var writer = (IDisposable)Activator.CreateInstance(Writer, bytes, true)!)
            {
                Writer.GetMethod("Write", BindingFlags.Public | BindingFlags.Instance)!.Invoke(writer, [renderBatch]);
            }

            _batches.Add((bytes.ToArray(), ShownText.Collapse(_tree.Expected)));
            return Task.CompletedTask;
        }
    }
}
