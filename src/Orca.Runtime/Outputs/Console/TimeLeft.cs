using Orca.Results.Text;

namespace Orca.Outputs.Console;

/// <summary>How long a series of runs still takes.</summary>
internal readonly record struct TimeLeft(TimeSpan Least, TimeSpan Most)
{
    public TimeLeft(TimeSpan expected)
        : this(expected, expected)
    {
    }

    /// <summary>Gets the range as it is shown: rounded outward, to minutes if it is long.</summary>
    public TimeLeft Rounded
    {
        get
        {
            var step = TimeSpan.FromSeconds(Most > TimeSpan.FromMinutes(2) ? 60 : 10);
            return new(step * Math.Floor(Least / step), step * Math.Ceiling(Most / step));
        }
    }

    public TimeLeft After(TimeSpan elapsed) => new(Least - elapsed, Most - elapsed);

    /// <summary>Returns an empty text if no time is left.</summary>
    public override string ToString()
    {
        if (Most <= TimeSpan.Zero)
        {
            return "";
        }

        if (Least == Most)
        {
            return $"about {Figures.Clock(TimeSpan.FromSeconds(Math.Ceiling(Most.TotalSeconds)))} left";
        }

        var (least, most) = Rounded;
        return least > TimeSpan.Zero ? $"{Figures.Clock(least)} to {Figures.Clock(most)} left" : $"up to {Figures.Clock(most)} left";
    }
}
