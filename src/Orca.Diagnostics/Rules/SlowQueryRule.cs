using System.Text.RegularExpressions;
using Orca.Diagnostics.Claims;
using Orca.Diagnostics.Model;
using static Orca.Diagnostics.Claims.Words;

namespace Orca.Diagnostics.Rules;

/// <summary>A query is slow. A heavy one takes the processors: in a database on this machine, or in the service, for its rows.</summary>
internal sealed partial class SlowQueryRule : IRule
{
    // Any query fills the processors if it runs often enough. An ordinary run takes far less than this.
    private const double HeavySeconds = 0.01, HeavyBytes = 1e6;
    private const double LeastProcessors = 0.15, LargeShare = 0.35, MostShare = 0.6;
    private const int ManyRows = 100;

    private readonly Instance _at;
    private readonly IGrouping<Place, Piece>? _main;
    private readonly bool _makesGarbage, _isDatabaseBusy, _isServiceBusy;

    public SlowQueryRule(Instance at)
    {
        _at = at;
        var runs = at.Requests.Sum(request => request.Weight * request.Steps.Where(step => step.Place.IsQuery).Sum(step => step.Count));
        var least = Math.Max(LeastProcessors, HeavySeconds * runs / (at.Excess.To - at.Excess.From));
        _makesGarbage = GcRule.IsCausedByQueries(at) && at.Total(Signal.Allocated) >= HeavyBytes * runs;

        // On a full machine, the driver's threads share the service's processor time with all that wait for a processor.
        var used = at.Mean(Signal.Cpu);
        var querying = at.Stacks.Count(busy => busy is { Activity: ThreadActivity.Running, IsQuerying: true });
        var isReading = querying >= Math.Max(LeastProcessors, MostShare * at.Stacks.Count(ThreadActivity.Running));
        var rival = isReading ? used / 2 : Math.Max(used, LargeShare * at.Mean(Signal.OthersCpu));
        _isDatabaseBusy = at.Mean(Signal.DatabaseCpu) >= Math.Max(least, rival);
        _isServiceBusy = isReading && (_makesGarbage || used * Math.Min(1, querying / (used + at.Mean(Signal.CpuWait))) >= least);

        // Queries that fill the service, or its log, also delay its own code. That time says nothing against them.
        _main = FindMain(at, delaysOwnCode: _makesGarbage || _isServiceBusy || LockRule.LogsErrors(at));
    }

    public bool? IsInnocent => _at.Excess.Has(StepKind.Query) && _at.Excess.IsShort(step => step.Place.Kind == StepKind.Query);

    /// <summary>Returns whether queries that fill the processors are the cause of what a kind claims.</summary>
    public static bool CanFill(Instance at, string kind) =>
        kind is Kinds.Cpu or Kinds.Machine or Kinds.DatabasePool || (kind == Kinds.Gc && GcRule.IsCausedByQueries(at));

    public double Explain(Piece piece) => piece.Place.IsQuery && _at.StandsOut(piece) ? piece.Time : 0;

    // Queries that time out are logged, and a database that fills the machine keeps a library's lock from being released.
    public bool Causes(string kind) => _main is not null && kind switch
    {
        Kinds.Lock => LockRule.LogsErrors(_at) || (_isDatabaseBusy && _at.Stacks.Busiest(ThreadActivity.Locked) is { IsOfLibrary: true }),
        _ when _isDatabaseBusy || _isServiceBusy => CanFill(_at, kind),
        _ => kind == Kinds.Gc && _makesGarbage,
    };

    public IFigures Measure(Claim claim)
    {
        var query = SlowStep.Measure(_at, _main ?? claim.Pieces.Largest(piece => piece.Place));
        var (database, service) = (_isDatabaseBusy ? _at.Mean(Signal.DatabaseCpu) : 0, _isServiceBusy ? _at.Mean(Signal.Cpu) : 0);
        return new Figures(query, _main is not null, database, service);
    }

    // A light query that runs more often can add up to more, only by waiting behind the heavy one.
    private static IGrouping<Place, Piece>? FindMain(Instance at, bool delaysOwnCode)
    {
        var work = at.Excess.Whole.FindAll(piece => at.Has(piece) && piece.Place.Name != TargetSpan.Connecting
            && piece.Kind is not (StepKind.BeforeServer or StepKind.Unknown or StepKind.Connection)
            && !at.WaitsForDatabase(piece));
        work = delaysOwnCode ? work.FindAll(piece => !piece.Place.IsOwn) : work;
        var queries = work.Where(piece => piece.Place.IsQuery).GroupBy(piece => piece.Place).ToList();
        var most = queries.Max(query => (double?)query.Size());
        return queries.Where(query => most >= LargeShare * work.Size() && query.Size() >= LargeShare * most)
            .MaxBy(query => query.Average(piece => piece.Step.Time / piece.Step.Count));
    }

    [GeneratedRegex(@"^(UPDATE|DELETE|INSERT|MERGE|BEGIN|LOCK)\b|\bFOR (NO KEY )?UPDATE\b|UPDLOCK|_lock\(", RegexOptions.IgnoreCase)]
    private static partial Regex TakesLocks();

    private sealed record Figures(SlowStep Query, bool IsAlone, double DatabaseCpu, double ServiceCpu) : IFigures
    {
        public Wording Word(string service)
        {
            var text = $"{(IsAlone ? "A query was slow" : "Several queries were slow, most of all")}: \"{Query.Place.Name}\".";
            var heavy = this switch
            {
                { DatabaseCpu: > 0 } => $"The database took {Count(DatabaseCpu, "CPU")} of this machine.",
                { ServiceCpu: > 0 } => $"{service} itself computed for it, with {Count(ServiceCpu, "CPU")}.",
                _ => null,
            };

            // A client can't see the locks of a server.
            var canBeQuick = Query.Best < Excess.NotableShare * Query.Typical.Step.Time;
            var locks = heavy is null && canBeQuick && TakesLocks().IsMatch(Query.Place.Name)
                ? $"It needs a lock, and can take only {Time(Query.Best)}, so it probably waited for the lock of another transaction."
                : null;
            var rows = Query.Typical.Step.Rows > 0 ? "If the service works on each row while it reads them, that is included." : null;
            var read = Query.Typical.Step.RowCount is >= ManyRows and var count ? $"It returned {Count(count, "row")}." : null;
            string?[] sentences = [text, Query.Took, Caller(Query.Caller), read, locks, heavy];
            return new(sentences, [Query.Usual, rows], heavy is null ? [] : [Signal.Cpu]);
        }
    }
}
