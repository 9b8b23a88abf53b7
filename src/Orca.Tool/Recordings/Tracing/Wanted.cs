using System.Text.RegularExpressions;
using Orca.Tool.Recordings.Words;

namespace Orca.Tool.Recordings.Tracing;

/// <summary>A value that a request sent, and what its name suggests. Names only rank the places that have the value.</summary>
/// <param name="Name">The name under which it was sent. A segment of a path is an <c>id</c>.</param>
/// <param name="Text">The value.</param>
/// <param name="Topic">The word of the path that it belongs to, such as <c>orders</c>.</param>
/// <param name="IsDistinct">Whether it can't occur by chance, so that any place will do.</param>
internal sealed partial record Wanted(string Name, string Text, string Topic, bool IsDistinct)
{
    private readonly List<string> _words = Shapes.WordsOf(Name);

    /// <summary>Gets whether its name says that it identifies a thing or its version.</summary>
    public bool IsKey => _words is [.., var last] && (IdWord().IsMatch(last) || KeyWord().IsMatch(last));

    /// <summary>Gets whether its name says that it is an amount or a setting, which equals an ID only by chance.</summary>
    public bool IsPlain => IsBareId ? Topic == "page" : IsPlainName(Name);

    /// <summary>Gets whether it is a word, as most parts of a path are.</summary>
    public bool IsWord => !IsDistinct && !Shapes.MayVary(Text);

    /// <summary>Gets whether it seldom occurs by chance.</summary>
    public bool IsRare => IsDistinct || (!IsWord && Text.Length >= 3 && Text.TrimEnd('0').Length > 1 && !Text.Contains('.'));

    public string Hint => IsBareId ? $"{Shapes.Singular(Subject)} {Name}" : Name;

    private bool IsBareId => _words is [var word] && IdWord().IsMatch(word);

    /// <summary>Gets what it is the ID of: <c>order</c> for <c>orderId</c>, and <c>orders</c> for <c>/orders/7</c>.</summary>
    private string Subject => _words.FindLast(word => !IdWord().IsMatch(word)) ?? Shapes.WordsOf(Topic).LastOrDefault("");

    public static bool IsId(string name) => Shapes.WordsOf(name) is [.., var last] && IdWord().IsMatch(last);

    public static bool IsPlainName(string name) => Shapes.WordsOf(name) is [.., var last] && PlainWord().IsMatch(last);

    /// <summary>Returns whether a place has a fitting name. One such as <c>id</c> takes its meaning from the words around it.</summary>
    public bool Fits(string name, string surroundings)
    {
        var words = Shapes.WordsOf(name);
        if (!IsBareId && words.Count > 0 && words.SequenceEqual(_words))
        {
            return true;
        }

        var owner = words.FindLast(word => !IdWord().IsMatch(word));
        if (owner is not null && IsSubject(owner))
        {
            return true;
        }

        return (owner is null || !IsId(name)) && Shapes.WordsOf(surroundings).Exists(IsSubject);
    }

    private bool IsSubject(string word) =>
        Shapes.HaveOneStem(word, Subject) || (word == Place.OfAccount && Shapes.UserName().IsMatch(Subject));

    [GeneratedRegex("^(id|pk|uid|uuid|guid|key|slug|number)s?$")]
    private static partial Regex IdWord();

    [GeneratedRegex("id$|^(rev|revision|version|etag|match|hash|cursor|ref|author|owner|user|parent)$")]
    private static partial Regex KeyWord();

    [GeneratedRegex("^(quantity|qty|amount|count|total|pages?|size|length|limit|offset|skip|take|index|position|priority|rating"
        + "|status|state|type|mode|level|width|height|year|month|day|v)$")]
    private static partial Regex PlainWord();
}
