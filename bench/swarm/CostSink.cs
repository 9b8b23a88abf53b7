using System.Diagnostics;
using System.Globalization;
using Orca.Results;

namespace Orca.SwarmBench;

/// <summary>Measures the leader's cost from the start of the load to the last interval, and the delay of each interval.</summary>
internal sealed class CostSink : IRunSink
{
    private readonly List<double> _late = [];
    private (long At, TimeSpan Cpu) _first;
    private (long At, TimeSpan Cpu) _last;

    public string Name => "cost";

    /// <summary>Gets when the load starts.</summary>
    public DateTimeOffset Start { get; private set; }

    public ValueTask BeginAsync(RunStarted started, CancellationToken ct)
    {
        (Start, _first) = (started.StartTime, (Stopwatch.GetTimestamp(), Environment.CpuUsage.TotalTime));
        return default;
    }

    public ValueTask IntervalAsync(RunInterval interval, CancellationToken ct)
    {
        _late.Add((TimeProvider.System.GetUtcNow() - Start - interval.To).TotalSeconds);
        _last = (Stopwatch.GetTimestamp(), Environment.CpuUsage.TotalTime);
        return default;
    }

    public string Row()
    {
        var share = (_last.Cpu - _first.Cpu) / Stopwatch.GetElapsedTime(_first.At, _last.At);
        _late.Sort();
        using var self = Process.GetCurrentProcess();
        return string.Create(
            CultureInfo.InvariantCulture,
            $"{_late.Count} | {share:P0} | {self.TotalProcessorTime.TotalSeconds:0.0} s | {self.PeakWorkingSet64 / 1e6:N0} MB | "
            + $"{_late[_late.Count / 2]:0.0} / {_late[^1]:0.0} s");
    }
}
