namespace Orca;

/// <summary>Prepares something once for the whole swarm. Optional, for a class that implements <see cref="ILoadTest"/>.</summary>
public interface ISwarmSetup
{
    /// <summary>Prepares the target. Called on one drone, before <see cref="ILoadTest.SetUpAsync"/> on any drone.</summary>
    /// <param name="context">The scenario that uses this test.</param>
    /// <param name="ct">Canceled after the plan's <c>setUpTimeout</c> (default: 60 s), or when the run is stopped.</param>
    /// <returns>The value of <see cref="LoadTestContext.SwarmState"/> on every drone, or <see langword="null"/>.</returns>
    ValueTask<string?> SetUpSwarmAsync(LoadTestContext context, CancellationToken ct);

    /// <summary>Cleans up. Called on one drone, after all drones have finished.</summary>
    /// <param name="context">The scenario that uses this test.</param>
    /// <param name="ct">Canceled when the run's grace period has passed.</param>
    /// <remarks>If it throws or outlasts its time, the run fails.</remarks>
    ValueTask TearDownSwarmAsync(LoadTestContext context, CancellationToken ct);
}
