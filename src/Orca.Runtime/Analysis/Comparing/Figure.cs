using Orca.Results;
using Orca.Results.Statistics;

namespace Orca.Analysis.Comparing;

/// <summary>One figure of a subject in all runs of a comparison.</summary>
internal abstract record Figure(Subject Subject)
{
    /// <summary>Gets the number of each run that is shuffled, the baseline first.</summary>
    public abstract double[] ListValues();

    /// <summary>Gets the values of both sides, without a finding.</summary>
    public abstract ComparedFigure Measure();
}

/// <summary>A percentile that each run has enough samples for.</summary>
internal sealed record TimeFigure(Subject Subject, Percentile Percentile, Sides<TimeStatistics> Times) : Figure(Subject)
{
    public override double[] ListValues() => [.. Times.All.Select(Percentile.LogOf)];

    public override ComparedFigure Measure() => new(
        Subject.NameOf(Percentile),
        Math.Exp(Times.Baseline.Average(Percentile.LogOf)),
        Math.Exp(Times.Candidate.Average(Percentile.LogOf)));
}

/// <summary>A percentile that only a side's runs together have enough samples for. Each run counts with its share of slow times.</summary>
internal sealed record TailFigure(Subject Subject, Percentile Percentile, Sides<TimeStatistics> Times) : Figure(Subject)
{
    public override double[] ListValues()
    {
        // What is slow must not depend on which runs are the baseline, or the shuffle wouldn't be fair.
        var slow = Tail.FindTime(Times.All, Percentile.Above);
        return [.. Times.All.Select(run => FailureShare.AngleOf(Tail.ShareFrom(run, slow)))];
    }

    public override ComparedFigure Measure() =>
        new(Subject.NameOf(Percentile), Tail.FindTime(Times.Baseline, Percentile.Above), Tail.FindTime(Times.Candidate, Percentile.Above));
}

/// <summary>The share of one kind of failure.</summary>
internal sealed record FailureFigure(Subject Subject, FailureKind Kind, Sides<FailureShare> Shares) : Figure(Subject)
{
    /// <summary>Gets the shares of the runs that had such work.</summary>
    public Sides<FailureShare> Known { get; } = Shares.Where(run => run.All > 0);

    public override double[] ListValues()
    {
        var usual = Known.All.Select(run => run.Angle).DefaultIfEmpty().Average();
        return [.. Shares.All.Select(run => run.All > 0 ? run.Angle : usual)];
    }

    public override ComparedFigure Measure() =>
        new(ComparedFigure.Failed, FailureShare.Mean(Known.Baseline).Share, FailureShare.Mean(Known.Candidate).Share)
        {
            Failure = ComparisonWording.Name(Kind),
        };
}
