using Orca.Measurement;

namespace Orca.Execution.Users;

/// <summary>Measures one call of <see cref="VirtualUser.PollAsync"/> as one wait, because an answer of "not yet" is no progress.</summary>
internal sealed class UserPoll(SimulatedUser user, string name, Func<CancellationToken, ValueTask<bool>> isDone)
{
    private readonly RunClock _clock = user.Load.Run.Clock;
    private readonly long _began = user.Load.Run.Clock.Now;
    private long? _lastAnswer;

    private long Since => (long)Math.Max(0, _clock.At(_began).TotalMilliseconds);

    public async ValueTask<bool> AskAsync(CancellationToken limit)
    {
        // Only the first question has the poll's whole time. A request of a later one isn't to blame for being cut off.
        if (_lastAnswer is not null)
        {
            user.CurrentStep?.PollLimit = limit;
        }

        var answer = await isDone(limit);
        _lastAnswer = _clock.Now;
        return answer;
    }

    public async ValueTask MeasureAsync(Func<ValueTask> poll)
    {
        try
        {
            await poll();
            RecordDone();
        }
        catch (Exception) when (user.IsCut && !user.IsMuted)
        {
            RecordCut();
            throw;
        }
        catch (TimeoutException)
        {
            user.Load.Recorder.Rare.Polled(user.Load.Recorder.StepOf(name), static polls => polls.TimedOut++);
            throw;
        }
    }

    private void RecordDone()
    {
        var time = _clock.Nanoseconds(_clock.Now - _began);
        user.Load.Recorder.Rare.Polled(user.Load.Recorder.StepOf(name), polls =>
        {
            polls.Done.Record(time);
            polls.LastDoneSince = Math.Max(polls.LastDoneSince, Since);
        });
    }

    private void RecordCut()
    {
        var load = user.Load;
        var step = load.Recorder.StepOf(name);
        load.Recorder.OwnStep(user.PartAt(_clock.Now), step).CutPolls++;
        if ((user.HasPlannedTime && _began >= user.DismissedAt) || !user.Activity.TryCountAsPolling())
        {
            return;
        }

        var inside = user.FindMeasured(_began, _clock.Now);
        load.Recorder.Rare.Polled(step, polls =>
        {
            polls.Cut.Record(_clock.Nanoseconds((_lastAnswer ?? _began) - _began));
            var stuck = polls.IfStuck ??= new StuckMeasurement(polls.Cut.Precision);
            stuck.Since.Record(Since);
            if (user.HasPlannedTime)
            {
                stuck.UserTicks += _clock.Duration(inside).Ticks;
                stuck.AtEnd += user.DismissedAt > load.LastUsersFrom ? 1 : 0;
            }
            else
            {
                stuck.Canceled++;
            }
        });
    }
}
