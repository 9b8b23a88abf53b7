namespace Orca.Results.Text;

/// <summary>What all outputs say about a diagnosis, in the same words.</summary>
internal static class DiagnosisText
{
    // About three lines of a terminal.
    private const int MostCharacters = 240;

    /// <summary>
    /// Returns what follows the first sentence, a line each: the first finding with its strongest evidence, and the other causes.
    /// </summary>
    public static string[] Leads(Diagnosis? diagnosis, string label = "Cause")
    {
        if (diagnosis is not { First: { } first })
        {
            return [];
        }

        var lead = diagnosis.Causes.IsEmpty ? first.Text : $"{label}: {Uncapitalize(first)}";
        foreach (var (index, sentence) in first.Evidence.Take(2).Index())
        {
            if (lead.Length + sentence.Length >= (index == 0 ? 1.5 : 1) * MostCharacters)
            {
                break;
            }

            lead = $"{lead} {sentence}";
        }

        return [lead, .. diagnosis.Causes.Skip(1).Select(cause => $"Also: {Uncapitalize(cause)}")];
    }

    /// <summary>Returns the first sentence and the leads, on a line each.</summary>
    public static string[] Headlines(RunReport report) => [$"{report.Sentence}", .. Leads(report.Diagnosis)];

    /// <summary>Returns the cost of circuits, the gaps of a watched run, and, without a cause, why there is none.</summary>
    public static IEnumerable<string> Remarks(RunReport? report)
    {
        if (report?.Diagnosis is not { } diagnosis)
        {
            return [];
        }

        var circuits = diagnosis.Circuits.Select(cost => cost.Text);
        if (diagnosis.Note is not { } note)
        {
            return [.. circuits, .. diagnosis.Gaps];
        }

        return [.. circuits, note, .. diagnosis.Gaps, .. report.Verdict == Verdict.Passed ? [] : diagnosis.Unseen];
    }

    /// <summary>Says how many requests were traced; null if the plan has no <c>traces</c>.</summary>
    public static string? Traces(RunReport report) => report.TracesSent switch
    {
        null => null,
        0 when report.Plan.Target().Length == 0 => "No request was traced, because the plan names no target.",
        var sent => $"{Figures.Count(sent.Value, "request")} carried a sampled traceparent.",
    };

    /// <summary>Names kinds of causes or patterns for people.</summary>
    public static string NameKinds(params IEnumerable<string> kinds) => string.Join(", ", kinds.Select(kind => kind switch
    {
        "cpu" => "CPU time",
        "machine" => "a saturated machine",
        "gc" => "garbage collection",
        "lock" => "a lock",
        "database-lock" => "a lock of the database",
        "threads" => "blocked threads",
        "database-pool" => "a full database pool",
        "http-pool" => "HTTP connections",
        "many-queries" => "a repeated query",
        "slow-query" => "a slow query",
        "downstream" => "a slow call",
        "wait" or "queue" or "stall" or "cold-start" => $"a {kind.Replace('-', ' ')}",
        _ => kind,
    }));

    private static string Uncapitalize(DiagnosisFinding cause) =>
        cause is { StartsWithName: not true, Text: [var first, .. var rest] } ? char.ToLowerInvariant(first) + rest : cause.Text;
}
