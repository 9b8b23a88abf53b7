namespace Orca.Execution.Streams;

/// <summary>Recognizes the attempts of a user's gRPC calls that its channel cancels because another one has won. Thread-safe.</summary>
/// <remarks>Nothing on the wire links the attempts of a call. So any attempt of the same method at the same time counts.</remarks>
internal sealed class HedgedCalls
{
    /// <summary>The header of each attempt but the first.</summary>
    public const string Header = "grpc-previous-rpc-attempts";

    private readonly Dictionary<int, Timestamps> _methods = [];

    public void Repeated(int endpoint, long now)
    {
        lock (_methods)
        {
            _methods[endpoint] = _methods.GetValueOrDefault(endpoint) with { Repeated = now };
        }
    }

    // Without a delay between them, the second attempt can begin before the first.
    public void Answered(int endpoint, long now, bool isRepeat)
    {
        lock (_methods)
        {
            var known = _methods.GetValueOrDefault(endpoint);
            _methods[endpoint] = new(isRepeat ? now : known.Repeated, Answered: now, AnsweredBefore: known.Answered);
        }
    }

    public bool HasWinner(int endpoint, long began, bool isAnswered)
    {
        lock (_methods)
        {
            var last = _methods.GetValueOrDefault(endpoint);
            return last.Repeated >= began && (isAnswered ? last.AnsweredBefore : last.Answered) >= began;
        }
    }

    private readonly record struct Timestamps(long? Repeated, long? Answered, long? AnsweredBefore);
}
