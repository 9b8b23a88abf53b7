using System.Text;
using System.Text.RegularExpressions;
using Orca.Execution.Requests;

namespace Orca.Hosting.HttpFiles;

/// <summary>Treats the parts of an address, a header, or a body as one text.</summary>
internal static class RequestParts
{
    public static RequestPart Text(string text) => new(PartKind.Text, text);

    /// <summary>Returns the content of a file as a text, and any other part as it is.</summary>
    public static RequestPart AsText(RequestPart part) => part switch
    {
        { Kind: PartKind.File } => throw new FormatException(RequestFiles.TooLarge),
        { Bytes: { } bytes } => Text(Encoding.UTF8.GetString(bytes)),
        _ => part,
    };

    /// <summary>Returns the text. An open value counts as one character, here and in <see cref="Slice"/>.</summary>
    public static string Show(IEnumerable<RequestPart> parts) =>
        string.Concat(parts.Select(part => part.Kind == PartKind.Text ? part.Text : "*"));

    /// <summary>Returns a range of the text. A piece of a private value is named after its role.</summary>
    public static IEnumerable<RequestPart> Slice(IEnumerable<RequestPart> parts, string role, int start, int length = int.MaxValue / 2)
    {
        foreach (var part in parts)
        {
            var size = part.Kind == PartKind.Text ? part.Text.Length : 1;
            var (from, to) = (Math.Clamp(start, 0, size), Math.Clamp(start + length, 0, size));
            start -= size;
            if (from < to)
            {
                yield return to - from == size
                    ? part
                    : Text(part.Text[from..to]) with { Secret = part.Secret is null ? null : $"{part.Secret}_{role}" };
            }
        }
    }

    /// <summary>Joins neighboring texts.</summary>
    public static RequestPart[] Join(RequestPart[] parts)
    {
        List<RequestPart> joined = [];
        for (var i = 0; i < parts.Length; i++)
        {
            var texts = parts.Skip(i).TakeWhile(part => part is { Kind: PartKind.Text, Secret: null }).ToList();
            i += texts.Count;
            joined.AddRange([Text(Show(texts)), .. parts.Skip(i).Take(1)]);
        }

        return [.. joined.Where(part => part is not { Kind: PartKind.Text, Text: "" })];
    }

    /// <summary>Encodes texts now, and marks open values to be encoded when they are sent. A value is encoded only once.</summary>
    public static List<RequestPart> Encode(IEnumerable<RequestPart> parts, PartEncoding encoding) =>
        [.. Join([.. parts]).Select(part => Encode(part, encoding))];

    private static RequestPart Encode(RequestPart part, PartEncoding encoding) => part switch
    {
        { Encoding: not PartEncoding.None }
            or { Kind: PartKind.Bytes or PartKind.Guid or PartKind.RandomInt or PartKind.Timestamp } => part,
        { Kind: not PartKind.Text } => part with { Encoding = encoding },
        { Secret: null } => Text(RequestPart.Encode(part.Text, encoding)),
        _ => part with { Text = RequestPart.Encode(part.Text, encoding), Encoding = encoding, Unencoded = part.Text },
    };
}

internal static class RegexScan
{
    /// <summary>Returns one match after the other. <see cref="Regex.Matches(string)"/> keeps all, with hundreds of bytes each.</summary>
    public static IEnumerable<Match> Scan(this Regex pattern, string text)
    {
        for (var match = pattern.Match(text); match.Success; match = match.NextMatch())
        {
            yield return match;
        }
    }
}
