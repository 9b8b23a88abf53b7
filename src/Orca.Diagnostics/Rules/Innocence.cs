using Orca.Diagnostics.Model;

namespace Orca.Diagnostics.Rules;

/// <summary>Says which kinds were seen to be innocent. It ignores what the rules have claimed, as one kind can hide another.</summary>
internal sealed class Innocence(Excess excess, IReadOnlyList<ServiceView> services)
{
    private const double Small = 0.1;

    private readonly List<RequestPath> _slow = [.. excess.Whole.Select(piece => piece.Request).Distinct()];

    private bool HasSpans => _slow.Count(request => request.HasSpans) >= _slow.Count / 2.0;

    public (string Kind, bool IsInnocent)[] Check() =>
    [
        (Kinds.Cpu, InAll(HasFreeProcessors)),
        (Kinds.Gc, InAll(service => Max(service, Signal.GcPause) < Math.Min(Small, excess.Matters / 2))),
        (Kinds.Lock, InAll(service => Max(service, Signal.LockWait) < Math.Min(Small, excess.Matters / 2)
            && !Shows(service, ThreadActivity.Locked))),
        (Kinds.Threads, InAll(service => Max(service, Signal.ThreadQueue) < 3 && !Shows(service, ThreadActivity.Blocked))),
        (Kinds.DatabasePool, IsShort(place => place is { Kind: StepKind.Connection } or { Name: TargetSpan.Connecting })
            && (Has(StepKind.Connection) || InAll(one => one.Has(Signal.DatabaseSize) && !(Max(one, Signal.DatabaseWaiters) > 0)))),
        (Kinds.HttpPool, IsShort(place => place.Kind == StepKind.CallQueue)
            && InAll(service => SpanRules.ShowsHttpPool(service) && !(Max(service, Signal.HttpWaiters) >= Small))),
        (Kinds.ManyQueries, HasSpans && Has(StepKind.Query)
            && !_slow.Exists(request => request.Steps.Any(step => step is { Place.Kind: StepKind.Query, Count: >= 5 }))),
        (Kinds.SlowQuery, Has(StepKind.Query) && IsShort(place => place.Kind == StepKind.Query)),
        (Kinds.Downstream, Has(StepKind.Call) && IsShort(place => place.Kind is StepKind.Call or StepKind.Retry || place.IsCalled)),
    ];

    // A native call can be a wait.
    private static bool Shows(ServiceView service, ThreadActivity activity) => service.Captures.Any(capture => capture.Threads
        .Where(busy => busy.Activity == activity || (activity == ThreadActivity.Blocked && busy.IsNative)).Sum(busy => busy.Count) >= 0.2);

    private bool InAll(Func<ServiceView, bool> isInnocent) => services.Count > 0 && services.All(isInnocent);

    private double? Max(ServiceView service, Signal signal) => service.Max(signal, excess.From, excess.To);

    private bool Has(StepKind kind) => excess.Requests.Any(request => request.Steps.Any(step => step.Place.Kind == kind));

    // A step that is short beside a long queue can still be the reason for it, so it also has to be short beside the limit.
    private bool IsShort(Func<Place, bool> counts)
    {
        var times = _slow.ConvertAll(request => request.Steps.Where(step => counts(step.Place)).Sum(step => step.Time));
        return HasSpans && times.Sum() < Small * _slow.Sum(request => request.Time)
            && times.Count(time => time >= excess.Matters / 4) < Excess.MinRequests;
    }

    private bool HasFreeProcessors(ServiceView service)
    {
        if ((Max(service, Signal.EventLoop) ?? Max(service, Signal.Cpu)) is not { } most
            || service.Mean(Signal.CpuWait, excess.From, excess.To) >= 0.5)
        {
            return false;
        }

        // On another machine, a flat use can be the limit of a container.
        var mean = service.Mean(service.Has(Signal.EventLoop) ? Signal.EventLoop : Signal.Cpu, excess.From, excess.To) ?? most;
        var canBeLimited = !service.Has(Signal.MachineBusy) && mean >= Math.Max(0.05, 0.75 * most);
        var limit = Max(service, Signal.CpuLimit) ?? Max(service, Signal.Processors) ?? 1;
        return !canBeLimited && most < 0.6 * Math.Min(limit, 1.5) && mean * (excess.To - excess.From) < Small * excess.Total;
    }
}
