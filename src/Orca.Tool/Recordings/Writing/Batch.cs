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
            var last = batches.LastOrDefault();
            if (last is not null && last.Takes(step))
            {
                last.Steps.Add(step);
            }
            else
            {
                batches.Add(new([step], thinks && last is not null ? last.PauseUntil(step) : 0));
            }
        }

        return batches;
    }

    private bool Takes(ScriptStep step)
    {
        return !step.Recorded.IsPage && Steps.Exists(Overlaps) && !Steps.Exists(other => other.Recorded.IsPage || Needs(other));

        bool Overlaps(ScriptStep other) => step.Recorded.Request.Began < other.Recorded.Response.Ended;

        bool Needs(ScriptStep other) => step.Values.OfType<Reply>().Any(reply => reply.Step == other.Recorded)
            || (other.Recorded.Request.Writes && (!Overlaps(other) || (step.Proof is not null && !step.Recorded.Request.Writes)));
    }

    private int PauseUntil(ScriptStep next)
    {
        // The pause before a call that only reads is mostly the browser's own work.
        var shortest = next.Recorded.IsPage || next.Recorded.Request.Writes ? 1 : 3;
        var seconds = (next.Recorded.Request.Began - Steps.Max(step => step.Recorded.Response.Ended)).TotalSeconds;
        return seconds < shortest ? 0 : (int)Math.Min(Math.Round(seconds), LongestPause);
    }
}
