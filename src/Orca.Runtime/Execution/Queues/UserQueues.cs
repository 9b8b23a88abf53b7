using Orca.Execution.Streams;
using Orca.Execution.Users;

namespace Orca.Execution.Queues;

/// <summary>One user as a sender and a receiver in declared queues. Thread-safe.</summary>
/// <remarks>A receiver stays one until the plan is done with it. A lost connection is the target's doing.</remarks>
internal sealed class UserQueues(UserLoop user, QueueLog log)
{
    private readonly Lock _lock = new();
    private long? _iteration;
    private long? _startedAt;
    private long _workedUntil;
    private bool _isReceiver;
    private bool _listens;
    private bool _hasSent;

    public bool OnlyReceives => _isReceiver && !_hasSent;

    public string Send(int queue)
    {
        lock (_lock)
        {
            _hasSent = true;
            return log.Send(queue, _iteration ??= log.NumberIteration());
        }
    }

    public void Receive(int queue, in Stamp stamp)
    {
        log.Receive(queue, stamp, user.Load.Index);
        if (!_isReceiver && user.IsIterating)
        {
            Join(log.TimeOf(user.Began));
        }
    }

    public void Listen(long now)
    {
        _listens = true;
        Join(log.TimeOf(now));
    }

    public void StartEnded(bool hasFailed, long now)
    {
        _startedAt = user.Load.StartsUsers ? log.TimeOf(now) : null;
        EndSending(hasFailed);
    }

    public void IterationEnded(bool hasFailed, long now)
    {
        _workedUntil = now;
        EndSending(hasFailed);
        if (user.IsDismissed || now >= user.DismissedAt)
        {
            Leave(now);
        }
    }

    public void Dismissed(long now)
    {
        if (!user.IsIterating)
        {
            Leave(_listens && user.HasPlannedTime ? now : _workedUntil);
        }
    }

    public void EndSending(bool hasFailed)
    {
        lock (_lock)
        {
            if (hasFailed && _iteration is { } iteration)
            {
                log.Fail(iteration);
            }

            _iteration = null;
        }
    }

    // A user that has a start subscribes there.
    private void Join(long time)
    {
        lock (_lock)
        {
            if (!_isReceiver && !user.IsDismissed)
            {
                _isReceiver = true;
                log.Receivers.Join(user.Load.Index, _startedAt ?? time);
            }
        }
    }

    private void Leave(long timestamp)
    {
        lock (_lock)
        {
            if (_isReceiver)
            {
                (_isReceiver, _startedAt) = (false, null);
                log.Receivers.Leave(user.Load.Index, log.TimeOf(timestamp));
            }
        }
    }
}
