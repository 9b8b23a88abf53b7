using Orca.Diagnostics.Model;

namespace Orca.Diagnostics.EventPipe;

/// <summary>Decides when requests call for stacks and awaits. The pauses of each reason double. Times are in seconds.</summary>
internal sealed class AwaitTrigger
{
    private const double LongestPause = 120;

    private readonly Reason _unexplained = new(pause: 2), _hanging = new(pause: 4), _callers = new(pause: 4);
    private SlowSigns _signs;
    private volatile bool _hasCalls;

    /// <summary>Notes that the service runs queries, or makes calls. Thread-safe.</summary>
    public void NoticeCall() => _hasCalls = true;

    /// <summary>Returns whether to capture now, for what has happened since the previous call.</summary>
    public bool IsDue(double now, SlowSigns signs)
    {
        (Reason Reason, bool Holds)[] all =
        [
            (_unexplained, signs.Unexplained > _signs.Unexplained),
            (_hanging, signs.Hanging > _signs.Hanging),
            (_callers, signs.Failing > _signs.Failing && _hasCalls),
        ];
        _signs = signs;
        var reasons = all.Where(one => one.Holds).Select(one => one.Reason).ToList();
        if (!reasons.Exists(reason => now >= reason.Next))
        {
            return false;
        }

        reasons.ForEach(reason => reason.Postpone(now));
        return true;
    }

    private sealed class Reason(double pause)
    {
        public double Next { get; private set; }

        public void Postpone(double now) => (Next, pause) = (now + pause, Math.Min(2 * pause, LongestPause));
    }
}
