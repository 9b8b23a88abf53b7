using Orca.Diagnostics.Model;
using Orca.Diagnostics.Rules.Resources;

namespace Orca.Diagnostics.Rules;

/// <summary>Lets the rules claim the excess in order, because faults imitate each other, and names those that explain enough.</summary>
internal sealed class Causes
{
    // The shares of the excess that each cause, the largest, and all together have to explain.
    private const double Each = 0.2, Largest = 0.3, Together = 0.5;
    private const int MaxCauses = 5;

    // So many requests show where an endpoint waits. Those that never ended can hide all but this share of the excess.
    private const int Several = 5;
    private const double LeastSeen = 0.05;

    // A step breaks the limit alone only if it takes so many times what all requests suffer.
    private const double BeyondAmbient = 10;

    // The seconds over which a cause's requests start, or else end, without the first and last tenth.
    private const double LeastStarts = 1, LeastEnds = 2, Fringe = 0.1;

    private static readonly Func<Instance, IRule>[] Order =
    [
        at => new CpuRule(at), at => new UnpooledRule(at), at => new MachineRule(at), at => new GcRule(at), at => new LockRule(at),
        at => new ThreadsRule(at), at => new DatabasePoolRule(at), at => new HttpPoolRule(at), at => new ManyQueriesRule(at),
        at => new SlowQueryRule(at), at => new DownstreamRule(at), at => new WaitRule(at), at => new JitterRule(at),
    ];

    private readonly Excess _excess;
    private readonly List<Instance> _instances;
    private readonly List<Claim> _claims = [];

    public Causes(Excess excess, IReadOnlyList<ServiceView> services)
    {
        (_excess, _instances) = (excess, [.. services.Select(service => new Instance(excess, service, services))]);
        foreach (var create in Order)
        {
            List<Claim> claims = [.. _instances.Select(at => new Claim(at, create(at), []))];
            excess.Divide(claims);
            _claims.AddRange(claims);
        }

        Innocence = _claims.Where(claim => claim.Rule.IsInnocent is not null).GroupBy(claim => claim.Rule.Kind)
            .ToLookup(kind => kind.All(claim => claim.Rule.IsInnocent == true), kind => kind.Key);
        foreach (var cause in _claims.ToList())
        {
            cause.Effects.AddRange(_claims.Where(other => other.At == cause.At && cause.Rule.Causes(other.Rule.Kind)));
            _claims.RemoveAll(cause.Effects.Contains);
        }
    }

    /// <summary>Gets the kinds by whether they were seen to be innocent, whatever they claimed: one kind can hide another.</summary>
    public ILookup<bool, string> Innocence { get; }

    /// <summary>Returns the causes, the largest first. The machine counts half, because a fault of the service is of more use.</summary>
    public List<Suspect> Choose()
    {
        // The last requests of a queue don't end, and so have no spans. They waited where the slow ones of their endpoint before them did.
        var traced = _excess.Slow.Where(request => request.HasSpans).CountBy(request => request.Endpoint)
            .Where(endpoint => endpoint.Value >= Several).Select(endpoint => endpoint.Key).ToHashSet();
        bool IsUnfinished(Piece piece) => piece.Kind == StepKind.Unknown && traced.Contains(piece.Request.Endpoint);

        var machine = _claims.FindAll(claim => claim.Rule.Kind == Kinds.Machine);
        var unfinished = _excess.Left(IsUnfinished) + machine.SelectMany(claim => claim.Pieces).Where(IsUnfinished).Size();
        machine.ForEach(claim => claim.Pieces.RemoveAll(IsUnfinished));
        var seen = Math.Max(_excess.Total - unfinished, LeastSeen * _excess.Total);
        var isQuiet = machine.Sum(claim => claim.Pieces.Size()) < Largest * seen;
        var named = _claims.GroupBy(claim => (claim.Rule.Kind, claim.At.View.Service), (_, claims) => new Suspect([.. claims]))
            .Where(suspect => suspect.Size >= Each * seen || (isQuiet && BreaksAlone(suspect))).Where(IsRepeatable)
            .OrderByDescending(suspect => suspect.Size / (suspect.Kind == Kinds.Machine ? 2 : 1)).Take(MaxCauses).ToList();
        var isEnough = named.Sum(suspect => suspect.Size) >= Together * seen && named.Exists(suspect => suspect.Size >= Largest * seen);
        return isEnough ? named : [];
    }

    // A second fault can be small beside the first, and still break the threshold.
    private bool BreaksAlone(Suspect suspect) => suspect.Kind is not (Kinds.Machine or Kinds.Wait) && Several <= suspect.Pieces
        .GroupBy(piece => piece.Request)
        .Count(request => request.Sum(piece => piece.Time) >= Math.Max(_excess.Matters, BeyondAmbient * request.Max(one => one.Ambient)));

    // On a full machine, any process can stand still for a moment. Unlike its requests, those of a long queue end one after another.
    private bool IsRepeatable(Suspect suspect)
    {
        if (suspect.Pieces.DistinctBy(piece => piece.Request).Count() < Excess.MinRequests)
        {
            return false;
        }

        var canBeStandstill = suspect.Kind != Kinds.Machine && suspect.Pieces.All(piece => _instances.Exists(at => at.IsFull(piece)));
        return !canBeStandstill || Spread(piece => piece.Request.Start) >= LeastStarts || Spread(piece => piece.Request.End) >= LeastEnds;

        double Spread(Func<Piece, double> time) =>
            time(suspect.Pieces.AtShare(1 - Fringe, time, one => one.Size)) - time(suspect.Pieces.AtShare(Fringe, time, one => one.Size));
    }
}
