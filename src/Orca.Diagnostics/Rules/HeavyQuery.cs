using Orca.Diagnostics.Model;
using static Orca.Diagnostics.Rules.Words;

namespace Orca.Diagnostics.Rules;

/// <summary>A query that takes the processors: in a database on the same machine, or in the service, which reads its rows.</summary>
/// <param name="Place">The query.</param>
/// <param name="Text">The sentence that says which of them computes.</param>
internal sealed record HeavyQuery(Place Place, string Text)
{
    // Any query fills the processors if it runs often enough. An ordinary one takes far less than this.
    private const double LeastProcessorTime = 0.01, LeastBytes = 1e6;

    public static HeavyQuery? Find(Excess excess, ResourceRules rules)
    {
        var service = rules.Service;
        var inside = excess.Whole.FindAll(piece =>
            piece.IsIn(service) && piece.Kind is not (StepKind.BeforeServer or StepKind.Unknown or StepKind.Connection));
        if (inside.FindAll(piece => piece is { Kind: StepKind.Query, Place.Name: not TargetSpan.Connecting }) is not [_, ..] queries)
        {
            return null;
        }

        var query = queries.Largest(piece => piece.Place, piece => piece.Size);
        var working = inside.Where(piece => !rules.WaitsForConnection(piece) && piece.Place.Name != TargetSpan.Connecting);
        if (query.Sum(piece => piece.Size) < 0.35 * working.Sum(piece => piece.Size))
        {
            return null;
        }

        // A light query that runs more often can add up to more, only by waiting behind the heavy one.
        var most = query.Sum(piece => piece.Size);
        query = queries.GroupBy(piece => piece.Place).Where(same => same.Sum(piece => piece.Size) >= most / 3)
            .MaxBy(same => same.Average(piece => piece.Step.Time / piece.Step.Count))!;

        double Mean(Signal signal) => service.Mean(signal, excess.From, excess.To) ?? 0;

        // The other queries get their part of the processor time first.
        double Runs(PathStep step) => step.Place == query.Key ? step.Count : step.Count / 2.0;

        var runs = excess.Requests.Where(excess.Overlaps)
            .Sum(request => request.Weight * request.Steps.Where(step => step.Place.Kind == StepKind.Query).Sum(Runs));
        var least = Math.Max(0.15, LeastProcessorTime * runs / (excess.To - excess.From));
        var database = Mean(Signal.DatabaseCpu);
        var makesGarbage = rules.CollectsForQueries && service.Total(Signal.Allocated, excess.From, excess.To) >= LeastBytes * runs;
        var isReading = rules.QueryingShare >= 0.6 && (Mean(Signal.Cpu) >= least || makesGarbage) && rules.IsComputing;
        if (database >= Math.Max(least, isReading ? Mean(Signal.Cpu) / 2 : Math.Max(Mean(Signal.Cpu), Mean(Signal.OthersCpu) / 3)))
        {
            return new(query.Key, $"The database took {Count(database, "processor")} of this machine.");
        }

        return isReading && (rules.QueryingCpu >= least || makesGarbage)
            ? new(query.Key, $"{service.Name} itself computed for it, with {Count(Mean(Signal.Cpu), "processor")}.")
            : null;
    }
}
