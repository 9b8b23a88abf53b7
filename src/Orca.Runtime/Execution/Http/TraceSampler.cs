using Orca.Execution.Users;

namespace Orca.Execution.Http;

/// <summary>Chooses some requests in each second for a trace. Thread-safe.</summary>
/// <remarks>
/// A request's chance is the traces left in this second, divided by the requests still expected in it (selection sampling). So all have
/// the same chance. Taking the first ones, or every n-th, would prefer some of the requests that an iteration sends in turn.
/// </remarks>
internal sealed class TraceSampler(RunClock clock, ulong seed)
{
    /// <summary>The most traced requests per second in the swarm.</summary>
    public const int PerSecond = 50;

    // Unused traces carry over, because a steady rate has a few more requests in one second than in the next.
    private const double Carried = 0.25;

    private readonly Lock _lock = new();
    private readonly long _second = clock.Units(TimeSpan.FromSeconds(1));
    private double _perSecond = PerSecond;
    private double _fraction = SeededRandom.Mix(seed, 0) % 1000 / 1e3;
    private long _endsAt = long.MinValue / 2;
    private long _seen;
    private long _expectedTo;
    private long _seenBefore;
    private int _left = PerSecond;

    /// <summary>Sets how many requests to choose, from the next second on.</summary>
    public void Follow(double perSecond) => Volatile.Write(ref _perSecond, perSecond);

    /// <summary>Counts a request, and returns whether to trace it.</summary>
    public bool Pick()
    {
        if (clock.Now is var now && now >= Volatile.Read(ref _endsAt))
        {
            BeginSecond(now);
        }

        var number = Interlocked.Increment(ref _seen);
        var (left, expected) = (Volatile.Read(ref _left), Math.Max(1, Volatile.Read(ref _expectedTo) - number + 1));
        return left > 0 && SeededRandom.Mix(seed, (ulong)number) % (ulong)expected < (ulong)left && Interlocked.Decrement(ref _left) >= 0;
    }

    private void BeginSecond(long now)
    {
        lock (_lock)
        {
            if (now < _endsAt)
            {
                return;
            }

            var (seen, wasIdle) = (Volatile.Read(ref _seen), now >= _endsAt + _second);
            var traces = _perSecond + _fraction + Math.Clamp(_left, 0, Carried * _perSecond);
            Volatile.Write(ref _expectedTo, wasIdle ? seen : seen + (seen - _seenBefore));
            Volatile.Write(ref _left, (int)traces);
            (_seenBefore, _fraction) = (seen, traces % 1);
            Volatile.Write(ref _endsAt, (wasIdle ? now : _endsAt) + _second);
        }
    }
}
