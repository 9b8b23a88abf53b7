using Orca.Measurement.Queues;
using Orca.Plans;
using Orca.Results;

namespace Orca.Tests.Simulation;

/// <summary>A queue with a backlog. Each arrival sends messages, and any drone receives them seconds later, or as it ends.</summary>
internal sealed class SimulatedBroker
{
    public const int PerArrival = 10;

    private static readonly TimeSpan Delay = TimeSpan.FromSeconds(5);

    private readonly Queue<QueueEvent> _backlog = new();
    private readonly Dictionary<ulong, long> _sent = [];

    public static RunPlan AddTo(RunPlan plan) => plan with { Queues = [new("shipped", 2 * Delay)] };

    public void Send(ulong sender, QueueOutbox outbox, TimeSpan runTime)
    {
        var first = _sent.GetValueOrDefault(sender);
        _sent[sender] = first + PerArrival;
        for (var number = first; number < first + PerArrival; number++)
        {
            QueueEvent sent = new(QueueEventKind.Sent, 0, new(sender, number)) { SentAt = QueueTime.Of(runTime) };
            outbox.Add(sent);
            _backlog.Enqueue(sent);
        }
    }

    public void Deliver(ulong receiver, QueueOutbox outbox, TimeSpan runTime, bool isFinal)
    {
        while (_backlog.TryPeek(out var next) && (isFinal || next.SentAt <= QueueTime.Of(runTime - Delay)))
        {
            _sent.TryAdd(receiver, 0);
            outbox.Add(_backlog.Dequeue() with { Kind = QueueEventKind.Arrived, ArrivedAt = QueueTime.Of(runTime) });
        }
    }

    /// <summary>The account is exact if all drones have finished. Otherwise, it has at least the messages of their snapshots.</summary>
    public IEnumerable<string> Check(RunReport report, DrivenSwarm swarm)
    {
        if (report.Queues is not [var queue])
        {
            yield break;
        }

        var sent = _sent.Values.Sum();
        var finished = report.Drones.Where(drone => drone.Finished).Select(drone => MessageId.SenderOf(drone.Id, drone.Life));
        var haveAllFinished = !_sent.Keys.Except(finished).Any();
        var least = swarm.HasLostData ? 0 : PerArrival * report.Completeness.Scenarios.Sum(scenario => scenario.ArrivalsStarted);
        var isRight = haveAllFinished ? queue.Sent == sent && queue.Delivered == sent : queue.Sent >= least && queue.Sent <= sent;
        if (!isRight || queue.Duplicates > 0 || queue.Delivered > sent - _backlog.Count)
        {
            yield return $"{sent} messages were sent, and {_backlog.Count} are left, but the report has {queue}";
        }
    }
}
