using System.Globalization;
using System.Text.RegularExpressions;

namespace Orca.Hosting.Services;

/// <summary>A source file that differs from the baseline's.</summary>
/// <param name="Path">Its path.</param>
/// <param name="Lines">The numbers of the lines whose code has changed, or null for all.</param>
internal sealed partial record ChangedFile(string Path, SortedSet<int>? Lines)
{
    /// <summary>Reads a patch of git with at least one line of context. Removed code counts for the line that follows it.</summary>
    public static IEnumerable<ChangedFile> ReadPatch(string patch)
    {
        foreach (var section in $"\n{patch}".Split("\ndiff --git "))
        {
            var parts = section.Split("\n@@ ");
            if (NewName().Match(parts[0]) is not { Success: true } name)
            {
                continue;
            }

            SortedSet<int> lines = [.. parts.Skip(1).SelectMany(hunk => ReadHunk(hunk.Split('\n')))];
            if (lines.Count > 0)
            {
                yield return new(Escape().Replace(name.Groups["path"].Value, "$1"), lines);
            }
        }
    }

    private static IEnumerable<int> ReadHunk(string[] hunk)
    {
        if (!int.TryParse(NewStart().Match(hunk[0]).Groups[1].Value, CultureInfo.InvariantCulture, out var number))
        {
            yield break;
        }

        // What is removed after an empty line is often a whole member, and the next one hasn't changed.
        var followsCode = false;
        foreach (var line in hunk.Skip(1))
        {
            var isCode = line.Length > 0 && line[1..].Trim() is not ([] or ['/', '/', ..]);
            if (isCode && (line[0] == '+' || (line[0] == '-' && followsCode)))
            {
                yield return number;
            }

            if (line is not ['-' or '\\', ..])
            {
                followsCode = !string.IsNullOrWhiteSpace(line);
                number++;
            }
        }
    }

    // A name with a space ends in a tab, and one with a quote or a backslash is quoted.
    [GeneratedRegex("""^\+\+\+ "?b/(?<path>.+?)"?\t?$""", RegexOptions.Multiline)]
    private static partial Regex NewName();

    [GeneratedRegex(@"\\(.)")]
    private static partial Regex Escape();

    [GeneratedRegex(@"^-\S+ \+(\d{1,9})\b")]
    private static partial Regex NewStart();
}

/// <summary>A method with changed code.</summary>
/// <param name="Id">Identifies it in all processes of one build.</param>
/// <param name="Place">Its name and its first changed line, such as <c>Checkout.Save (Checkout.cs:31)</c>.</param>
/// <param name="HasRun">Whether the JIT has compiled it, which it does at the first call.</param>
internal sealed record ChangedMethod(MethodId Id, string Place, bool HasRun);

/// <summary>A method's metadata token, with the ID of its module's PDB.</summary>
internal readonly record struct MethodId(Guid Pdb, int Token);
