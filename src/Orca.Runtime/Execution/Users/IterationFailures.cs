using Orca.Execution.Scenarios;
using Orca.Measurement;
using Orca.Plans;

namespace Orca.Execution.Users;

/// <summary>
/// The failures of a user's current iteration, and whether a threshold on a step or on requests counts each. Thread-safe.
/// </summary>
internal sealed class IterationFailures(ScenarioLoad load)
{
    // An iteration can last for the whole run.
    private const int MostKept = 32;

    private readonly Lock _lock = new();
    private readonly List<Failure> _all = [];

    /// <summary>Gets whether the test or a stream has declared a failure.</summary>
    public bool AreDeclared { get; private set; }

    public Failure OfRequest(RequestFailure request, int endpoint, bool isCovered) =>
        Add(new(request.Kind) { IsCovered = isCovered, IsOfRequest = true, Endpoint = endpoint, OfHandler = request.Thrown });

    /// <summary>Takes a request that succeeded as a retry of those to its endpoint that have failed.</summary>
    public void NoteRetry(in RequestMeasurement request)
    {
        lock (_lock)
        {
            foreach (var failure in _all)
            {
                failure.IsRetried |= request.Failure is null && failure.Endpoint == request.Endpoint;
            }
        }
    }

    public bool WereAllRetried()
    {
        lock (_lock)
        {
            return _all.TrueForAll(failure => !failure.FailsIteration || failure.IsRetried);
        }
    }

    /// <summary>Adds a failure that the test has declared.</summary>
    public void Declared(string kind, string? message, UserStep? step)
    {
        AreDeclared = true;
        var failure = FindRequest(kind, status: null, thrown: null) ?? Add(new(kind));
        failure.FailIteration(kind, message);
        failure.IsCovered |= load.Cover.CoversStep(step?.Name);
    }

    public void OfConnection(string kind, string message, Exception? thrown, bool isCovered)
    {
        AreDeclared = true;
        var failure = thrown is null ? Add(new(kind)) : Find(thrown);
        failure.FailIteration(kind, message);
        failure.IsCovered |= isCovered;
    }

    /// <summary>Notes that an exception has left a step.</summary>
    public void LeftStep(Exception exception, UserStep step)
    {
        var failure = Find(exception);
        failure.IsCovered |= load.Cover.CoversStep(step.Name);
        failure.HasThrown = true;
    }

    /// <summary>Ends an iteration. Returns its first failure after the warm-up, and the first such failure that nothing covers.</summary>
    public (Failure? First, Failure? Uncovered) End(Exception? thrown, ErrorFacts description, bool wasParallel)
    {
        if (thrown is not null)
        {
            Find(thrown).FailIteration(ErrorKind.From(thrown), description, replaces: true);
        }

        lock (_lock)
        {
            // Of parallel branches, Task.WhenAll passes on only one exception. It must not hide the others.
            var mayHide = thrown is not null && wasParallel;
            var fatal = _all.FindAll(failure => failure.IsAfterWarmUp && (failure.FailsIteration || (mayHide && failure.HasThrown)));
            return (fatal.FirstOrDefault(), fatal.Find(failure => !failure.IsCovered));
        }
    }

    private Failure Find(Exception exception)
    {
        lock (_lock)
        {
            if (_all.Find(known => known.Exception == exception) is { } known)
            {
                return known;
            }
        }

        var kind = ErrorKind.From(exception);
        var status = exception is HttpRequestException { StatusCode: { } code } ? $"{(int)code}" : kind;
        var failure = FindRequest(kind, status, exception) ?? Add(new(kind) { Message = ErrorKind.Describe(exception) });
        failure.Exception = exception;
        return failure;
    }

    private Failure? FindRequest(string kind, string? status, Exception? thrown)
    {
        if (!HttpMeasurement.IsOfRequest(kind) && !HttpMeasurement.IsTimeout(kind))
        {
            return null;
        }

        lock (_lock)
        {
            var requests = _all.FindAll(failure => failure is { IsOfRequest: true, Exception: null } && failure.MayHaveCaused(thrown));
            return requests.FindLast(failure => failure.FirstKind == status) ?? requests.LastOrDefault();
        }
    }

    private Failure Add(Failure failure)
    {
        failure.IsAfterWarmUp = load.PartAt(load.Run.Clock.Now) == MeasuredPart.Measured;
        lock (_lock)
        {
            if (_all.Count == MostKept)
            {
                var weightiest = _all.MaxBy(old => old is { IsAfterWarmUp: true, FailsIteration: true } ? old.IsCovered ? 1 : 2 : 0);
                _all.RemoveAt(_all[0] == weightiest ? 1 : 0);
            }

            _all.Add(failure);
        }

        return failure;
    }
}

/// <summary>One failure, however many requests, steps, and exceptions it shows in.</summary>
internal sealed class Failure(string firstKind)
{
    /// <summary>Gets the error kind under which it first showed.</summary>
    public string FirstKind { get; } = firstKind;

    /// <summary>Gets the error kind that it has as the failure of an iteration.</summary>
    public string Kind { get; private set; } = firstKind;

    public ErrorFacts Message { get; set; }

    public Exception? Exception { get; set; }

    /// <summary>Gets the <see cref="RequestFailure.Thrown"/> of a request, or null.</summary>
    public HttpRequestException? OfHandler { get; init; }

    /// <summary>Gets the number of the endpoint whose request failed, or null.</summary>
    public int? Endpoint { get; init; }

    public bool IsOfRequest { get; init; }

    public bool IsRetried { get; set; }

    public bool IsAfterWarmUp { get; set; }

    public bool IsCovered { get; set; }

    public bool FailsIteration { get; private set; }

    /// <summary>Gets or sets whether it was an exception, which the test may have caught.</summary>
    public bool HasThrown { get; set; }

    /// <summary>Returns false for the error of another connection. A test or a handler may replace the request's exception.</summary>
    public bool MayHaveCaused(Exception? thrown) => OfHandler is null
        || thrown is not HttpRequestException { HttpRequestError: not HttpRequestError.Unknown }
        || thrown.GetBaseException() == OfHandler.GetBaseException();

    public void FailIteration(string kind, ErrorFacts message, bool replaces = false)
    {
        (Kind, Message) = FailsIteration && !replaces ? (Kind, Message) : (kind, message);
        FailsIteration = true;
    }
}

/// <summary>The places of a scenario whose failures a threshold counts.</summary>
internal sealed class FailureCover
{
    private readonly List<Threshold> _failures;
    private readonly List<Threshold> _requests;
    private readonly List<Threshold> _streams;

    public FailureCover(RunPlan plan, string scenario)
    {
        var own = plan.Thresholds.Where(threshold => threshold.IsAbout(scenario) && !threshold.IsOfStage).ToList();
        _failures = own.FindAll(threshold => threshold is { CountsFailures: true, Step: not null });
        _requests = own.FindAll(threshold => threshold.Statistic.Kind == StatisticKind.HttpErrors);
        _streams = own.FindAll(threshold => threshold.Statistic.Of == StreamFigure.Errors);
    }

    public bool CoversStep(string? step) => Covers(_failures, step);

    public bool CoversStream(string name) => Covers(_streams, null) || Covers(_streams, name);

    public bool CoversRequest(string step, string endpoint) =>
        Covers(_requests, null) || Covers(_requests, step) || Covers(_requests, endpoint) || Covers(_failures, endpoint);

    private static bool Covers(List<Threshold> thresholds, string? name)
    {
        foreach (var threshold in thresholds)
        {
            if (threshold.Covers(name))
            {
                return true;
            }
        }

        return false;
    }
}
