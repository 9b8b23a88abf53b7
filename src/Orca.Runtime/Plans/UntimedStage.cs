namespace Orca.Plans;

/// <summary>A stage without a duration. Call <c>For</c> to set one.</summary>
/// <typeparam name="TStage">The stage's type.</typeparam>
public sealed class UntimedStage<TStage>
    where TStage : LoadStage
{
    private readonly TStage _stage;

    internal UntimedStage(TStage stage) => _stage = stage;

    /// <summary>Sets the duration of the stage.</summary>
    /// <param name="duration">The duration.</param>
    public TStage For(TimeSpan duration)
    {
        LoadStage stage = _stage;
        return (TStage)(stage with { Duration = duration });
    }

    /// <summary>Sets the duration of the stage.</summary>
    /// <remarks>Always name the unit, because <c>For(5)</c> means five hours.</remarks>
    /// <param name="hours">Hours. Default: 0.</param>
    /// <param name="minutes">Minutes, added to the hours. Default: 0.</param>
    /// <param name="seconds">Seconds, added to the hours and minutes. Default: 0.</param>
    public TStage For(double hours = 0, double minutes = 0, double seconds = 0) => For(Sum(hours, minutes, seconds));

    internal static TimeSpan Sum(double hours, double minutes, double seconds) =>
        TimeSpan.FromHours(hours) + TimeSpan.FromMinutes(minutes) + TimeSpan.FromSeconds(seconds);
}
