using System.Globalization;
using System.Net;
using Orca.Execution.Streams;

namespace Orca.Execution.Http;

/// <content>How a gRPC call ended.</content>
internal sealed partial class RequestMeter
{
    private const int GrpcCancelled = 1;
    private const int GrpcDeadlineExceeded = 4;

    /// <summary>Gets whether the response is that of a gRPC call that ended with its headers.</summary>
    public bool IsTrailersOnly => IsGrpc && HttpStream.Header(_response!.Headers, "grpc-status") is not null;

    private bool IsGrpc => ContentType.StartsWith("application/grpc", StringComparison.OrdinalIgnoreCase);

    // A stream without a message looks like a unary call. It is none if its user listens, or expects to end it.
    private bool AwaitsReply => !IsRecorded && IsGrpc && _hasWaitedForBody && !IsStream && !(Messages?.HasReply ?? Body!.Bytes > 0)
        && !user.Streams.HasListened && !_expected.ContainsGrpc(GrpcCancelled) && !_expected.ContainsGrpc(GrpcDeadlineExceeded);

    // gRPC-Web has its trailers inside the body. Any other call that ends without a status counts as Unknown.
    private int? ReadGrpcStatus(bool isComplete) =>
        int.TryParse(GrpcHeader("grpc-status"), CultureInfo.InvariantCulture, out var code) ? GrpcStatus.Normalize(code)
        : isComplete && _response!.StatusCode == HttpStatusCode.OK && !ContentType.Contains("-web", StringComparison.OrdinalIgnoreCase) ? GrpcStatus.Normalize(-1)
        : null;

    private string? GrpcHeader(string name) =>
        HttpStream.Header(_response!.Headers, name) ?? HttpStream.Header(_response.TrailingHeaders, name);
}
