using Orca.Diagnostics.Model;
using Orca.Results;
using static Orca.Diagnostics.Rules.Words;

namespace Orca.Diagnostics.Rules;

/// <summary>
/// Lets the rules claim the excess time in order, because faults imitate each other, and names those that explain enough.
/// </summary>
internal static class Causes
{
    private const int MaxCauses = 3;

    /// <summary>Returns the causes, the most important first.</summary>
    public static DiagnosisFinding[] Find(Excess excess, IReadOnlyList<ServiceView> services, Trouble trouble)
    {
        var suspects = Claim(excess, services, trouble);
        var isUnfinished = FindUnfinished(excess);
        var machine = suspects.Single(suspect => suspect.Kind == Kinds.Machine).Pieces;
        var unfinished = excess.Left(isUnfinished) + machine.Where(isUnfinished).Sum(piece => piece.Size);
        machine.RemoveAll(piece => isUnfinished(piece));
        var seen = Math.Max(excess.Total - unfinished, excess.Total / 20);
        double ShareOf(Suspect suspect) => suspect.Size / seen;

        var shares = suspects.GroupBy(suspect => suspect.Kind).ToDictionary(kind => kind.Key, kind => kind.Sum(ShareOf));
        bool IsLarge(Suspect suspect) => ShareOf(suspect) >= 0.2 || (shares[Kinds.Machine] < 0.3 && BreaksAlone(suspect, excess));

        // An earlier kind leads if it is large, even if a later one is larger: it can be the reason for that.
        // The machine has to be twice as large, because a fault of the service is of more use.
        var named = suspects.Where(suspect => IsLarge(suspect) && IsRepeatable(suspect, services))
            .OrderByDescending(suspect => Math.Min(ShareOf(suspect) / (suspect.Kind == Kinds.Machine ? 2 : 1), 0.3)).ToList();
        var isEnough = named.Sum(ShareOf) >= 0.5 && named.Exists(suspect => ShareOf(suspect) >= 0.3);
        return isEnough ? [.. named.Take(MaxCauses).Select(suspect => suspect.ToFinding(excess))] : [];
    }

    // The last requests of a queue don't end, and so have no spans. They waited where the slow ones of their endpoint before them did.
    private static Func<Piece, bool> FindUnfinished(Excess excess)
    {
        var traced = excess.Pieces.Where(piece => piece.Request.HasSpans).DistinctBy(piece => piece.Request)
            .CountBy(piece => piece.Request.Endpoint).Where(endpoint => endpoint.Value >= 5).Select(endpoint => endpoint.Key).ToHashSet();
        return piece => piece.Kind == StepKind.Unknown && traced.Contains(piece.Request.Endpoint);
    }

    private static List<Suspect> Claim(Excess excess, IReadOnlyList<ServiceView> services, Trouble trouble)
    {
        var resources = services.Select(service => new ResourceRules(excess, service)).ToList();
        var spans = new SpanRules(excess, services, trouble);
        var isFlooded = spans.HasFloodOfQueries && resources.TrueForAll(rules => rules.BusyMethod is null);
        var heavy = isFlooded ? null : resources.Select(rules => HeavyQuery.Find(excess, rules)).OfType<HeavyQuery>().FirstOrDefault();
        var machine = new Suspect(Kinds.Machine, [], claim => DescribeMachine(claim, resources));
        List<Suspect> suspects = [.. resources.Select(rules => rules.Cpu()), machine];
        var unpooled = spans.Unpooled();
        machine.Pieces.AddRange(resources.SelectMany(rules => rules.Machine()));
        suspects.AddRange(resources.Select(rules => rules.Gc()));
        suspects.AddRange(resources.Select(rules => rules.Lock()));
        suspects.AddRange(resources.Select(rules => rules.Threads()));
        suspects.AddRange(resources.Select(rules => rules.DatabasePool()));
        suspects.Add(spans.HttpPool());

        // Queries that fill the processors are the cause of all that queues for those.
        var consequences = suspects.FindAll(suspect => suspect.Kind is Kinds.Cpu or Kinds.Machine or Kinds.DatabasePool
            || (suspect.Kind == Kinds.Gc && resources.Exists(rules => rules.CollectsForQueries)));
        var (many, slow) = (spans.ManyQueries(), spans.SlowQuery(heavy));
        suspects.AddRange(many, slow, spans.Downstream(), unpooled, spans.Wait());
        machine.Pieces.AddRange(spans.Jitters());
        foreach (var consequence in isFlooded || heavy is not null ? consequences : [])
        {
            (isFlooded ? many : slow).Pieces.AddRange(consequence.Pieces);
            consequence.Pieces.Clear();
        }

        return suspects;
    }

    // On a full machine, any process can stand still for a moment, and hold up the requests of that moment.
    private static bool IsRepeatable(Suspect suspect, IReadOnlyList<ServiceView> services)
    {
        if (suspect.Pieces.DistinctBy(piece => piece.Request).Count() < Excess.MinRequests)
        {
            return false;
        }

        var isFull = suspect.Pieces.TrueForAll(piece => services.Any(service => piece.Mean(service, Signal.MachineBusy) >= 0.9));

        // Of a long queue, only the requests of one moment end. Unlike those of a standstill, they end one after another.
        return suspect.Kind == Kinds.Machine || !isFull || Spread(piece => piece.Request.Start) >= 1
            || Spread(piece => piece.Request.End) >= 2;

        double Spread(Func<Piece, double> time) =>
            time(suspect.Pieces.AtShare(0.9, time, piece => piece.Size)) - time(suspect.Pieces.AtShare(0.1, time, piece => piece.Size));
    }

    // A second fault can be small beside the first, and still break the threshold.
    private static bool BreaksAlone(Suspect suspect, Excess excess) => suspect.Kind is not (Kinds.Machine or Kinds.Wait) && suspect.Pieces
        .GroupBy(piece => piece.Request, ReferenceEqualityComparer.Instance)
        .Count(request => request.Sum(piece => piece.Time) >= Math.Max(excess.Matters, 10 * request.Max(piece => piece.Ambient))) >= 5;

    private static Wording DescribeMachine(Claim claim, List<ResourceRules> resources)
    {
        var rules = resources.MaxBy(rules => claim.Pieces.Count(piece => piece.IsIn(rules.Service)))!;
        var service = rules.Service;
        var (own, orca) = (claim.Mean(service, Signal.Cpu), claim.Mean(service, Signal.OrcaCpu));
        if (!service.Has(Signal.MachineBusy))
        {
            return new(
                $"The event loop of {service.Name} was full, but got only {Share(own)} of a processor. "
                + "Other processes or a limit took the rest, unless it blocks in synchronous I/O.",
                [],
                Signal.EventLoop,
                Signal.Cpu);
        }

        var others = claim.Mean(service, Signal.OthersCpu) - orca;
        var all = Math.Max(own + orca + others, 1e-9);
        return new(
            $"The machine was full, so these times say little about {service.Name}. "
            + $"Of the processor time, it got {Share(own / all)}, Orca {Share(orca / all)}, and other processes {Share(others / all)}.",
            [
                rules.BusyMethod is { } method ? $"Its busiest method is {method}." : null,
                claim.Mean(service, Signal.DatabaseCpu) is >= 0.1 and var used ? $"A database took {Count(used, "processor")}." : null,
            ],
            Signal.Cpu);
    }
}
