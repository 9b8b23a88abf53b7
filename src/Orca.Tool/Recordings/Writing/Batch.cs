using Orca.Tool.Recordings.Tracing;

namespace Orca.Tool.Recordings.Writing;

/// <summary>A page, or the calls that were under way together, with the seconds of the pause before.</summary>
internal sealed record Batch(List<ScriptStep> Steps, int Pause)
{
    private const int LongestPause = 5;

    public static List<Batch> Of(List<ScriptStep> steps, bool thinks)
    {
        List<Batch> batches = [];
        foreach (var step in steps)
        {
            if (batches is [.., var last] && last.Takes(step))
            {
                last.Steps.Add(step);
            }
            else
            {
                batches.Add(new([step], Pause: 0));
            }
        }

        return [.. batches.Select((batch, at) => thinks && at > 0 ? batch with { Pause = batch.PauseSince(batches[at - 1]) } : batch)];
    }

    private bool Takes(ScriptStep step)
    {
        return !step.Recorded.IsPage && Steps.Exists(Overlaps) && !Steps.Exists(other => other.Recorded.IsPage || Needs(other));

        bool Overlaps(ScriptStep other) => step.Recorded.Request.Began < other.Recorded.Response.Ended;

        bool Needs(ScriptStep other) => step.Values.OfType<Reply>().Any(reply => reply.Step == other.Recorded)
            || (other.Recorded.Request.Writes && (!Overlaps(other) || (step.Proof is not null && !step.Recorded.Request.Writes)));
    }

    private int PauseSince(Batch last)
    {
        // The pause before a call that only reads is mostly the browser's own work. But a change can need it to become visible.
        var shortest = Steps.Exists(step => step.Recorded.IsPage || step.Recorded.Request.Writes || step.Proof is not null) ? 1 : 3;
        var seconds = (Steps[0].Recorded.Request.Began - last.Steps.Max(step => step.Recorded.Response.Ended)).TotalSeconds;
        return seconds < shortest ? 0 : (int)Math.Min(Math.Round(seconds), LongestPause);
    }
}
