using Orca.Tool.Recordings.Selecting;
using Orca.Tool.Scripts;

namespace Orca.Tool.Recordings.Tracing;

/// <summary>Finds the calls that were under way together, and the pauses between them.</summary>
internal sealed class Pacing(List<VisitStep> recorded)
{
    private const int LongestPause = 5;

    public List<ScriptStep> Apply(List<ScriptStep> steps, bool thinks)
    {
        List<List<ScriptStep>> batches = [];
        foreach (var step in steps)
        {
            if (batches is [.., var last] && Takes(last, step))
            {
                last.Add(step with { IsAlongside = true });
            }
            else
            {
                batches.Add([step]);
            }
        }

        foreach (var (last, batch) in batches.Zip(batches.Skip(1)).Where(_ => thinks))
        {
            batch[0] = batch[0] with { Pause = PauseBetween(last, batch) };
        }

        return [.. batches.SelectMany(batch => batch)];
    }

    private VisitStep Of(ScriptStep step) => recorded[step.Number];

    private bool Takes(List<ScriptStep> batch, ScriptStep step)
    {
        return !Of(step).IsPage && batch.Exists(Overlaps) && !batch.Exists(other => Of(other).IsPage || Needs(other));

        bool Overlaps(ScriptStep other) => Of(step).Request.Began < Of(other).Response.Ended;

        bool Needs(ScriptStep other) => step.Values.OfType<Extraction>().Any(value => value.Step == other.Number)
            || (Of(other).Request.Writes && (!Overlaps(other) || (step.Checks.Count > 0 && !Of(step).Request.Writes)));
    }

    private int PauseBetween(List<ScriptStep> last, List<ScriptStep> batch)
    {
        // The pause before a call that only reads is mostly the browser's own work. But a change can need it to become visible.
        var shortest = batch.Exists(step => Of(step).IsPage || Of(step).Request.Writes || step.Checks.Count > 0) ? 1 : 3;
        var seconds = (Of(batch[0]).Request.Began - last.Max(step => Of(step).Response.Ended)).TotalSeconds;
        return seconds < shortest ? 0 : (int)Math.Min(Math.Round(seconds), LongestPause);
    }
}
