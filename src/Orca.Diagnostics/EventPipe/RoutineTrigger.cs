using Orca.Results;

namespace Orca.Diagnostics.EventPipe;

/// <summary>Decides when to sample stacks and awaits without any sign of trouble. Times are in seconds.</summary>
internal sealed class RoutineTrigger
{
    private const double LongestPause = 120;

    // A healthy service must hardly notice it. A comparison needs more samples, and both of its sides pay alike.
    private static readonly Routine Light = new(Delay: 2.5, Stacks: 0.3, Awaits: 0.3, Pause: 4, Growth: 2);
    private static readonly Routine Dense = new(Delay: 0.7, Stacks: 0.7, Awaits: 0.7, Pause: 1.5, Growth: 1.3);

    private double? _next;
    private int _count;

    /// <summary>Returns for how long to sample now, or null.</summary>
    /// <param name="now">The time.</param>
    /// <param name="sampling">What the run asks for, which it says as its load begins.</param>
    public (double Stacks, double Awaits)? Next(double now, Sampling sampling)
    {
        var routine = sampling switch { Sampling.Routine => Light, Sampling.Fixed => Dense, _ => null };
        if (routine is null || now < (_next ??= now + routine.Delay))
        {
            return null;
        }

        _next = now + Math.Min(LongestPause, routine.Pause * Math.Pow(routine.Growth, _count++));
        return (routine.Stacks, routine.Awaits);
    }

    private sealed record Routine(double Delay, double Stacks, double Awaits, double Pause, double Growth);
}
