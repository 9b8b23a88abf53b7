using Orca.Results.Text;

namespace Orca.Results.Findings;

/// <summary>Warns of drones whose host can't give a test a separate process, in events and in the report's notes.</summary>
internal static class IsolationWarning
{
    public const string Code = "not-isolated";

    private const int MostNames = 3;
    private const string Start = "The test runs inside ";
    private const string Risk = ", where it can read the drone's environment and secrets, or crash it. ";

    /// <summary>Returns the text of a drone's event.</summary>
    public static string Describe(string drone, string reason) => $"{Start}{drone}{Risk}{reason}";

    /// <summary>Returns one note for all drones with the same reason.</summary>
    public static IEnumerable<string> GetNotes(IEnumerable<RunEvent> events) =>
        from happened in events.OrderBy(happened => happened.Drone, StringComparer.Ordinal)
        where happened is { Code: Code, Drone: not null, Reason: not null }
        group happened.Drone! by happened.Reason! into drones
        select Describe(List([.. drones]), drones.Key);

    private static string List(string[] drones) => drones.Length <= MostNames
        ? string.Join(", ", drones)
        : $"{string.Join(", ", drones[..MostNames])}, and {Figures.Count(drones.Length - MostNames, "other drone")}";
}
