using System.Text.Json.Nodes;
using static Orca.Execution.Requests.RequestValues;

namespace Orca.Execution.Requests;

/// <summary>Applies the handler of a request to one response.</summary>
internal sealed class HandlerRun(VirtualUser user, Step step, HttpRequestMessage request, HttpResponseMessage response)
{
    private readonly Dictionary<string, JsonNode?> _variables = [];
    private JsonNode? _body;

    /// <summary>Gets the user's values.</summary>
    public required Dictionary<string, JsonNode?> Values { get; init; }

    /// <summary>Gets the body of the response, if the handler reads it.</summary>
    public required string BodyText { get; init; }

    /// <summary>Gets the body of the request, if the handler reads it.</summary>
    public required string SentBody { get; init; }

    private string? MediaType => response.Content.Headers.ContentType?.MediaType;

    /// <summary>Applies actions in order. Returns false if an assertion has ended them.</summary>
    public bool Apply(HandlerAction[]? actions) => Array.TrueForAll(actions ?? [], Apply);

    private bool Apply(HandlerAction action)
    {
        var value = action.Value is null ? null : Evaluate(action.Value);
        switch (action.Kind)
        {
            case ActionKind.Capture:
                Values[action.Text] = Detach(value);
                return true;
            case ActionKind.Assign:
                _variables[action.Text] = value;
                return true;
            case ActionKind.If:
                return Apply(IsTrue(value) ? action.Then : action.Else);
            case ActionKind.Test:
                user.Check(action.Text, Apply(action.Then));
                return true;
            case ActionKind.Assert when !IsTrue(value):
                step.Fail(HandlerAction.AssertionFailed, action.Text);
                return false;
            default:
                return true;
        }
    }

    private JsonNode? Evaluate(Formula formula)
    {
        var given = Array.ConvertAll(formula.Arguments ?? [], Evaluate);
        return formula.Operation switch
        {
            Operation.Text => formula.Text,
            Operation.Json => JsonNode.Parse(formula.Text),
            Operation.Captured => Values.GetValueOrDefault(formula.Text),
            Operation.Variable => _variables.GetValueOrDefault(formula.Text),
            Operation.Status => (int)response.StatusCode,
            Operation.MediaType => MediaType,
            Operation.Header => ReadHeader(response.Headers, response.Content, formula.Text),
            Operation.FirstHeader => ReadFirstHeader(response, formula.Text),
            Operation.Body => _body ??= ParseBody(BodyText, MediaType),
            Operation.BodyText => BodyText,
            Operation.SentHeader => ReadHeader(request.Headers, request.Content, formula.Text),
            Operation.SentBody => SentBody,
            Operation.Not => !IsTrue(given[0]),
            Operation.Member => Member(given[0], given[1]),
            Operation.HasMember => HasMember(given[0], given[1]),
            Operation.And => And(given[0], given[1]),
            Operation.Or => Or(given[0], given[1]),
            Operation.OrElse => OrElse(given[0], given[1]),
            Operation.Choose => Choose(given[0], given[1], given[2]),
            Operation.IsSame => IsSame(given[0], given[1]),
            Operation.IsAlike => IsAlike(given[0], given[1]),
            Operation.IsLess => IsLess(given[0], given[1]),
            Operation.IsAtMost => IsAtMost(given[0], given[1]),
            Operation.IsArray => IsArray(given[0]),
            Operation.Includes => Includes(given[0], given[1]),
            Operation.StartsWith => StartsWith(given[0], given[1]),
            Operation.Plus => Plus(given[0], given[1]),
            Operation.TypeOf => TypeOf(given[0]),
            Operation.TypeOfMember => TypeOfMember(given[0], given[1]),
            Operation.AsNumber => AsNumber(given[0]),
            Operation.ParseJson => ParseJson(given[0]),
            Operation.WriteJson => WriteJson(given[0]),
            Operation.Split => Split(given[0], given[1], given[2]),
            Operation.Slice => Slice(given[0], given[1], given[2]),
            Operation.Substring => Substring(given[0], given[1], given[2]),
            Operation.Replace => Replace(given[0], given[1], given[2]),
            Operation.Trim => Trim(given[0]),
            _ => throw new NotSupportedException($"Unknown operation {formula.Operation}."),
        };
    }
}
