using Orca.Tool.Recordings.Tracing;

namespace Orca.Tool.Recordings.Writing;

/// <summary>Puts the headers that calls have in common into a variable, where that saves more than one short text.</summary>
internal sealed class SharedHeaders(List<ScriptStep> steps)
{
    private const int MostLater = 20;
    private const int ShortText = 30;

    private readonly List<(List<Header> Headers, Value Call)> _shared = [([], Code.Call)];

    /// <summary>Returns a call that has a step's headers.</summary>
    public Value Begin(ScriptStep step)
    {
        var own = step.Headers;
        var shared = _shared.Where(each => each.Headers.TrueForAll(own.Contains)).MaxBy(each => each.Headers.Count);
        var later = steps.SkipWhile(each => each != step).Skip(1).Take(MostLater).Select(each => own.FindAll(each.Headers.Contains))
            .Where(common => shared.Headers.TrueForAll(common.Contains)).ToList();
        if (later.MaxBy(Saving) is { } best && Saving(best) > 1)
        {
            _shared.Add(shared = (best, new Variable("api", With(best))));
        }

        return With(own);

        int Saving(List<Header> common) => later.Count(each => common.TrueForAll(each.Contains))
            * common.Except(shared.Headers).Sum(header => header.Value is Literal { Text.Length: < ShortText } ? 1 : 2);

        Value With(List<Header> headers) =>
            headers.Except(shared.Headers).Aggregate(shared.Call, (call, header) => call.Then("Header", header.Name, header.Value));
    }
}
