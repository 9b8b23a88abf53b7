using Orca.Plans;
using Orca.Plans.FileFormat;

namespace Orca.Results.Counts;

/// <summary>The file beside a test that lists intended rises, one limit in each line.</summary>
/// <remarks>Unlike a threshold, a line fails nothing by itself. So it does no harm once its endpoint is gone.</remarks>
internal sealed class AcceptedRises
{
    private static readonly string[] Heading = ["# A comparison accepts a rise up to these limits. Orca writes them with --accept."];

    private readonly (string Text, Threshold? Limit)[] _lines;

    private AcceptedRises(string path, IEnumerable<string> lines) =>
        (Path, _lines) = (path, [.. lines.Select(line => (line, Parse(line)))]);

    public string Path { get; }

    /// <summary>Reads a file. One that doesn't exist accepts nothing.</summary>
    public static Outcome<AcceptedRises> Read(string path)
    {
        try
        {
            var file = new AcceptedRises(path, File.Exists(path) ? File.ReadAllLines(path) : Heading);
            var bad = Array.FindIndex(file._lines, line => line.Limit is null && line.Text.Trim() is not ([] or ['#', ..]));
            return bad < 0 ? file : new Problem($"Line {bad + 1} of {path} isn't a limit on a count.")
            {
                Advice = "Delete it, or write it as: requests/'GET /orders' target.queries <= 3",
            };
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return new Problem($"Orca can't read {path}: {e.Message}");
        }
    }

    /// <summary>Finds the line that accepts a rise, or returns null.</summary>
    public string? Find(ComparedWork rise) => Parse(rise.ToAccept ?? "") is { } wanted
        ? _lines.Select(line => line.Limit)
            .FirstOrDefault(limit => SubjectOf(limit) == SubjectOf(wanted) && rise.Candidate <= limit!.Value)?.Text
        : null;

    /// <summary>Stores the limits that accept all rises. Each replaces an earlier limit on its count, and other lines stay.</summary>
    public Outcome<AcceptedRises> Add(IReadOnlyList<ComparedWork> rows)
    {
        var added = Acceptance.ListLimits(rows).Select(Parse).OfType<Threshold>()
            .OrderByDescending(limit => limit.Value).DistinctBy(SubjectOf).ToDictionary(SubjectOf, limit => limit.Text);
        var lines = _lines.Select(line => added.GetValueOrDefault(SubjectOf(line.Limit), line.Text)).ToList();
        lines.AddRange([.. added.Values.Except(lines).Order(StringComparer.Ordinal)]);
        try
        {
            // A full disk must not cost the earlier lines.
            File.WriteAllLines($"{Path}.tmp", lines);
            File.Move($"{Path}.tmp", Path, overwrite: true);
            return new AcceptedRises(Path, lines);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return new Problem($"Orca can't write {Path}: {e.Message}");
        }
    }

    private static Threshold? Parse(string line) => !line.TrimStart().StartsWith('#')
        && ThresholdText.Parse(line.Trim()).TryGet(out var limit, out _) && limit is { Statistic.Work: not null, Operator: "<=" }
            ? limit
            : null;

    private static (string?, string?, WorkKind?) SubjectOf(Threshold? limit) => (limit?.Scenario, limit?.Step, limit?.Statistic.Work);
}
