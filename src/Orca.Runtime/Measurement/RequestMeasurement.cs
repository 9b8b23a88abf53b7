namespace Orca.Measurement;

/// <summary>What was measured of one request. Each redirect is a request. Times are in nanoseconds, or negative if unknown.</summary>
/// <param name="Step">The number from <see cref="ScenarioRecorder.StepOf"/>.</param>
/// <param name="Endpoint">The number from <see cref="ScenarioRecorder.Endpoints"/>.</param>
internal readonly record struct RequestMeasurement(int Step, int Endpoint)
{
    /// <summary>Gets the status code, or 0 if there was no complete response.</summary>
    public int Status { get; init; }

    /// <summary>Gets the status of a gRPC call.</summary>
    public int? GrpcStatus { get; init; }

    /// <summary>Gets whether the request was sent again, because it crossed the orderly end of a connection.</summary>
    public bool IsResent { get; init; }

    public long BytesSent { get; init; }

    public long BytesReceived { get; init; }

    public long BytesDecompressed { get; init; }

    /// <summary>Gets whether the kernel's clock has timed the request.</summary>
    public bool IsByKernel { get; init; }

    /// <summary>Gets how long the request waited for Orca. The other times don't include this.</summary>
    public long Waited { get; init; } = -1;

    /// <summary>Gets how much of <see cref="FirstByte"/> it took to open a connection.</summary>
    public long Connecting { get; init; }

    /// <summary>Gets the time to the response's headers.</summary>
    public long FirstByte { get; init; } = -1;

    /// <summary>Gets the time to the end of the response, or until the request broke.</summary>
    public long Total { get; init; } = -1;

    /// <summary>Gets the total time or, for a response that wasn't read to its end, the time to its headers.</summary>
    public long Time => Total >= 0 ? Total : FirstByte;

    /// <summary>Gets whether the test left a body unread, so that nobody knows whether it was whole.</summary>
    public bool IsUnread { get; init; }

    /// <summary>Gets why the request failed or was interrupted; null if it ended as expected.</summary>
    public RequestFailure? Failure { get; init; }
}

/// <summary>Why a request failed. The functions are called for the first failure of each kind only.</summary>
/// <param name="Kind">The status, such as <c>500</c> or <c>grpc:NotFound</c>, or the error kind if there was no complete response.</param>
/// <param name="Request">The method and the address, without the query.</param>
/// <param name="Detail">Gets the start of the response's body, or the error's message.</param>
/// <param name="Example">Gets the headers and the start of the bodies of both request and response.</param>
internal sealed record RequestFailure(string Kind, string Request, Func<string?> Detail, Func<string>? Example = null)
{
    /// <summary>Gets the <see cref="ErrorFacts.Cause"/>, or null.</summary>
    public string? Cause { get; init; }

    /// <summary>Gets the exception that clients pass on to the test as it is, or null. They replace a cancellation.</summary>
    public HttpRequestException? Thrown { get; init; }
}
