using Orca.Execution.Users;
using Orca.Measurement;
using Orca.Plans.Schedule;

namespace Orca.Execution.Http;

/// <summary>Chooses the requests that a drone traces: among all, or among those of each endpoint. Thread-safe.</summary>
internal sealed class TraceShares(RunClock clock, ulong seed, bool isPerEndpoint)
{
    /// <summary>The traced requests per second that the endpoints share in the swarm. Each gets at least one on each drone.</summary>
    public const int PerSecond = 200;

    /// <summary>So many requests of each endpoint are traced in any case, in the warm-up and after it.</summary>
    public const int First = 10;

    private const int MaxEndpoints = 2 * EndpointTable.Cap;

    private readonly Lock _lock = new();
    private readonly TraceSampler _all = new(clock, seed);
    private readonly Dictionary<(string Scenario, string Name), Endpoint> _endpoints = [];
    private double _share = 1;

    public bool IsPerEndpoint => isPerEndpoint;

    /// <summary>Takes the drone's part of the swarm's traces.</summary>
    public void Follow(Share share)
    {
        lock (_lock)
        {
            _share = (double)share.Slots.Count / share.Slots.Total;
            _all.Follow(TraceSampler.PerSecond * _share);
        }
    }

    /// <summary>Counts a request, and returns a new trace if it is chosen. Its names matter only if <see cref="IsPerEndpoint"/>.</summary>
    public TraceParent? Pick(string scenario, string name, MeasuredPart part)
    {
        if (!isPerEndpoint)
        {
            return _all.Pick() ? TraceParent.Create() : null;
        }

        lock (_lock)
        {
            var key = _endpoints.Count < MaxEndpoints || _endpoints.ContainsKey((scenario, name)) ? (scenario, name) : ("", "");
            if (!_endpoints.TryGetValue(key, out var endpoint))
            {
                _endpoints.Add(key, endpoint = new(new(clock, SeededRandom.Mix(seed, (ulong)_endpoints.Count))));
            }

            endpoint.Sampler.Follow(Math.Max(1, PerSecond * _share / _endpoints.Count));
            var isPicked = endpoint.Sampler.Pick();
            if (++endpoint.Requests[(int)part] <= First)
            {
                return TraceParent.CreateLasting();
            }

            return isPicked ? TraceParent.Create() : null;
        }
    }

    private sealed record Endpoint(TraceSampler Sampler)
    {
        public long[] Requests { get; } = new long[2];
    }
}
