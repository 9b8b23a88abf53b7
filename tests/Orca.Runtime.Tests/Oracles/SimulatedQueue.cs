using Orca.Tests.Simulation;

namespace Orca.Tests.Oracles;

/// <summary>A broker with competing consumers, whose own log is the witness. Times are in seconds.</summary>
internal sealed class SimulatedQueue(int seed = 1)
{
    private readonly Random _random = new(seed);
    private readonly List<(object Owner, int Drone, Action<string> Take)> _consumers = [];
    private double _freeAt;

    public SimulatedTime Time { get; } = new();

    public double Delay { get; init; } = 0.2;

    public double Jitter { get; init; }

    public double Capacity { get; init; } = double.PositiveInfinity;

    public Func<int, Fate> Fates { get; init; } = _ => Fate.Delivered;

    public List<QueuedMessage> Log { get; } = [];

    public HashSet<int> Killed { get; } = [];

    public void Subscribe(object owner, int drone, Action<string> take) => _consumers.Add((owner, drone, take));

    public void Unsubscribe(object owner) => _consumers.RemoveAll(consumer => consumer.Owner == owner);

    public Fate Publish(string stamp, int drone, bool isMeasured)
    {
        if (Killed.Contains(drone))
        {
            return Fate.Dropped;
        }

        var message = new QueuedMessage(Fates(Log.Count), Time.Now.TotalSeconds, isMeasured);
        Log.Add(message);
        _freeAt = Math.Max(_freeAt, message.SentAt) + (1 / Capacity);
        var copies = message.Fate switch { Fate.Dropped or Fate.Refused or Fate.Failed => 0, Fate.Doubled => 2, _ => 1 };
        for (var copy = 0; copy < copies; copy++)
        {
            var delay = _freeAt - message.SentAt + Delay + (Jitter * _random.NextDouble());
            Time.After(TimeSpan.FromSeconds(delay), () => Deliver(message, stamp));
        }

        return message.Fate;
    }

    private void Deliver(QueuedMessage message, string stamp)
    {
        if (_consumers.FindAll(consumer => !Killed.Contains(consumer.Drone)) is not [_, ..] present)
        {
            return;
        }

        var take = present[_random.Next(present.Count)].Take;
        if (message.Fate == Fate.Damaged)
        {
            take(stamp[..^1]);
            return;
        }

        message.Delays.Add(Time.Now.TotalSeconds - message.SentAt);
        take($$"""{"order":"{{stamp}}","correlation":"{{stamp}}"}""");
    }
}

internal sealed record QueuedMessage(Fate Fate, double SentAt, bool IsMeasured)
{
    public List<double> Delays { get; } = [];
}

internal enum Fate
{
    Delivered,
    Dropped,
    Doubled,
    Damaged,
    Refused,
    RefusedButDelivered,
    Failed,
    FailedButDelivered,
}
