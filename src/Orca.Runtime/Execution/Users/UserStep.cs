using Orca.Execution.Http;
using Orca.Measurement;
using Orca.Plans;

namespace Orca.Execution.Users;

/// <summary>A step of a user. It is used again for the same name, after it has ended and its result was taken.</summary>
internal abstract class UserStep(SimulatedUser user, string name) : Step
{
    /// <summary>What goes on in the step. <see cref="UserActivity"/> changes it.</summary>
    public Activity Activity;

    private static readonly AsyncLocal<UserStep?> Flow = new();

    private static readonly StatusFailure Passed = new("", "");
    private static readonly StatusFailure Closed = new("", "");

    // The first failed request or, if the step ended without one, one of the two marks above.
    private StatusFailure? _outcome;
    private MeasuredPart _part;
    private HttpClient? _http;
    private string? _failKind;
    private string? _failMessage;
    private long _began;
    private bool _hasThought;
    private int _openBodies;
    private UserStep[]? _outerOfParent;

    // The contexts around and inside the last action. With the same one around the next, entering the flow allocates nothing.
    private ExecutionContext? _outer;
    private ExecutionContext? _inner;

    public override string Name => name;

    public override HttpClient Http => _http = user.OwnHttp.ClientOf(this, _http);

    /// <summary>Gets the recorder's number for the step's name.</summary>
    public int Number { get; } = user.Load.Recorder.StepOf(name);

    /// <summary>Gets or sets the next step in the list of spare ones.</summary>
    public UserStep? NextSpare { get; set; }

    /// <summary>Gets a number that changes each time this object is used again.</summary>
    public int Use { get; private set; }

    /// <summary>Gets the step in whose flow this one began.</summary>
    public StepUse Parent { get; private set; }

    /// <summary>Gets the steps around this one, each name once. The array never changes.</summary>
    public UserStep[] Outer { get; private set; } = [];

    /// <summary>Gets whether a request in it has outlived its step, so that this object must not be used again.</summary>
    public bool IsHeld { get; private set; }

    public bool IsOpen { get; set; }

    public bool HasRequests { get; set; }

    public StatusSet Expected { get; private set; }

    /// <summary>Gets or sets the token with which a poll around this step ends a repeated question at its timeout.</summary>
    public CancellationToken PollLimit { get; set; }

    protected SimulatedUser User => user;

    /// <summary>Gets the flow of the code that awaits the step.</summary>
    protected ExecutionContext? OuterFlow => _outer;

    /// <summary>Returns the open step of a user in whose flow the caller runs, or null.</summary>
    public static UserStep? FindCurrent(SimulatedUser user) => Flow.Value is { IsOpen: true } step && step.User == user ? step : null;

    public void Begin(UserStep? parent, long now)
    {
        _part = user.PartAt(now);
        _began = now;
        _failKind = null;
        _failMessage = null;
        _outcome = null;
        Use++;
        Expected = default;
        Activity = default;
        if (parent != Parent.Step || parent?.Outer != _outerOfParent)
        {
            _outerOfParent = parent?.Outer;
            Outer = parent is null ? [] : [.. parent.Outer.Append(parent).Where(outer => outer.Number != Number)];
            if (Outer is [.., var nearest])
            {
                user.Load.Recorder.Rare.Nested(Number, nearest.Number);
            }
        }

        Parent = new(parent);
        IsOpen = true;
        HasRequests = false;
        _hasThought = false;
        PollLimit = parent?.PollLimit ?? default;
        user.Activity.BeginStep(Parent);
    }

    /// <summary>Notes that the test thinks in this step. Orca also leaves other waits out, such as that for a token.</summary>
    public void NoteThinking()
    {
        _hasThought = true;
        Array.ForEach(Outer, static outer => outer._hasThought = true);
    }

    /// <summary>Makes this the step of the caller's flow, and of all flows that start from it, until <see cref="Exit"/>.</summary>
    public void Enter()
    {
        var outer = ExecutionContext.Capture();
        if (outer is not null && outer == _outer)
        {
            ExecutionContext.Restore(_inner!);
            return;
        }

        Flow.Value = this;
        (_outer, _inner) = (outer, ExecutionContext.Capture());
    }

    public void Exit()
    {
        if (_outer is not null && ExecutionContext.Capture() == _inner)
        {
            ExecutionContext.Restore(_outer);
        }
        else
        {
            // The action has set values of its own, which stay.
            Flow.Value = Parent.Step;
        }
    }

    public override void Expect(params int[] statuses) => Expected |= StatusSet.Of(statuses);

    public override void Expect(params string[] statuses) => Expected |= StatusSet.Of(statuses);

    public override void Fail(string kind, string? message = null)
    {
        ArgumentException.ThrowIfNullOrEmpty(kind);
        if (Interlocked.CompareExchange(ref _failKind, kind, null) is null)
        {
            _failMessage = message;
        }

        user.Fail(kind, message, this);
    }

    /// <summary>Counts the responses in it whose body the test has yet to read.</summary>
    public void CountOpenBody(int change) => Interlocked.Add(ref _openBodies, change);

    /// <summary>Fails one use of the step by a request, also if it has ended. Returns false if it is in another use by now.</summary>
    public bool TryFail(int use, StatusFailure failure)
    {
        if (use != Use)
        {
            return false;
        }

        if (Interlocked.CompareExchange(ref _outcome, failure, null) is not null
            && ReferenceEquals(Interlocked.CompareExchange(ref _outcome, Closed, Passed), Passed))
        {
            user.Load.Recorder.StepFailedLate(_part, Number, failure.Kind, failure.Message);
            user.Load.Stages?.FindStep(_began, Number)?.Failed += 1;
        }

        return true;
    }

    /// <summary>Closes the step and records it.</summary>
    public void End(Exception? failure)
    {
        var (recorder, clock) = (user.Load.Recorder, user.Load.Run.Clock);
        var now = clock.Now;
        var time = clock.Nanoseconds(Math.Max(0, now - _began - Activity.ThinkTime(now)));
        var (isCut, kind) = (failure is not null && user.IsCut, _failKind ?? (failure is null ? null : ErrorKind.From(failure)));
        user.Activity.EndStep(this);
        var leavesRequests = Activity.Working + _openBodies > 0;
        for (var held = leavesRequests ? this : null; held is not null; held = held.Parent.HasEnded ? null : held.Parent.Step)
        {
            held.IsHeld = true;
        }

        var request = Interlocked.CompareExchange(ref _outcome, kind is null ? Passed : Closed, null);
        user.Ended(Counted.Step, Number, _part, this, now, isGivenUp: isCut || (kind is not null && HttpMeasurement.IsTimeout(kind)));

        // Most stops only dispose something, which isn't worth a row.
        if (user.IsMuted || (name == StepMeasurement.StopUser && !HasRequests))
        {
            return;
        }

        CountThinking(now);
        if (user.Load.Stages?.FindStep(_began, Number) is { } inStage)
        {
            inStage.Times.RecordIfKnown(isCut ? -1 : time);
            inStage.Failed += !isCut && (kind ?? request?.Kind) is not null ? 1 : 0;
            inStage.Interrupted += isCut ? 1 : 0;
        }

        using var secrets = kind is null && request is null ? default : user.HideSecrets();
        if (isCut)
        {
            recorder.StepInterrupted(_part, Number);
        }
        else if (failure is not null)
        {
            user.Failures.LeftStep(failure, this);
            user.Requests?.KeepLast();
            recorder.Step(_part, Number, time, kind, _failMessage ?? ErrorKind.Describe(failure));
        }
        else if (kind is not null)
        {
            recorder.Step(_part, Number, time, kind, _failMessage);
        }
        else
        {
            recorder.Step(_part, Number, time, request?.Kind, request?.Message);
        }
    }

    private void CountThinking(long now)
    {
        if (_hasThought && Activity.ThinkTime(now) > 0)
        {
            user.Load.Recorder.OwnStep(_part, Number).WithThinking++;
        }
    }
}

/// <summary>One use of a step. Without a step, it stands for the user outside all steps.</summary>
internal readonly record struct StepUse(UserStep? Step, int Use)
{
    public StepUse(UserStep? step)
        : this(step, step?.Use ?? 0)
    {
    }

    public bool HasEnded => Step is not null && (!Step.IsOpen || Step.Use != Use);
}
