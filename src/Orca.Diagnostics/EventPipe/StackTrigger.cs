using Orca.Diagnostics.Model;

namespace Orca.Diagnostics.EventPipe;

/// <summary>Decides when cheap signs call for stacks. While a sign lasts, the pauses between its captures double. Thread-safe.</summary>
internal sealed class StackTrigger
{
    private const double FirstPause = 2;
    private const double LongestPause = 120;

    private readonly Lock _lock = new();
    private readonly Dictionary<Signal, (double Next, double Pause, double Value)> _seen = [];
    private readonly Dictionary<Signal, double> _values = [];
    private double _processors = Environment.ProcessorCount;
    private double _last = double.MinValue;

    /// <summary>Takes the value of about one second.</summary>
    public void Notice(Signal signal, double value)
    {
        lock (_lock)
        {
            _processors = signal == Signal.Processors ? value : _processors;
            var isSign = signal switch
            {
                Signal.Cpu => value >= 0.6,
                Signal.GcPause => value >= 0.05,
                Signal.LockWait => value >= 0.2,
                Signal.ThreadQueue => value >= 3,
                Signal.Threads => value >= (2 * _processors) + 4,
                _ => false,
            };
            if (isSign)
            {
                _values[signal] = value;
            }
        }
    }

    /// <summary>Returns whether to capture stacks now, for the signs since the previous call.</summary>
    /// <param name="now">The time in seconds.</param>
    public bool IsDue(double now)
    {
        lock (_lock)
        {
            // A sign that has doubled is a new one.
            var isDue = _values.Any(sign => !_seen.TryGetValue(sign.Key, out var seen) || now >= seen.Next || sign.Value >= 2 * seen.Value)
                && now >= _last + FirstPause;
            if (isDue)
            {
                _last = now;
                foreach (var (signal, value) in _values)
                {
                    var seen = _seen.GetValueOrDefault(signal);
                    var pause = Math.Clamp(seen.Pause * 2, FirstPause, LongestPause);
                    _seen[signal] = (now + pause, pause, Math.Max(value, seen.Value));
                }
            }

            _values.Clear();
            return isDue;
        }
    }
}
