using Orca.Execution.Http;
using Orca.Measurement;
using Orca.Plans;

namespace Orca.Execution.Users;

/// <summary>A step of a user. It is used again after it has ended and its result was taken.</summary>
internal abstract class UserStep : Step
{
    private readonly SimulatedUser _user;
    private MeasuredPart _part;
    private HttpClient? _http;
    private string _name = "";
    private string? _failKind;
    private string? _failMessage;
    private long _began;
    private long _thinkTimeBefore;

    protected UserStep(SimulatedUser user) => _user = user;

    public override string Name => _name;

    public override HttpClient Http => _http = _user.OwnHttp.ClientOf(this, _http);

    /// <summary>Gets the recorder's number for the step's name.</summary>
    public int Number { get; private set; }

    /// <summary>Gets or sets the next step in the list that this one is in: the open ones, opened before, or the spare ones.</summary>
    public UserStep? Previous { get; set; }

    /// <summary>Gets a number that changes each time this object is used again.</summary>
    public int Use { get; private set; }

    public StatusSet Expected { get; private set; }

    public StatusFailure? StatusFailure { get; set; }

    protected SimulatedUser User => _user;

    public void Begin(string name, long now)
    {
        _name = name;
        _part = _user.Part;
        (_failKind, _failMessage) = (null, null);
        (Use, Expected, StatusFailure) = (Use + 1, default, null);
        _thinkTimeBefore = _user.Steps.ThinkTime;
        Number = _user.Load.Recorder.StepOf(name);
        _began = now;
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

        _user.Fail(kind, message);
    }

    /// <summary>Closes the step and records it, unless the end of the run interrupted it.</summary>
    public void End(Exception? failure)
    {
        var run = _user.Load.Run;
        var time = run.Clock.Now - _began;
        _user.Steps.Close(this);
        if (run.IsClosed || (failure is not null && _user.Cut.IsCancellationRequested))
        {
            return;
        }

        time = run.Clock.Nanoseconds(Math.Max(0, time - (_user.Steps.ThinkTime - _thinkTimeBefore)));
        if (_failKind is not null || failure is not null)
        {
            _user.Load.Recorder.Step(_part, Number, time, _failKind ?? ErrorKind.From(failure!), _failMessage ?? (failure is null ? null : ErrorKind.GetMessage(failure)));
        }
        else if (StatusFailure is not null || _user.Outcomes?.TryHold(this, time) != true)
        {
            _user.Load.Recorder.Step(_part, Number, time, StatusFailure?.Kind, StatusFailure?.Message);
        }
    }
}
