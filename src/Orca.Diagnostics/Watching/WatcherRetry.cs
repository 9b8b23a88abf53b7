namespace Orca.Diagnostics.Watching;

/// <summary>Decides when a run tries a watcher that hasn't seen its traces. Times are in seconds.</summary>
/// <remarks>
/// Only an attached watcher can tell whether its service gets the run's requests, and attaching costs that service something.
/// So a look is short. Another one needs a new lead, such as requests that no watcher saw, and the pauses between them double.
/// </remarks>
internal sealed class WatcherRetry
{
    private const double Quiet = 5, Longest = 30;

    private double? _began;
    private double _quietSince;
    private double _next;
    private double _pauseFactor = 1;
    private long _leads;
    private bool _wasAttached;

    /// <summary>Gets whether the run wants the watcher. The first look lasts from before the load.</summary>
    public bool IsOn { get; private set; } = true;

    /// <summary>Takes the state of a run whose load has begun.</summary>
    /// <param name="now">The time.</param>
    /// <param name="leads">See <see cref="Model.TargetModel.Leads"/>.</param>
    /// <param name="isAttached">Whether the watcher follows this run's orders.</param>
    /// <param name="isSettled">Whether another watcher has seen the run's traces, and this one isn't still attaching.</param>
    public void Update(double now, long leads, bool isAttached, bool isSettled)
    {
        IsOn |= leads > _leads && now >= _next;
        if (!IsOn)
        {
            return;
        }

        _quietSince = _began is null || leads > _leads || !isSettled ? now : _quietSince;
        (_leads, _wasAttached) = (leads, _wasAttached || isAttached);
        var length = now - (_began ??= now);
        if (now < _quietSince + Quiet && length < Longest)
        {
            return;
        }

        if (_wasAttached)
        {
            (_next, _pauseFactor) = (now + (length * _pauseFactor), 2 * _pauseFactor);
        }

        (IsOn, _began, _wasAttached) = (false, null, false);
    }
}
