using System.CommandLine;
using System.Text;
using System.Text.RegularExpressions;
using Orca.Hosting.Commands;
using Orca.Hosting.Configuration;
using Orca.Plans;
using Orca.Tool.Output;
using Orca.Tool.Recordings.Explaining;
using Orca.Tool.Recordings.Reading;
using Orca.Tool.Recordings.Selecting;
using Orca.Tool.Recordings.Tracing;
using Orca.Tool.Recordings.Words;
using Orca.Tool.Scripts;
using Orca.Tool.Writing;

namespace Orca.Tool.Recordings;

/// <summary>Takes a recording through the stages: read, select, explain, trace, and write. Only this class touches files.</summary>
internal static partial class RecordedTest
{
    private const int MaxMegabytes = 250;

    public static bool IsRecording(string source) => !source.Contains("://") && RecordingName().IsMatch(source);

    /// <summary>Returns the load, the thresholds, and the target that the command line asks for.</summary>
    public static Outcome<RunPlan> ReadPlan(ParseResult parsed) =>
        ConfiguredRun.ReadOverrides(parsed.Apply(new())).TryGet(out var overrides, out var problems)
            ? new RunPlanBuilder("load").Scenario("visit", Load.Iterations(1, users: 1).For(minutes: 10)).Build(overrides)
            : problems;

    public static Outcome<string> FromFile(string source, string file, ParseResult parsed)
    {
        if (RequestOptions.All.Concat([RunOptions.Param, RunOptions.Environment]).FirstOrDefault(parsed.Has) is { } option)
        {
            return new Problem($"'{option.Name}' isn't for a recording.") { Advice = "Leave it out, and edit the test." };
        }

        try
        {
            if (new FileInfo(source).Length > MaxMegabytes * 1_000_000)
            {
                return new Problem($"{source} exceeds the limit of {MaxMegabytes} MB.")
                {
                    Advice = "Record a shorter visit, or use 'orca record', which keeps no assets.",
                };
            }

            return ReadPlan(parsed).TryGet(out var plan, out var problems) ? Create(File.ReadAllBytes(source), file, plan) : problems;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return new Problem($"Can't read {source}: {e.Message}") { Advice = "Correct the path." };
        }
    }

    /// <summary>Writes the test and its data, and returns what to tell the user.</summary>
    public static Outcome<string> Create(byte[] har, string file, RunPlan plan)
    {
        var accounts = Enumerable.InfiniteSequence(2, 1).Select(number => $"users{number}").Prepend("users")
            .Select(name => Path.Join(Path.GetDirectoryName(file), "data", $"{name}.csv")).First(path => !Path.Exists(path));
        if (!Convert(har, plan, Path.GetFileName(accounts)).TryGet(out var visit, out var problems))
        {
            return problems;
        }

        var program = new ProgramWriter(visit.Script).Write();
        if (NewFile.Write(file, Encoding.UTF8.GetBytes(program.Text)) is { } unwritten)
        {
            return unwritten;
        }

        if (visit.Journey.Account is { } account && NewFile.Write(accounts, CsvOf(account), isPrivate: true) is { } unsaved)
        {
            File.Delete(file);
            return unsaved;
        }

        return string.Join(Environment.NewLine, Summary.Write(visit, program, file, accounts));
    }

    public static Outcome<TracedVisit> Convert(byte[] har, RunPlan plan, string accounts)
    {
        try
        {
            if (!HarReader.Read(har).TryGet(out var recording, out var problems)
                || !Selector.Select(recording, plan.Target).TryGet(out var visit, out problems))
            {
                return problems;
            }

            if (Gaps.Refuse(recording, visit) is { } useless)
            {
                return useless;
            }

            var journey = Explainer.Explain(visit, recording.Typed);
            var traced = new ScriptBuilder(journey, recording).Build(plan with { Target = plan.Target ?? journey.Target });
            var gaps = Gaps.Describe(recording, visit, logsIn: journey.Account is not null);
            var script = traced.Script with { Accounts = journey.Account is null ? null : accounts };
            return traced with { Script = script, Notes = [.. visit.Notes, .. gaps, .. traced.Notes] };
        }
        catch (PageException e)
        {
            return new Problem($"Can't read a page of the recording: {e.Message}") { Advice = "Record the visit without that page." };
        }
    }

    private static byte[] CsvOf(RecordedAccount account)
    {
        return Encoding.UTF8.GetBytes($"name,password\n{Cell(account.Name.Value)},{Cell(account.Password.Value)}\n");

        static string Cell(string text) => text.AsSpan().ContainsAny(",\"\r\n ") ? $"\"{text.Replace("\"", "\"\"")}\"" : text;
    }

    [GeneratedRegex(@"\.(har(\.json)?|zip|gz)$", Shapes.AnyCase)]
    private static partial Regex RecordingName();
}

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
