using Orca.Measurement;

namespace Orca.Diagnostics.Model;

/// <summary>Gets each traced request with its spans, one at a time.</summary>
internal interface ITraceTally
{
    /// <summary>Notes a traced request, whether or not its spans will come.</summary>
    void Expect(TracedRequest request);

    /// <summary>Adds a request with all spans that have arrived.</summary>
    void Add(TracedRequest request, IReadOnlyList<TargetSpan> spans, bool lacksSpans);
}
