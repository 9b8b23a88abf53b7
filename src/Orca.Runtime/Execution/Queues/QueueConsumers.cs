using Orca.Execution.Scenarios;
using Orca.Execution.Streams;
using Orca.Measurement;

namespace Orca.Execution.Queues;

/// <summary>Takes the messages that a scenario's services report to their <see cref="QueueMeter"/>.</summary>
internal static class QueueConsumers
{
    public static void Connect(ScenarioLoad load, LoadEngineOptions options)
    {
        if (options.Tests[load.Index].Services?.GetService(typeof(QueueMeter)) is QueueInlet inlet)
        {
            inlet.Target = message => Receive(load, group: options.Tests.Count, message);
        }
    }

    public static void NoteUndeclared(ScenarioLoad load, string member, ReadOnlySpan<char> channel) =>
        load.Recorder.Note(member, $"{member} ignores the stamps of '{channel}', because the plan declares no such queue.");

    private static void Receive(ScenarioLoad load, int group, ReadOnlySpan<char> text)
    {
        var hasStamp = false;
        var seen = default(SeenStamps);
        while (Stamp.TryFind(text, out var stamp, out text))
        {
            hasStamp = true;
            if (!seen.Add(stamp))
            {
                continue;
            }

            if (stamp.Run != load.Run.Mark)
            {
                Uncounted(load).Foreign++;
            }
            else if (load.Run.Queues?.IndexOf(stamp.Channel) is { } queue)
            {
                load.Run.Queues.Receive(queue, stamp, group);
            }
            else
            {
                NoteUndeclared(load, nameof(QueueMeter), stamp.Channel);
            }
        }

        if (!hasStamp)
        {
            Uncounted(load).Damaged++;
        }
    }

    private static DeliveryMeasurement Uncounted(ScenarioLoad load) =>
        load.Recorder.Delivery(load.PartOfStreamAt(load.Run.Clock.Now), NameTable.Other);
}
