using System.Text.RegularExpressions;
using Orca.Tool.Recordings.Words;

namespace Orca.Tool.Recordings.Tracing;

/// <summary>A value that a request sent, and what it takes to believe that a place in a response is its source.</summary>
/// <param name="Name">The name under which it was sent. A segment of a path is an <c>id</c>.</param>
/// <param name="Text">The value.</param>
/// <param name="Topic">The last word of the path before it, such as <c>orders</c>.</param>
/// <param name="IsDistinct">Whether it can't occur by chance, so that any place will do.</param>
internal sealed partial record Wanted(string Name, string Text, string Topic, bool IsDistinct)
{
    private readonly List<string> _words = [.. Shapes.WordsOf(Name).Select(Singular)];

    /// <summary>Gets whether its name says that it identifies a thing or its version.</summary>
    public bool IsKey => _words is [.., var last] && (IdWord().IsMatch(last) || KeyWord().IsMatch(last));

    public string Hint => IsBareId ? $"{Subject} {Name}" : Name;

    private bool IsBareId => _words is [var word] && IdWord().IsMatch(word);

    /// <summary>Gets what it is the ID of: <c>order</c> for <c>orderId</c>, and for <c>/orders/7</c>.</summary>
    private string Subject =>
        Synonym(_words.FindLast(word => !IdWord().IsMatch(word)) ?? Singular(Shapes.WordsOf(Topic).LastOrDefault("")));

    public static bool IsId(string name) => Shapes.WordsOf(name) is [.., var last] && IdWord().IsMatch(last);

    /// <summary>Returns whether a place fits, by its name and by the names around it.</summary>
    public bool Fits(string name, string surroundings = "")
    {
        var words = Shapes.WordsOf(name).ConvertAll(Singular);
        if (IsDistinct || (!IsBareId && words.Count > 0 && words.SequenceEqual(_words)))
        {
            return true;
        }

        var owners = words.FindAll(word => !IdWord().IsMatch(word));
        return owners.Count > 0
            ? Synonym(owners[^1]) == Subject
            : words.Count > 0 && Shapes.WordsOf(surroundings).Exists(word => Synonym(Singular(word)) == Subject);
    }

    private static string Singular(string word) => word.EndsWith("ies", StringComparison.Ordinal) ? word[..^3] + "y" : word.TrimEnd('s');

    private static string Synonym(string word) => word is "author" or "owner" or "me" or "login" or "profile" or "session" ? "user" : word;

    [GeneratedRegex("^(id|pk|uid|uuid|guid|key|slug|number)$")]
    private static partial Regex IdWord();

    [GeneratedRegex("id$|^(rev|revision|version|etag|match|hash|cursor|ref|author|owner|user|parent)$")]
    private static partial Regex KeyWord();
}
