namespace Orca;

/// <summary>What a drone found when it opened one connection to the target before the load.</summary>
internal sealed record ConnectionCheck
{
    /// <summary>How long a drone keeps trying. A lost packet is sent again after 1, 3, and 7 s.</summary>
    public static readonly TimeSpan TimeLimit = TimeSpan.FromSeconds(10);

    /// <summary>Gets the time of the TCP handshake in milliseconds, or null if the drone couldn't connect.</summary>
    public double? ConnectMs { get; init; }

    /// <summary>Gets the error kind if the drone couldn't connect, or null.</summary>
    public string? Kind { get; init; }

    /// <summary>Gets why the drone couldn't connect, as a part of a sentence, or null.</summary>
    public string? Failure { get; init; }
}
