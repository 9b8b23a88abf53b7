using Orca.Results;
using Orca.Results.Findings;

namespace Orca.Tests.Results;

public sealed class IsolationWarningTests
{
    [Fact]
    public void GetNotes_ManyDrones_HasOneNoteForEachReason()
    {
        RunEvent[] events =
        [
            .. "edcba".Select(drone => Warn($"{drone}", IsolationWarning.Describe($"{drone}", "It's self-contained."))),
            Warn("f", IsolationWarning.Describe("f", "It's a single file.")),
            Warn("g", "g can't join."),
        ];

        const string Risk = "where it can read the drone's environment and secrets, or crash it.";
        Assert.Equal(
            [$"The test runs inside a, b, c, and 2 other drones, {Risk} It's self-contained.", $"The test runs inside f, {Risk} It's a single file."],
            IsolationWarning.GetNotes(events));
    }

    // As a leader before 2.3 stored it.
    private static RunEvent Warn(string drone, string text) =>
        LegacyLeader.Complete(new(RunEventKind.Warning, DateTimeOffset.UnixEpoch, text) { Drone = drone })!;
}
