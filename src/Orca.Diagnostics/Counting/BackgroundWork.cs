using Orca.ServiceHook;

namespace Orca.Diagnostics.Counting;

/// <summary>Collects the signs of work in one process that no request accounts for. Not thread-safe.</summary>
internal sealed class BackgroundWork
{
    private readonly Dictionary<string, int> _queries = [];
    private readonly Latest<string, bool> _requests = new(count: 50_000);
    private double? _timersAtStart;

    /// <summary>Gets the queries that ran outside any request. EF Core and its driver report the same ones.</summary>
    public int Queries => _queries.Values.DefaultIfEmpty().Max();

    public int NewTimers { get; private set; }

    /// <summary>Notes the trace of any client's request, sampled or not.</summary>
    public void AddRequest(string trace) => _requests[trace] = true;

    public void AddQuery(string reporter, string trace)
    {
        if (trace is [] || (trace != HookProtocol.OwnTrace && !_requests[trace]))
        {
            _queries[reporter] = _queries.GetValueOrDefault(reporter) + 1;
        }
    }

    public void NoteTimers(double count)
    {
        _timersAtStart ??= count;
        NewTimers = (int)(count - _timersAtStart.Value);
    }
}
