using Orca.Tool.Recordings.Tracing;
using Orca.Tool.Recordings.Words;

namespace Orca.Tool.Recordings.Writing;

/// <summary>Writes the statements of a user's start, or of an iteration.</summary>
internal sealed class StepWriter(Script script, ValueWriter values)
{
    public const string NoSource = "// No source: ";

    private const int ShortLine = 90;

    private readonly List<string> _lines = [];
    private bool _hasPage;

    public List<string> Write(List<ScriptStep> steps, bool thinks)
    {
        var headers = new SharedHeaders(steps);
        Batch.Of(steps, thinks).ForEach(batch => Write(batch, headers));
        return _lines;
    }

    private void Write(Batch batch, SharedHeaders headers)
    {
        var steps = batch.Steps;
        var thinksInLine = batch is { Pause: > 0, Steps: [var only] } && only.Action.Root != Code.User;
        if (batch.Pause > 0 && !thinksInLine)
        {
            _lines.Add($"await user.ThinkAsync(TimeSpan.FromSeconds({batch.Pause}));");
        }

        steps.ForEach(Prepare);
        Send(steps, steps.ConvertAll(ActionOf));
        steps.ForEach(Read);

        Value ActionOf(ScriptStep step)
        {
            var action = step.Action.Root == Code.Call ? step.Action.On(headers.Begin(step)) : step.Action;
            return thinksInLine ? action.On(action.Root.Then("Think", new Code($"seconds: {batch.Pause}"))) : action;
        }
    }

    private void Prepare(ScriptStep step)
    {
        step.Preparations.ForEach(value => _lines.Add($"{values.Write(value)};"));
        if (step.WithoutSource.Count > 0)
        {
            _lines.Add($"{NoSource}{Sentences.List(step.WithoutSource.Select(name => name is "" ? "a value" : name))} in {step.Recorded}");
        }
    }

    private void Send(List<ScriptStep> steps, List<Value> actions)
    {
        actions.ForEach(Declare);
        var (receiver, code) = (ReceiverOf(steps, areSeveral: actions.Count > 1), actions.ConvertAll(values.Write));
        if (code.Count == 1 || code.Sum(action => action.Length) < ShortLine)
        {
            _lines.Add($"{receiver}await {(code is [var only] ? only : $"Task.WhenAll({string.Join(", ", code)})")};");
            return;
        }

        _lines.AddRange([$"{receiver}await Task.WhenAll(", .. code[..^1].Select(action => $"    {action},"), $"    {code[^1]});"]);
    }

    /// <summary>Names the responses that are needed later, and returns the start of their statement.</summary>
    private string ReceiverOf(List<ScriptStep> steps, bool areSeveral)
    {
        if (steps is [{ Recorded.IsPage: true } page])
        {
            var ofNewTab = _hasPage ? "page = " : "var page = ";
            (values.Replies[page.Recorded], _hasPage) = ("page", true);
            return page.Action.Root == Code.Page ? "" : ofNewTab;
        }

        if (!steps.Exists(step => step.Proof is not null || step.Renews.Count > 0 || script.ReadFrom.Contains(step.Recorded)))
        {
            return "";
        }

        var topic = steps[0].Recorded.Request.Route.Split('/').LastOrDefault(part => part is not "" && part.All(char.IsAsciiLetterLower));
        var name = values.NewName(areSeveral ? "replies" : $"{topic} reply");
        foreach (var (index, step) in steps.Index())
        {
            values.Replies[step.Recorded] = areSeveral ? $"{name}[{index}]" : name;
        }

        return $"var {name} = ";
    }

    private void Read(ScriptStep step)
    {
        // Reading a value proves as much as checking that one exists.
        var isImplied = step.Proof is Invocation { Method: "EnsureJson", Parts: [Reply, _] } && script.ReadFrom.Contains(step.Recorded);
        if (step.Proof is { } proof && !isImplied)
        {
            Declare(proof);
            _lines.Add($"{values.Write(proof)};");
        }

        script.ReadFrom[step.Recorded].ToList().ForEach(Declare);
        _lines.AddRange(step.Renews.Select(
            token => $"{values.Write(token)} = {values.Write(new Reply(step.Recorded).Then("Json", token.JsonPath!))};"));
    }

    private void Declare(Value value)
    {
        foreach (var variable in value.AndParts().OfType<Variable>().Where(values.Declared.Add))
        {
            _lines.Add($"var {values.Write(variable)} = {values.Write(variable.Parts[0])};");
        }
    }
}
