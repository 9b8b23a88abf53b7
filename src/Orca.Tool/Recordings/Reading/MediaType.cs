using System.Text.RegularExpressions;
using Orca.Tool.Recordings.Words;

namespace Orca.Tool.Recordings.Reading;

/// <summary>Decides by a response's <c>Content-Type</c> whether a recording has its body.</summary>
internal static partial class MediaType
{
    /// <summary>Returns whether a body is text, and so can have values. One without a type counts as text.</summary>
    public static bool IsText(string type) => Text().IsMatch(type);

    /// <summary>Returns whether a body can go on for as long as its page is open.</summary>
    public static bool IsEndless(string type) => Endless().IsMatch(type);

    [GeneratedRegex("^$|^text/|^[^;]*(json|[/+]xml|javascript|yaml|graphql|urlencoded)", Shapes.AnyCase)]
    private static partial Regex Text();

    [GeneratedRegex(@"(event|json)-stream|(stream|connect|grpc-web)\+json|ndjson|json-seq|jsonl(ines)?\b|; *stream=", Shapes.AnyCase)]
    private static partial Regex Endless();
}
