using System.Text;

namespace Orca;

/// <summary>Reports the messages of declared queues for a consumer that is no virtual user, such as a hosted service.</summary>
/// <remarks>Take it as a parameter of the consumer's constructor. It is thread-safe.</remarks>
public abstract class QueueMeter
{
    /// <summary>Records the arrival of a message with a <see cref="VirtualUser.Stamp"/>.</summary>
    /// <param name="message">The stamp, or a text that contains it.</param>
    public abstract void Received(string? message);

    /// <summary>Records the arrival of a message with a <see cref="VirtualUser.Stamp"/>.</summary>
    /// <param name="message">Bytes that contain the stamp as UTF-8.</param>
    public void Received(ReadOnlySpan<byte> message) => Received(Encoding.Latin1.GetString(message));
}
