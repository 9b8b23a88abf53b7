using System.Collections.Concurrent;
using System.Runtime.CompilerServices;

namespace Orca;

/// <summary>Creates feeds of test data.</summary>
public static class DataFeed
{
    /// <summary>Creates a feed that goes through the rows in order and starts again after the last one.</summary>
    /// <remarks>
    /// The iteration determines the row, so every run of the same plan uses the same rows, on any number of drones. With open load or
    /// fixed iterations, iteration k gets row k. With closed load, user u gets row u first, then row u + 1, and so on. Further calls in
    /// the same iteration return the same row. In <see cref="ILoadTest.StartUserAsync"/> and <see cref="ILoadTest.StopUserAsync"/>,
    /// user u gets row u.
    /// </remarks>
    /// <typeparam name="T">The type of a row.</typeparam>
    /// <param name="rows">The rows, at least one. They are copied.</param>
    public static DataFeed<T> Circular<T>(IEnumerable<T> rows) => new CircularFeed<T>(rows);

    /// <summary>Creates a feed that picks rows at random, using <see cref="VirtualUser.Random"/>.</summary>
    /// <remarks>
    /// An iteration gets the same rows in every run with the same plan and seed. Each call picks a new row. Don't call
    /// <see cref="DataFeed{T}.Next"/> for the same user from several threads at once.
    /// </remarks>
    /// <typeparam name="T">The type of a row.</typeparam>
    /// <param name="rows">The rows, at least one. They are copied.</param>
    public static DataFeed<T> Random<T>(IEnumerable<T> rows) => new RandomFeed<T>(rows);

    /// <summary>Creates a feed that returns each row once in the whole swarm. A drone that has no rows left throws <see cref="DataFeedExhaustedException"/>.</summary>
    /// <remarks>
    /// Row k belongs to drone k mod <see cref="DroneInfo.Count"/>. Each call takes the drone's next row, so two calls in one iteration
    /// take two rows. Which iteration gets which row depends on timing. If a drone is lost, no other drone uses its remaining rows;
    /// the drones that take over its load use their own. Provide spare rows.
    /// </remarks>
    /// <typeparam name="T">The type of a row.</typeparam>
    /// <param name="rows">The rows of the whole swarm, at least one, the same and in the same order on every drone. They are copied.</param>
    public static DataFeed<T> Unique<T>(IEnumerable<T> rows) => new UniqueFeed<T>(rows);
}

/// <summary>Rows of test data for iterations, such as logins, search terms, or order numbers. Thread-safe.</summary>
/// <remarks>
/// Create the feed in the test's setup and keep it in a field, or create it before the load test's lambdas that use it. All users of the
/// scenario on this drone then share it. Taking a row allocates nothing.
/// </remarks>
/// <typeparam name="T">The type of a row.</typeparam>
public abstract partial class DataFeed<T>
{
    private protected DataFeed(IEnumerable<T> rows)
    {
        ArgumentNullException.ThrowIfNull(rows);
        Rows = [.. rows];
        if (Rows.Length == 0)
        {
            var cause = rows is DataRows<T> read ? new DataFileException(read.File, null, "The file has no rows. A data feed needs at least one.") : null;
            throw new ArgumentException(cause?.Message ?? "A data feed needs at least one row.", nameof(rows), cause);
        }
    }

    /// <summary>Gets the number of rows in the whole swarm.</summary>
    public int Count => Rows.Length;

    private protected T[] Rows { get; }

    /// <summary>Takes a row for a user's current iteration.</summary>
    /// <param name="user">The user.</param>
    /// <exception cref="DataFeedExhaustedException">The feed is unique, and this drone has no rows left.</exception>
    public abstract T Next(VirtualUser user);
}

/// <summary>Rows in the order of the scenario's iterations.</summary>
internal sealed class CircularFeed<T>(IEnumerable<T> rows) : DataFeed<T>(rows)
{
    public override T Next(VirtualUser user) => Rows[(ulong)user.Place % (ulong)Rows.Length];
}

/// <summary>Rows picked with the user's random numbers.</summary>
internal sealed class RandomFeed<T>(IEnumerable<T> rows) : DataFeed<T>(rows)
{
    public override T Next(VirtualUser user) => Rows[user.Random.Next(Rows.Length)];
}

/// <summary>Rows that are each returned once.</summary>
internal sealed class UniqueFeed<T>(IEnumerable<T> rows, DroneInfo? owner = null) : DataFeed<T>(rows)
{
    // How many rows each drone of this process has taken.
    private readonly ConcurrentDictionary<DroneInfo, StrongBox<long>> _taken = new();

    public override T Next(VirtualUser user)
    {
        var drone = owner ?? user.Context.Drone;
        var taken = _taken.GetOrAdd(drone, static _ => new StrongBox<long>());
        var row = drone.Index + ((Interlocked.Increment(ref taken.Value) - 1) * drone.Count);
        return row < Rows.Length ? Rows[row] : throw CreateException(drone);
    }

    private DataFeedExhaustedException CreateException(DroneInfo drone)
    {
        var own = (Rows.Length - drone.Index + drone.Count - 1) / drone.Count;
        return new($"Drone {drone.Index} has used all of its {Math.Max(own, 0)} rows. The feed has {Rows.Length} rows for {drone.Count} drones. Provide more rows than iterations, or use Circular or Random.");
    }
}

/// <summary>Thrown when a <see cref="DataFeed.Unique"/> feed has no rows left on this drone. The report counts such iterations under this name.</summary>
public sealed class DataFeedExhaustedException : Exception
{
    internal DataFeedExhaustedException(string message)
        : base(message)
    {
    }
}
