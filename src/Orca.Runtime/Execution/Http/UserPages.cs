using Orca.Execution.Scenarios;
using Orca.Execution.Users;
using Orca.Measurement;

namespace Orca.Execution.Http;

/// <summary>Connects the pages of one user to its run. Thread-safe.</summary>
internal sealed class UserPages(SimulatedUser user, UserHttp http) : PageMeter
{
    private string? _traceState;
    private volatile bool _isAtLogin;
    private Redirects? _atLogin;

    public TypedPasswords Passwords { get; } = new();

    /// <summary>Gets or sets how the last page that was redirected began.</summary>
    public Redirects? LastRedirects { get; set; }

    public override bool IsInStep => user.CurrentStep is not null;

    public override bool LoadsAssets => user.Load.Http.Settings.Assets;

    public override bool UsesLibraries => user.Load.Http.Settings.Libraries;

    public override bool HasHandlers => user.Load.Http is not { Transport: null, Handlers.IsEmpty: true };

    public override object? Cache
    {
        get => http.Cookies.Cache;
        set => http.Cookies.Cache = value;
    }

    public override object? Storage
    {
        get => http.Cookies.Storage;
        set => http.Cookies.Storage = value;
    }

    public override string NameOf(Uri address)
    {
        // Outside the test's own steps, a call becomes a step that has the name of its endpoint.
        var path = EndpointTable.Name("", address, user.Load.Http.Target, user.Load.Recorder.Endpoints.Routes);
        foreach (var name in user.Load.EndpointsInThresholds)
        {
            if (name.EndsWith(path, StringComparison.Ordinal) && !IsInStep)
            {
                user.Load.Recorder.Rare.NamedStep(name);
            }
        }

        return path.TrimStart();
    }

    public override bool Expects(int status) =>
        (user.Load.Http.Expected | http.Outcomes.Expected | (user.CurrentStep?.Expected ?? default)).Contains(status);

    public override void Transcribe(Func<string> describe)
    {
        if (user.Load.Recorder.HasTranscript && !user.IsMuted)
        {
            using var secrets = user.HideSecrets();
            user.Load.Recorder.TranscribeAction(user.CurrentStep?.Number ?? user.Load.HttpStep, describe());
        }
    }

    public override void FilledPassword(string field, string password)
    {
        Passwords.Add(field, password);
        NoteLogin();
    }

    public override void SentToLogin(Uri address) => SentToLogin(LastRedirects, address);

    /// <summary>Does the same for a request without a page, whose log-in is a later request.</summary>
    public void RedirectedToLogin(Redirects first, Uri address)
    {
        _isAtLogin = true;
        SentToLogin(first, address);
    }

    /// <summary>Counts a request as an attempt to log in, if it answers such a redirect.</summary>
    public void NoteLoginAttempt(HttpRequestMessage request)
    {
        if (_isAtLogin && request.Content is not null
            && (LoginAddresses.IsOfSession(request.RequestUri!) || Credentials.FindNamed(RequestText.SentText(request)).Any()))
        {
            _isAtLogin = false;
            NoteLogin();
        }
    }

    /// <summary>Notes the end of an iteration. A log-in in the next one doesn't answer its redirects.</summary>
    public void IterationEnded()
    {
        _atLogin = null;
        Passwords.ForgetOldest();
    }

    public override void RepeatedCall(string stepName)
    {
        if (!IsInStep && !user.IsMuted)
        {
            user.Load.Recorder.OwnStep(user.PartAt(user.Load.Run.Clock.Now), user.Load.Recorder.StepOf(stepName)).Repeats++;
        }
    }

    public override void LeftCircuit(Uri address)
    {
        using var secrets = http.Recent.HideInEndpoint();
        user.Load.Recorder.Rare.LeftCircuit(NameOf(address));
    }

    public override void BlockedForm(string kind, string sentence)
    {
        using var secrets = user.HideSecrets();
        user.Load.Recorder.Rare.BlockedForm(kind, sentence);
    }

    public override void Discount(TimeSpan time) => user.Activity.Discount(new(user.CurrentStep), user.Load.Run.Clock.Units(time));

    public override void Watched(string stepName, bool wasLate)
    {
        using var secrets = user.HideSecrets();
        user.Load.Recorder.Rare.Watched(stepName, wasLate);
    }

    public override void CloseAfterIteration(Func<ValueTask> close) => user.CloseAfterIteration(close);

    public override ActionTrace? TraceAction(Uri server)
    {
        if (user.Load.Run.Traces is not { } sampler || user.CurrentStep is not { } step
            || !Origins.AreSame(server, user.Load.Http.Target)
            || sampler.Pick(user.Load.Recorder.Name, user.Load.Recorder.NameOfStep(step.Number), user.Part) is not { } trace)
        {
            return null;
        }

        _traceState ??= TracedRequest.StateOfUser + TraceParent.Create().SpanId;
        return new TracedAction(trace, user.Load, step.Number, _traceState);
    }

    public override void SentAsRecorded(string value) => user.NoteRecorded(value);

    public void AssetMissing(Uri address, int status) => user.Load.Recorder.Rare.AssetMissing(NameOf(address), status);

    private void SentToLogin(Redirects? first, Uri address)
    {
        if (first is not { IsExpected: true })
        {
            using var secrets = http.Recent.HideInEndpoint();
            user.Load.Recorder.Rare.SentToLogin(PathOf(address), first?.Endpoint);
            _atLogin = first;
        }
    }

    private void NoteLogin() => user.Load.Recorder.Rare.FilledPassword(Interlocked.Exchange(ref _atLogin, null)?.Endpoint);

    private string PathOf(Uri address) =>
        EndpointTable.Name("", address, user.Load.Http.Target, user.Load.Recorder.Endpoints.Routes).TrimStart();

    /// <summary>To a diagnosis, an action is a request whose endpoint is the name of its step.</summary>
    private sealed class TracedAction : ActionTrace
    {
        private readonly TraceParent _trace;
        private readonly ScenarioLoad _load;
        private readonly int _step;
        private readonly TimeSpan _start;

        public TracedAction(TraceParent trace, ScenarioLoad load, int step, string state)
        {
            (_trace, _load, _step) = (trace, load, step);
            _start = Now;
            Headers = new Dictionary<string, string> { [TraceParent.Header] = $"{_trace}", ["tracestate"] = state };
            load.Recorder.Traces.NoteWaiting(_trace, _start);
        }

        public override IDictionary<string, string> Headers { get; }

        private TimeSpan Now => TimeSpan.FromTicks(Math.Max(0, _load.Run.Clock.At(_load.Run.Clock.Now).Ticks));

        public override void End(TimeSpan? time)
        {
            var (recorder, status) = (_load.Recorder, time is null ? 0 : 200);
            var action = new TracedRequest(_trace.TraceId, recorder.Name, recorder.NameOfStep(_step), _start, time ?? Now - _start, status);
            recorder.Traces.NoteAnswered(_trace);
            recorder.Traces.Add(
                action with { SpanId = _trace.SpanId, Step = action.Endpoint, IsClick = true }, RecentTraces.KeepFor(_load.Interval));
        }
    }
}
