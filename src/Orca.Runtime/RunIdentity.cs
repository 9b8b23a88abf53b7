using System.Text.RegularExpressions;

namespace Orca;

/// <summary>Tells a run from all others. An ID that a user has chosen can be used again, so it needs the run's announcement.</summary>
internal static partial class RunIdentity
{
    private const char Separator = '_';

    /// <summary>Returns a text that only this run has. A run from before Orca 3.0 has no announcement, and so only its ID.</summary>
    public static string Of(string id, DateTimeOffset? announced) => announced is { } time && !IsGenerated(id)
        ? FormattableString.Invariant($"{id}{Separator}{time.ToUnixTimeMilliseconds()}")
        : id;

    /// <summary>Returns the ID in a text that is an ID or an identity.</summary>
    public static string GetId(string reference) => reference.Split(Separator)[0];

    /// <summary>Returns whether a text is a run's identity, or the ID that it may share with others.</summary>
    public static bool Names(string reference, string id, DateTimeOffset? announced) => reference == id || reference == Of(id, announced);

    public static bool IsGenerated(string id) => GeneratedId().IsMatch(id);

    [GeneratedRegex(@"\A\d{8}-\d{6}-[a-z0-9]{4}\z")]
    private static partial Regex GeneratedId();
}
