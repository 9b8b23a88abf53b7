namespace Orca.Execution.Requests;

/// <summary>A column of a data file, as a variable of a .http file. All columns of a file give values from the same row.</summary>
/// <param name="Values">A value for each row.</param>
/// <param name="IsOfUser">Whether a user keeps its row, because its login has used it. Otherwise, each iteration takes the next.</param>
internal sealed record DataColumn(string[] Values, bool IsOfUser)
{
    private readonly DataFeed<string> _feed = DataFeed.Circular(Values);

    public string ValueFor(VirtualUser user) => IsOfUser ? Values[user.Id % Values.Length] : _feed.Next(user);
}
