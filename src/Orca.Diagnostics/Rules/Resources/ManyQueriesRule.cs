using Orca.Diagnostics.Model;
using static Orca.Diagnostics.Rules.Words;

namespace Orca.Diagnostics.Rules.Resources;

/// <summary>A request runs one query again and again.</summary>
internal sealed class ManyQueriesRule(Instance at) : IRule
{
    // So many runs are a loop if fast requests have at most half as many, and so many are too many even if those have them too.
    private const int Loop = 5, Flood = 50;

    // Loops of so many runs fill the processors and the pool if they are this share of all queries.
    private const int LongLoop = 10;
    private const double MostQueries = 0.6;

    private readonly HashSet<(string, string)> _loops =
        [.. at.Excess.Whole.Where(at.Has).Where(IsRepeated).Select(piece => (piece.Request.TraceId, piece.Place.Name))];

    private readonly bool _floods = Floods(at);

    public string Kind => Kinds.ManyQueries;

    public bool? IsInnocent => at.Excess.Has(StepKind.Query) && at.Excess.IsShort(_ => false)
        && !at.Excess.Slow.Exists(request => request.Steps.Any(step => step is { Place.Kind: StepKind.Query, Count: >= Loop }));

    public double Explain(Piece piece) => piece.Kind is StepKind.Query or StepKind.BeforeQuery or StepKind.Connection
        && at.Has(piece) && _loops.Contains((piece.Request.TraceId, piece.Place.Name)) ? piece.Time : 0;

    public bool Causes(string kind) => _floods && SlowQueryRule.CanFill(at, kind);

    public IFigures Measure(Claim claim)
    {
        var query = at.Excess.Whole.Where(at.Has).Where(IsRepeated)
            .Largest(piece => (piece.Request.Endpoint, piece.Place.Name), piece => piece.Request.Weight * piece.Step.Time);

        // A request that didn't end has run only some of them.
        var ended = query.Where(piece => piece.Request.HasSpans).DefaultIfEmpty(query.MaxBy(piece => piece.Step.Count)!);
        var typical = ended.Median(piece => piece.Step.Count, piece => piece.Request.Weight);
        return new Figures(query.Key.Endpoint, typical.Step, typical.Request.HasSpans, at.View.Callers.GetValueOrDefault(query.Key.Name));
    }

    private static bool IsRepeated(Piece piece) =>
        piece is { Place.IsQuery: true, Step.Count: >= Loop } && (piece.Step.Count >= Flood || piece.Step.Count >= 2 * (piece.UsualCount ?? 0));

    private static bool Floods(Instance at)
    {
        var floods = at.Excess.Whole.Where(piece => at.Has(piece) && IsRepeated(piece))
            .Where(piece => piece.Step.Count >= (piece.UsualCount is null ? Flood : LongLoop)).Select(piece => piece.Place).ToHashSet();
        return floods.Count > 0 && CpuRule.FindBusyMethod(at) is null
            && Runs(step => step.Count >= LongLoop && floods.Contains(step.Place)) >= MostQueries * Runs(step => step.Place.IsQuery);

        double Runs(Func<PathStep, bool> counts) => at.Requests.Sum(one => one.Weight * one.Steps.Where(counts).Sum(step => step.Count));
    }

    private sealed record Figures(string Endpoint, PathStep Query, bool HasEnded, string? Method) : IFigures
    {
        public Wording Word(string service)
        {
            var times = $"{(HasEnded ? "" : "at least ")}{Number(Query.Count)} times";
            var each = $"Each takes {Time(Query.Time / Query.Count)}, and all together {Time(Query.Time)}, plus the work between them.";
            return new(
                [$"A slow {Endpoint} runs the same query {times}: \"{Query.Place.Name}\".", Caller(Method)],
                [each, "Try to replace them with one query."]);
        }
    }
}
