using System.Text;

namespace Orca;

/// <summary>Lets a user report a message as a broker's client hands it over.</summary>
public static class ReceivedBytes
{
    /// <inheritdoc cref="VirtualUser.Received" path="/summary"/>
    /// <param name="user">The receiver.</param>
    /// <param name="message">Bytes that contain the stamp as UTF-8.</param>
    public static void Received(this VirtualUser user, ReadOnlySpan<byte> message)
    {
        ArgumentNullException.ThrowIfNull(user);
        user.Received(Encoding.Latin1.GetString(message));
    }
}
