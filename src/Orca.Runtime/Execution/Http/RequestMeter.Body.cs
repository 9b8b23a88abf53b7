using Orca.Execution.Streams;

namespace Orca.Execution.Http;

/// <content>How a long body ended early.</content>
internal sealed partial class RequestMeter
{
    /// <summary>Gets the lock under which an early end is recorded.</summary>
    /// <remarks>Another thread can close the body, such as a gRPC client's timer. The iteration must not end before that record.</remarks>
    public Lock Ending { get; } = new();

    /// <summary>Records the request when the test closes a long body. A gRPC client does that at a call's deadline.</summary>
    public void BodyClosed()
    {
        if (AwaitsReply)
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
            RecordRead(isComplete: !IsRecorded && Body!.Bytes == Body.Headers.ContentLength);
        }
    }

    /// <summary>Records the request when reading a long body has failed.</summary>
    public void BodyBroke(Exception failure, CancellationToken ct)
    {
        lock (Ending)
        {
            // A stream may have no end, so the test or the run may end it. A body that the client buffers must have one.
            if (failure is OperationCanceledException && (user.IsCut || IsOpenEnded) && (_isCarrier || !IsClients(ct)) && !AwaitsReply)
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
            RecordResponse(isComplete ? Elapsed : -1);
            http.RemoveUnread(this);
        }
    }
}
