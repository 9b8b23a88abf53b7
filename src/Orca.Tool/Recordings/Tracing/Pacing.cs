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

        // Users that start together would otherwise send their first requests together.
        if (batches.Skip(1).Select(batch => batch[0].Pause).FirstOrDefault(pause => pause is not null) is { } first)
        {
            batches[0][0] = batches[0][0] with { Pause = first with { Least = 0 } };
        }

        return [.. batches.SelectMany(batch => batch)];
    }

    private static bool Proves(ScriptStep step) =>
        step is CallStep { Until: not null } || step.Checks.Exists(check => check.Arguments is [Variable]);

    private VisitStep Of(ScriptStep step) => recorded[step.Number];

    private bool Takes(List<ScriptStep> batch, ScriptStep step)
    {
        return !Of(step).IsPage && batch.Exists(Overlaps) && !batch.Exists(other => Of(other).IsPage || Needs(other));

        bool Overlaps(ScriptStep other) => Of(step).Request.Began < Of(other).Response.Ended;

        bool Needs(ScriptStep other) => step.Values.OfType<Extraction>().Any(value => value.Step == other.Number)
            || (Of(other).Request.Writes && (!Overlaps(other) || (Proves(step) && !Of(step).Request.Writes)));
    }

    private Pause? PauseBetween(List<ScriptStep> last, List<ScriptStep> batch)
    {
        // The pause before a call that only reads is mostly the browser's own work. But a change can need it to become visible.
        var shortest = batch.Exists(step => Of(step).IsPage || Of(step).Request.Writes || Proves(step)) ? 1 : 3;
        var seconds = (Of(batch[0]).Request.Began - last.Max(step => Of(step).Response.Ended)).TotalSeconds;
        var usual = Math.Min(Math.Round(seconds), LongestPause);
        return seconds < shortest ? null : new(usual / 2, usual * 3 / 2);
    }
}
