using Orca.Plans;
using Orca.Results;
using Orca.Results.Counts;

namespace Orca.Analysis.Comparing;

/// <summary>Chooses the runs of a comparison in turn, A B B A, so that whatever changes on the machine affects both sides.</summary>
/// <remarks>Round 0 doesn't count: it warms up both sides, and shows early if they can't be compared. Restarts skip it.</remarks>
internal sealed class ComparisonRounds(int rounds, Tolerance tolerance, bool restarts = false)
{
    private const int MostTries = 3;

    private readonly List<(Turn Turn, RunReport Report)> _done = [];
    private readonly ExperimentRows _rows = new();
    private string? _obstacle;
    private int _tries;

    /// <summary>Gets the next run, or null if the comparison has ended.</summary>
    public Turn? Next => _obstacle is null && Current.Round <= rounds ? Current : null;

    public bool HasBothSides => ListRuns(ofBaseline: true).Length > 0 && ListRuns(ofBaseline: false).Length > 0;

    // The baseline always begins, because the new build may migrate the database.
    private Turn Current => !restarts
        ? new(_done.Count, _rows.Next)
        : new(_done.Count + 2, _rows.Next) { IsBaseline = _done.Count % 4 is 0 or 3 };

    /// <summary>Finds why the report of the next run says nothing about its target, if that run counts.</summary>
    public string? FindFlaw(RunReport report) => (Current.Round, report.Work) switch
    {
        (0, _) => null,
        (_, null) => Comparability.FindFlaw(report),
        _ => CountComparison.FindFlaw(report),
    };

    /// <summary>Takes the report of the next run. One with a flaw is repeated, with rows that the target hasn't seen.</summary>
    public void Add(RunReport report)
    {
        var (turn, flaw) = (Current, FindFlaw(report));
        _rows.Add(report);
        if (flaw is not null && ++_tries < MostTries)
        {
            _rows.BeginRound();
            return;
        }

        _tries = 0;
        _done.Add((turn, report));
        _obstacle = Comparability.FindDifference(_done[0].Report, report) ?? flaw ?? FindBrokenBaseline(turn, report);
        if (Current.Round > turn.Round)
        {
            _rows.BeginRound();
        }
    }

    /// <summary>Compares the runs so far.</summary>
    public RunComparison Conclude(CountTerms? terms = null)
    {
        var added = FindNewEndpoints();
        var baseline = ListRuns(ofBaseline: true).Select(added.RemoveFrom);
        var sides = new RunComparison([.. baseline], [.. ListRuns(ofBaseline: false)], tolerance);
        var comparison = _obstacle is null
            ? ComparisonJudge.Judge(sides, earlier: [], inTurn: true, (terms ?? new()) with { Unreached = added.Unreached })
            : DatabaseChecks.Apply(ComparisonJudge.Refuse(sides, _obstacle));
        comparison = added.Explain(comparison);
        var early = $"The comparison ended early, after {sides.Baseline.Length + sides.Candidate.Length} of {2 * rounds} runs.";
        return Next is null ? comparison : comparison with { Notes = [early, .. comparison.Notes] };
    }

    private string? FindBrokenBaseline(Turn turn, RunReport report) => restarts switch
    {
        false => turn.IsBaseline ? Comparability.FindBrokenBaseline([report]) : null,

        // Only the new build shows which endpoints are new.
        _ => HasBothSides ? Comparability.FindBrokenBaseline([.. ListRuns(ofBaseline: true).Select(FindNewEndpoints().RemoveFrom)]) : null,
    };

    // At a URL, a 404 is as likely to mean a wrong address.
    private NewEndpoints FindNewEndpoints() => new(restarts ? ListRuns(ofBaseline: true) : [], ListRuns(ofBaseline: false));

    private RunReport[] ListRuns(bool ofBaseline) =>
        [.. _done.Where(run => run.Turn.Round > 0 && run.Turn.IsBaseline == ofBaseline).Select(run => run.Report)];
}

/// <summary>One run of a comparison.</summary>
/// <param name="Number">Its position, from the start of round 0. A repeated run keeps it.</param>
/// <param name="Rows">Where its feeds begin.</param>
internal sealed record Turn(int Number, FeedPositions Rows)
{
    public int Round => Number / 2;

    public bool IsBaseline { get; init; } = Number % 4 is 0 or 3;
}
