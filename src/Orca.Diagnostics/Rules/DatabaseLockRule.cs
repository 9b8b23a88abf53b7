using Orca.Diagnostics.Claims;
using Orca.Diagnostics.Model;
using Orca.Results.Profiles;
using static Orca.Diagnostics.Claims.Words;

namespace Orca.Diagnostics.Rules;

/// <summary>Threads wait for the lock of a database in the service's process. Only there, stacks show that wait.</summary>
internal sealed class DatabaseLockRule(Instance at) : IRule
{
    private readonly HotPath? _waiters = FindWaiters(at);

    // Whether the driver's wait counts as a query, or as own code, depends on the step of the transaction and on who listens.
    public double Explain(Piece piece) =>
        _waiters is not null && at.Has(piece) && (piece.Place.IsQuery || piece.Place.IsOwn) ? piece.Time : 0;

    public bool Causes(string kind) => _waiters is not null && kind is Kinds.Threads or Kinds.Machine;

    public IFigures Measure(Claim claim)
    {
        var queries = claim.Pieces.FindAll(piece => piece.Place.IsQuery);
        var query = queries.Size() >= Excess.NotableShare * claim.Pieces.Size() && queries is not []
            ? queries.Largest(piece => piece.Place.Name).Key
            : null;

        // Whoever has the lock is busy with something else while the others wait.
        var during = at.Stacks.Captures.Where(capture => capture.ListPaths().Any(Waits)).ToList();
        var others = HotPath.List(Stacks.Mean(during).Where(path => !Waits(path) && path.Own is not null));
        var holder = others is [{ Time: >= Stacks.FewThreads } busiest, ..] ? busiest : null;
        return new Figures(_waiters!, query, claim.WithEffects.Max(piece => piece.Time), holder);
    }

    private static bool Waits(CallPath path) => path.Frames[^1] == ProfileFrame.DatabaseLockWait;

    // By Little's law, the waiters have to be a large part of the requests that are inside the service.
    private static HotPath? FindWaiters(Instance at)
    {
        var seconds = at.Requests.Where(request => request.HasSpans).Sum(request => request.Weight * (request.Time - request.BeforeServer));
        var least = Math.Max(Stacks.FewThreads, Excess.NotableShare * seconds / (at.Excess.To - at.Excess.From));
        return HotPath.Of(at.Stacks.Paths.Where(Waits)) is { } waiters && waiters.Time >= least ? waiters : null;
    }

    private sealed record Figures(HotPath Waiters, string? Query, double Most, HotPath? Holder) : IFigures
    {
        public Wording Word(string service)
        {
            var text = $"Requests waited for SQLite's write lock in {Waiters.Own?.Place ?? service}: "
                + $"{Count(Waiters.Time, "thread")} on average, for up to {Time(Most)}.";
            var holder = Holder is null
                ? "Only one connection can write at a time, so look for long or needless transactions."
                : $"Meanwhile, {Holder.Own!.Place} was busy, and may have held it.";
            return new([text, holder], [Query is null ? null : $"They waited mostly to run \"{Query}\"."], Signal.Threads);
        }
    }
}
