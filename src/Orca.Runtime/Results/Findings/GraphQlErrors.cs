using Orca.Results.Facts;
using Orca.Results.Text;

namespace Orca.Results.Findings;

/// <summary>Successful responses that reported GraphQL errors. The subject is the step with most of them.</summary>
internal sealed record GraphQlErrors(long Responses, string Message) : RunFinding(Name, Severity.Warning)
{
    public const string Name = "graphql-errors";

    public override (string, double?)[] Values => [("responses", Responses)];

    public static IEnumerable<RunFinding> Find(RunOutcome run)
    {
        var steps = run.Judged.Swarm.GraphQlErrors;
        if (steps.Count == 0)
        {
            yield break;
        }

        var worst = steps.OrderBy(step => step.Key, StringComparer.Ordinal).MaxBy(step => step.Value.Count);
        yield return new GraphQlErrors(steps.Values.Sum(errors => errors.Count), worst.Value.Sample ?? "")
        {
            Subject = worst.Key,
            Mention = Mention.Aside,
            Advice = new("fail-on-graphql-errors", "To count them as failures, add --fail-on-graphql-errors."),
        };
    }

    public override string Describe() =>
        $"{Figures.Count(Responses, "response")} had GraphQL errors, as in '{Subject}': {Column.OneLine(Message).TrimEnd('.', ' ')}.";
}
