using System.Net;

namespace Orca.Execution.Http;

/// <summary>A request body from a stream or from parts, which only its request can cancel.</summary>
/// <remarks>
/// When an HTTP/2 server turns a request away, .NET cancels its body. It resends the request if a write notices that first, but reports
/// a bare cancellation if a read of the source does. The base class makes .NET wait for the body's end, as it does for the inner one.
/// </remarks>
internal sealed class Http2Upload : ByteArrayContent
{
    private readonly CancellationToken _request;

    public Http2Upload(HttpContent inner, CancellationToken request)
        : base([])
    {
        (Inner, _request, Headers.ContentLength) = (inner, request, inner.Headers.ContentLength);
        foreach (var (name, values) in inner.Headers.NonValidated.Where(header => header.Key != "Content-Length"))
        {
            Headers.TryAddWithoutValidation(name, values);
        }
    }

    public HttpContent Inner { get; }

    protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context, CancellationToken ct) => Inner.CopyToAsync(stream, context, _request);
}
