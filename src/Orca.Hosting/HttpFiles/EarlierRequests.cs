using System.Globalization;
using System.Text.RegularExpressions;
using Orca.Execution.Requests;
using Orca.Plans.FileFormat;

namespace Orca.Hosting.HttpFiles;

/// <summary>Finds the values that a request takes from those before it, and adds the requests that give them to the wanted ones.</summary>
/// <param name="earlier">The requests of the login, and those above the request.</param>
/// <param name="user">The request that uses the values.</param>
/// <param name="wanted">The requests that are sent.</param>
internal sealed partial class EarlierRequests(List<HttpBlock> earlier, HttpBlock user, HashSet<HttpBlock> wanted)
{
    private const int MaxSteps = 50;

    /// <summary>Reads a JSON path of names and indexes. Returns null for any other.</summary>
    public static JsonStep[]? ReadPath(string path) =>
        JsonPath().Match(path is ['$' or '[', ..] ? path : $".{path}") is { Success: true } json
        && json.Groups["step"].Captures is { Count: <= MaxSteps } steps
            ? [.. steps.Select(step => ReadStep(step.Value))]
            : null;

    /// <summary>Returns whether a handler sets a name for every response and none clears it, or null if none sets it at all.</summary>
    public bool? FindSetters(string name)
    {
        bool? isCertain = null;
        for (var i = earlier.Count - 1; i >= 0 && isCertain != true; i--)
        {
            if (earlier[i].Sets.TryGetValue(name, out var always))
            {
                wanted.Add(earlier[i]);
                isCertain = always;
            }
        }

        // A request further down clears it for the next iteration.
        return isCertain == true ? !earlier.Concat(user.Document.Blocks).Any(block => block.Clears.Contains(name)) : isCertain;
    }

    /// <summary>Resolves a placeholder such as <c>login.response.body.$.token</c>. Returns null if it has another form.</summary>
    public RequestPart? Resolve(string placeholder)
    {
        if (Reference().Match(placeholder) is not { Success: true } reference)
        {
            return null;
        }

        var (name, path) = (reference.Groups["request"].Value, reference.Groups["path"].Value);
        var index = earlier.FindLastIndex(block => block.Name == name);
        if (index < 0)
        {
            throw HttpVariables.Refuse(
                placeholder, $"names no request above it. Write '# @name {name}' above a request that comes earlier.");
        }

        RequestPart part = reference.Groups["place"].Value.ToLowerInvariant() switch
        {
            "headers" when HttpReader.IsToken(path) => new(PartKind.ResponseHeader, path),
            "body" when path is "*" or "" => new(PartKind.ResponseBody),
            "body" when ReadPath(path) is { } steps => new(PartKind.ResponseJson, path) { Path = steps },
            _ => throw HttpVariables.Refuse(
                placeholder,
                "isn't supported. Use response.headers.Name, response.body.*, "
                + "or a JSON path of names and indexes, such as response.body.$.items[0].id."),
        };
        wanted.Add(earlier[index]);
        var isSent = reference.Groups["sent"].Success;
        return isSent || earlier[index].Document != user.Document
            ? Capture(earlier[index], part, placeholder, isSent)
            : part with { Request = index };
    }

    // An iteration has only its own responses. So the user keeps the values of a login, and those that were sent.
    private static RequestPart Capture(HttpBlock source, RequestPart part, string name, bool isSent)
    {
        var body = new Formula(isSent ? Operation.SentBody : Operation.BodyText);
        var value = part.Kind switch
        {
            PartKind.ResponseHeader => new(isSent ? Operation.SentHeader : Operation.Header, part.Text),
            PartKind.ResponseBody => body,
            _ => Formula.Call(Operation.ParseJson, body).Follow(part.Path!),
        };
        if (source.Sets.TryAdd(name, true))
        {
            source.Handler.Add(new(ActionKind.Capture, name, value));
        }

        return new(PartKind.Captured, name);
    }

    private static JsonStep ReadStep(string step) => step switch
    {
        ['[', '\'' or '"', .. var name, _, _] => new(name, 0),
        ['[', .. var index, _] => new(null, int.Parse(index, CultureInfo.InvariantCulture)),
        _ => new(step, 0),
    };

    [GeneratedRegex(@"^(?<request>[^.]+)\.(response|(?<sent>request))\.(?<place>\w+)(\.(?<path>.*))?$", RegexOptions.IgnoreCase)]
    private static partial Regex Reference();

    [GeneratedRegex("""^\$?(\.(?<step>[\w-]+)|\.?(?<step>\[([0-9]{1,9}|'[^']*'|"[^"]*")\]))*$""")]
    private static partial Regex JsonPath();
}
