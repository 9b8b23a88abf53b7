using System.Globalization;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using System.Text.RegularExpressions;
using Orca.Pages;
using Orca.Tool.Recordings.Tracing;

namespace Orca.Tool.Recordings.Writing;

/// <summary>Writes the calls that no other step depends on as the lines of a <see cref="CallList"/>.</summary>
internal sealed partial class CallFile(Script script)
{
    private static readonly JsonSerializerOptions Format = new(JsonSerializerDefaults.Web)
    {
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault,
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        MaxDepth = 100,
    };

    private int _part;

    public List<string> Lines { get; } = [];

    /// <summary>Returns whether a step belongs in the file. What the person did, and what needs the user's attention, doesn't.</summary>
    public bool Takes(ScriptStep step)
    {
        var request = step.Recorded.Request;
        var isOfPage = !request.Writes || Upkeep().IsMatch($"{request.Route} {request.Body?.Text} {string.Concat(request.Values)}");
        return isOfPage && step is { Recorded.IsPage: false, Preparations: [], WithoutSource: [], Renews: [] }
            && !script.ReadFrom.Contains(step.Recorded) && step.Recorded != script.Journey.Account?.Login
            && !step.Values.Any(value => value is Invocation { Method: "Unique" }) && new Line(_ => "").Of(step) is not null;
    }

    /// <summary>Adds a part, and returns the code that sends it.</summary>
    public Value Add(List<Batch> batches, ValueWriter values)
    {
        _part++;
        OrderedDictionary<string, Value> given = [];
        foreach (var batch in batches)
        {
            var calls = batch.Steps.Select((step, index) =>
                new Line(Give).Of(step)! with { Part = _part, Think = index == 0 ? batch.Pause : 0, Together = index > 0 });
            Lines.AddRange(calls.Select(call => JsonSerializer.Serialize(call, Format)));
        }

        return new Code($"calls.SendAsync(user, part: {_part}, {{0}}, ct)", new Structure(given.Values, [.. given.Keys]));

        string Give(Variable variable)
        {
            given[values.NameOf(variable)] = variable;
            return values.NameOf(variable);
        }
    }

    [GeneratedRegex(@"heartbeat|keep-?alive|\bping\b|preferences|settings|telemetry|analytics|metrics", Shapes.AnyCase)]
    private static partial Regex Upkeep();

    /// <summary>Turns the code of one call into data, unless it has something that only code can say.</summary>
    private sealed class Line(Func<Variable, string> nameOf)
    {
        private bool _needsCode;

        public ListedCall? Of(ScriptStep step)
        {
            var headers = step.Headers.DistinctBy(header => header.Name).ToDictionary(header => header.Name, header => Text(header.Value));
            var call = new ListedCall { Part = 0, Address = "", Headers = headers.Count > 0 ? headers : null };
            call = With(With(call, step.Action), step.Proof);
            return _needsCode ? null : call;
        }

        private ListedCall With(ListedCall call, Value? code)
        {
            if (code is not Invocation { Method: var method, Parts: [var before, .. var arguments] })
            {
                return call;
            }

            call = With(call, before);
            return (method, arguments) switch
            {
                ("GetAsync", [not Variable and var address, _]) => call with { Address = Address(address) },
                ("SendAsync", [var verb, not Variable and var address, _]) =>
                    call with { Method = Text(verb), Address = Address(address) },
                ("Json", [var json]) => call with { Json = JsonSerializer.SerializeToElement(Json(json), Format) },
                ("Form", _) => call with { Form = string.Join('&', arguments.Select(pair => string.Join('=', pair.Parts.Select(Field)))) },
                ("EnsureStatus", [Code status]) => call with { Status = int.Parse(status.Format, CultureInfo.InvariantCulture) },
                ("EnsureJson", [var path, .. var value]) =>
                    call with { Ensure = new() { [Text(path)] = value.Select(Text).FirstOrDefault() } },
                _ => NeedsCode(call),
            };
        }

        private JsonNode? Json(Value value) => value switch
        {
            Structure { Names: { } names } =>
                new JsonObject(names.Zip(value.Parts, (name, part) => KeyValuePair.Create(Text(name), Json(part)))),
            Structure => new JsonArray([.. value.Parts.Select(Json)]),
            Code { Json: { } constant } => JsonNode.Parse(constant),
            _ => Text(value),
        };

        // In an address and in a form, the value of a placeholder is escaped when it is sent.
        private string Address(Value value) =>
            string.Concat(value.Pieces.Select(piece => Text(piece is Code { Format: Code.Escape } ? piece.Parts[0] : piece)));

        private string Field(Value value) =>
            string.Concat(value.Pieces.Select(piece => piece is Literal { Text: var text } ? Uri.EscapeDataString(text) : Text(piece)));

        private string Text(Value value) => value switch
        {
            Literal { Text: var text } when !text.Contains("{{") => text,
            Joined => string.Concat(value.Parts.Select(Text)),
            Variable variable => "{{" + nameOf(variable) + "}}",
            Code { Placeholder: { } name } => "{{" + name + "}}",
            Invocation { Method: "ReadCookie", Parts: [_, Literal name] } => "{{$cookie " + name.Text + "}}",
            _ => NeedsCode(""),
        };

        private T NeedsCode<T>(T rest)
        {
            _needsCode = true;
            return rest;
        }
    }
}
