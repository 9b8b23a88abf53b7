using Orca.Measurement;
using Orca.Plans;

namespace Orca.Execution.Requests;

/// <summary>The endpoint of a request whose path has open values. Each is <c>{id}</c>, even if it doesn't look like an ID.</summary>
internal sealed class OpenEndpoint
{
    // Stands for each value. As a number, it gives the name that the address alone gives to a number.
    private const string Sample = "90817";

    private readonly Uri _target;
    private readonly int _slashes;
    private readonly int _fixedLength;

    private OpenEndpoint(string inferred, string path, Uri target) =>
        (Name, _target, _slashes, _fixedLength) =
            (inferred.Replace(Sample, "{id}"), target, path.Count('/'), path.Replace(Sample, "").Length);

    public string Name { get; }

    /// <summary>Returns null if the address alone gives the name, or if a value is the whole path.</summary>
    public static OpenEndpoint? Of(RequestTemplate request, Uri target)
    {
        var open = request.Url.TakeWhile(part => part.Kind != PartKind.Text || !part.Text.AsSpan().ContainsAny('?', '#'))
            .Where(part => part.Kind != PartKind.Text).ToList();
        if (open.Count == 0 || request.Url[0].Kind != PartKind.Text || open.Exists(part => part.Encoding == PartEncoding.Path))
        {
            return null;
        }

        var url = string.Concat(request.Url.Select(part => part.Kind == PartKind.Text ? part.Text : Sample));
        var start = url.StartsWith('/') ? target.GetLeftPart(UriPartial.Path).TrimEnd('/') : "";
        if (!Uri.TryCreate(start + url, UriKind.Absolute, out var address))
        {
            return null;
        }

        var inferred = EndpointTable.Name(request.Method, address, target);
        var looksLikeId = open.TrueForAll(part => part.Kind is PartKind.Guid or PartKind.RandomInt or PartKind.Timestamp);
        return looksLikeId && !inferred.Contains(Sample) ? null : new(inferred, address.AbsolutePath, target);
    }

    /// <summary>Returns the name for a request, or null if its address must give it.</summary>
    /// <param name="request">The request. A value that is empty or has a slash has changed the shape of its path.</param>
    /// <param name="inThresholds">The endpoints that thresholds name. They stay separate, so that the thresholds find them.</param>
    /// <param name="routes">The plan's routes, which come first; or null.</param>
    public string? NameOf(HttpRequestMessage request, HashSet<string> inThresholds, RouteTable? routes)
    {
        var path = request.RequestUri!.AbsolutePath;
        var isSeparate = routes?.Find(path.AsSpan().TrimStart('/')) is not null
            || (inThresholds.Count > 0 && inThresholds.Contains(EndpointTable.Name(request.Method.Method, request.RequestUri, _target)));
        return path.Count('/') == _slashes && path.Length > _fixedLength && !isSeparate ? Name : null;
    }
}
