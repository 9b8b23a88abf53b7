using Orca.Execution.Connections;
using Orca.Measurement;

namespace Orca.Execution.Http;

/// <content>Times a request by the kernel's clock, which leaves out what it waited inside the drone.</content>
internal sealed partial class RequestMeter
{
    // Waits are rounded down to so many nanoseconds, which keeps their histograms small. The rest stays in the request's time.
    private const long WaitResolution = 10_000;

    // When the headers had arrived, or 0 for a request that keeps the usual clock.
    private long _headersArrived;

    // When the last read ended that had to wait for the body. It is null until the test gets a body to read.
    private long? _lastWaitEnded;

    public WireTimes Wire { get; } = new();

    private long UnsentUnits => _headersArrived == 0 ? 0 : Math.Max(0, Wire.Written - _began);

    // The other times of a stream are by the usual clock, and must fit those of its request.
    private void NoteArrivalOfHeaders() =>
        _headersArrived = Wire.Arrived > _began && _response!.Version.Major == 1 && !IsOpenEnded ? Wire.Arrived : 0;

    /// <summary>Moves the time before the first write, and that after the arrival, from a response's times to its wait.</summary>
    private RequestMeasurement ByKernelsClock(in RequestMeasurement usual)
    {
        var unsent = _clock.Nanoseconds(UnsentUnits);
        var arrived = _clock.Nanoseconds((usual.Total >= 0 ? Wire.Arrived : _headersArrived) - _began);
        var leftOut = Math.Min(usual.Time, unsent + Math.Max(0, usual.Time - arrived)) / WaitResolution * WaitResolution;
        var time = usual.Time - leftOut;
        var firstByte = usual.Total >= 0 ? Math.Clamp(_clock.Nanoseconds(_headersArrived - _began) - unsent, 0, time) : time;
        return usual with
        {
            IsByKernel = true,
            Waited = _lastWaitEnded is { } ended ? Math.Min(leftOut, FindOwnWaits(unsent, ended)) : leftOut,
            Connecting = Math.Min(usual.Connecting, firstByte),
            FirstByte = firstByte,
            Total = usual.Total >= 0 ? time : usual.Total,
        };
    }

    // While the test holds a body without reading it, the request waits for the test, and not for Orca.
    private long FindOwnWaits(long unsent, long lastWaitEnded)
    {
        var forHeaders = Math.Max(0, _firstByte - _clock.Nanoseconds(_headersArrived - _began));
        var forBody = _clock.Nanoseconds(Math.Max(0, lastWaitEnded - Wire.Arrived));
        return (unsent + forHeaders + forBody) / WaitResolution * WaitResolution;
    }
}
