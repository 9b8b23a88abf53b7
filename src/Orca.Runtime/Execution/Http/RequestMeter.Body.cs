using Orca.Execution.Streams;

namespace Orca.Execution.Http;

/// <content>How a long body ended early.</content>
internal sealed partial class RequestMeter
{
    /// <summary>Gets the lock under which an early end is recorded.</summary>
    /// <remarks>Another thread can close the body, such as a gRPC client's timer. The iteration must not end before that record.</remarks>
    public Lock Ending { get; } = new();

    /// <summary>Records the request when the test closes a long body. Some clients do that at their timeout, during a read.</summary>
    public void BodyClosed()
    {
        if (AwaitsReply || (IsDownloading && !IsRecorded))
        {
            BodyBroke(new OperationCanceledException(), CancellationToken.None);
        }
        else
        {
            BodyLeft();
        }
    }

    /// <summary>Records the request with as much of a long body as the test has read.</summary>
    public void BodyLeft()
    {
        lock (Ending)
        {
            // A decoder stops at the end of its data, without asking whether more follows.
            RecordRead(isComplete: !IsRecorded
                && (Body!.Bytes == Body.Headers.ContentLength || (Body.Bytes > 0 && Body.IsEncoded && IsWatched)));
        }
    }

    /// <summary>Records the request when reading a long body has failed.</summary>
    public void BodyBroke(Exception failure, CancellationToken ct)
    {
        lock (Ending)
        {
            // A stream may have no end, so the test or the run may end it. A body that the client buffers must have one.
            var isBuffered = IsClients(ct) || Body?.IsBuffered == true;
            var mayEnd = _isCarrier || (!isBuffered && (IsOpenEnded || (user.IsCut && Body?.IsCopied != true)));
            if (failure is OperationCanceledException && mayEnd && !AwaitsReply)
            {
                RecordRead(isComplete: false);
                return;
            }

            Broke(failure);
            http.RemoveUnread(this);
        }
    }

    private void RecordRead(bool isComplete)
    {
        // A WebSocket is recorded, but listed as unread until it ends.
        if (!IsRecorded || HttpStream.IsWebSocket(_request!, _response!))
        {
            // The test has waited for the part that it read, and a parser can stop just before the end.
            var hasReadPart = _hasWaitedForBody && !IsOpenEnded && Body!.Bytes > 0;
            var isTimed = isComplete || hasReadPart;
            RecordResponse(isTimed && Body!.Bytes > 0 ? _clock.Nanoseconds(_lastRead - _began) : isTimed ? Elapsed : -1, isComplete);
            http.RemoveUnread(this);
        }
    }
}
