using Orca.Tool.Recordings.Tracing;
using Orca.Tool.Recordings.Words;

namespace Orca.Tool.Recordings.Writing;

/// <summary>Tells what a written test has, and what is left to do.</summary>
internal static class Summary
{
    public static IEnumerable<string> Write(Script script, List<string> code, TestFiles files)
    {
        var (journey, logsIn, file) = (script.Journey, script.Journey.Account is not null, files.Program);
        var steps = journey.Steps[journey.StartCount..].ToLookup(step => step.IsPage);
        var counts = $"{Sentences.Count(steps[true].Count(), "page")}, {Sentences.Count(steps[false].Count(), "call")}";
        var followed = from variable in script.Values.OfType<Variable>()
                       where variable.Source is not null
                       select $"{variable.JsonPath ?? variable.Hint} from {variable.Source}";
        var withoutSource = from line in code.Select(line => line.TrimStart()).Index()
                            where line.Item.StartsWith(StepWriter.NoSource, StringComparison.Ordinal)
                            select $"{line.Item[StepWriter.NoSource.Length..]} (line {line.Index + 1})";
        var secrets = script.Values.OfType<Secret>().Select(secret => $"Orca__Secrets__{secret.Name}");
        return
        [
            logsIn ? $"Wrote {file}: a log-in, {counts}. The account is in {files.Accounts}." : $"Wrote {file}: {counts}.",
            .. script.Notes,
            .. Sentences.Listing("Followed", followed),
            .. Sentences.Listing("No source", withoutSource, "It is sent as recorded, and may be refused."),
            .. Sentences.Listing("Credentials without a source", secrets, "Set them in the environment."),
            $"Try it{(logsIn ? " with another account" : "")}: orca run {(file.Contains(' ') ? $"\"{file}\"" : file)} --once",
        ];
    }
}
