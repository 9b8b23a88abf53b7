using System.Globalization;
using System.Text.Json.Nodes;
using Orca.Execution.Requests;
using static Orca.Tool.Writing.ProgramText;

namespace Orca.Tool.Writing;

/// <summary>Writes the C# that does what <see cref="HandlerRun"/> does with a step's request and response.</summary>
internal sealed class HandlerWriter(ProgramText code)
{
    private const string MediaType = "response.Content.Headers.ContentType?.MediaType";

    private int _tests;

    private string Node => code.Import(typeof(JsonNode));

    public IEnumerable<string> Write(RequestTemplate request)
    {
        if (request.Reads(Operation.Body) || request.Reads(Operation.BodyText))
        {
            yield return "var text = await response.Content.ReadAsStringAsync(ct);";
        }

        if (request.Reads(Operation.Body))
        {
            yield return $"var body = {code.Call(nameof(RequestValues.ParseBody), "text", MediaType)};";
        }

        // Several handlers of a request can use the same names.
        var assigned = HandlerAction.Flatten(request.Handler).Where(action => action.Kind == ActionKind.Assign)
            .Select(action => action.Text);
        foreach (var line in assigned.Distinct().Select(name => $"{Node}? {name} = null;").Concat(Write(request.Handler)))
        {
            yield return line;
        }
    }

    private IEnumerable<string> Write(HandlerAction[]? actions) => (actions ?? []).SelectMany(Write);

    private IEnumerable<string> Write(HandlerAction action) => action.Kind switch
    {
        ActionKind.Capture => [$"values[{Quote(action.Text)}] = {code.Call(nameof(RequestValues.Detach), WriteValue(action.Value!))};"],
        ActionKind.Assign => [$"{action.Text} = {WriteValue(action.Value!)};"],
        ActionKind.If =>
        [
            $"if ({WriteCondition(action.Value!)})",
            .. Block(Write(action.Then)),
            .. action.Else is null ? [] : Block(Write(action.Else)).Prepend("else"),
        ],
        ActionKind.Test => WriteTest(action, $"Test{++_tests}"),
        _ =>
        [
            $"if (!({WriteCondition(action.Value!)}))",
            .. Block([$"step.Fail({Quote(HandlerAction.AssertionFailed)}, {Quote(action.Text)});", "return false;"]),
        ],
    };

    private IEnumerable<string> WriteTest(HandlerAction test, string function) =>
        [$"user.Check({Quote(test.Text)}, {function}());", $"bool {function}()", .. Block([.. Write(test.Then), "return true;"])];

    private string WriteCondition(Formula formula) => formula switch
    {
        { Operation: Operation.Not, Arguments: [var inner] } => $"!({WriteCondition(inner)})",
        { Operation: Operation.And, Arguments: [var left, var right] } => $"({WriteCondition(left)} && {WriteCondition(right)})",
        { Operation: Operation.Or, Arguments: [var left, var right] } => $"({WriteCondition(left)} || {WriteCondition(right)})",
        { Operation: Operation.IsSame or Operation.IsAlike, Arguments: [{ Operation: Operation.Status } status, var other] }
            when other.Operation == Operation.Json && int.TryParse(other.Text, CultureInfo.InvariantCulture, out _) =>
            $"{WriteValue(status)} == {other.Text}",
        { Operation: Operation.HasMember or (>= Operation.IsSame and <= Operation.StartsWith) } => WriteValue(formula),
        _ => code.Call(nameof(RequestValues.IsTrue), WriteValue(formula)),
    };

    // Texts, numbers, and truth values convert to JsonNode by themselves.
    private string WriteValue(Formula formula) => formula.Operation switch
    {
        Operation.Text => Quote(formula.Text),
        Operation.Json when formula.Text is "true" or "false" or "null"
            || int.TryParse(formula.Text, CultureInfo.InvariantCulture, out _) =>
            formula.Text,
        Operation.Json => $"{Node}.Parse({Quote(formula.Text)})",
        Operation.Captured => $"values.GetValueOrDefault({Quote(formula.Text)})",
        Operation.Variable => formula.Text,
        Operation.Status => "(int)response.StatusCode",
        Operation.MediaType => MediaType,
        Operation.Header => code.Call(nameof(RequestValues.ReadHeader), "response.Headers", "response.Content", Quote(formula.Text)),
        Operation.FirstHeader => code.Call(nameof(RequestValues.ReadFirstHeader), "response", Quote(formula.Text)),
        Operation.SentHeader => code.Call(nameof(RequestValues.ReadHeader), "request.Headers", "request.Content", Quote(formula.Text)),
        Operation.Body => "body",
        Operation.BodyText => "text",
        Operation.SentBody => "sent",
        Operation.Not => WriteCondition(formula),
        var function => code.Call(function.ToString(), [.. formula.Arguments!.Select(WriteValue)]),
    };
}
