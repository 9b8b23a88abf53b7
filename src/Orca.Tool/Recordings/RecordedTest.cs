using System.CommandLine;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using Orca.Hosting.Commands;
using Orca.Hosting.Configuration;
using Orca.Plans;
using Orca.Tool.Output;
using Orca.Tool.Recordings.Circuits;
using Orca.Tool.Recordings.Explaining;
using Orca.Tool.Recordings.Reading;
using Orca.Tool.Recordings.Rehearsing;
using Orca.Tool.Recordings.Selecting;
using Orca.Tool.Recordings.Tracing;
using Orca.Tool.Recordings.Words;
using Orca.Tool.Scripts;
using Orca.Tool.Writing;

namespace Orca.Tool.Recordings;

/// <summary>Takes a recording through the stages: read, select, explain, trace, rehearse, and write.</summary>
internal static partial class RecordedTest
{
    private const int MaxMegabytes = 250;

    public static bool IsRecording(string source) => !source.Contains("://") && RecordingName().IsMatch(source);

    /// <summary>Returns the load, the thresholds, and the target that the command line asks for.</summary>
    public static Outcome<RunPlan> ReadPlan(ParseResult parsed) =>
        ConfiguredRun.ReadOverrides(parsed.Apply(new())).TryGet(out var overrides, out var problems)
            ? new RunPlanBuilder("load").Scenario("visit", Load.Iterations(1, users: 1).For(minutes: 10)).Build(overrides)
            : problems;

    /// <summary>Writes the test of a HAR file. Returns the exit code.</summary>
    public static async Task<int> FromFileAsync(string source, string file, ParseResult parsed, Questions? terminal, CancellationToken ct)
    {
        var output = new CommandOutput(json: false);
        if (RequestOptions.All.Concat([RunOptions.Param, RunOptions.Environment]).FirstOrDefault(parsed.Has) is { } option)
        {
            return output.Problem(new($"'{option.Name}' isn't for a recording.") { Advice = "Leave it out, and edit the test." });
        }

        return ReadPlan(parsed).TryGet(out var plan, out var problems)
            && Consent.Read(parsed, terminal).TryGet(out var consent, out problems)
            && ReadFile(source).TryGet(out var har, out problems)
                ? await CreateAsync(har, file, plan, consent, isOnlyCopy: false, ct)
                : output.Problems(problems);
    }

    /// <summary>Rehearses a recording if it may, writes the test and its data, and tells the user. Returns the exit code.</summary>
    /// <param name="har">The recording.</param>
    /// <param name="file">The test's file.</param>
    /// <param name="plan">The test's plan.</param>
    /// <param name="consent">Decides on a rehearsal.</param>
    /// <param name="isOnlyCopy">Whether the recording would be lost, so that the test is written even if it can't be rehearsed.</param>
    /// <param name="ct">Stops the rehearsal. The test is still written.</param>
    public static async Task<int> CreateAsync(byte[] har, string file, RunPlan plan, Consent consent, bool isOnlyCopy, CancellationToken ct)
    {
        var output = new CommandOutput(json: false);
        var folder = Path.Join(Path.GetDirectoryName(file), "data");
        var (accounts, answers) = (FreePath(folder, "users", ".csv"), FreePath(folder, "answers", ".jsonl"));
        if (!Convert(har, plan, Path.GetFileName(accounts)).TryGet(out var traced, out var problems))
        {
            return output.Problems(problems);
        }

        var (visit, trace) = traced;
        var (rehearses, obstacle) = await AskAsync(consent, visit, folder, ct);
        if (obstacle is not null && !isOnlyCopy)
        {
            return output.Problem(obstacle);
        }

        var recorded = new Account(visit.Journey.Account?.Name.Value ?? "", visit.Journey.Account?.Password.Value ?? "");
        var users = consent.Accounts is [] || visit.Journey.Account is null ? [recorded] : consent.Accounts;
        var other = users.Find(user => user.Name != recorded.Name) ?? users[0];
        var player = new Player(other.Name, other.Password, Consent.HostsOf(visit), folder);
        var rehearsed = rehearses ? await new Rehearsal(trace, player, hazard => consent.AllowsAsync(hazard, ct)).RunAsync(ct) : null;
        visit = rehearsed?.Visit ?? visit;
        var program = new ProgramWriter(visit.Script with { AnswersFile = Path.GetFileName(answers) }).Write();
        if ((Save(program, file, visit.Journey.Account is null ? [] : users, accounts) ?? Save(visit.Script, answers)) is { } unwritten)
        {
            return output.Problem(unwritten);
        }

        var ofRehearsal = rehearsed is null
            ? [Summary.WriteUnrehearsed(visit.Journey)]
            : Summary.Write(rehearsed, player, program, file);
        var ofTest = Summary.Write(visit, program, file, accounts, hasOthers: other != recorded);
        string[] afterQuestion = ct.IsCancellationRequested ? [""] : [];
        output.Text(string.Join(Environment.NewLine, [.. afterQuestion, .. ofRehearsal, .. ofTest]));
        return obstacle is null ? ExitCodeOf(rehearsed) : output.Problem(obstacle);
    }

    public static Outcome<Conversion> Convert(byte[] har, RunPlan plan, string accounts)
    {
        try
        {
            if (!HarReader.Read(har).TryGet(out var recording, out var problems)
                || !Selector.Select(recording, plan.Target).TryGet(out var visit, out problems))
            {
                return problems;
            }

            visit = Gaps.HasFrames(recording) ? new Playback(recording, visit).Play() : visit;
            if (Gaps.Refuse(recording, visit) is { } useless)
            {
                return useless;
            }

            return new Conversion(Trace(new()), Trace);

            TracedVisit Trace(Learned evidence)
            {
                var journey = Explainer.Explain(visit, recording.Typed, evidence.Forms);
                var traced = new ScriptBuilder(journey, recording, evidence).Build(plan with { Target = plan.Target ?? journey.Target });
                var gaps = Gaps.Describe(recording, visit, logsIn: journey.Account is not null);
                var script = traced.Script with
                {
                    Accounts = journey.Account is null ? null : accounts,
                    Answers = visit.Answers,
                    Omissions = [.. visit.Omissions, .. traced.Script.Omissions],
                };
                return traced with { Script = script, Notes = [.. visit.Notes, .. gaps, .. traced.Notes] };
            }
        }
        catch (PageException e)
        {
            return new Problem($"Can't read a page of the recording: {e.Message}") { Advice = "Record the visit without that page." };
        }
    }

    private static int ExitCodeOf(Rehearsed? rehearsed) => rehearsed switch
    {
        { IsStopped: true } => ExitCode.Interrupted,
        { Difference: not null } or { Visit.Script.Omissions: [_, ..] } => ExitCode.Failed,
        not null when rehearsed.Visit.Script.Steps.Any(step => step.Stop is not null) => ExitCode.Failed,
        _ => ExitCode.Passed,
    };

    private static async Task<(bool, Problem?)> AskAsync(Consent consent, TracedVisit visit, string folder, CancellationToken ct)
    {
        try
        {
            return await consent.AskAsync(visit, folder, ct);
        }
        catch (Exception e) when (e is OperationCanceledException or IOException)
        {
            // A terminal that was closed takes no output, and the test is still to be saved.
            return default;
        }
    }

    /// <summary>Returns the text of a HAR file in UTF-8.</summary>
    public static Outcome<byte[]> ReadFile(string source)
    {
        try
        {
            if (new FileInfo(source).Length > MaxMegabytes * 1_000_000)
            {
                return new Problem($"{source} exceeds the limit of {MaxMegabytes} MB.")
                {
                    Advice = "Record a shorter visit, or use 'orca record', which keeps no assets.",
                };
            }

            using var reader = UnicodeFile.Open(source);
            return Encoding.UTF8.GetBytes(reader.ReadToEnd());
        }
        catch (DecoderFallbackException) when (Path.GetExtension(source).ToLowerInvariant() is ".zip" or ".gz")
        {
            return new Problem($"{source} is an archive.") { Advice = "Unpack it. In Playwright, record with content: 'embed'." };
        }
        catch (DecoderFallbackException)
        {
            return new Problem($"{source} isn't UTF-8 text.") { Advice = "Save it as UTF-8, or export it again from the browser." };
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return new Problem($"Can't read {source}: {e.Message}") { Advice = "Correct the path." };
        }
    }

    private static string FreePath(string folder, string stem, string ending) => Enumerable.InfiniteSequence(2, 1)
        .Select(number => $"{stem}{number}").Prepend(stem).Select(name => Path.Join(folder, name + ending))
        .First(path => !Path.Exists(path));

    private static Problem? Save(TestScript script, string file)
    {
        var lines = script.Answers?.Select(answer => JsonSerializer.Serialize(new[] { answer }.ToDictionary()) + "\n") ?? [];
        return script.HasAnswers ? NewFile.Write(file, Encoding.UTF8.GetBytes(string.Concat(lines))) : null;
    }

    private static Problem? Save(WrittenProgram program, string file, List<Account> users, string accounts)
    {
        if (NewFile.Write(file, Encoding.UTF8.GetBytes(program.Text)) is { } unwritten)
        {
            return unwritten;
        }

        var rows = string.Concat(users.Select(user => $"{Cell(user.Name)},{Cell(user.Password)}\n"));
        if (users is not [] && NewFile.WriteSecret(accounts, Encoding.UTF8.GetBytes($"name,password\n{rows}")) is { } unsaved)
        {
            File.Delete(file);
            return unsaved;
        }

        return null;

        static string Cell(string text) => text.AsSpan().ContainsAny(",\"\r\n ") ? $"\"{text.Replace("\"", "\"\"")}\"" : text;
    }

    [GeneratedRegex(@"\.(har(\.json)?|zip|gz)$", Shapes.AnyCase)]
    private static partial Regex RecordingName();
}

/// <summary>The script of a recording, and a function that traces it again with the evidence of a rehearsal.</summary>
internal sealed record Conversion(TracedVisit Visit, Func<Learned, TracedVisit> Trace);
