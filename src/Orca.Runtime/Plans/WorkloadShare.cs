using System.Collections.Immutable;

namespace Orca.Plans;

/// <summary>The part of the workload that one scenario gets. It turns the workload's stages into ordinary ones.</summary>
/// <param name="Weights">The weights of all scenarios of the workload.</param>
/// <param name="Index">The place of this scenario among them.</param>
internal sealed record WorkloadShare(ImmutableArray<decimal> Weights, int Index)
{
    private const double GoldenRatio = 0.618_033_988_749_895;
    private const int TotalsTried = 1_000;

    private readonly decimal _sum = Weights.Sum();

    public decimal Weight => Weights[Index];

    public double Fraction => (double)(Weight / _sum);

    /// <summary>Gets by which part of their gap the scenario's even arrivals come later, so that they fall between the others'.</summary>
    /// <remarks>Equal weights take turns. Different ones are apart by an irrational step, so they never meet again and again.</remarks>
    public double Phase
    {
        get
        {
            var offset = Weights.Distinct().Count(other => other > Weight) * GoldenRatio % 1;
            return (Weights.Take(Index).Count(other => other == Weight) + offset) / Weights.Count(other => other == Weight);
        }
    }

    public decimal OfRate(decimal rate, string? unit) => RateUnit.PerSecond(RateUnit.Count(rate, unit) * Weight / _sum, unit);

    /// <summary>
    /// Divides users or iterations. Each scenario gets the whole part of its share, and the largest remainders one more.
    /// </summary>
    public long OfCount(long total)
    {
        var (left, ahead, own) = (total, 0, total * Weight % _sum);
        foreach (var (index, weight) in Weights.Index())
        {
            var remainder = total * weight % _sum;
            left -= WholePart(total, weight);

            // A tie goes to the lighter scenario, which may have nothing yet.
            ahead += (remainder, -weight, -index).CompareTo((own, -Weight, -Index)) > 0 ? 1 : 0;
        }

        return WholePart(total, Weight) + (ahead < left ? 1 : 0);
    }

    /// <summary>Finds the smallest total above a given one of which each scenario gets something.</summary>
    public long FindEnough(long tooFew)
    {
        for (var total = tooFew + 1; total <= tooFew + TotalsTried; total++)
        {
            if (Weights.Index().OrderBy(one => one.Item).All(one => (this with { Index = one.Index }).OfCount(total) > 0))
            {
                return total;
            }
        }

        return (long)decimal.Ceiling(_sum / Weights.Min());
    }

    public LoadStage Of(LoadStage total) => total switch
    {
        RateStage rate => Of(rate),
        UsersStage users => users with { From = (int)OfCount(users.From), To = (int)OfCount(users.To) },
        IterationsStage { IsPerUser: true } own when (int)OfCount(own.Users) is var users =>
            own with { Users = users, Iterations = users * (own.Iterations / own.Users) },
        IterationsStage shared => shared with { Users = (int)Math.Max(1, OfCount(shared.Users)), Iterations = OfCount(shared.Iterations) },
        _ => total,
    };

    /// <summary>Returns a scenario of the workload with its share of a total.</summary>
    public Scenario Apply(Scenario total, Scenario scenario) =>
        scenario.WithLoad([.. total.Load.Select(Of)], total.StartAfter) with { Follows = total.Follows, Share = this };

    // With a number of iterations, the rates follow their whole shares, so that the total is exact.
    private RateStage Of(RateStage total)
    {
        var users = total.Users is { } started ? (int)OfCount(started) : (int?)null;
        return total with { From = Divide(total.From), To = Divide(total.To), Users = users, Iterations = null };

        decimal Divide(decimal rate) =>
            total.Iterations is { } count ? RateUnit.PerSecond(rate * OfCount(count) / count, unit: null) : OfRate(rate, total.Unit);
    }

    private long WholePart(long total, decimal weight) => (long)(((total * weight) - (total * weight % _sum)) / _sum);
}
