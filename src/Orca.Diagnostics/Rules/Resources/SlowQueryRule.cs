using Orca.Diagnostics.Model;
using static Orca.Diagnostics.Rules.Words;

namespace Orca.Diagnostics.Rules.Resources;

/// <summary>A query is slow. A heavy one takes the processors: in a database on this machine, or in the service, for its rows.</summary>
internal sealed class SlowQueryRule : IRule
{
    // Any query fills the processors if it runs often enough. An ordinary run takes far less processor time and memory than this.
    private const double LeastProcessorTime = 0.01, LeastBytes = 1e6;

    // A heavy query takes this share of the work in slow requests, and so many processors.
    private const double LeastShare = 0.35, LeastProcessors = 0.15;

    // The service reads rows if so many threads run, and this share of them in the driver.
    private const double LeastRunning = 0.2, MostRunning = 0.6;

    // What is at least this share of the largest is as suspect.
    private const double Comparable = 1 / 3.0;

    private readonly Instance _at;
    private readonly IGrouping<Place, Piece>? _main;
    private readonly bool _makesGarbage, _isDatabaseBusy, _isServiceBusy;

    public SlowQueryRule(Instance at)
    {
        (_at, _main) = (at, FindMain(at));
        if (_main is null)
        {
            return;
        }

        // The other queries get their part of the processor time first.
        var runs = at.Requests.Sum(request => request.Weight
            * request.Steps.Where(step => step.Place.Kind == StepKind.Query).Sum(step => step.Count / (step.Place == _main.Key ? 1 : 2.0)));
        var least = Math.Max(LeastProcessors, LeastProcessorTime * runs / (at.Excess.To - at.Excess.From));
        _makesGarbage = GcRule.IsOfQueries(at) && at.Total(Signal.Allocated) >= LeastBytes * runs;

        // On a full machine, the driver's threads share the service's processor time with all that wait for a processor.
        var (used, running) = (at.Mean(Signal.Cpu), at.Stacks.Count(ThreadActivity.Running));
        var querying = at.Stacks.Count(busy => busy is { Activity: ThreadActivity.Running, IsQuerying: true });
        var isReading = running >= LeastRunning && querying >= MostRunning * running && (used >= least || _makesGarbage);
        var rival = isReading ? used / 2 : Math.Max(used, Comparable * at.Mean(Signal.OthersCpu));
        _isDatabaseBusy = at.Mean(Signal.DatabaseCpu) >= Math.Max(least, rival);
        _isServiceBusy = isReading && (_makesGarbage || used * Math.Min(1, querying / (used + at.Mean(Signal.CpuWait))) >= least);
    }

    public string Kind => Kinds.SlowQuery;

    public bool? IsInnocent => _at.Excess.Has(StepKind.Query) && _at.Excess.IsShort(step => step.Place.Kind == StepKind.Query);

    /// <summary>Returns whether queries that fill the processors are the cause of what a kind claims.</summary>
    public static bool CanFill(Instance at, string kind) =>
        kind is Kinds.Cpu or Kinds.Machine or Kinds.DatabasePool || (kind == Kinds.Gc && GcRule.IsOfQueries(at));

    public double Explain(Piece piece) => piece.Place.IsQuery && _at.StandsOut(piece) ? piece.Time : 0;

    public bool Causes(string kind) => _isDatabaseBusy || _isServiceBusy ? CanFill(_at, kind) : kind == Kinds.Gc && _makesGarbage;

    public IFigures Measure(Claim claim)
    {
        var query = claim.Effects is [] ? claim.Pieces.Largest(piece => piece.Place) : _main!;
        return new Figures(
            SlowStep.Measure(_at, query),
            claim.Effects is not [] || query.Size() >= claim.Pieces.Size() / 2,
            _isDatabaseBusy ? _at.Mean(Signal.DatabaseCpu) : null,
            _isServiceBusy ? _at.Mean(Signal.Cpu) : null);
    }

    // A light query that runs more often can add up to more, only by waiting behind the heavy one.
    private static IGrouping<Place, Piece>? FindMain(Instance at)
    {
        var work = at.Excess.Whole.FindAll(piece => at.Has(piece) && piece.Place.Name != TargetSpan.Connecting
            && piece.Kind is not (StepKind.BeforeServer or StepKind.Unknown or StepKind.Connection) && !DatabasePoolRule.IsWaiting(at, piece));
        var queries = work.Where(piece => piece.Place.IsQuery).GroupBy(piece => piece.Place).ToList();
        var most = queries.Max(query => (double?)query.Size());
        return most >= LeastShare * work.Size()
            ? queries.Where(query => query.Size() >= Comparable * most).MaxBy(query => query.Average(one => one.Step.Time / one.Step.Count))
            : null;
    }

    private sealed record Figures(SlowStep Query, bool IsAlone, double? DatabaseCpu, double? ServiceCpu) : IFigures
    {
        public Wording Word(string service)
        {
            var what = IsAlone ? "A query was slow" : "Several queries were slow, most of all";
            var heavy = (DatabaseCpu, ServiceCpu) switch
            {
                ({ } used, _) => $"The database took {Count(used, "processor")} of this machine.",
                (_, { } used) => $"{service} itself computed for it, with {Count(used, "processor")}.",
                _ => null,
            };
            var rows = heavy is null ? "If the service works on each row while it reads them, that time can be included." : null;
            return new(
                [$"{what}: \"{Query.Place.Name}\".", Query.Took, Caller(Query.Caller), heavy], [Query.Usual, rows], heavy is null ? [] : [Signal.Cpu]);
        }
    }
}
