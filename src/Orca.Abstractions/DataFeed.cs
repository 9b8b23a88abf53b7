using System.Collections.Concurrent;

namespace Orca;

/// <summary>Creates feeds of test data.</summary>
public static class DataFeed
{
    /// <summary>Creates a feed that goes through the rows in order and starts again after the last one.</summary>
    /// <remarks>
    /// The iteration determines the row, so every run of the same plan uses the same rows, on any number of drones. With open load or
    /// fixed iterations, iteration k gets row k. Under a users stage with at most n users, user u gets the rows u, u + n, and so on.
    /// Further calls in the same iteration return the same row. In <see cref="ILoadTest.StartUserAsync"/> and
    /// <see cref="ILoadTest.StopUserAsync"/>, user u gets row u. In a comparison or a search, iterations go on where the last run stopped.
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
    /// The rows are dealt to the drones by their share of the planned iterations. Each call takes the drone's next row, so two calls in
    /// one iteration take two rows. Which iteration gets which row depends on timing. A user that the plan dismisses and wants back gets
    /// the same rows in its start. If a drone is lost, no other drone uses its remaining rows, so provide spare rows.
    /// The two builds of a comparison get different rows, whereas a circular feed gives both the same.
    /// </remarks>
    /// <typeparam name="T">The type of a row.</typeparam>
    /// <param name="rows">The rows of the whole swarm, at least one, the same and in the same order on every drone. They are copied.</param>
    public static DataFeed<T> Unique<T>(IEnumerable<T> rows) => new UniqueFeed<T>(rows);
}

/// <summary>Rows of test data for iterations, such as logins, search terms, or order numbers. Thread-safe.</summary>
/// <remarks>
/// Create the feed in the test's setup and keep it in a field, or create it before the load test's lambdas that use it. All users of the
/// scenario on this drone then share it. Taking a row in an iteration allocates nothing.
/// </remarks>
/// <typeparam name="T">The type of a row.</typeparam>
public abstract class DataFeed<T>
{
    private readonly string? _file;

    private protected DataFeed(IEnumerable<T> rows)
    {
        ArgumentNullException.ThrowIfNull(rows);
        Rows = [.. rows];
        _file = (rows as DataRows<T>)?.File;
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

    private protected T Give(VirtualUser user, int index)
    {
        user.NoteRow(index + 1, _file);
        return Rows[index];
    }
}

/// <summary>Rows in the order of the scenario's iterations.</summary>
internal sealed class CircularFeed<T>(IEnumerable<T> rows) : DataFeed<T>(rows)
{
    public override T Next(VirtualUser user) => Give(user, (int)((ulong)user.Place % (ulong)Rows.Length));
}

/// <summary>Rows picked with the user's random numbers.</summary>
internal sealed class RandomFeed<T>(IEnumerable<T> rows) : DataFeed<T>(rows)
{
    public override T Next(VirtualUser user) => Give(user, user.Random.Next(Rows.Length));
}

/// <summary>Rows that are each returned once.</summary>
internal sealed class UniqueFeed<T> : DataFeed<T>
{
    // By the number of drones. The drones of this process share one deal, also in later runs, so their rows never overlap.
    private readonly ConcurrentDictionary<int, Deal> _deals = new();
    private readonly Func<VirtualUser, int> _take;

    public UniqueFeed(IEnumerable<T> rows)
        : base(rows) => _take = Take;

    public override T Next(VirtualUser user) => Give(user, user.TakeRow(this, _take));

    private int Take(VirtualUser user)
    {
        var drone = user.Context.Drone;
        if (!_deals.TryGetValue(drone.Count, out var deal))
        {
            var (counts, used) = user.Context.DealRows(Rows.Length);
            deal = _deals.GetOrAdd(drone.Count, new Deal(counts, used));
        }

        return deal.Take(drone.Index) ?? throw new DataFeedExhaustedException(
            $"Drone {drone.Index} has used its {Say(deal.CountOf(drone.Index), "row")}. The feed has {Say(Rows.Length, "row")} "
            + $"for {Say(drone.Count, "drone")}. Provide more rows than iterations, or use Circular or Random.");

        static string Say(int count, string noun) => count == 1 ? $"1 {noun}" : $"{count} {noun}s";
    }
}

/// <summary>The rows of a unique feed, dealt round the drones until each has its count.</summary>
/// <param name="counts">How many rows each drone gets.</param>
/// <param name="used">How many of its rows each drone takes last, because earlier runs of a series have used them.</param>
internal sealed class Deal(int[] counts, long used)
{
    private readonly long[] _taken = new long[counts.Length];

    public static int[] Evenly(int rows, int drones) =>
        [.. Enumerable.Range(0, drones).Select(drone => (rows - drone + drones - 1) / drones)];

    public int CountOf(int drone) => counts[drone];

    /// <summary>Takes the number of a drone's next row; null if it has none left.</summary>
    public int? Take(int drone)
    {
        var taken = Interlocked.Increment(ref _taken[drone]) - 1;
        if (taken >= counts[drone])
        {
            return null;
        }

        // Before this row come all earlier rounds, and the drones before this one in its own round.
        var (round, row) = ((int)(((used % counts[drone]) + taken) % counts[drone]), 0);
        for (var other = 0; other < counts.Length; other++)
        {
            row += Math.Min(counts[other], other < drone ? round + 1 : round);
        }

        return row;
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
