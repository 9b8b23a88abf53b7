using Orca.Diagnostics.Model;
using Orca.Diagnostics.Rules.Resources;

namespace Orca.Diagnostics.Rules;

/// <summary>One instance of a service during the slow period: what its rules share.</summary>
internal sealed class Instance(Excess excess, ServiceView view, IReadOnlyList<ServiceView> all)
{
    /// <summary>The seconds between two values of a meter.</summary>
    public const double Tick = 1;

    /// <summary>The share of its processors from which a machine is full, and the seconds by which it stretches any step then.</summary>
    public const double Full = 0.9, Jitter = 0.05;

    /// <summary>A step stands out if it takes so many times what all requests wait before the server.</summary>
    public const double StandingOut = 5;

    // A request queues for an exhausted resource again whenever it continues after a query or a call.
    private const double TurnsInQueue = 4;

    // So many threads that wait for a processor can stretch a step by any time.
    private const double Starved = 2;

    // An endpoint's own code stands out if it takes this long at its best, and so many times that of the others.
    private const double LeastOwnTime = 0.005, BeyondOthers = 3;

    private bool? _areHoldsStretched;

    public Excess Excess => excess;

    public ServiceView View => view;

    /// <summary>Gets all instances of its service.</summary>
    public List<ServiceView> Replicas { get; } = [.. all.Where(other => other.Service == view.Service)];

    /// <summary>Gets its requests in the slow period, and those of which nobody knows where they went.</summary>
    public List<RequestPath> Requests { get; } = [.. excess.Requests.Where(request => excess.Overlaps(request) && request.IsIn(view))];

    public Stacks Stacks => field ??= new(this);

    /// <summary>Gets the excess in its own code that no rule has claimed so far.</summary>
    public double OwnLeft => Math.Max(excess.Left(IsOwn), double.Epsilon);

    public double Mean(Signal signal) => view.Mean(signal, excess.From, excess.To) ?? 0;

    public double? Max(Signal signal) => view.Max(signal, excess.From, excess.To);

    public double Total(Signal signal) => view.Total(signal, excess.From, excess.To + Tick);

    public double? Mean(Signal signal, Piece piece) => view.Mean(signal, piece.Request.Start, piece.Request.End);

    /// <summary>Returns a signal's highest value during a request, or just before or after it.</summary>
    public double Near(Signal signal, Piece piece) => view.Max(signal, piece.Request.Start - Tick, piece.Request.End + Tick) ?? 0;

    public bool Has(Piece piece) => piece.Place.IsIn(view);

    public bool IsOwn(Piece piece) => piece.Place.IsOwn && Has(piece);

    public bool IsFull(Piece piece) => Mean(Signal.MachineBusy, piece) >= Full;

    public double OwnTime(RequestPath request) => request.Steps.Where(one => one.Place.IsOwn && one.Place.IsIn(view)).Sum(one => one.Time);

    /// <summary>
    /// Returns the seconds that a resource explains if it runs out: all time before the server, and a few times that much of other steps.
    /// </summary>
    public double Queueing(Piece piece)
    {
        var waitsForPool = DatabasePoolRule.IsWaiting(this, piece);
        var isStretched = waitsForPool && (_areHoldsStretched ??= DatabasePoolRule.AreHoldsStretched(excess));
        if (!Has(piece) || (waitsForPool && !isStretched && piece.Kind == StepKind.Connection))
        {
            return 0;
        }

        var isQueued = piece.Kind is StepKind.BeforeServer or StepKind.Unknown || (isStretched && piece.Ambient >= LeastOwnTime);
        return isQueued ? piece.Time : TurnsInQueue * piece.Ambient * piece.Step.Count;
    }

    /// <summary>Returns whether a piece of it is far slower than what all requests suffer on a machine that may be full.</summary>
    public bool StandsOut(Piece piece) => Has(piece) && Mean(Signal.MachineBusy, piece) switch
    {
        < Full => true,
        not null when !excess.KnowsAmbient && Mean(Signal.CpuWait, piece) >= Starved => false,
        _ when piece.Kind == StepKind.BeforeServer => piece.Time >= Jitter,
        null => piece.Time >= StandingOut * piece.Ambient,
        _ => piece.Time >= Math.Max(Jitter, StandingOut * piece.Ambient) * Math.Sqrt(piece.Step.Count),
    };

    /// <summary>Returns the endpoint with the slowest own code if stacks show no method of the service, as when it is inlined.</summary>
    public string? FindEndpoint(BusyThreads? busy)
    {
        // Other endpoints are held up too, but some of their requests get through.
        var endpoints = Requests.Where(request => request.HasSpans)
            .GroupBy(request => request.Endpoint, OwnTime, (name, times) => (Name: name, Best: times.AtBest()))
            .OrderByDescending(endpoint => endpoint.Best).ToList();
        var isPlaced = busy is { IsOfLibrary: false };
        return !isPlaced && endpoints is [{ Best: >= LeastOwnTime } first, .. var others]
            && others.TrueForAll(other => first.Best > BeyondOthers * other.Best) ? first.Name : null;
    }
}
