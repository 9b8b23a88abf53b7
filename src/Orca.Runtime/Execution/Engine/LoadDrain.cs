using Microsoft.Extensions.Logging;
using Orca.Execution.Scenarios;

namespace Orca.Execution.Engine;

/// <summary>Ends the load of a run: it waits for running iterations, cancels them after the grace, and abandons them if they still don't end.</summary>
internal sealed class LoadDrain(RunState run, TimeSpan grace, Action cut, Func<int> abandon, ILogger logger)
{
    private static readonly TimeSpan AbandonAfter = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan CheckEvery = TimeSpan.FromMilliseconds(20);

    private long _cutAt = long.MaxValue;
    private long _abandonAt = long.MaxValue;
    private bool _isDraining;
    private bool _isCut;

    public bool IsOver { get; private set; }

    /// <summary>Begins the grace at a timestamp: the last stage is over, or the run was stopped.</summary>
    public void Begin(long at)
    {
        if (_isDraining)
        {
            return;
        }

        _isDraining = true;
        _cutAt = at + run.Clock.Units(grace);
        run.Drain();
        ExecutionLog.LoadDrains(logger, run.Clock.At(at), run.Busy);
    }

    /// <summary>Cancels the running iterations without their grace. Call it after <see cref="Begin"/>.</summary>
    public void SkipGrace() => _cutAt = long.MinValue;

    /// <param name="now">The current timestamp.</param>
    /// <param name="schedulersAreOver">Whether nothing more is started.</param>
    /// <returns>The timestamp of the next call.</returns>
    public long Advance(long now, bool schedulersAreOver)
    {
        if (!_isDraining || IsOver)
        {
            return long.MaxValue;
        }

        if (schedulersAreOver && run.Busy == 0)
        {
            End();
            return long.MaxValue;
        }

        if (!_isCut && now >= _cutAt)
        {
            _isCut = true;
            _abandonAt = now + run.Clock.Units(AbandonAfter);
            ExecutionLog.IterationsCutShort(logger, run.Clock.At(now), run.Busy);
            cut();
        }
        else if (_isCut && now >= _abandonAt)
        {
            var abandoned = abandon();
            ExecutionLog.IterationsAbandoned(logger, abandoned);
            End();
            return long.MaxValue;
        }

        return Math.Min(now + run.Clock.Units(CheckEvery), _isCut ? _abandonAt : _cutAt);
    }

    private void End()
    {
        IsOver = true;
        run.Close();
    }
}
