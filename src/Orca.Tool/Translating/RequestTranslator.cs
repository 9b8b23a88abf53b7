using System.Text;
using System.Text.Unicode;
using Orca.Execution.Requests;
using Orca.Plans;
using Orca.Tool.Scripts;

namespace Orca.Tool.Translating;

/// <summary>Makes the script that sends the same requests as <see cref="RequestsTest"/>. Private values become secrets.</summary>
internal sealed class RequestTranslator(IReadOnlyList<RequestTemplate> requests)
{
    private readonly ILookup<string?, RequestPart> _private = requests.SelectMany(each => each.GetParts()).ToLookup(part => part.Secret);
    private readonly Dictionary<(int Request, PartKind Kind, string Text), Variable> _found = [];
    private readonly Dictionary<int, Variable> _shared = [];
    private readonly Dictionary<string, Variable> _captured = [];
    private readonly PlainCaptures _captures = new(requests);

    public TestScript Translate(RunPlan plan)
    {
        var steps = requests.Select((request, number) => Translate(request, number, plan.Target!)).ToLookup(step => step.Template.IsLogin);
        return new(plan, [.. steps[true]], [.. steps[false]]);
    }

    private RequestStep Translate(RequestTemplate request, int number, Uri target)
    {
        _shared.Clear();
        var template = request with { Url = [], Headers = [], Body = [], Handler = _captures.Trim(request.Handler) };
        return new(template, Translate(MakeRelative(request.Url)), [.. request.Body.Select(Translate)])
        {
            Number = number,
            Endpoint = request.Url.Any(part => part.Secret is not null) ? null : OpenEndpoint.Of(request, target)?.Name,
            Headers = [.. request.ListHeaders(isForTarget: true).Select(header => new NamedValue(header.Name, Translate(header)))],
        };
    }

    // Without its first slash, a path continues the path of the target.
    private static RequestPart[] MakeRelative(RequestPart[] url) =>
        url is [{ Kind: PartKind.Text, Secret: null, Text: ['/', .. var path] }, .. var rest]
            ? [new(PartKind.Text, path is [] or ['/', ..] || path.Contains(':') ? $"./{path}" : path), .. rest]
            : url;

    private Value Translate(HeaderTemplate header) =>
        header.IsBasic ? Value.Join("Basic ", new Computed(Function.ToBase64, Translate(header.Value))) : Translate(header.Value);

    private Value Translate(RequestPart[] parts) => Value.Join(parts.Select(Translate));

    private Value Translate(RequestPart part)
    {
        var value = Describe(part);
        value = part.Shared > 0 ? _shared[part.Shared] = _shared.GetValueOrDefault(part.Shared) ?? new("shared", value) : value;
        return part.Encoding == PartEncoding.None ? value : new Encoded(value, part.Encoding);
    }

    private Value Describe(RequestPart part) => part.Kind switch
    {
        PartKind.Text => part.Secret is null ? new Literal(part.Text) : new Secret(NameSecret(part)),
        PartKind.Bytes when Utf8.IsValid(part.Bytes) => Encoding.UTF8.GetString(part.Bytes!),
        PartKind.Bytes => new Computed(Function.FromBase64, Convert.ToBase64String(part.Bytes!)),
        PartKind.File => new Computed(Function.FileAtPath, part.Text),
        PartKind.Guid => new Computed(Function.NewGuid),
        PartKind.Captured when _captures.Places.TryGetValue(part.Text, out var place) => Keep(part.Text, place),
        PartKind.Captured => new Captured(part.Text, part.Fallback is null ? null : Translate(part.Fallback)),
        PartKind.ResponseBody => Find(part, ExtractionKind.Body),
        PartKind.ResponseHeader => Find(part, ExtractionKind.Header),
        PartKind.ResponseJson => Find(part, ExtractionKind.Json),
        _ => new Generated(part),
    };

    private Variable Find(RequestPart part, ExtractionKind kind)
    {
        var key = (Request: part.Request!.Value, part.Kind, part.Text);
        _found.TryAdd(key, Name(new(key.Request, kind, part.Text) { Path = part.Path }));
        return _found[key];
    }

    // A reference to the login's response is captured under its whole text.
    private Variable Keep(string name, Extraction place)
    {
        _captured.TryAdd(name, Name(place, name.Contains('.') ? null : name));
        return _captured[name];
    }

    private static Variable Name(Extraction place, string? given = null)
    {
        var name = given ?? place.Path?.LastOrDefault(step => step.Name is not null)?.Name
            ?? (place.Kind is ExtractionKind.Header or ExtractionKind.FirstHeader ? place.Arguments[0].Key : "found");

        // The code of a step has locals of these names.
        var isTaken = string.Concat(name.Where(char.IsAsciiLetter)).ToLowerInvariant()
            is "request" or "response" or "json" or "text" or "body" or "sent" or "step" or "http" or "timeout" or "values";
        return new(isTaken ? $"found {name}" : name, place);
    }

    // A variable that is defined again has several values.
    private string NameSecret(RequestPart part)
    {
        var values = _private[part.Secret].Select(other => other.Unencoded ?? other.Text).Distinct().ToList();
        return string.Concat(part.Secret!.Select(c => char.IsAsciiLetterOrDigit(c) ? c : '_'))
            + (values.IndexOf(part.Unencoded ?? part.Text) is > 0 and var earlier ? $"{earlier + 1}" : "");
    }
}
