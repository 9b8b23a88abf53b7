using Orca.Diagnostics.Model;
using static Orca.Diagnostics.Rules.Words;

namespace Orca.Diagnostics.Rules;

/// <summary>The rules about what the requests of a service share: processors, the heap, locks, threads, and the database pool.</summary>
/// <remarks>
/// A resource that runs out makes requests queue before the server, and again whenever they continue after a query or a call.
/// So it explains all time before the server, and a few times that much of any other step, but not a step that is far slower.
/// </remarks>
internal sealed class ResourceRules(Excess excess, ServiceView service)
{
    private const double TurnsInQueue = 4;

    // An event loop also counts as busy while it waits for a processor.
    private const double LeastCpuOfLoop = 0.5;

    private readonly bool _areHoldsStretched = AreHoldsStretched(excess);
    private readonly List<StackCapture> _captures =
    [
        .. service.Captures.Where(capture => capture.To > excess.From && capture.From < excess.To)
            .Select(capture => FindNativeWaits(capture, service)),
    ];

    public ServiceView Service => service;

    /// <summary>Gets the method that takes much of the service's processor time, other than by starting I/O, or null.</summary>
    public string? BusyMethod => Busiest(ThreadActivity.Running) is { } busy && busy.Count >= Math.Max(0.25, 0.4 * Mean(Signal.Cpu))
        && !busy.Call.EndsWith("Async", StringComparison.Ordinal) && !busy.IsQuerying
        && (!busy.IsOfLibrary || busy.Count >= Threads(ThreadActivity.Running) / 2) ? busy.Method : null;

    public bool IsComputing => Threads(ThreadActivity.Running) >= 0.2;

    /// <summary>Gets the share of the running threads that were in a database's driver or mapper.</summary>
    public double QueryingShare => _captures.SelectMany(capture => capture.Threads)
        .Where(busy => busy is { Activity: ThreadActivity.Running, IsQuerying: true }).Sum(busy => busy.Count)
        / Math.Max(_captures.Count * Threads(ThreadActivity.Running), 1e-9);

    /// <summary>Gets the processors that those threads used. On a full machine, they share the service's with all that wait.</summary>
    public double QueryingCpu => Mean(Signal.Cpu)
        * Math.Min(1, QueryingShare * Threads(ThreadActivity.Running) / Math.Max(Mean(Signal.Cpu) + Mean(Signal.CpuWait), 1e-9));

    /// <summary>Gets whether most garbage comes from queries and their rows.</summary>
    public bool CollectsForQueries => !AreCollectionsInduced
        && _captures.SelectMany(capture => capture.Allocations).Sum(made => made.IsQuerying ? made.Bytes : -made.Bytes) > 0;

    private bool AreCollectionsInduced => service.Reasons.GetValueOrDefault(Signal.GcPause) == "Induced";

    /// <summary>Gets whether the pool's threads were held, so that it had to grow or let work wait.</summary>
    private bool IsPoolHeld
    {
        get
        {
            if (service.Captures.IsEmpty && !service.Has(Signal.LockWait))
            {
                return Mean(Signal.ThreadQueue) >= 2 && Growth >= 4;
            }

            // A pool that has grown keeps its threads when they are idle again, so one moment can be enough.
            var threads = _captures.Average(capture => (double?)PoolSize(capture)) ?? Mean(Signal.Threads);
            var held = Locked + Threads(ThreadActivity.Blocked);
            var isHeld = held >= Math.Max(1.5, 0.4 * threads) || _captures.Exists(capture =>
                capture.Threads.Where(busy => busy.Activity != ThreadActivity.Running).Sum(busy => busy.Count)
                >= Math.Max(4, 0.6 * PoolSize(capture)));

            // It also counts threads that it has put to rest, even while much work waits and processors are free.
            isHeld |= held >= Math.Max(1.5, 2 * Threads(ThreadActivity.Running))
                && Mean(Signal.ThreadQueue) >= 10 && Mean(Signal.MachineBusy) < 0.9;
            return isHeld && (service.Max(Signal.ThreadQueue, excess.From, excess.To + 1) is null or >= 2 || Growth >= 2);
        }
    }

    private double Locked => Math.Max(Threads(ThreadActivity.Locked), Mean(Signal.LockWait));

    private bool IsPoolHeldByLock => IsPoolHeld && Locked > Threads(ThreadActivity.Blocked);

    private double Growth =>
        (service.Max(Signal.Threads, excess.From, excess.To + 1) - service.Min(Signal.Threads, excess.From - 2, excess.To)) ?? 0;

    private double Processors => new[] { Signal.CpuLimit, Signal.Processors }
        .Min(signal => service.Max(signal, 0, excess.To)) is > 0 and var count ? count : double.NaN;

    /// <summary>Gets the most of the excess in its own code that the service can have computed, or waited for a processor.</summary>
    private double ComputingShare => Math.Min(1, (excess.To - excess.From) / Math.Max(excess.Left(IsOwn), 1e-9)
        * Math.Max(Threads(ThreadActivity.Running), Math.Max(Mean(Signal.Cpu) + Mean(Signal.CpuWait), Mean(Signal.EventLoop))));

    public Suspect Cpu()
    {
        var computing = ComputingShare;
        var computes = ShareOfOwnTime(ThreadActivity.Running) >= 0.6
            && (!service.Has(Signal.Cpu) || service.Total(Signal.Cpu, excess.From, excess.To) >= excess.Left(IsOwn) / 4);

        // At a low rate, stacks meet few requests. The processor time then has to cover most of their own time.
        var own = excess.Requests.Where(excess.Overlaps)
            .Sum(request => request.Weight * request.OwnTime) / (excess.To - excess.From);
        computes |= Mean(Signal.Cpu) >= 0.6 * own && Busiest(ThreadActivity.Running)?.Count >= 0.35 * own;
        var isTooLong = ComputesTooLong();
        var pieces = excess.Claim(piece =>
        {
            if (isTooLong && piece.IsIn(service))
            {
                return piece.Place.IsOwn ? piece.Time : Queueing(piece);
            }

            if (!(piece.IsIn(service) || WaitsForLoopAfterCall(piece)) || IsCollecting(piece))
            {
                return 0;
            }

            if (IsOutOfCpu(piece))
            {
                return Math.Max(Queueing(piece), piece.Place.IsOwn ? computing * piece.Time : 0);
            }

            var hasOtherReason = IsMachineShort(piece) || piece.Mean(service, Signal.GcPause) > 0.1;
            return computes && piece.Place.IsOwn && !hasOtherReason ? piece.Time : 0;
        });
        return new(Kinds.Cpu, pieces, claim =>
        {
            var busy = Busiest(ThreadActivity.Running);
            var method = busy is null ? "" : $" Its busiest method is {busy.Method}{(busy.Call is [] ? "" : $", in {busy.Call}")}.";
            var used = claim.Mean(service, Signal.Cpu);
            var share = used > 0 && Processors > 0 ? $", with {Share(used / Processors)} of its {Count(Processors, "processor")}" : "";
            var text = service.Has(Signal.EventLoop)
                ? $"The event loop of {service.Name} was busy {Share(claim.Mean(service, Signal.EventLoop))} of the time."
                : $"{service.Name} spent the time computing{share}.";
            var waiting = claim.Mean(service, Signal.CpuWait);
            var doubt = service.Has(Signal.EventLoop) && !service.Has(Signal.Cpu)
                ? " On a full machine, that includes waiting for a processor. Send the metric process.cpu.time to tell."
                : "";
            var garbage = claim.Mean(service, Signal.GcPause) is >= 0.1 and var paused
                ? $" Garbage collection paused it for {Share(paused)} of the time.{DescribeGarbage()}"
                : "";
            return new(
                text + method + DescribeEndpoint(busy) + garbage + doubt,
                [DescribeRunning(busy), waiting >= 0.5 ? $"On average, {Count(waiting, "thread")} waited for a processor." : null],
                service.Has(Signal.EventLoop) ? Signal.EventLoop : Signal.Cpu)
            {
                StartsWithName = !service.Has(Signal.EventLoop),
            };
        });
    }

    public List<Piece> Machine()
    {
        // Threads that the service's own methods hold are its fault on any machine.
        var isPoolHeld = IsPoolHeld && (Busiest(ThreadActivity.Locked) ?? Busiest(ThreadActivity.Blocked)) is not null;
        var computing = ShareOfOwnTime(ThreadActivity.Running) >= 0.5 ? 1 : 0;
        return excess.Claim(piece => (piece.IsIn(service) || WaitsForLoopAfterCall(piece))
            && !isPoolHeld && !IsCollecting(piece) && IsMachineShort(piece)
            ? Math.Max(Queueing(piece), piece.Place.IsOwn ? computing * piece.Time : 0)
            : 0);
    }

    public Suspect Gc()
    {
        var pieces = excess.Claim(piece =>
        {
            if (!piece.IsIn(service) || !CanCollectionsMatter(piece))
            {
                return 0;
            }

            // After a pause, the requests that it has held up still have to be served.
            var (from, to) = (piece.Request.Start, piece.Request.End);
            var paused = 1.5 * service.PausesIn(from, to).Sum(pause => pause.Overlap(from, to)) / piece.Request.Time;
            if (!IsCollecting(piece))
            {
                return piece.Step.Time * paused;
            }

            var allocating = piece.Place.IsOwn ? 2 * piece.Mean(service, Signal.GcPause)!.Value : 0;
            return Math.Max(Queueing(piece), piece.Step.Time * Math.Max(paused, allocating));
        });
        return new(Kinds.Gc, pieces, claim =>
        {
            var longest = service.PausesIn(claim.From, claim.To).Max(pause => (double?)pause.Length);
            var (least, most) = (service.Min(Signal.Heap, 0, claim.From + 1), claim.Max(service, Signal.Heap));
            return new(
                $"Garbage collection paused {service.Name} for {Share(claim.Mean(service, Signal.GcPause))} of the time"
                + (longest is null ? "." : $", up to {Time(longest.Value)} at once.")
                + DescribeGarbage(),
                [
                    most > 1.5 * least ? $"The heap grew from {Bytes(least!.Value)} to {Bytes(most)}." : null,
                    service.Has(Signal.Allocated) ? $"It allocated {Bytes(claim.Mean(service, Signal.Allocated))} a second." : null,
                ],
                Signal.GcPause,
                Signal.Heap);
        });
    }

    public Suspect Lock()
    {
        var measured = service.Total(Signal.LockWait, excess.From, excess.To + 1) / Math.Max(excess.Left(IsOwn), 1e-9);
        var seen = ShareOfOwnTime(ThreadActivity.Locked);
        var holdsPool = IsPoolHeldByLock;
        var pieces = excess.Claim(piece =>
        {
            var share = Math.Max(piece.Near(service, Signal.LockWait) >= 0.05 ? measured : 0, seen);
            var waited = IsOwn(piece) && share >= 0.4 ? 1.25 * share * piece.Time : 0;
            return Math.Max(waited, holdsPool && piece.IsIn(service) ? Queueing(piece) : 0);
        });
        return new(Kinds.Lock, pieces, claim =>
        {
            var busy = Busiest(ThreadActivity.Locked);
            var waiters = Math.Max(claim.Mean(service, Signal.LockWait), busy?.Count ?? 0);
            var longest = claim.Pieces.Where(piece => piece.Place.IsOwn).Max(piece => (double?)piece.Time);
            var holder = Busiest(ThreadActivity.Blocked) is { } blocked && blocked.Method == busy?.Method ? blocked : null;
            return new(
                $"Requests waited for a lock in {busy?.Method ?? service.Name}: {Count(waiters, "thread")} on average"
                + (longest is null ? "." : $", for up to {Time(longest.Value)}.") + DescribeEndpoint(busy),
                [holder is null ? null : $"That method also waits in {holder.Call}.", holdsPool ? DescribePool(claim) : null],
                Signal.LockWait,
                Signal.Threads);
        });
    }

    public Suspect Threads()
    {
        var seen = ShareOfOwnTime(ThreadActivity.Blocked);
        var holdsPool = IsPoolHeld && !IsPoolHeldByLock;
        var pieces = excess.Claim(piece => Math.Max(
            IsOwn(piece) && seen >= 0.5 && (holdsPool || seen >= 0.75) ? 1.25 * seen * piece.Time : 0,
            holdsPool && piece.IsIn(service) ? Queueing(piece) : 0));
        return new(Kinds.Threads, pieces, claim =>
        {
            var busy = Busiest(ThreadActivity.Blocked);
            var call = busy?.Call is [_, ..] named ? named : "native code";
            var text = busy is null
                ? $"The thread pool of {service.Name} was starved."
                : $"{busy.Method} blocks {Count(busy.Count, "thread")} of the thread pool in {call}.";
            text += DescribeEndpoint(busy);
            return new($"{text} {DescribePool(claim)}".TrimEnd(), [], Signal.Threads) { StartsWithName = busy is not null };
        });
    }

    public Suspect DatabasePool()
    {
        // Without a span, the wait is the gap before a query, or any gap if queries have no spans either.
        var hasQueries = excess.Requests.Any(request => request.Steps.Any(step => step.Place.Kind == StepKind.Query));
        bool CanWait(Piece piece) => IsOwn(piece)
            && (WaitsForConnection(piece) || ((!hasQueries || piece.Kind == StepKind.Unknown) && HasWaiters(piece)));

        var waited = service.Total(Signal.DatabaseWaiters, excess.From - 1, excess.To + 1);
        var pieces = excess.Claim(piece => piece.Kind == StepKind.Connection && WaitsForConnection(piece) ? piece.Time : 0);
        var share = 1.5 * (waited - pieces.Sum(piece => piece.Size)) / Math.Max(excess.Left(CanWait), 1e-9);
        pieces.AddRange(excess.Claim(piece => share >= 0.4 && CanWait(piece) ? share * piece.Time : 0));
        return new(Kinds.DatabasePool, pieces, claim =>
        {
            var (size, waiters) = (claim.Max(service, Signal.DatabaseUsed), claim.Max(service, Signal.DatabaseWaiters));
            var inUse = size switch
            {
                _ when size < 1 || claim.Max(service, Signal.DatabaseSize) > size => "",
                < 1.5 => ": its only connection was in use",
                < 2.5 => ": both connections were in use",
                _ => $": all {Number(size)} connections were in use",
            };
            var waiting = waiters > 0 ? $", and up to {Count(waiters, "request")} waited" : "";
            var query = claim.Pieces.Largest(piece => piece.Place.Name, piece => piece.Place.Name is [] ? 0 : piece.Size).Key;
            var delayed = hasQueries && query is not ([] or TargetSpan.Connecting) ? $"Most waited to run \"{query}\"." : null;
            return new(
                $"The database pool of {service.Name} was exhausted{inUse}{waiting}.{DescribeHolder(claim, size)}",
                [delayed, $"A request waited up to {Time(claim.Pieces.Max(piece => piece.Time))} for a connection."],
                Signal.DatabaseWaiters);
        });
    }

    /// <summary>Returns whether a piece is the wait for a free connection of the database's pool.</summary>
    public bool WaitsForConnection(Piece piece)
    {
        if (piece.Kind != StepKind.Connection)
        {
            return piece.Kind == StepKind.BeforeQuery && HasWaiters(piece)
                && !piece.Request.Steps.Any(step => step.Place.Kind == StepKind.Connection);
        }

        // Counters add up all pools, and SqlClient tells neither size nor waiters. So a long time without new connections counts too.
        var used = piece.Near(service, Signal.DatabaseUsed);
        var isFull = service.Has(Signal.DatabaseSize) && used >= piece.Near(service, Signal.DatabaseSize);
        var isOpening = piece.Mean(service, Signal.DatabaseOpened) >= 1;
        return piece.IsIn(service) && service.Has(Signal.DatabaseUsed)
            && (isFull || (!isOpening && piece.Time >= 0.02 * piece.Step.Count));
    }

    // A stack doesn't show whether native code waits. Threads beyond those that had a processor, or waited for one, did.
    private static StackCapture FindNativeWaits(StackCapture capture, ServiceView service)
    {
        double? Near(Signal signal) => service.Max(signal, capture.From - 0.5, capture.To + 0.5);
        static bool IsInDoubt(BusyThreads busy) => busy is { Activity: ThreadActivity.Running, IsNative: true };

        var isFull = Near(Signal.MachineBusy) >= 0.9 || Near(Signal.Cpu) >= 0.8 * Near(Signal.Processors);
        var running = Near(Signal.Cpu) + (Near(Signal.CpuWait) ?? (isFull ? null : 0));
        var native = capture.Threads.Where(IsInDoubt).Sum(busy => busy.Count);
        if (!(native >= Math.Max(0.5, 2 * running ?? double.MaxValue)) || Near(Signal.GcPause) >= 0.1)
        {
            return capture;
        }

        var share = running!.Value / native;
        return capture with { Threads = [.. capture.Threads.SelectMany(busy => IsInDoubt(busy) ? Split(busy) : [busy])] };

        BusyThreads[] Split(BusyThreads busy) =>
            [busy with { Count = share * busy.Count }, busy with { Activity = ThreadActivity.Blocked, Count = (1 - share) * busy.Count }];
    }

    private static string? DescribeRunning(BusyThreads? busy) => busy is null
        ? null
        : $"On average, {Count(busy.Count, "thread")} ran in {busy.Method}{(busy.Call is [] ? "" : $", in {busy.Call}")}.";

    // Queries that wait for a processor hold their connections longer. A step that is far slower than that has another reason.
    private static bool AreHoldsStretched(Excess excess)
    {
        // Even on a full machine, some requests get through at once. What is slow at its best too isn't stretched.
        var best = excess.Requests.Where(request => request.Start >= excess.From && request.Start < excess.To)
            .SelectMany(request => request.Steps).GroupBy(step => step.Place, step => step.Time / step.Count)
            .Where(same => same.Count() >= 10).ToDictionary(same => same.Key, same => same.AtShare(0.1, time => time, _ => 1));
        bool IsSlow(PathStep step, double ambient) => step.Time >= Math.Max(0.05, 5 * ambient) || best.GetValueOrDefault(step.Place)
            >= Math.Max(0.1, 5 * best.GetValueOrDefault(new(StepKind.BeforeServer, step.Place.Service), ambient));

        var holders = excess.Pieces.DistinctBy(piece => piece.Request).Where(piece => piece.Request.HeldIn is not null)
            .ToLookup(piece => IsSlow(piece.Request.HeldIn!, piece.Ambient), piece => piece.Request);
        return holders[true].Sum(request => request.Weight * request.Held) <= holders[false].Sum(request => request.Weight * request.Held);
    }

    private string DescribeGarbage()
    {
        if (!AreCollectionsInduced)
        {
            return DescribeAllocations();
        }

        return service.Captures.Select(capture => capture.Collector).LastOrDefault(name => name is not null) is { } collector
            ? $" It calls GC.Collect in {collector}."
            : $" It calls GC.Collect.{DescribeEndpoint()}{DescribeAllocations()}";
    }

    private string DescribeAllocations()
    {
        var allocations = _captures.SelectMany(capture => capture.Allocations).ToList();
        var type = allocations is [] ? null : allocations.Largest(allocation => allocation.Type, allocation => allocation.Bytes);
        var method = type?.Largest(allocation => allocation.Method, allocation => allocation.Bytes).Key;
        var large = service.Reasons.GetValueOrDefault(Signal.GcPause) == "AllocLarge" ? " Large objects set it off." : "";
        return type is null ? large : $"{large} It allocates mostly {type.Key}{(method is [_, ..] ? $", in {method}" : "")}.";
    }

    // ASP.NET Core compiles its call of an action, and a short action is inlined there. No stack then has a method of the service.
    private string DescribeEndpoint(BusyThreads? busy = null)
    {
        // Other endpoints are held up too, but some of their requests get through.
        var endpoints = excess.Requests.Where(request => request.HasSpans && excess.Overlaps(request))
            .GroupBy(request => request.Endpoint, OwnTime, (name, times) => (Name: name, Best: times.AtShare(0.1, time => time, _ => 1)))
            .OrderByDescending(endpoint => endpoint.Best).ToList();
        return busy is not { IsOfLibrary: false } && endpoints is [{ Best: >= 0.005 } first, .. var others]
            && others.TrueForAll(other => first.Best > 3 * other.Best) ? $" The service's code takes longest in {first.Name}." : "";
    }

    private double OwnTime(RequestPath request) =>
        request.Steps.Where(step => step.Place.IsOwn && step.Place.IsIn(service)).Sum(step => step.Time);

    private string? DescribePool(Claim claim)
    {
        var (least, most) = (service.Min(Signal.Threads, claim.From - 2, claim.To), claim.Max(service, Signal.Threads));
        var queued = claim.Max(service, Signal.ThreadQueue);
        var size = most > least ? $"grew from {Number(least.Value)} to {Number(most)} threads" : $"had {Count(most, "thread")}";
        return least is null ? null : $"The pool {size}{(queued > 0 ? $", and up to {Count(queued, "work item")} waited" : "")}.";
    }

    // An endpoint can't hold more connections than there are. If it seems to by far, it returns them between its queries.
    private string DescribeHolder(Claim claim, double size)
    {
        var holders =
            from request in excess.Requests
            where request.HeldIn is not null && request.End > claim.From && request.Start < claim.To
            group request by request.Endpoint into endpoint
            let typical = endpoint.AtShare(0.5, request => request.Held, request => request.Weight)
            let rate = endpoint.Sum(request => request.Weight) / (claim.To - claim.From)
            let queries = typical.Steps.Where(step => step.Place.Kind == StepKind.Query).ToList()
            let holder = rate * typical.Held <= 2 * size
                ? (Time: typical.Held, In: typical.HeldIn)
                : (Time: queries.Sum(step => step.Time), In: queries.MaxBy(step => step.Time))
            orderby rate * holder.Time descending
            select (endpoint.Key, holder.Time, holder.In, Connections: rate * holder.Time);
        return holders.ToList() is [{ In: { } step } first, ..] && first.Connections >= 0.25 * size
            ? $" {first.Key} holds one for {Time(first.Time)}, {Time(step.Time)} of that {SpanRules.Where(step.Place)}."
            : "";
    }

    private bool IsOwn(Piece piece) => piece.Place.IsOwn && piece.IsIn(service);

    private double Mean(Signal signal) => service.Mean(signal, excess.From, excess.To) ?? 0;

    private double PoolSize(StackCapture capture) => service.Mean(Signal.Threads, capture.From - 0.5, capture.To + 0.5) ?? 0;

    private double Threads(ThreadActivity activity) =>
        _captures.Average(capture => (double?)capture.Threads.Where(busy => busy.Activity == activity).Sum(busy => busy.Count)) ?? 0;

    private BusyThreads? Busiest(ThreadActivity activity)
    {
        if (_captures.SelectMany(capture => capture.Threads).Where(busy => busy.Activity == activity).ToList() is not [_, ..] all)
        {
            return null;
        }

        var method = all.Largest(busy => busy.Method, busy => busy.Count);
        var call = method.Largest(busy => busy.Call, busy => busy.Count);
        var count = method.Sum(busy => busy.Count) / _captures.Count;
        return count < 0.05 ? null : call.MaxBy(busy => busy.Count)! with { Count = count };
    }

    /// <summary>Compares the threads in the stacks with the requests that were in the service's own code at those moments.</summary>
    private double ShareOfOwnTime(ThreadActivity activity)
    {
        var requests = _captures.Average(capture => (double?)excess.Requests.Sum(request =>
        {
            var overlap = new Sample(request.Start, request.End, 0, 0).Overlap(capture.From - 0.5, capture.To + 0.5);
            return overlap > 0 ? request.Weight * OwnTime(request) * overlap / request.Time / (capture.To - capture.From + 1) : 0;
        }));
        return requests > 0 && Threads(activity) >= 0.25 ? Math.Min(1, Threads(activity) / requests.Value) : 0;
    }

    private double Queueing(Piece piece)
    {
        if (piece.Kind == StepKind.Connection && !_areHoldsStretched && WaitsForConnection(piece))
        {
            return 0;
        }

        var waitsForPool = piece.Ambient >= 0.005 && _areHoldsStretched && WaitsForConnection(piece);
        return piece.Kind is StepKind.BeforeServer or StepKind.Unknown || waitsForPool
            ? piece.Time
            : TurnsInQueue * piece.Ambient * piece.Step.Count;
    }

    private bool IsOutOfCpu(Piece piece)
    {
        // On a full machine, the service has to be the main user, or a large one with a busy method.
        var (used, others) = (piece.Mean(service, Signal.Cpu), piece.Mean(service, Signal.OthersCpu));
        return (IsLoopFull(piece) && !(used < LeastCpuOfLoop)) || used >= 0.8 * Processors
            || (LacksProcessors(piece) && (used > others || (used > others / 2 && BusyMethod is not null)));
    }

    // Waiting for a processor adds nothing to the processor time of a request, so that shows what the request takes at best.
    private bool ComputesTooLong()
    {
        var inside = excess.Whole.FindAll(piece => piece.IsIn(service) && piece.Kind != StepKind.BeforeServer);
        if (inside.FindAll(IsOwn) is not [_, ..] own || own.Sum(piece => piece.Size) < 0.35 * inside.Sum(piece => piece.Size))
        {
            return false;
        }

        var endpoint = own.Largest(piece => piece.Request.Endpoint, piece => piece.Size).Key;
        var requests = excess.Requests.Where(request => request.Endpoint == endpoint && excess.Overlaps(request));
        var (running, paused) = (Threads(ThreadActivity.Running), Mean(Signal.GcPause));
        var share = Busiest(ThreadActivity.Running)?.Count / running;
        var computed = share * (1 - paused) * service.Total(Signal.Cpu, excess.From, excess.To);

        // A request that awaits in between queues for a thread, behind the others that compute.
        var fillsPool = running >= Processors && Mean(Signal.ThreadQueue) >= 2;
        return (ShareOfOwnTime(ThreadActivity.Running) >= 0.5 || fillsPool) && share >= 0.5 && paused < 0.5
            && !AreCollectionsInduced && !IsPoolHeld && computed >= excess.Matters * requests.Sum(request => request.Weight);
    }

    private bool IsMachineShort(Piece piece) => (LacksProcessors(piece) || IsLoopFull(piece)) && !IsOutOfCpu(piece);

    private bool IsLoopFull(Piece piece) => piece.Mean(service, Signal.EventLoop) >= 0.85;

    // A full event loop sends a call and reads its response late, which looks like time before the called service.
    private bool WaitsForLoopAfterCall(Piece piece) => piece.Place is { Kind: StepKind.BeforeServer, IsCalled: true } && IsLoopFull(piece)
        && piece.Request.Steps.Any(step => step.Place.Service == service.Name && !step.Place.IsCalled);

    private bool LacksProcessors(Piece piece) =>
        piece.Mean(service, Signal.MachineBusy) >= 0.9 && piece.Mean(service, Signal.CpuWait) is null or >= 0.7;

    private bool IsCollecting(Piece piece) => piece.Mean(service, Signal.GcPause) >= 0.2 && CanCollectionsMatter(piece);

    // On a full machine, even a small collection takes long, because it needs all threads to stop.
    private bool CanCollectionsMatter(Piece piece) => AreCollectionsInduced || !(piece.Mean(service, Signal.MachineBusy) >= 0.9)
        || piece.Near(service, Signal.Allocated) >= 20e6 || piece.Near(service, Signal.Heap) >= 100e6;

    private bool HasWaiters(Piece piece) => piece.Near(service, Signal.DatabaseWaiters) > 0;
}
