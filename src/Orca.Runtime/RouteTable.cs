using System.Text.RegularExpressions;

namespace Orca;

/// <summary>Finds the most specific template of a path, such as <c>/repos/{owner}/{repo}</c>. Thread-safe.</summary>
/// <remarks>From the left, a segment's text wins over text with placeholders, that over one placeholder, and that over the rest.</remarks>
internal sealed partial class RouteTable
{
    public const int MostLength = 180;

    public const string Advice = "Write a path with placeholders, such as /repos/{owner}/{repo}. Only the last can be {*rest}.";

    private readonly Node _root = new();

    /// <summary>Of two templates with the same form, the first counts.</summary>
    public RouteTable(IEnumerable<string> templates)
    {
        foreach (var template in templates)
        {
            template[1..].Split('/').Aggregate(_root, (node, segment) => node.Add(segment)).Template ??= template;
        }
    }

    public static bool IsTemplate(string text) => text.Length <= MostLength && Template().IsMatch(text);

    /// <summary>Returns the template of a path without its first slash and its query, or null.</summary>
    public string? Find(ReadOnlySpan<char> path) => _root.Find(path);

    [GeneratedRegex(@"^(/([^/\\{}?#\s]|\{[^/{}?#*\s]+\})*)*(/\{\*{1,2}[^/{}?#*\s]+\})?(?<=.)\z")]
    private static partial Regex Template();

    [GeneratedRegex(@"\{[^}]*\}")]
    private static partial Regex Placeholder();

    private sealed class Node
    {
        private readonly Dictionary<string, Node> _texts = new(StringComparer.Ordinal);
        private readonly List<(string[] Texts, Node Next)> _patterns = [];
        private Node? _rest;

        public string? Template { get; set; }

        public Node Add(string segment)
        {
            // Addresses have other characters than ASCII encoded.
            string[] texts = [.. Placeholder().Split(segment).Select(text => new Uri($"http://a/a{text}a").AbsolutePath[2..^1])];
            if (texts is [var text])
            {
                return _texts.TryGetValue(text, out var known) ? known : _texts[text] = new();
            }

            if (segment.StartsWith("{*", StringComparison.Ordinal))
            {
                return _rest ??= new();
            }

            if (!_patterns.Exists(pattern => pattern.Texts.SequenceEqual(texts)))
            {
                var length = texts.Sum(one => one.Length);
                _patterns.Insert(_patterns.Count(pattern => pattern.Texts.Sum(one => one.Length) >= length), (texts, new()));
            }

            return _patterns.Find(pattern => pattern.Texts.SequenceEqual(texts)).Next;
        }

        public string? Find(ReadOnlySpan<char> path)
        {
            var end = path.IndexOf('/');
            var segment = PathKeys.WithoutParameters(end < 0 ? path : path[..end]);
            if (_texts.GetAlternateLookup<ReadOnlySpan<char>>().TryGetValue(segment, out var same) && same.Follow(path, end) is { } exact)
            {
                return exact;
            }

            foreach (var (texts, next) in _patterns)
            {
                if (Matches(texts, segment) && next.Follow(path, end) is { } found)
                {
                    return found;
                }
            }

            return _rest?.Template;
        }

        // Each placeholder between two texts takes one character at least.
        private static bool Matches(string[] texts, ReadOnlySpan<char> segment)
        {
            if (!segment.StartsWith(texts[0]))
            {
                return false;
            }

            segment = segment[texts[0].Length..];
            foreach (var text in texts.AsSpan(1..^1))
            {
                var at = segment.IsEmpty ? -1 : segment[1..].IndexOf(text);
                if (at < 0)
                {
                    return false;
                }

                segment = segment[(1 + at + text.Length)..];
            }

            return segment.Length > texts[^1].Length && segment.EndsWith(texts[^1]);
        }

        private string? Follow(ReadOnlySpan<char> path, int end) => end < 0 ? Template : Find(path[(end + 1)..]);
    }
}
