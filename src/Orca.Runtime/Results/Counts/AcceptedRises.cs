using System.Text.RegularExpressions;
using Orca.Plans;
using Orca.Plans.FileFormat;
using Orca.Results.Text;

namespace Orca.Results.Counts;

/// <summary>The file that lists intended rises, in lines such as <c>target.queries &lt;= 3 from 2 at a1b2c3d</c>.</summary>
/// <remarks>
/// Unlike a threshold, a line fails nothing by itself. It ends once the baseline has it, or else a count that has fallen again could
/// repeat the rise. The commit makes the line of such a second rise differ from the first.
/// </remarks>
internal sealed partial class AcceptedRises
{
    private static readonly string[] Heading = ["# A comparison accepts a rise up to these limits. Orca writes them with --accept."];

    private readonly Line[] _lines;
    private readonly MergedRises? _merged;

    private AcceptedRises(string path, IEnumerable<string> lines, MergedRises? merged)
    {
        Path = path;
        _lines = [.. lines.Select(Parse)];
        _merged = merged;
    }

    public string Path { get; }

    /// <summary>Reads a file. One that doesn't exist accepts nothing.</summary>
    /// <param name="path">The file.</param>
    /// <param name="merged">What the baseline has accepted, or null if git doesn't know the baseline.</param>
    public static Outcome<AcceptedRises> Read(string path, MergedRises? merged = null)
    {
        try
        {
            var file = new AcceptedRises(path, File.Exists(path) ? File.ReadAllLines(path) : Heading, merged);
            var bad = Array.FindIndex(file._lines, line => line.Limit is null && line.Text.Trim() is not ([] or ['#', ..]));
            return bad < 0 ? file : new Problem($"Line {bad + 1} of {path} isn't a limit on a count.")
            {
                Advice = "Delete it, or write it as: requests/'GET /orders' target.queries <= 3 from 2",
            };
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return new Problem($"Orca can't read {path}: {e.Message}");
        }
    }

    /// <summary>Finds the limit that accepts a rise, or returns null.</summary>
    public string? Find(ComparedWork rise) => ParseLimit(rise.ToAccept ?? "") is { } wanted
        ? _lines.Where(line => line.From is null || (rise.Baseline >= line.From && _merged?.Lines.Contains(line.Text.Trim()) != true))
            .Select(line => line.Limit)
            .FirstOrDefault(limit => SubjectOf(limit) == SubjectOf(wanted) && rise.Candidate <= limit!.Value)?.Text
        : null;

    /// <summary>Names the lines that accepted none of these rows, or returns null.</summary>
    public string? NameUnused(IReadOnlyList<ComparedWork> rows)
    {
        var used = _lines.Select(line => line.Limit).OfType<Threshold>().Where(limit => rows.Any(row => row.AcceptedBy == limit.Text));
        var numbers = _lines.Index().Where(line => line.Item.Limit is { } limit && !used.Any(other => Needs(other, limit)))
            .Select(line => $"{line.Index + 1}").ToList();
        return numbers is []
            ? null
            : $"{(numbers is [_] ? "Line" : "Lines")} {Phrases.List(numbers, most: 10)} of {Path} accepted nothing. "
                + "Delete a line once its change is merged.";

        // The allocations of a new query get a line before they have risen enough to need it.
        static bool Needs(Threshold used, Threshold limit) =>
            used == limit || SubjectOf(limit) == (used.Scenario, used.Step, WorkKind.Allocated);
    }

    /// <summary>Stores the lines that accept all rises. Each replaces an earlier limit on its count, and other lines stay.</summary>
    public Outcome<AcceptedRises> Add(IReadOnlyList<ComparedWork> rows)
    {
        var commit = _merged is null ? "" : $" at {_merged.Commit}";
        var added = Acceptance.ListLimits(rows).Select(rise => Parse($"{rise.Limit} from {rise.From}{commit}"))
            .Where(line => line.Limit is not null).OrderByDescending(line => line.Limit!.Value).DistinctBy(line => SubjectOf(line.Limit))
            .ToDictionary(line => SubjectOf(line.Limit), line => line.Text);
        var lines = _lines.Select(line => added.GetValueOrDefault(SubjectOf(line.Limit), line.Text)).ToList();
        lines.AddRange([.. added.Values.Except(lines).Order(StringComparer.Ordinal)]);
        try
        {
            // A full disk must not cost the earlier lines.
            File.WriteAllLines($"{Path}.tmp", lines);
            File.Move($"{Path}.tmp", Path, overwrite: true);
            return new AcceptedRises(Path, lines, _merged);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return new Problem($"Orca can't write {Path}: {e.Message}");
        }
    }

    private static Line Parse(string text)
    {
        if (WithStart().Match(text) is not { Success: true, Groups: var parts })
        {
            return new(text, ParseLimit(text), From: null);
        }

        var from = ParseLimit($"{parts["subject"]}<= {parts["from"]}");
        return new(text, from is null ? null : ParseLimit($"{parts["subject"]}<={parts["limit"]}"), from?.Value);
    }

    private static Threshold? ParseLimit(string text) => !text.TrimStart().StartsWith('#')
        && ThresholdText.Parse(text.Trim()).TryGet(out var limit, out _) && limit is { Statistic.Work: not null, Operator: "<=" }
            ? limit
            : null;

    private static (string?, string?, WorkKind?) SubjectOf(Threshold? limit) => (limit?.Scenario, limit?.Step, limit?.Statistic.Work);

    [GeneratedRegex(@"^(?<subject>.*)<=(?<limit>[^<']*) from (?<from>[^<']+?)( at [0-9a-f]+)?\s*$", RegexOptions.ExplicitCapture)]
    private static partial Regex WithStart();

    // A comment has no limit, and a line of Orca 2.7 has no start.
    private sealed record Line(string Text, Threshold? Limit, double? From);
}

/// <summary>The lines of accepted rises that a baseline's commit has.</summary>
/// <param name="Commit">The short ID of that commit.</param>
/// <param name="Lines">The lines.</param>
internal sealed record MergedRises(string Commit, IReadOnlyList<string> Lines);
