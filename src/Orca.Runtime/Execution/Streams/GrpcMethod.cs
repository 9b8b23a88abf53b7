using Orca.Execution.Scenarios;
using Orca.Measurement;

namespace Orca.Execution.Streams;

/// <summary>Counts the calls of a gRPC method that looked unary as streams, once another of its calls has streamed. Thread-safe.</summary>
internal sealed class GrpcMethod(ScenarioLoad load, int endpoint)
{
    // Most methods are unary, and would keep their calls forever.
    private const int MostKept = 1_000;

    private readonly List<ShortCall> _kept = [];
    private volatile bool _hasStreamed;

    public void Streamed()
    {
        lock (_kept)
        {
            _hasStreamed = true;
            _kept.ForEach(Record);
            _kept.Clear();
        }
    }

    public void Add(in ShortCall call)
    {
        if (_kept.Count >= MostKept && !_hasStreamed)
        {
            return;
        }

        lock (_kept)
        {
            if (_hasStreamed)
            {
                Record(call);
            }
            else
            {
                _kept.Add(call);
            }
        }
    }

    private void Record(ShortCall call)
    {
        var (recorder, clock, part) = (load.Recorder, load.Run.Clock, load.PartOfStreamAt(call.Began));
        var number = recorder.Streams.NumberOf(recorder.Endpoints.NameOf(endpoint));
        var figures = recorder.Stream(part, number, StreamMeasurement.Connection);
        figures.Opened++;
        figures.Sent += call.Sent.Messages;
        figures.SentOutside += load.IsUnderLoad(call.Sent.At) ? 0 : call.Sent.Messages;
        figures.BytesSent += call.Sent.Bytes;
        figures.Received += call.Received.Messages;
        figures.ReceivedOutside += load.IsUnderLoad(call.Received.At) ? 0 : call.Received.Messages;
        figures.BytesReceived += call.Received.Bytes;

        var hasReply = call.Received.Messages > 0;
        var silence = call.Ended - (hasReply ? call.Received.At : call.Began);
        var gap = MeasuredStream.IsNotable(clock.Duration(silence), hasReply) ? clock.Nanoseconds(silence) : -1;
        figures.Gap.RecordIfKnown(gap);
        figures.First.RecordIfKnown(hasReply ? clock.Nanoseconds(call.Received.At - call.Began) : gap);

        // The failed request has the error's message.
        var how = call.Status is { } status ? $"{call.EndedBy} {GrpcStatus.NameOf(status)}" : call.EndedBy;
        var duration = clock.Nanoseconds(call.Ended - call.Began);
        recorder.StreamEnded(part, number, StreamMeasurement.Connection, duration, how, call.IsError ? "" : null);
    }
}

/// <summary>A gRPC call that has ended with at most one message in each direction.</summary>
internal readonly record struct ShortCall(long Began, long Ended, Held Sent, Held Received, string EndedBy, int? Status, bool IsError);

/// <summary>One direction of such a call, with the timestamp of its message.</summary>
internal readonly record struct Held(int Messages, long Bytes, long At);
