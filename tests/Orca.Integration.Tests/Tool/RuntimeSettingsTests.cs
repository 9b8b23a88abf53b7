using Orca.Results;
using Orca.TestKit;

namespace Orca.Tests.Tool;

/// <summary>In a test's own process, .NET behaves as docs/design/load.md says.</summary>
public sealed class RuntimeSettingsTests
{
    private const string Plan = """{ "scenarios": { "sample": { "load": [ { "iterations": 1, "users": 1, "for": "5m" } ] } } }""";

    // Each check is named after what the test has seen in its process.
    private const string Source = """
        namespace Acme;

        using System.Collections.Concurrent; using System.Diagnostics.Tracing; using System.Reflection;
        using System.Runtime; using System.Runtime.CompilerServices;

        public sealed class SampleLoadTest : ILoadTest
        {
            private const BindingFlags Hidden = BindingFlags.NonPublic | BindingFlags.Static | BindingFlags.Instance;
            private static readonly ConcurrentDictionary<string, int> Compilations = new();

            public async ValueTask RunAsync(VirtualUser user, CancellationToken ct)
            {
                using var listener = new CompilerListener();
                Warm();
                user.Check($"optimizes while new code runs: {await IsOptimizedAsync(nameof(Hot), Hot)}", true);
                for (var i = 0; i < 900; i++) { Warm(); }
                await IsOptimizedAsync(nameof(HotLater), HotLater);
                user.Check($"optimizes after 900 calls: {Compilations[nameof(Warm)] > 1}", true);

                // No public member tells this.
                var workers = Type.GetType("System.Threading.PortableThreadPool+WorkerThread");
                var semaphore = workers.GetField("s_semaphore", Hidden).GetValue(null);
                user.Check($"spins: {semaphore.GetType().GetField("_spinCount", Hidden).GetValue(semaphore)}", true);
                user.Check($"server GC: {GCSettings.IsServerGC}, concurrent: {GCSettings.LatencyMode != GCLatencyMode.Batch}", true);
            }

            // By default, .NET counts no calls until it has met no new method for 100 ms.
            private static async Task<bool> IsOptimizedAsync(string name, Action method)
            {
                var type = typeof(int);
                for (var round = 0; round < 300; round++)
                {
                    for (var i = 0; i < 1100; i++) { method(); }
                    type = typeof(Fresh<>).MakeGenericType(type);
                    type.GetMethod("Run").Invoke(null, null);
                    await Task.Delay(30);
                    if (Compilations.TryGetValue(name, out var count) && count > 1) { return true; }
                }

                return false;
            }

            [MethodImpl(MethodImplOptions.NoInlining)] private static void Warm() { }
            [MethodImpl(MethodImplOptions.NoInlining)] private static void Hot() { }
            [MethodImpl(MethodImplOptions.NoInlining)] private static void HotLater() { }

            private struct Fresh<T> { public static void Run() { } }

            private sealed class CompilerListener : EventListener
            {
                private const EventKeywords Jit = (EventKeywords)0x10;

                protected override void OnEventSourceCreated(EventSource source)
                {
                    if (source.Name == "Microsoft-Windows-DotNETRuntime") { EnableEvents(source, EventLevel.Verbose, Jit); }
                }

                protected override void OnEventWritten(EventWrittenEventArgs written)
                {
                    if (written.EventName.StartsWith("MethodLoadVerbose"))
                    {
                        var name = (string)written.Payload[written.PayloadNames.IndexOf("MethodName")];
                        Compilations.AddOrUpdate(name, 1, (_, count) => count + 1);
                    }
                }
            }
        }
        """;

    [Fact]
    public async Task Run_InItsOwnProcess_HasARuntimeThatSuitsALoadGenerator()
    {
        using var shop = new Workshop().Add(new TestPackage("Acme.Runtime").File("orca.json", Plan).Source(Source));

        var ended = await OrcaProcess.RunAsync(
            shop.Folder, ("Orca__Isolation", "Process"), "run", "Acme.Runtime", "--feed", shop.Feed, "--cache", shop.Cache, "--json");

        Assert.True(ended.ExitCode == ExitCode.Passed, ended.Error);
        Assert.Equal(
            ["optimizes after 900 calls: False", "optimizes while new code runs: True", "server GC: False, concurrent: True", "spins: 0"],
            Workshop.Good(RunReportJson.Read(ended.Output)).Scenarios[0].Measured.Checks.Select(check => check.Name).Order());
    }
}
