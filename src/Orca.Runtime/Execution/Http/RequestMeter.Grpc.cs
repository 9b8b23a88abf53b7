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

    /// <summary>Records a call that its client ended before any headers, if the call was sent, and the test expects that end.</summary>
    private bool TryRecordExpectedEnd(Exception failure)
    {
        var wasSent = Messages is not null && _attempts > 0;
        if (!wasSent || _response is not null || failure is not OperationCanceledException || IsInterrupted || !IsBeforeTimeout)
        {
            return false;
        }

        var hasDeadline = _request!.Headers.NonValidated.Contains("grpc-timeout");
        var status = hasDeadline && _expected.ContainsGrpc(GrpcDeadlineExceeded) ? GrpcDeadlineExceeded : GrpcCancelled;
        if (!_expected.ContainsGrpc(status))
        {
            return false;
        }

        var measured = Measure() with { Status = (int)HttpStatusCode.OK, GrpcStatus = status, Total = Elapsed };
        Record(measured, GrpcStatus.Prefix + GrpcStatus.NameOf(status));
        return true;
    }

    // gRPC-Web has its trailers inside the body. Any other call that ends without a status counts as Unknown.
    private int? ReadGrpcStatus(bool isComplete) =>
        int.TryParse(GrpcHeader("grpc-status"), CultureInfo.InvariantCulture, out var code) ? GrpcStatus.Normalize(code)
        : isComplete && _response!.StatusCode == HttpStatusCode.OK && !ContentType.Contains("-web", StringComparison.OrdinalIgnoreCase) ? GrpcStatus.Normalize(-1)
        : null;

    private string? GrpcHeader(string name) =>
        HttpStream.Header(_response!.Headers, name) ?? HttpStream.Header(_response.TrailingHeaders, name);
}
