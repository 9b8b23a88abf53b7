using System.ComponentModel;

namespace Orca;

public abstract partial class DataFeed<T>
{
    /// <summary>Use <see cref="DataFeed.Circular"/>.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public static DataFeed<T> Circular(IEnumerable<T> rows) => DataFeed.Circular(rows);

    /// <summary>Use <see cref="DataFeed.Random"/>.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public static DataFeed<T> Random(IEnumerable<T> rows) => DataFeed.Random(rows);

    /// <summary>Use <see cref="DataFeed.Unique"/>.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public static DataFeed<T> Unique(IEnumerable<T> rows, DroneInfo drone) => new UniqueFeed<T>(rows, drone ?? throw new ArgumentNullException(nameof(drone)));
}
