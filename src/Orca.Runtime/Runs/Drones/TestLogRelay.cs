using Orca.Runs.Workers;
using Orca.Swarm;

namespace Orca.Runs.Drones;

/// <summary>Sends the sample of a test's warnings and errors from a drone to its leader. Thread-safe.</summary>
/// <remarks>All drones share a few registers, in which the first write stays. So the sample doesn't grow with the swarm.</remarks>
internal sealed class TestLogRelay(DroneOptions options, RunMembership membership)
{
    private const int Groups = 4;

    private readonly Lock _lock = new();
    private readonly List<(string Name, TestLogEntry Entry)> _entries = [];
    private volatile int _sent;

    public void Add(TestLogEntry entry)
    {
        lock (_lock)
        {
            var number = _entries.Count(earlier => earlier.Entry.IsError == entry.IsError);
            if (number < SampledLoggers.MostPerLevel)
            {
                _entries.Add(($"{(entry.IsError ? "error" : "warning")}/{number}", entry));
            }
        }
    }

    public async Task KeepSendingAsync(CancellationToken ct)
    {
        while (true)
        {
            await Task.Delay(RunTimings.Poll, options.Clock, ct);
            await SendAsync(ct);
        }
    }

    /// <summary>Sends the sample if it has grown, and if the drone has a place in the run.</summary>
    public async Task SendAsync(CancellationToken ct)
    {
        Register[] registers;
        lock (_lock)
        {
            if (_entries.Count == _sent || membership.Entry is not { } place)
            {
                return;
            }

            var group = $"{TestLogEntry.Prefix}{place.Index % Groups}/";
            registers = [.. _entries.Select(one => new Register(group + one.Name, 1, SwarmJson.Write(one.Entry)))];
        }

        if ((await options.Store.PutAsync(options.Names.Run(membership.Document.Run), registers, [], null, ct)).TryGet(out _, out _))
        {
            _sent = registers.Length;
        }
    }
}
