using Orca.Swarm;

namespace Orca.Tests.Simulation;

/// <summary>A process's connection to the store. With a weather it's slow and unreliable: a call may be executed although its answer gets lost, or seconds later.</summary>
internal sealed class SimulatedStore(DrivenSwarm swarm, SimulatedProcess process, Weather? weather) : ISwarmStore
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);

    public ValueTask<Outcome<StoreReply>> PutAsync(string hash, Register[] registers, (string Name, long Version)[] guards, string? channel, CancellationToken ct)
    {
        if (guards.Length > 0)
        {
            process.BeforeDecision?.Invoke(guards.Any(guard => guard.Name.StartsWith(MemberRecord.Prefix, StringComparison.Ordinal)));
        }

        return CallAsync(() => swarm.Put(hash, registers, guards, channel));
    }

    public ValueTask<Outcome<Dictionary<string, Register>>> ReadAsync(string hash, string[]? names, CancellationToken ct) =>
        CallAsync(() => Note(swarm.Store.ReadAsync(hash, names, default), found => found.Values));

    public ValueTask<Outcome<Register[]>> ReadLaterAsync(string hash, string name, long version, CancellationToken ct) =>
        CallAsync(() => Note(swarm.Store.ReadLaterAsync(hash, name, version, default), found => found));

    public ValueTask<IAsyncDisposable> ListenAsync(string channel, AsyncSignal signal, CancellationToken ct)
    {
        var listener = new Listener(swarm, channel, () => Deliver(signal));
        swarm.Listeners.Add(listener);
        return new(listener);
    }

    private Outcome<T> Note<T>(ValueTask<Outcome<T>> read, Func<T, IEnumerable<Register>> list)
        where T : class
    {
        var outcome = DrivenSwarm.Now(read);
        if (swarm.RegisterRead is { } note && outcome.TryGet(out var found, out _))
        {
            list(found).ToList().ForEach(register => note(process, register));
        }

        return outcome;
    }

    private void Deliver(AsyncSignal signal)
    {
        if (weather is null)
        {
            signal.Set();
            return;
        }

        for (var copies = weather.Copies(); copies > 0; copies--)
        {
            swarm.World.Time.After(weather.Latency(), () =>
            {
                if (process is { IsCutOff: false, IsDeaf: false, IsDead: false })
                {
                    signal.Set();
                }
            });
        }
    }

    // Request and answer travel in the world, not in the process: the request of a frozen process still arrives.
    private ValueTask<Outcome<T>> CallAsync<T>(Func<Outcome<T>> step)
        where T : class
    {
        if (weather is null)
        {
            return new(step());
        }

        var time = swarm.World.Time;
        var answer = new TaskCompletionSource<Outcome<T>>(TaskCreationOptions.RunContinuationsAsynchronously);
        time.After(Timeout, () =>
        {
            if (answer.TrySetResult(new Problem("Redis didn't answer in time.")))
            {
                process.LostCalls.Add(time.GetUtcNow());
            }
        });
        if (process.IsCutOff || weather.LosesRequest())
        {
            return new(answer.Task);
        }

        if (weather.IsStraggler())
        {
            time.After(weather.Late(), () => swarm.Execute(step));
            return new(answer.Task);
        }

        time.After(process.HeldUp + weather.Latency(), () =>
        {
            if (process.IsCutOff || swarm.Execute(step) is not { } reply || process.IsDeaf || weather.LosesAnswer())
            {
                return;
            }

            time.After(weather.Latency(), () =>
            {
                if (!process.IsCutOff && !process.IsDeaf)
                {
                    answer.TrySetResult(reply);
                }
            });
        });
        if (process.IsEchoed || weather.IsStraggler())
        {
            time.After(weather.Late(), () => swarm.Execute(step));
        }

        return new(answer.Task);
    }

    internal sealed record Listener(DrivenSwarm Swarm, string Channel, Action Signal) : IAsyncDisposable
    {
        public ValueTask DisposeAsync()
        {
            Swarm.Listeners.RemoveAll(other => ReferenceEquals(other, this));
            return default;
        }
    }
}
