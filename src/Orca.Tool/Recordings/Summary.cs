using Orca.Tool.Recordings.Tracing;
using Orca.Tool.Recordings.Words;
using Orca.Tool.Scripts;
using Orca.Tool.Writing;

namespace Orca.Tool.Recordings;

/// <summary>Tells what a written test has, and what is left to do.</summary>
internal static class Summary
{
    public static IEnumerable<string> Write(TracedVisit visit, WrittenProgram program, string file, string accounts)
    {
        var (journey, script, logsIn) = (visit.Journey, visit.Script, visit.Journey.Account is not null);
        var steps = journey.Steps[journey.StartCount..].ToLookup(step => step.IsPage);
        var counts = $"{Sentences.Count(steps[true].Count(), "page")}, {Sentences.Count(steps[false].Count(), "call")}";
        var followed = from variable in script.Values.OfType<Variable>()
                       where variable.Source is not null
                       select $"{variable.JsonPath ?? variable.Hint} from {journey.Steps[variable.Source!.Value]}";
        var withoutSource = from step in script.Steps
                            where step.WithoutSource is not null
                            select $"{step.WithoutSource} (line {program.CommentLines[step.Number]})";
        var secrets = script.Secrets.Select(name => $"Orca__Secrets__{name}");
        return
        [
            logsIn ? $"Wrote {file}: a log-in, {counts}. The account is in {accounts}." : $"Wrote {file}: {counts}.",
            .. visit.Notes,
            .. Sentences.Listing("Followed", followed),
            .. Sentences.Listing("No source", withoutSource, "It is sent as recorded, and may be refused."),
            .. Sentences.Listing("Credentials without a source", secrets, "Set them in the environment."),
            $"Try it{(logsIn ? " with another account" : "")}: orca run {(file.Contains(' ') ? $"\"{file}\"" : file)} --once",
        ];
    }
}
