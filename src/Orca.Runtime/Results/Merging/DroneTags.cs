using Orca.Measurement;

namespace Orca.Results.Merging;

/// <summary>
/// Writes a drone's name on the examples in its snapshot, so that they keep it when they are merged with those of others.
/// </summary>
internal static class DroneTags
{
    public static void AddTo(Snapshot snapshot)
    {
        var drone = snapshot.Header.Drone;
        foreach (var scenario in snapshot.Scenarios)
        {
            AddTo(scenario.Measured, drone);
            AddTo(scenario.WarmUp, drone);
        }
    }

    private static void AddTo(ScenarioMeasurement work, string drone)
    {
        AddTo(work.Errors, drone);
        foreach (var step in work.Steps.Values)
        {
            AddTo(step.Errors, drone);
            AddTo(step.Http?.Errors, drone);
        }

        foreach (var endpoint in work.Endpoints.Values)
        {
            AddTo(endpoint.Http.Errors, drone);
            foreach (var request in endpoint.Slowest)
            {
                request.Drone = drone;
            }
        }
    }

    private static void AddTo(Dictionary<string, ErrorCount>? errors, string drone)
    {
        foreach (var error in errors?.Values ?? Enumerable.Empty<ErrorCount>())
        {
            error.Drone = error.Sample is null ? null : drone;
        }
    }
}
