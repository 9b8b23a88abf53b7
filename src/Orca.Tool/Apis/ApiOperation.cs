using System.Text.RegularExpressions;
using Microsoft.OpenApi;
using Orca.Tool.Scripts;

namespace Orca.Tool.Apis;

/// <summary>A method and a path of a document.</summary>
internal sealed partial class ApiOperation
{
    private readonly OpenApiOperation _own;

    // The texts of the path, with the name of a parameter between each two.
    private readonly string[] _pieces;

    public ApiOperation(int number, string method, string path, IOpenApiPathItem item, OpenApiOperation own)
    {
        (Number, Method, _own) = (number, method, own);
        var parameters = (own.Parameters ?? []).Concat(item.Parameters ?? []).Where(one => one.Name is not null)
            .DistinctBy(one => (one.Name, one.In)).ToList();

        // With one slash at its start and no backslash, no path can lead to another host. Some documents write {id} as :id.
        var segments = path.Split('?', '#')[0].TrimStart('/').Split('/')
            .Select(segment => segment is [':', .. var name] && parameters.Exists(one => one.Name == name) ? $"{{{name}}}" : segment);
        var pieces = Placeholder().Split($"/{string.Join('/', segments)}");
        _pieces = [.. pieces.Select((piece, i) => i % 2 == 1 ? piece : Unsafe().Replace(piece, text => Uri.EscapeDataString(text.Value)))];
        Route = string.Concat(_pieces.Select((piece, i) => i % 2 == 1 ? $"{{{NotInName().Replace(piece, "_")}}}" : piece));
        InPath =
        [
            .. _pieces.Index().Where(piece => piece.Index % 2 == 1).Select(piece => new ApiParameter(
                piece.Item,
                parameters.Find(one => one.In == ParameterLocation.Path && one.Name == piece.Item),
                FormOf(_pieces[..piece.Index]))),
        ];
        Required =
        [
            .. parameters.Where(one => one is { Required: true, In: ParameterLocation.Query or ParameterLocation.Header })
                .SelectMany(one => new ApiParameter(one.Name!, one, FormOf(_pieces)).Spread()),
        ];
    }

    /// <summary>Gets its place in the document, which is also the number of its step.</summary>
    public int Number { get; }

    public string Method { get; }

    public string Route { get; }

    /// <summary>Gets the path as the document writes it, without that of the server.</summary>
    public required string OwnPath { get; init; }

    public string Name => $"{Method} {Route}";

    public string? Id => _own.OperationId;

    public List<string> Tags => field ??= [.. _own.Tags?.Select(tag => tag.Name ?? tag.Reference.Id).OfType<string>() ?? []];

    /// <summary>Gets the path without the names of its parameters and a last slash, such as <c>/pets/{}</c>.</summary>
    public string Form => field ??= FormOf(_pieces);

    public List<ApiParameter> InPath { get; }

    /// <summary>Gets the parameters that it needs in the query and as headers.</summary>
    public List<ApiParameter> Required { get; }

    public bool IsRead => Method is "GET" or "HEAD";

    public bool AnswersCreated => _own.Responses?.ContainsKey("201") == true;

    public IOpenApiRequestBody? Body => _own.RequestBody;

    /// <summary>Gets the media types of its success.</summary>
    public List<string> Types => [.. Success?.Content?.Keys ?? []];

    public IOpenApiSchema? Answer => Success?.Content?.FirstOrDefault(type => IsJson(type.Key)).Value?.Schema;

    public IEnumerable<IOpenApiLink> Links => Success?.Links?.Values ?? [];

    /// <summary>Gets the last word of its path, such as <c>pets</c>.</summary>
    public string Topic => ApiParameter.LastWordOf(Form);

    private IOpenApiResponse? Success => _own.Responses?.FirstOrDefault(response => response.Key is ['2', _, _]).Value;

    public static bool IsJson(string type) => type.Contains("json", StringComparison.OrdinalIgnoreCase) || type == "*/*";

    /// <summary>Returns whether a link leads to it.</summary>
    public bool IsEndOf(IOpenApiLink link) => link.OperationId is { } id
        ? id == Id
        : link.OperationRef?.Split('/') is ["#", "paths", var path, var method]
            && Method.Equals(method, StringComparison.OrdinalIgnoreCase)
            && Route.EndsWith(Uri.UnescapeDataString(path).Replace("~1", "/"), StringComparison.Ordinal);

    /// <summary>Returns its path with a value for each parameter.</summary>
    public Value Fill(IReadOnlyList<Value> values) => Value.Join(_pieces.Select((piece, i) => i % 2 == 1 ? values[i / 2] : piece));

    private static string FormOf(string[] pieces) => string.Concat(pieces.Select((piece, i) => i % 2 == 1 ? "{}" : piece)).TrimEnd('/');

    [GeneratedRegex(@"\{([^{}]+)\}")]
    private static partial Regex Placeholder();

    [GeneratedRegex(@"[^A-Za-z0-9/._~!$&'()*+,=:@%-]+")]
    private static partial Regex Unsafe();

    [GeneratedRegex(@"[^\w.-]")]
    private static partial Regex NotInName();
}
