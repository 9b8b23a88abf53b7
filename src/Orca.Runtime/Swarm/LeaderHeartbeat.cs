using System.Text;

namespace Orca.Swarm;

/// <summary>The register <c>leader</c>. Its version rises with each heartbeat, and its value is the time on the store's clock.</summary>
internal static class LeaderHeartbeat
{
    public const string RegisterName = "leader";

    public static Register Create(long version, DateTimeOffset now) =>
        new(RegisterName, version, Encoding.UTF8.GetBytes($"{now.ToUnixTimeMilliseconds()}"));

    /// <summary>Returns the time of a heartbeat, or null if the register has none.</summary>
    public static DateTimeOffset? ReadTime(Register beat) =>
        long.TryParse(beat.Value.Span, out var time) && time >= 0 && time <= DateTimeOffset.MaxValue.ToUnixTimeMilliseconds()
            ? DateTimeOffset.FromUnixTimeMilliseconds(time)
            : null;
}
