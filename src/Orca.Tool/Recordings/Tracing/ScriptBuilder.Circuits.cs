using Orca.Tool.Recordings.Selecting;
using Orca.Tool.Scripts;

namespace Orca.Tool.Recordings.Tracing;

// The actions in a Blazor circuit, and the texts that steps wait for.
internal sealed partial class ScriptBuilder
{
    private ClickStep Act(CircuitAction action, VisitStep step, Tracer tracer)
    {
        var inputs = from fill in action.Fills
                     let type = fill.Control.Type == "checkbox" ? "switch" : fill.Control.Type
                     from input in Fill(new(Scope: null, fill.Aim.Name, type is "hidden" ? "select" : type, fill.Values), step, tracer)
                     select input with { Within = Named(fill.Aim.Within) };
        return new([.. inputs], Named(action.Aim?.Within), Named(action.Aim?.Name))
        {
            Key = action.Key,
            OnlyWaits = action.OnlyWaits,
            IsRefused = action.IsRefused,
        };

        Value? Named(string? text) => text is null ? null : Shown(step, text);
    }

    /// <summary>Returns a typed text that has come back, or else a new text that is the same for each account.</summary>
    private Value? FindAwaited(VisitStep step)
    {
        if (step.Renders is not { } renders)
        {
            return null;
        }

        var sent = journey.LatestBefore(step).Prepend(step).ToList();
        if (journey.Texts.FindLast(text => sent.Contains(text.Step) && renders.Adds(text.Text)) is { } stored)
        {
            return _origins.Personal.Of(stored);
        }

        string[] own = journey.Account is var (name, password, _) ? [name.Value.Split('@')[0], password.Value] : [];
        var common = renders.NewTexts.Find(
            text => !Array.Exists(own, word => word is not "" && text.Contains(word, StringComparison.OrdinalIgnoreCase)));
        return (common ?? (step.Action is { OnlyWaits: true } ? renders.NewTexts[0] : null)) is { } awaited ? Shown(step, awaited) : null;
    }
}
