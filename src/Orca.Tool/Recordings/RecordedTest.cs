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
using Orca.Tool.Recordings.Writing;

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
        if (!Convert(har, plan.Target).TryGet(out var script, out var problems))
        {
            return problems;
        }

        var files = new TestFiles(file, FreePath("users", "csv"));
        var test = TestWriter.Write(script, plan, files);
        (string Path, List<string> Lines)[] contents = [(file, test), (files.Accounts, CsvOf(script.Journey.Account))];
        List<string> written = [];
        foreach (var (path, lines) in contents.Where(content => content.Lines.Count > 0))
        {
            if (NewFile.Write(path, Encoding.UTF8.GetBytes(string.Join('\n', lines) + '\n'), path == files.Accounts) is { } unwritten)
            {
                written.ForEach(File.Delete);
                return unwritten;
            }

            written.Add(path);
        }

        return string.Join(Environment.NewLine, Summary.Write(script, test, files));

        string FreePath(string stem, string extension) => Enumerable.InfiniteSequence(2, 1).Select(number => stem + number).Prepend(stem)
            .Select(name => Path.Join(Path.GetDirectoryName(file), "data", $"{name}.{extension}")).First(path => !Path.Exists(path));
    }

    public static Outcome<Script> Convert(byte[] har, Uri? target)
    {
        try
        {
            if (!HarReader.Read(har).TryGet(out var recording, out var problems)
                || !Selector.Select(recording, target).TryGet(out var visit, out problems))
            {
                return problems;
            }

            if (Gaps.Refuse(recording, visit) is { } useless)
            {
                return useless;
            }

            var journey = Explainer.Explain(visit, recording.Typed);
            var script = ScriptBuilder.Build(journey, recording);
            var gaps = Gaps.Describe(recording, visit, logsIn: journey.Account is not null);
            return script with { Notes = [.. visit.Notes, .. gaps, .. script.Notes] };
        }
        catch (PageException e)
        {
            return new Problem($"Can't read a page of the recording: {e.Message}") { Advice = "Record the visit without that page." };
        }
    }

    private static List<string> CsvOf(RecordedAccount? account)
    {
        return account is null ? [] : ["name,password", $"{Cell(account.Name.Value)},{Cell(account.Password.Value)}"];

        static string Cell(string text) => text.AsSpan().ContainsAny(",\"\r\n ") ? $"\"{text.Replace("\"", "\"\"")}\"" : text;
    }

    [GeneratedRegex(@"\.(har(\.json)?|zip|gz)$", Shapes.AnyCase)]
    private static partial Regex RecordingName();
}
