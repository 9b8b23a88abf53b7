using Orca.Diagnostics.Claims;
using Orca.Diagnostics.Model;

namespace Orca.Diagnostics.Rules;

/// <summary>Lets the rules claim the excess in order, because faults imitate each other, and names those that explain enough.</summary>
internal sealed class Causes
{
    private const int MaxCauses = 5, SeveralRequests = 5, BeyondAmbient = 10;
    private const double ShareOfEach = 0.2, ShareOfAll = 0.5, LeastSeenShare = 0.05;
    private const double LeastStartSeconds = 1, LeastEndSeconds = 2, FringeShare = 0.1;

    private static readonly (string Kind, Func<Instance, IRule> Create)[] Order =
    [
        (Kinds.Cpu, at => new CpuRule(at)),
        (Kinds.Machine, at => new MachineRule(at)),
        (Kinds.Gc, at => new GcRule(at)),
        (Kinds.Lock, at => new LockRule(at)),
        (Kinds.DatabaseLock, at => new DatabaseLockRule(at)),
        (Kinds.Threads, at => new ThreadsRule(at)),
        (Kinds.DatabasePool, at => new DatabasePoolRule(at)),
        (Kinds.HttpPool, at => new HttpPoolRule(at)),
        (Kinds.ManyQueries, at => new ManyQueriesRule(at)),
        (Kinds.SlowQuery, at => new SlowQueryRule(at)),
        (Kinds.Downstream, at => new DownstreamRule(at)),
        (Kinds.Wait, at => new WaitRule(at)),
    ];

    private readonly Excess _excess;
    private readonly List<Claim> _claims = [];

    public Causes(Excess excess, IReadOnlyList<ServiceView> services)
    {
        _excess = excess;
        var instances = services.Select(service => new Instance(excess, service, services)).ToList();
        foreach (var (kind, create) in Order)
        {
            _claims.AddRange(excess.Divide(instances.ConvertAll(at => new Claim(kind, at, create(at), [], []))));
        }

        Innocence = _claims.Where(claim => claim.Rule.IsInnocent is not null).GroupBy(claim => claim.Kind)
            .ToLookup(kind => kind.All(claim => claim.Rule.IsInnocent == true), kind => kind.Key);
        foreach (var cause in _claims)
        {
            _claims.Where(other => other.At.View == cause.At.View && cause.Rule.Causes(other.Kind)).ToList().ForEach(cause.TakeAsEffect);
        }
    }

    /// <summary>Gets the kinds by whether they were seen to be innocent, whatever they claimed: one kind can hide another.</summary>
    public ILookup<bool, string> Innocence { get; }

    /// <summary>Returns the causes, the largest first.</summary>
    public List<Suspect> Choose()
    {
        // The last requests of a queue don't end, and so have no spans. They waited where the slow ones of their endpoint before them did.
        var traced = _excess.Slow.Where(request => request.HasSpans).ToLookup(request => request.Endpoint);
        bool IsUnfinished(Piece piece) => piece.Kind == StepKind.Unknown && traced[piece.Request.Endpoint].Count() >= SeveralRequests;

        var machine = _claims.FindAll(claim => claim.Kind == Kinds.Machine);
        var unfinished = _excess.Pieces.Concat(machine.SelectMany(claim => claim.Pieces)).Where(IsUnfinished).Size();
        machine.ForEach(claim => claim.Pieces.RemoveAll(IsUnfinished));
        var seen = Math.Max(_excess.Total - unfinished, LeastSeenShare * _excess.Total);
        var named = _claims.GroupBy(claim => (claim.Kind, claim.At.View.Service), (key, claims) => new Suspect(key.Kind, [.. claims]))
            .Where(suspect => suspect.Size >= ShareOfEach * seen || BreaksAlone(suspect)).Where(IsRepeatable)
            .OrderByDescending(suspect => suspect.Size).Take(MaxCauses).ToList();
        return named.Sum(suspect => suspect.Size) >= ShareOfAll * seen ? named : [];
    }

    // A second fault can be small beside the first, and still break the threshold.
    private bool BreaksAlone(Suspect suspect) => suspect.Kind is not (Kinds.Machine or Kinds.Wait)
        && suspect.Pieces.Count(piece => piece.Time >= Math.Max(_excess.Matters, BeyondAmbient * piece.Ambient)) >= SeveralRequests;

    // On a full machine, any process can stand still for a moment. Unlike its requests, those of a long queue end one after another.
    private bool IsRepeatable(Suspect suspect)
    {
        double At(double share, Func<Piece, double> time) => time(suspect.Pieces.AtShare(share, time, piece => piece.Size));
        bool Lasts(Func<Piece, double> time, double seconds) => At(1 - FringeShare, time) - At(FringeShare, time) >= seconds;

        var canStandStill = suspect.Kind != Kinds.Machine && suspect.Pieces.All(piece => _claims.Exists(claim => claim.At.IsFull(piece)));
        return suspect.Pieces.DistinctBy(piece => piece.Request).Count() >= Excess.MinRequests
            && (!canStandStill || Lasts(one => one.Request.Start, LeastStartSeconds) || Lasts(one => one.Request.End, LeastEndSeconds));
    }
}

internal static class Kinds
{
    public const string Cpu = "cpu", Machine = "machine", Gc = "gc", Lock = "lock", Threads = "threads", DatabasePool = "database-pool",
        HttpPool = "http-pool", ManyQueries = "many-queries", SlowQuery = "slow-query", Downstream = "downstream", Wait = "wait",
        DatabaseLock = "database-lock";
}
