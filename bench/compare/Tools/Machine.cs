namespace Orca.Compare.Tools;

/// <summary>Assigns one processor to the target and another to the load generator.</summary>
internal static class Machine
{
    public const string Target = "0";

    public const string Generator = "1";

    public const string All = "0,1";

    /// <summary>Keeps both processors from halting, with loops that run only when nothing else does.</summary>
    /// <remarks>A virtual machine's host can take tens of milliseconds to resume a halted processor, which a run would rightly report as a delay. It also lends the processor and its caches to others meanwhile.</remarks>
    public static IDisposable KeepAwake() => new Loops();

    public static string Describe()
    {
        var model = File.ReadLines("/proc/cpuinfo").FirstOrDefault(line => line.StartsWith("model name", StringComparison.Ordinal))?.Split(':')[^1].Trim() ?? "unknown processor";
        return $"{Environment.ProcessorCount} × {model}, {System.Runtime.InteropServices.RuntimeInformation.OSDescription}, .NET {Environment.Version}";
    }

    private sealed class Loops : IDisposable
    {
        private readonly Observed[] _loops = [.. ((string[])[Target, Generator]).Select(processor => new Observed("chrt --idle 0 sh -c 'while kill -0 $PPID; do :; done'", processor))];

        public void Dispose() => Array.ForEach(_loops, loop => loop.Dispose());
    }
}
