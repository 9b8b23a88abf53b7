using Orca.Diagnostics.Claims;
using Orca.Diagnostics.Model;
using static Orca.Diagnostics.Claims.Words;

namespace Orca.Diagnostics.Rules;

/// <summary>A request runs one query again and again: twice as often as a fast one, or too often for any.</summary>
internal sealed class ManyQueriesRule(Instance at) : IRule
{
    private const int Loop = 5, LongLoop = 10, Flood = 50;
    private const double MostQueries = 0.6;

    private readonly ILookup<(string Trace, string Query), Piece> _loops = at.Excess.Whole
        .Where(piece => at.Has(piece) && piece.Place.IsQuery && piece.Step.Count >= Math.Clamp(2 * piece.UsualCount ?? 0, Loop, Flood))
        .ToLookup(piece => (piece.Request.TraceId, piece.Place.Name));

    public bool? IsInnocent => at.Excess.Has(StepKind.Query) && at.Excess.IsShort(step => step is { Place.IsQuery: true, Count: >= Loop });

    public double Explain(Piece piece) => piece.Kind is StepKind.Query or StepKind.BeforeQuery or StepKind.Connection
        && _loops.Contains((piece.Request.TraceId, piece.Place.Name)) ? piece.Time : 0;

    // Loops that are most of all queries also fill the processors and the pool.
    public bool Causes(string kind)
    {
        var floods = _loops.SelectMany(loop => loop).Where(piece => piece.Step.Count >= (piece.UsualCount is null ? Flood : LongLoop))
            .Select(piece => piece.Place).ToHashSet();
        return SlowQueryRule.CanFill(at, kind) && CpuRule.FindBusyMethod(at) is null
            && Runs(step => step.Count >= LongLoop && floods.Contains(step.Place)) > MostQueries * Runs(step => step.Place.IsQuery);

        double Runs(Func<PathStep, bool> counts) => at.Requests.Sum(one => one.Weight * one.Steps.Where(counts).Sum(step => step.Count));
    }

    // A request that didn't end has run only some of them.
    public IFigures Measure(Claim claim)
    {
        var query = _loops.SelectMany(loop => loop).Largest(piece => (piece.Request.Endpoint, piece.Place.Name));
        var ended = query.Where(piece => piece.Request.HasSpans).DefaultIfEmpty(query.MaxBy(piece => piece.Step.Count)!);
        var typical = ended.Median(piece => piece.Step.Count, piece => piece.Request.Weight);
        return new Figures(query.Key.Endpoint, typical.Step, typical.Request.HasSpans, at.View.Callers.GetValueOrDefault(query.Key.Name));
    }

    private sealed record Figures(string Endpoint, PathStep Query, bool HasEnded, string? Method) : IFigures
    {
        public Wording Word(string service)
        {
            var text = $"A slow {Endpoint} runs the same query {(HasEnded ? "" : "at least ")}{Number(Query.Count)} times";
            var each = $"Each takes {Time(Query.Time / Query.Count)}, and all together {Time(Query.Time)}, plus the work between them.";
            return new([$"{text}: \"{Query.Place.Name}\".", Caller(Method)], [each, "Try to replace them with one query."]);
        }
    }
}
