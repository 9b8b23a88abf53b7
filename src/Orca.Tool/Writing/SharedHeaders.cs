using Orca.Tool.Scripts;

namespace Orca.Tool.Writing;

/// <summary>Puts the headers that calls have in common into a variable, where that saves more than one short text.</summary>
internal sealed class SharedHeaders(List<ScriptStep> steps, ProgramText code, ValueWriter values)
{
    private const int MostLater = 20;
    private const int ShortText = 30;

    private readonly List<(List<NamedValue> Headers, string Call)> _shared = [([], "user.Call()")];

    /// <summary>Returns the call that a step begins with, and the headers that it lacks.</summary>
    public (string Call, IEnumerable<NamedValue> Lacking) Begin(ScriptStep step)
    {
        var own = step.Headers;
        var shared = _shared.Where(each => each.Headers.TrueForAll(own.Contains)).MaxBy(each => each.Headers.Count);
        var later = steps.Skip(steps.IndexOf(step) + 1).Take(MostLater).Select(each => own.FindAll(each.Headers.Contains))
            .Where(common => shared.Headers.TrueForAll(common.Contains)).ToList();
        if (later.MaxBy(Saving) is { } best && Saving(best) > 1)
        {
            values.Declare(best.SelectMany(header => header.Value.AndParts()));
            var name = values.NewName("api");
            code.Add($"var {name} = {ProgramText.Chain(shared.Call, best.Except(shared.Headers).Select(values.WriteHeader))};");
            _shared.Add(shared = (best, name));
        }

        return (shared.Call, own.Except(shared.Headers));

        int Saving(List<NamedValue> common) => later.Count(each => common.TrueForAll(each.Contains))
            * common.Except(shared.Headers).Sum(header => header.Value is Literal { Text.Length: < ShortText } ? 1 : 2);
    }
}
