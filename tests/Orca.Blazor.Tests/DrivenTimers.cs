using Microsoft.Extensions.Time.Testing;

namespace Orca.Tests;

/// <summary>The real clock, except for the timers that one action starts. The rest of the run keeps its heartbeats.</summary>
internal sealed class DrivenTimers : TimeProvider
{
    private readonly FakeTimeProvider _driven = new();
    private readonly AsyncLocal<bool> _isDriven = new();

    /// <summary>Runs an action whose timers run out only through <see cref="Advance"/>.</summary>
    public async Task DriveAsync(Func<Task> act)
    {
        _isDriven.Value = true;
        await act();
    }

    public void Advance(TimeSpan time) => _driven.Advance(time);

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        (_isDriven.Value ? _driven : System).CreateTimer(callback, state, dueTime, period);
}
