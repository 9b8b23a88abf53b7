using Orca.Execution.Users;
using Orca.Measurement;
using Orca.Plans;

namespace Orca.Execution.Http;

/// <summary>Lets each failed request of one user fail its steps and its iteration, also after they have ended. Thread-safe.</summary>
internal sealed class RequestOutcomes(SimulatedUser user)
{
    private readonly Lock _lock = new();
    private UserWork _current = new();
    private StatusFailure? _failure;

    /// <summary>Gets the outcomes that the user expects for the rest of its iteration.</summary>
    public StatusSet Expected { get; private set; }

    public bool HasEnded(RequestOwner owner) => owner.Work != _current;

    public void Expect(StatusSet statuses)
    {
        lock (_lock)
        {
            Expected |= statuses;
        }
    }

    public RequestOwner RequestBegins(UserStep? step, MeasuredPart part, bool isBackground) =>
        new(part, isBackground ? null : _current, new(step));

    /// <summary>Adds a failed request, and whether a threshold on requests counts it.</summary>
    public void Add(RequestOwner owner, int endpoint, RequestFailure request, bool isCovered)
    {
        var failure = Describe(request);
        for (var (step, use) = owner.Step; step?.TryFail(use, failure) == true; (step, use) = step.Parent)
        {
            isCovered |= user.Load.Cover.CoversStep(step.Name);
        }

        lock (_lock)
        {
            if (owner.Work == _current)
            {
                _failure ??= failure;
                user.Failures.OfRequest(request, endpoint, isCovered).FailIteration(failure.Kind, failure.Message);
            }
            else if (owner.Work is { HasPassed: true } iteration)
            {
                iteration.HasPassed = false;
                user.Load.Recorder.Rare.FailedLate(failure.Kind, failure.Message, isCovered);
            }
            else if (owner.Work?.HasPassed is null && !isCovered && owner.Part == MeasuredPart.Measured)
            {
                user.Load.Recorder.Rare.Stray();
            }
        }
    }

    /// <summary>Ends an iteration or the user's start. Returns the first request that fails it, or null.</summary>
    /// <param name="hasPassed">Whether it has passed apart from its requests; null unless it is a measured iteration.</param>
    /// <param name="leavesRequests">Whether some requests are still under way.</param>
    public StatusFailure? End(bool? hasPassed, bool leavesRequests)
    {
        if (!leavesRequests)
        {
            return TakeFailure();
        }

        lock (_lock)
        {
            _current.HasPassed = hasPassed is true && _failure is not null ? false : hasPassed;
            _current = new();
            return TakeFailure();
        }
    }

    private static StatusFailure Describe(RequestFailure request) => request.Kind switch
    {
        [>= '1' and <= '9', _, _] => new(HttpMeasurement.StatusPrefix + request.Kind, $"{request.Request} returned {request.Kind}."),
        var kind when HttpMeasurement.IsStatus(kind) => new(kind, $"{request.Request} returned {kind}."),
        HttpMeasurement.TooManyRedirects => new(request.Kind, $"{request.Request} led to {request.Detail()}."),
        _ => new(request.Kind, $"{request.Request} failed: {request.Detail()}"),
    };

    private StatusFailure? TakeFailure()
    {
        var failure = _failure;
        _failure = null;
        Expected = default;
        return failure;
    }
}

/// <summary>An iteration or a start. The next one gets the same object, unless a request can still refer to this one.</summary>
internal sealed class UserWork
{
    /// <summary>Gets or sets whether a measured iteration that has ended counts as passed. It is null for any other work.</summary>
    public bool? HasPassed { get; set; }
}

/// <summary>The work and the step that sent a request, which can end before it. A request in the background has no work.</summary>
internal readonly record struct RequestOwner(MeasuredPart Part, UserWork? Work, StepUse Step);

/// <summary>A request that fails its step and iteration, unless they fail for another reason.</summary>
internal sealed record StatusFailure(string Kind, string Message);
