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

    public int CallsAtOnce { get; set; }

    public long Counted => Steps.Values.Sum(step => step.Counted);
}

/// <summary>The counted requests of one step to one endpoint.</summary>
internal sealed class StepTally
{
    private readonly Dictionary<WorkKind, KindTally> _kinds = [];

    public long Counted { get; set; }

    public TimeSpan? FirstResponse { get; set; }

    /// <summary>Gets the commands of EF Core that the hook has seen.</summary>
    public KindTally Commands { get; } = new();

    /// <summary>Gets or sets whether a request had more queries than such commands.</summary>
    public bool HasOtherQueries { get; set; }

    public bool HasUnknownRows { get; set; }

    /// <summary>Gets the places at which a thread was blocked.</summary>
    public KindTally Waits { get; } = new();

    public KindTally this[WorkKind kind] =>
        _kinds.GetValueOrDefault(kind) ?? (_kinds[kind] = new(exactBelow: kind == WorkKind.Allocated ? 1_000 : 100));
}

/// <summary>One kind of count for some requests.</summary>
/// <param name="exactBelow">A power of ten. In the histogram, larger counts keep only as many digits.</param>
internal sealed class KindTally(int exactBelow = 100)
{
    public long Requests { get; private set; }

    public long Sum { get; private set; }

    /// <summary>Gets how many requests had each count.</summary>
    public Dictionary<int, long> Histogram { get; } = [];

    public Dictionary<ItemKey, long> Items { get; } = [];

    public void AddRequest(long count) => Change(count, 1);

    public void RemoveRequest(long count) => Change(count, -1);

    private int Round(int count) => count < exactBelow ? count : 10 * Round(count / 10);

    private void Change(long count, int requests)
    {
        Requests += requests;
        Sum += count * requests;
        var bucket = Round(int.CreateSaturating(count));
        Histogram[bucket] = Histogram.GetValueOrDefault(bucket) + requests;
        if (Histogram[bucket] == 0)
        {
            Histogram.Remove(bucket);
        }
    }
}

/// <summary>A query, a call, or a type, at one place in one instance.</summary>
internal readonly record struct ItemKey(string Name, string Instance, int Site, int Statement)
{
    public static ItemKey Of(TargetSpan span) => new(span.Name, span.Service, span.Site, span.Statement);
}
