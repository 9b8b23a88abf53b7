using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using System.Text.Json.Nodes;
using Orca.Execution.Users;
using Orca.Plans;

namespace Orca.Execution.Scenarios;

/// <summary>Chooses the rows of a scenario's circular feeds, and notes for an experiment how far its feeds came. Thread-safe.</summary>
/// <param name="options">The run.</param>
/// <param name="scenario">The scenario's index in the plan.</param>
/// <param name="users">The most users that its closed load has at a time.</param>
internal sealed class ScenarioRows(LoadEngineOptions options, int scenario, int users)
{
    private readonly ConcurrentDictionary<object, StrongBox<long>> _taken = new(ReferenceEqualityComparer.Instance);
    private readonly bool _isInExperiment = options.Rows is not null;
    private readonly long _first = options.Rows?.Circular.ElementAtOrDefault(scenario) ?? 0;
    private readonly int _users = users;
    private long _next;

    /// <summary>Gets the place of an iteration under a users stage. Of n users, each owns every n-th row.</summary>
    public long PlaceOf(long user, long iteration)
    {
        if (user >= _users)
        {
            // A change of the load has added this user, and all rows are owned. It begins at a distant one.
            return (long)(SeededRandom.Mix((ulong)user, 0) >> 33) + iteration;
        }

        var toRowOfUserZero = (_users - (_first % _users)) % _users;
        return toRowOfUserZero + user + (iteration * _users);
    }

    /// <summary>Gets the row of a circular feed for the place of an iteration.</summary>
    public long TakeCircular(long place)
    {
        var row = _first + place;
        while (_isInExperiment && Volatile.Read(ref _next) is var next && next <= row)
        {
            Interlocked.CompareExchange(ref _next, row + 1, next);
        }

        return row;
    }

    public void CountUnique(object feed)
    {
        if (_isInExperiment)
        {
            Interlocked.Increment(ref _taken.GetOrAdd(feed, static _ => new()).Value);
        }
    }

    /// <summary>Attaches the next circular row and the most rows taken from one unique feed, if a later run needs them.</summary>
    public void Report()
    {
        var (next, taken) = (Volatile.Read(ref _next), _taken.Values.Select(count => count.Value).DefaultIfEmpty().Max());
        if (next > 0 || taken > 0)
        {
            var positions = new JsonObject { ["circular"] = next, ["unique"] = taken };
            options.Recorder.Attach(options.Tests[scenario].Scenario.Name, FeedPositions.Name, positions.ToJsonString());
        }
    }
}
