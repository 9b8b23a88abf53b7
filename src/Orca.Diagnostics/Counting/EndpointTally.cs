using Orca.Diagnostics.Model;
using Orca.Plans;

namespace Orca.Diagnostics.Counting;

/// <summary>The traced requests to one endpoint.</summary>
internal sealed class EndpointTally
{
    public OrderedDictionary<string, StepTally> Steps { get; } = [];

    public CallCoverage Calls { get; } = new();

    /// <summary>Gets or sets how many got a response, but no server's span.</summary>
    public long Unseen { get; set; }

    /// <summary>Gets or sets how many were counted although some of their spans are missing.</summary>
    public long Cut { get; set; }

    /// <summary>Gets or sets how many of their queries began more than a second after the response.</summary>
    public long LateQueries { get; set; }

    public long Counted => Steps.Values.Sum(step => step.Counted);
}

/// <summary>The counted requests of one step to one endpoint.</summary>
internal sealed class StepTally
{
    private readonly Dictionary<WorkKind, KindTally> _kinds = [];

    public long Counted { get; set; }

    public KindTally this[WorkKind kind] => _kinds.GetValueOrDefault(kind) ?? (_kinds[kind] = new());
}

/// <summary>One kind of count for some requests.</summary>
internal sealed class KindTally
{
    public long Requests { get; private set; }

    public long Sum { get; private set; }

    /// <summary>Gets how many requests had each count, rounded down to two digits.</summary>
    public Dictionary<int, long> Histogram { get; } = [];

    public Dictionary<ItemKey, long> Items { get; } = [];

    public void AddRequest(int count) => Change(count, 1);

    public void RemoveRequest(int count) => Change(count, -1);

    private static int Round(int count) => count < 100 ? count : 10 * Round(count / 10);

    private void Change(int count, int requests)
    {
        Requests += requests;
        Sum += count * requests;
        var bucket = Round(count);
        Histogram[bucket] = Histogram.GetValueOrDefault(bucket) + requests;
        if (Histogram[bucket] == 0)
        {
            Histogram.Remove(bucket);
        }
    }
}

/// <summary>A query, a call, or a type, at one place in one instance.</summary>
internal readonly record struct ItemKey(string Name, string Instance, int Site)
{
    public static ItemKey Of(TargetSpan span) => new(span.Name, span.Service, span.Site);
}
