using Orca.Measurement;

namespace Orca.Execution.Http;

/// <content>What a diagnosis learns about a traced request.</content>
internal sealed partial class RequestMeter
{
    /// <summary>Gets or sets the trace, if the request was chosen for one.</summary>
    public TraceParent? Trace
    {
        get;
        set
        {
            StopWaiting(field);
            field = value;
            if (value is not null)
            {
                user.Load.Recorder.Traces.NoteWaiting(value, _clock.At(_clock.Now));
            }
        }
    }

    /// <summary>Returns a new trace if the request is chosen for one.</summary>
    public TraceParent? PickTrace(TraceShares shares)
    {
        // The table of endpoints keeps a name for good, so it gets none before the request's secrets are known.
        var method = (_request as UserRequest)?.MethodOverride ?? _request!.Method;
        var routes = user.Load.Recorder.Endpoints.Routes;
        var name = shares.IsPerEndpoint ? _endpoint ?? EndpointTable.Name(method.Method, _request!.RequestUri!, routes: routes) : "";
        return shares.Pick(user.Load.Recorder.Name, name, _owner.Part);
    }

    private void StopWaiting(TraceParent? trace)
    {
        if (trace is not null)
        {
            user.Load.Recorder.Traces.NoteAnswered(trace);
        }
    }

    private void RecordTrace(TraceParent trace, in RequestMeasurement measured, long time)
    {
        StopWaiting(trace);
        var (recorder, taken) = (user.Load.Recorder, TimeSpan.FromTicks(Math.Max(0, time) / TimeSpan.NanosecondsPerTick));
        var request = new TracedRequest(trace.TraceId, recorder.Name, recorder.Endpoints.NameOf(measured.Endpoint), SentAt, taken,
            measured.Status);
        recorder.Traces.Add(
            request with { SpanId = trace.SpanId, Step = recorder.NameOfStep(_step) }, RecentTraces.KeepFor(user.Load.Interval));
    }
}
