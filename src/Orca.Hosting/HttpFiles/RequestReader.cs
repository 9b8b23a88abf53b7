using System.Text.RegularExpressions;
using Orca.Execution.Requests;
using Orca.Plans;
using Orca.Plans.FileFormat;

namespace Orca.Hosting.HttpFiles;

/// <summary>Reads the request of a block. What is wrong with it goes to the block's problems.</summary>
/// <param name="block">The block.</param>
/// <param name="variables">The variables, prepared for the block.</param>
/// <param name="given">Headers in place of those with the same name.</param>
internal sealed partial class RequestReader(HttpBlock block, HttpVariables variables, HeaderTemplate[] given)
{
    public const string Methods =
        "GET|POST|PUT|PATCH|DELETE|HEAD|OPTIONS|TRACE|QUERY|PROPFIND|PROPPATCH|MKCOL|COPY|MOVE|LOCK|UNLOCK|SEARCH|REPORT|PURGE|GRAPHQL";

    private const string GraphQlHeader = "X-Request-Type";

    private ArraySegment<HttpLine> _lines = block.Lines.ToArray();
    private int _lastRead;

    public RequestTemplate Read()
    {
        var request = new RequestTemplate("", "GET", [], [], []);
        block.Try(block.Lines[0].Number, () => request = CurlCommand.IsStart(block.Lines[0].Text) ? ReadCurl() : ReadHttp());
        int[] expected = [.. FindAssertedStatuses().Where(status => status is >= 400 and <= 599).Distinct()];
        return request with
        {
            Name = block.Name,
            IgnoresRedirects = request.IgnoresRedirects || block.Switches.Contains("no-redirect"),
            IgnoresCookies = request.IgnoresCookies || block.Switches.Contains("no-cookie-jar"),
            Timeout = block.Timeout ?? request.Timeout,
            Handler = block.Handler is [] ? null : [.. block.Handler],
            Expected = expected is [] ? null : expected,
        };
    }

    private RequestTemplate ReadCurl()
    {
        var command = new CurlCommand(variables, block.Connection, block.Lines[0].Number);
        var request = command.Read(string.Join('\n', block.Lines.Select(line => line.Text)));
        return request with { Headers = AddGiven(request.Headers) };
    }

    private RequestTemplate ReadHttp()
    {
        var request = ReadRequestLine();
        List<HeaderTemplate> headers = [];
        while (_lines.Count > 0 && Take().Trim() is { Length: > 0 } line)
        {
            // A body without an empty line above it is one problem, not one for each of its lines.
            if (!IsHeader(line))
            {
                block.Try(_lastRead, () => RequestList.ReadHeader(line, _ => []));
                return request;
            }

            variables.CountItem();
            block.Try(_lastRead, () => headers.AddRange(ReadHeader(line)));
        }

        foreach (var line in variables.DefaultHeaders.Where(line => RequestList.Find(headers, line.Split(':')[0]) is null))
        {
            variables.CountItem();
            headers.Add(RequestList.ReadHeader(line, value => variables.Expand(value, block.Lines[0].Number)));
        }

        var body = new BodyReader(block, variables, _lines, _lastRead);
        var isMarked = string.Equals(RequestList.Find(headers, GraphQlHeader), "GraphQL", StringComparison.OrdinalIgnoreCase);
        if (request.Method != "GRAPHQL" && !isMarked)
        {
            var all = AddGiven(headers);
            return request with { Headers = all, Body = [.. body.Read(RequestList.Find(all, "Content-Type")?.ToLowerInvariant() ?? "")] };
        }

        // Rider marks the query as application/graphql, but sends JSON too.
        headers.RemoveAll(header => header.Name.Equals(GraphQlHeader, StringComparison.OrdinalIgnoreCase));
        if (RequestList.Find(headers, "Content-Type")?.Contains("json", StringComparison.OrdinalIgnoreCase) != true)
        {
            headers.RemoveAll(header => header.Name.Equals("Content-Type", StringComparison.OrdinalIgnoreCase));
            headers.Add(new("Content-Type", [RequestParts.Text("application/json")]));
        }

        var method = request.Method == "GRAPHQL" ? "POST" : request.Method;
        return request with { Method = method, Headers = AddGiven(headers), Body = [.. body.ReadGraphQl()], IsGraphQl = true };
    }

    // A log-in with a challenge is a setting. A given header replaces it, as any other.
    private HeaderTemplate[] ReadHeader(string line)
    {
        var pair = line.Split(':', 2, StringSplitOptions.TrimEntries);
        if (RiderAuth.FindId(pair[0], pair[1]) is { } id)
        {
            if (RequestList.Find(given, pair[0]) is not null)
            {
                return [];
            }

            if (variables.FindAuth(id, _lastRead) is var entry && entry.FindMock() is null)
            {
                block.Connection.Auth = entry.Read();
                return [];
            }
        }

        var value = variables.Expand(pair[1], _lastRead);
        if (RequestList.Find(given, pair[0]) is null)
        {
            return block.Connection.TryReadHeader(pair[0], value) ? [] : [RequestList.ReadHeader(line, _ => value)];
        }

        // A given credential goes only to the target, so a request to another server needs its own.
        try
        {
            return Credentials.IsName(pair[0]) && !new RequestConnection().TryReadHeader(pair[0], value)
                ? [RequestList.ReadHeader(line, _ => value)]
                : [];
        }
        catch (FormatException)
        {
            // The given header stands in for a login that Orca can't make.
            return [];
        }
    }

    private RequestTemplate ReadRequestLine()
    {
        var first = _lines[0];
        List<string> pieces = [Take().Trim()];
        while (_lines is [var next, ..] && ContinuesAddress(first.Text, next.Text))
        {
            pieces.Add(Take().Trim() is var piece && piece.StartsWith("HTTP/", StringComparison.Ordinal) ? $" {piece}" : piece);
        }

        if (RequestLine().Match(string.Concat(pieces)) is not { Success: true } start || AfterAddress().IsMatch(start.Groups["url"].Value))
        {
            throw new FormatException($"'{Redaction.ForDisplayOfAddress(pieces[0])}' isn't an HTTP request. "
                + "Write it as 'GET https://localhost:5001/path', and a comment on a separate line that begins with #.");
        }

        var url = variables.Expand(start.Groups["url"].Value.TrimEnd(), first.Number);
        if (url.Any(part => part.Kind == PartKind.Text && AfterAddress().IsMatch(part.Text))
            || (!start.Value.Contains('#') && url.SkipLast(1).Any(part => part.Kind == PartKind.Text && part.Text.Contains('#'))))
        {
            block.Refuse(
                first.Number,
                "A variable puts a comment or a # into this address. Move the comment to a separate line, or write # as %23.");
        }

        var method = start.Groups["method"].Success ? start.Groups["method"].Value.ToUpperInvariant() : "GET";
        return new("", method, [.. url], [], [], start.Groups["version"].Value is [var major] ? major - '0' : 0);
    }

    // The REST Client continues an address at ? and &, and Rider on each indented line.
    private static bool ContinuesAddress(string first, string line) => line.Trim() switch
    {
        ['?' or '&' or '/', ..] or ['H', 'T', 'T', 'P', '/', ..] => true,
        "" or "{" or ['{', not '{', ..] or ['[' or '<' or '"', ..] => false,
        var text => line.Length - line.TrimStart().Length > first.Length - first.TrimStart().Length && !IsHeader(text)
            && (text.Contains('=') || !text.Contains(' ')),
    };

    private static bool IsHeader(string line) => line.Split(':', 2) is [var name, _] && HttpReader.IsToken(name.Trim());

    // A credential replaces the file's header only once the request is known to be for the target.
    private HeaderTemplate[] AddGiven(IEnumerable<HeaderTemplate> headers) =>
        [.. headers.Where(header => RequestList.Find(given.Where(one => !one.IsForTarget), header.Name) is null), .. given];

    private IEnumerable<int> FindAssertedStatuses() => HandlerAction.Flatten(block.Handler)
        .Where(action => action.Kind == ActionKind.Assert)
        .SelectMany(action => FindStatuses(action.Value!));

    private static IEnumerable<int> FindStatuses(Formula condition) => condition switch
    {
        { Operation: Operation.And or Operation.Or } => condition.Arguments!.SelectMany(FindStatuses),
        { Operation: Operation.IsSame or Operation.IsAlike, Arguments: { } sides }
            when sides.Any(side => side.Operation == Operation.Status) =>
            sides.Where(side => side.Operation is Operation.Json or Operation.Text)
                .Select(side => ValueText.TryParse(side.Text, out int status, out _) ? status : 0),
        _ => [],
    };

    private string Take()
    {
        (_lastRead, var text) = _lines[0];
        _lines = _lines[1..];
        return text;
    }

    // Without a method, the line must look like an address: with a scheme, a variable, a port, a path, or a domain.
    [GeneratedRegex(
        @"^((?<method>" + Methods + @")(?>\s+)"
        + @"|(?=https?://|\{\{|/\w|(localhost|(?>[\w-]+(\.[\w-]+)+)|(?>[\w-]+):\d+)(:\d+)?([/?]|$| HTTP/)))"
        + @"(?<url>.+?)(\sHTTP/(1\.1|(?<version>[23])(\.0)?( \(Prior Knowledge\))?))?$",
        RegexOptions.IgnoreCase)]
    private static partial Regex RequestLine();

    [GeneratedRegex(@"\s(HTTP/|#|//)", RegexOptions.IgnoreCase)]
    private static partial Regex AfterAddress();
}
