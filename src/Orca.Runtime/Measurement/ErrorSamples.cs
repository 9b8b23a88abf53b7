using System.Collections.Concurrent;

namespace Orca.Measurement;

/// <summary>Keeps the first message of each error kind, for the iterations and for each step of a scenario. Limited in number and length.</summary>
internal sealed class ErrorSamples(Func<string, string> mask, int maxCharacters = ErrorSamples.MaxCharacters)
{
    public const int MaxCount = 1_000;

    public const int MaxCharacters = 1_000;

    /// <summary>The maximum length of a request with its response, headers and bodies included.</summary>
    public const int MaxExample = 8_000;

    /// <summary>Stands for the iterations where a step's number is expected.</summary>
    public const int Iterations = -1;

    // Masking a long message takes milliseconds, which would hold up the load of a test whose errors all have different kinds.
    private const int FullCount = 100;

    private readonly ConcurrentDictionary<long, ErrorFacts> _samples = new();
    private readonly ConcurrentDictionary<long, string> _firstRequests = new();
    private int _taken;

    /// <summary>Returns whether a message would be kept.</summary>
    public bool Wants(MeasuredPart part, int step, int kind) => Volatile.Read(ref _taken) < MaxCount && !_samples.ContainsKey(Key(part, step, kind));

    public void Offer(MeasuredPart part, int step, int kind, ErrorFacts facts)
    {
        if (Wants(part, step, kind) && _samples.TryAdd(Key(part, step, kind), Abridge(facts).Clean(mask, maxCharacters)))
        {
            Interlocked.Increment(ref _taken);
        }
    }

    /// <summary>Keeps the first failed request of each kind: method and address, and on the next line the response's body or the error.</summary>
    /// <remarks>If a later request of the same kind had another address, only the part that they share remains, such as <c>GET http://shop.test/products/…</c>.</remarks>
    public void OfferRequest(MeasuredPart part, int step, int kind, RequestFailure failure)
    {
        var request = failure.Request;
        if (!_samples.TryGetValue(Key(part, step, kind), out var sample))
        {
            if (Wants(part, step, kind))
            {
                _firstRequests.TryAdd(Key(part, step, kind), request);
                Offer(part, step, kind, new() { Request = request, Message = failure.Detail(), Cause = failure.Cause });
            }

            return;
        }

        var line = sample.Request!;
        if (_firstRequests.GetValueOrDefault(Key(part, step, kind)) != request && Share(line, request) is var shared && shared != line)
        {
            _samples[Key(part, step, kind)] = sample with { Request = shared };
        }
    }

    public ErrorFacts Find(MeasuredPart part, int step, int kind) => _samples.GetValueOrDefault(Key(part, step, kind));

    /// <summary>Returns what two different requests have in common, and an ellipsis.</summary>
    public static string Share(string a, string b)
    {
        var (addressA, addressB) = (a.IndexOf(' ', StringComparison.Ordinal) + 1, b.IndexOf(' ', StringComparison.Ordinal) + 1);
        var method = a[..addressA] == b[..addressB] ? a[..addressA] : "";
        var same = a.AsSpan(addressA).CommonPrefixLength(b.AsSpan(addressB));
        return $"{method}{a.AsSpan(addressA, a.AsSpan(addressA, same).LastIndexOf('/') + 1)}…";
    }

    // The mask recognizes an address with a password only as a whole, so no word is split.
    private ErrorFacts Abridge(ErrorFacts facts)
    {
        var most = maxCharacters / 5;
        if (Volatile.Read(ref _taken) < FullCount || facts.Message is not { } message || message.Length <= most)
        {
            return facts;
        }

        var end = message.AsSpan(0, most).LastIndexOfAny(' ', '\n', '"');
        return facts with { Message = $"{message.AsSpan(0, Math.Max(0, end))}…" };
    }

    private static long Key(MeasuredPart part, int step, int kind) => ((long)part << 48) | ((long)(step + 1) << 24) | (uint)kind;
}
