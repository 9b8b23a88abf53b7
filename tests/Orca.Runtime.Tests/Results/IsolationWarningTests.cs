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
            .. "edcba".Select(drone => Warn($"{drone}", "It's self-contained.")),
            Warn("f", "It's a single file."),
            new(RunEventKind.Warning, DateTimeOffset.UnixEpoch, "g can't join.") { Drone = "g" },
        ];

        const string Risk = "where it can read the drone's environment and secrets, or crash it.";
        Assert.Equal(
            [$"The test runs inside a, b, c, and 2 other drones, {Risk} It's self-contained.", $"The test runs inside f, {Risk} It's a single file."],
            IsolationWarning.GetNotes(events));
    }

    private static RunEvent Warn(string drone, string reason) =>
        new(RunEventKind.Warning, DateTimeOffset.UnixEpoch, IsolationWarning.Describe(drone, reason))
        {
            Code = IsolationWarning.Code,
            Drone = drone,
            Reason = reason,
        };
}
