using System.Buffers;

namespace Orca.Plans;

/// <summary>Declares that each stamped message of a channel must reach one receiver.</summary>
/// <param name="Name">The channel, as <c>user.Stamp</c> gets it.</param>
/// <param name="Wait">How long a message is awaited before it counts as lost.</param>
public sealed record QueueSettings(string Name, TimeSpan Wait);

/// <summary>The rule for the names of channels, and so of queues.</summary>
internal static class ChannelName
{
    public const string Advice = "Use 1 to 40 ASCII letters, digits, '-', and '_'.";

    private const int MostCharacters = 40;

    private static readonly SearchValues<char> Characters =
        SearchValues.Create("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_");

    public static bool IsValid(ReadOnlySpan<char> name) => name.Length is > 0 and <= MostCharacters && !name.ContainsAnyExcept(Characters);
}
