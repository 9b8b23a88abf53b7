namespace Orca;

/// <summary>A load test as a class, which says what a virtual user does repeatedly. Only <see cref="RunAsync"/> is required.</summary>
/// <remarks>
/// Each drone creates one instance per scenario, by constructor injection. All users of the scenario share its fields and call its
/// members from many threads. Keep the state of one user in <see cref="VirtualUser.State"/>, or use <see cref="LoadTest{TState}"/>.
/// Orca calls <see cref="ISwarmSetup.SetUpSwarmAsync"/> before these methods, and <see cref="ISwarmSetup.TearDownSwarmAsync"/> after them.
/// </remarks>
public interface ILoadTest
{
    /// <summary>Prepares the test. Called once per drone and scenario, before any user starts.</summary>
    /// <param name="context">The scenario that uses this test.</param>
    /// <param name="ct">Canceled after the plan's <c>setUpTimeout</c> (default: 60 s), or when the run is stopped.</param>
    /// <remarks>If it throws, this drone leaves the run before the load starts.</remarks>
    ValueTask SetUpAsync(LoadTestContext context, CancellationToken ct) => default;

    /// <summary>Prepares a virtual user, for example by logging in. Called once per user, and again if it returns after a stop.</summary>
    /// <param name="user">The user.</param>
    /// <param name="ct">Canceled when the run is stopped and its grace period has passed.</param>
    /// <remarks>If it throws, the arrival that needs the user fails. With closed load, the user tries again after 1 s. If every user that starts before the load fails, this drone leaves the run.</remarks>
    ValueTask StartUserAsync(VirtualUser user, CancellationToken ct) => default;

    /// <summary>Runs one iteration.</summary>
    /// <param name="user">The user.</param>
    /// <param name="ct">Canceled when the plan no longer wants the user and the grace period has passed.</param>
    /// <remarks>If it throws, the iteration fails, with the exception's type as the error kind. The user continues with the next iteration.</remarks>
    ValueTask RunAsync(VirtualUser user, CancellationToken ct);

    /// <summary>Releases the resources of a virtual user. Called once for each start, when the plan no longer wants the user.</summary>
    /// <param name="user">The user.</param>
    /// <param name="ct">Canceled when the run's grace period has passed.</param>
    ValueTask StopUserAsync(VirtualUser user, CancellationToken ct) => default;

    /// <summary>Releases the resources of the test. Called once per drone and scenario, after all users have stopped.</summary>
    /// <param name="context">The scenario that uses this test.</param>
    /// <param name="ct">Canceled when the run's grace period has passed.</param>
    /// <remarks>Also called if <see cref="SetUpAsync"/> failed. If it throws or outlasts its time, the run fails.</remarks>
    ValueTask TearDownAsync(LoadTestContext context, CancellationToken ct) => default;
}
