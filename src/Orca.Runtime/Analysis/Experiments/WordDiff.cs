using System.Text.RegularExpressions;

namespace Orca.Analysis.Experiments;

/// <summary>Finds the words in which two short texts differ: those outside their longest common subsequence.</summary>
internal static partial class WordDiff
{
    /// <summary>Cuts each text into equal and changed parts.</summary>
    public static (List<DiffPart> Old, List<DiffPart> New) Compare(string old, string now)
    {
        var (before, after) = (Word().Matches(old).ToArray(), Word().Matches(now).ToArray());

        // common[i][j] is the number of words that before[i..] and after[j..] share.
        var common = Enumerable.Range(0, before.Length + 1).Select(_ => new int[after.Length + 1]).ToArray();
        for (var i = before.Length - 1; i >= 0; i--)
        {
            for (var j = after.Length - 1; j >= 0; j--)
            {
                common[i][j] = AreEqual(i, j) ? common[i + 1][j + 1] + 1 : Math.Max(common[i + 1][j], common[i][j + 1]);
            }
        }

        HashSet<Match> shared = [];
        var (left, right) = (0, 0);
        while (common[left][right] > 0)
        {
            if (AreEqual(left, right))
            {
                shared.UnionWith([before[left++], after[right++]]);
            }
            else if (common[left + 1][right] >= common[left][right + 1])
            {
                left++;
            }
            else
            {
                right++;
            }
        }

        return (Cut(old, before, shared), Cut(now, after, shared));

        bool AreEqual(int i, int j) => before[i].ValueSpan.SequenceEqual(after[j].ValueSpan);
    }

    // Changed words that follow each other are one part, with the spaces between them.
    private static List<DiffPart> Cut(string text, Match[] words, HashSet<Match> shared)
    {
        List<DiffPart> parts = [];
        var (equalWords, position) = (0, 0);
        var runs = words.GroupBy(word => shared.Contains(word) ? ++equalWords : equalWords, (_, run) => run.Except(shared).ToList());
        foreach (var run in runs.Where(run => run.Count > 0))
        {
            var (start, end) = (run[0].Index, run[^1].Index + run[^1].Length);
            parts.Add(new(text[position..start], IsChanged: false));
            parts.Add(new(text[start..end], IsChanged: true));
            position = end;
        }

        return [.. parts, new(text[position..], IsChanged: false)];
    }

    [GeneratedRegex(@"[^\s(),;]+|\S")]
    private static partial Regex Word();
}

internal sealed record DiffPart(string Text, bool IsChanged);
