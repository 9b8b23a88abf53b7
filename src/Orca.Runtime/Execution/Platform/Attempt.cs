using System.Net.Sockets;

namespace Orca.Execution.Platform;

/// <summary>A new connection, or why there is none.</summary>
/// <remarks>A refusal is a value, because each await would throw it again, and a dead target refuses thousands a second.</remarks>
internal readonly record struct Attempt(Stream? Stream, SocketException? Refusal = null)
{
    public AddressFamily Family { get; init; }

    public static Attempt Refused(SocketException refusal) => new(null, refusal);

    public Stream GetStream() => Stream ?? throw Refusal!;
}
