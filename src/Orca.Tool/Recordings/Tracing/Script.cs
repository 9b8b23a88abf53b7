using Orca.Tool.Recordings.Explaining;
using Orca.Tool.Recordings.Selecting;

namespace Orca.Tool.Recordings.Tracing;

/// <summary>All that a test does, with the origin of each value.</summary>
internal sealed record Script(Journey Journey, List<ScriptStep> Steps, List<string> Notes)
{
    public List<Value> Values { get; } = [.. Steps.SelectMany(step => step.Values).Distinct()];

    /// <summary>Gets the variables that each response is the source of.</summary>
    public ILookup<VisitStep?, Variable> ReadFrom => field ??= Values.OfType<Variable>().ToLookup(variable => variable.Source);
}

/// <summary>A step of a test: what it prepares, what it sends, and how it checks the response.</summary>
internal sealed record ScriptStep(
    VisitStep Recorded, List<Value> Preparations, List<Header> Headers, Value Action, Value? Proof, List<string> WithoutSource)
{
    /// <summary>Gets the tokens of the log-in of which this response has a later value, for the next iteration.</summary>
    public List<Variable> Renews { get; } = [];

    public IEnumerable<Value> Values => Preparations.Concat(Headers.Select(header => header.Value)).Append(Action).Append(Proof)
        .SelectMany(value => value?.AndParts() ?? []);
}

internal sealed record Header(string Name, Value Value);
