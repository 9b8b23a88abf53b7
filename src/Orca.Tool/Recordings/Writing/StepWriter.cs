using Orca.Tool.Recordings.Selecting;
using Orca.Tool.Recordings.Tracing;

namespace Orca.Tool.Recordings.Writing;

/// <summary>Writes the statements of a user's start, or of an iteration.</summary>
internal sealed class StepWriter(Script script, ValueWriter values, IEnumerable<Variable> given)
{
    public const string NoSource = "// No source: ";

    private const int LongestPause = 5;
    private const int ShortLine = 90;

    private readonly HashSet<Variable> _declared = [Variable.Name, Variable.Password, .. given];
    private readonly ILookup<VisitStep?, Variable> _read = script.Values.OfType<Variable>().ToLookup(variable => variable.Source);
    private readonly List<string> _lines = [];
    private bool _hasPage;

    public List<string> Write(List<ScriptStep> steps, bool thinks)
    {
        DateTimeOffset? quietSince = null;
        foreach (var group in SideBySide(steps))
        {
            // The pause before a call that only reads is mostly the browser's own work.
            var first = group[0].Recorded;
            var shortest = first.IsPage || first.Request.Writes ? 1 : 3;
            if (thinks && (first.Request.Began - quietSince)?.TotalSeconds is { } seconds && seconds >= shortest)
            {
                _lines.Add($"await user.ThinkAsync(TimeSpan.FromSeconds({(int)Math.Min(Math.Round(seconds), LongestPause)}));");
            }

            quietSince = group.Max(step => step.Recorded.Response.Ended);
            group.ForEach(Prepare);
            Send(group);
            group.ForEach(Read);
        }

        return _lines;
    }

    /// <summary>Groups the calls that were under way together, unless one needs the response of another.</summary>
    private static List<List<ScriptStep>> SideBySide(List<ScriptStep> steps)
    {
        List<List<ScriptStep>> groups = [];
        foreach (var step in steps)
        {
            if (groups is [.., var last] && !step.Recorded.IsPage && last.Exists(other => Overlaps(step, other))
                && last.TrueForAll(other => !other.Recorded.IsPage && !Needs(step, other)))
            {
                last.Add(step);
            }
            else
            {
                groups.Add([step]);
            }
        }

        return groups;

        static bool Overlaps(ScriptStep step, ScriptStep other) => step.Recorded.Request.Began < other.Recorded.Response.Ended;

        static bool Needs(ScriptStep step, ScriptStep other) => step.Values.OfType<Reply>().Any(reply => reply.Step == other.Recorded)
            || (other.Recorded.Request.Writes && (!Overlaps(step, other) || (step.Proof is not null && !step.Recorded.Request.Writes)));
    }

    private void Prepare(ScriptStep step)
    {
        step.Preparations.ForEach(value => _lines.Add($"{values.Write(value)};"));
        Declare(step.Action);
        if (step.WithoutSource.Count > 0)
        {
            _lines.Add($"{NoSource}{Sentences.List(step.WithoutSource.Select(name => name is "" ? "a value" : name))} in {step.Recorded}");
        }
    }

    private void Send(List<ScriptStep> group)
    {
        var (first, receiver) = (group[0].Recorded, "");
        if (first.IsPage)
        {
            if (!group[0].Action.AndParts().Contains(Code.Page))
            {
                receiver = _hasPage ? "page = " : "var page = ";
            }

            (values.Replies[first], _hasPage) = ("page", true);
        }
        else if (group.Exists(step => step.Proof is not null || step.Renews.Count > 0 || _read.Contains(step.Recorded)))
        {
            var topic = first.Request.Route.Split('/').LastOrDefault(part => part is not "" && part.All(char.IsAsciiLetterLower));
            var name = values.NewName(group.Count > 1 ? "replies" : $"{topic} reply");
            receiver = $"var {name} = ";
            foreach (var (index, step) in group.Index())
            {
                values.Replies[step.Recorded] = group.Count > 1 ? $"{name}[{index}]" : name;
            }
        }

        var actions = group.ConvertAll(step => values.Write(step.Action));
        if (actions.Count == 1 || actions.Sum(action => action.Length) < ShortLine)
        {
            _lines.Add($"{receiver}await {(actions is [var only] ? only : $"Task.WhenAll({string.Join(", ", actions)})")};");
            return;
        }

        _lines.AddRange([$"{receiver}await Task.WhenAll(", .. actions[..^1].Select(action => $"    {action},"), $"    {actions[^1]});"]);
    }

    private void Read(ScriptStep step)
    {
        // Reading a value proves as much as checking that one exists.
        var isImplied = step.Proof is Invocation { Method: "EnsureJson", Parts: [Reply, _] } && _read.Contains(step.Recorded);
        if (step.Proof is { } proof && !isImplied)
        {
            Declare(proof);
            _lines.Add($"{values.Write(proof)};");
        }

        _read[step.Recorded].ToList().ForEach(Declare);
        _lines.AddRange(step.Renews.Select(
            token => $"{values.Write(token)} = {values.Write(new Reply(step.Recorded).Then("Json", token.JsonPath!))};"));
    }

    private void Declare(Value value)
    {
        foreach (var variable in value.AndParts().OfType<Variable>().Where(_declared.Add))
        {
            _lines.Add($"var {values.Write(variable)} = {values.Write(variable.Parts[0])};");
        }
    }
}
