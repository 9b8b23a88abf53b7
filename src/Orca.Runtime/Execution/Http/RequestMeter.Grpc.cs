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

    private TimeSpan? Deadline => GrpcTimeout.Parse(HttpStream.Header(_request!.Headers, GrpcTimeout.Header));

    // A client doesn't tell why it ends a call. It rounds the timeout up, and starts its timer before Orca gets the request.
    private bool IsAtDeadline => _clock.Duration(_clock.Now - _began + (_response is null ? 0 : _waited)) >= 0.9 * Deadline;

    private bool IsCanceledAsExpected => _expected.ContainsGrpc(GrpcCancelled) && !IsAtDeadline;

    // The test may end a stream at any time, so only a deadline shows that a reply was due.
    private bool LacksReply => IsStream ? Body!.Bytes == 0 && IsAtDeadline : !(Messages?.HasReply ?? Body!.Bytes > 0);

    private bool IsOvertaken => Messages is { IsOvertaken: true } && !IsAtDeadline;

    private bool IsReplyTooLarge => Messages?.RefusedBytes > 0;

    private string GrpcMessage => IsReplyTooLarge
        ? $"The client rejected a message of {Messages!.RefusedBytes} bytes. Its limit is the channel's MaxReceiveMessageSize."
        : Uri.UnescapeDataString(GrpcHeader("grpc-message") ?? "");

    // A stream without a message looks like a unary call. It is none if its user listens, or expects to end it.
    private bool AwaitsReply => !IsRecorded && IsGrpc && _hasWaitedForBody && LacksReply && !IsReplyTooLarge && !IsOvertaken
        && !user.Streams.HasListened && !IsCanceledAsExpected && !_expected.ContainsGrpc(GrpcDeadlineExceeded);

    /// <summary>Records a call that its client ended before any headers, if the call was sent, and the test expects that end.</summary>
    private bool TryRecordExpectedEnd(Exception failure)
    {
        if (_response is null && failure is OperationCanceledException && IsOvertaken)
        {
            // The winner has the call's time.
            Record(TakeMeasurement() with { Status = (int)HttpStatusCode.OK, GrpcStatus = GrpcCancelled }, "canceled by hedging");
            return true;
        }

        var wasSent = Messages is not null && (_attempts > 0 || IsWatched);
        if (!wasSent || _response is not null || failure is not OperationCanceledException || IsCutByRun || !IsBeforeTimeout)
        {
            return false;
        }

        var status = Deadline is null || IsCanceledAsExpected || (IsInterrupted && !IsAtDeadline) ? GrpcCancelled : GrpcDeadlineExceeded;
        if (!_expected.ContainsGrpc(status))
        {
            return false;
        }

        var measured = TakeMeasurement() with { Status = (int)HttpStatusCode.OK, GrpcStatus = status, Total = Elapsed };
        Record(measured, GrpcStatus.Prefix + GrpcStatus.NameOf(status));
        return true;
    }

    // gRPC-Web has its trailers inside the body. Any other call that ends without a status counts as Unknown.
    private int? ReadGrpcStatus(bool isComplete) =>
        IsReplyTooLarge ? GrpcStatus.ResourceExhausted
        : int.TryParse(GrpcHeader("grpc-status"), CultureInfo.InvariantCulture, out var code) ? GrpcStatus.Normalize(code)
        : isComplete && _response!.StatusCode == HttpStatusCode.OK && !ContentType.Contains("-web", StringComparison.OrdinalIgnoreCase) ? GrpcStatus.Normalize(-1)
        : null;

    private string? GrpcHeader(string name) =>
        HttpStream.Header(_response!.Headers, name) ?? HttpStream.Header(_response.TrailingHeaders, name);
}
