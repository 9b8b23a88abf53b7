using Orca.Measurement;
using Orca.Outputs.Console;
using Orca.Outputs.Views;
using Orca.Results;
using Orca.Results.Text;

namespace Orca.Hosting.Leaders;

/// <summary>Writes the transcript of one iteration of each scenario: its steps, requests, and checks, in their order.</summary>
/// <param name="target">Where to write.</param>
/// <param name="ink">The colors.</param>
/// <param name="isVerbose">Whether to show headers and bodies of all requests, not only of failed ones.</param>
internal sealed class OnceSink(TextWriter target, ConsoleColors ink, bool isVerbose = false) : IRunSink
{
    private const int NameWidth = 30;

    private Func<string, string> _fitName = name => name;

    public string Name => "console";

    private bool IsSingleByte { get; init; }

    public static OnceSink ForStandardOutput(bool isVerbose) =>
        new(Console.Out, new(Terminal.HasColor), isVerbose) { IsSingleByte = Terminal.IsSingleByte };

    public async ValueTask EndAsync(RunReport report, CancellationToken ct)
    {
        var sentence = Column.OneLine((report.Sentence.IsWarning ? report.Sentence with { Effect = null } : report.Sentence).ToString());
        var names = report.Scenarios.SelectMany(scenario => scenario.Measured.Steps.Select(step => step.Name)
            .Concat(scenario.Measured.Metrics.Select(metric => metric.Name)).Append(scenario.Name));
        _fitName = Column.FitApart(names.Select(Column.OneLine), NameWidth, Column.FitEnds);
        var hasVerdict = report.Verdict != Verdict.Passed || report.Sentence.IsWarning;
        var lines = report.Scenarios.SelectMany(scenario => FormatScenario(scenario, hasVerdict ? sentence : ""))
            .Concat(FormatUnseen(report))
            .Concat((report.Queues ?? []).Where(queue => queue.Delay is not null)
                .Select(queue => $"{QueueText.Count(queue)} From stamp to receiver: {Figures.Time(queue.Delay!.Max)}."))
            .Concat(report.Attachments.Select(attachment => $"  attached {Column.OneLine(attachment.Name)}: {attachment.Value.GetRawText()}"))
            .Concat(report.Notes.Select(note => $"· {Column.OneLine(note)}"));
        if (hasVerdict)
        {
            lines = lines.Append($"{ink.Verdict(report.Verdict)} {sentence}");
        }

        foreach (var line in IsSingleByte ? lines.Select(Terminal.WithAsciiMarks) : lines)
        {
            await target.WriteLineAsync(PlainText.WithoutCommands(line).AsMemory(), ct).ConfigureAwait(false);
        }
    }

    private string FitName(string name) => Column.Left(_fitName(name), NameWidth);

    // A start or a setup that keeps the load from beginning has no transcript.
    private IEnumerable<string> FormatUnseen(RunReport report)
    {
        var entries = report.Scenarios.SelectMany(scenario => scenario.Transcript);
        if (report.Sentence.Request is not { Detail: { } detail } request
            || entries.Any(entry => entry.Kind == TranscriptKind.Request && (entry.IsFailed || isVerbose)))
        {
            return [];
        }

        var line = Column.OneLine($"{request.Request} → {(object?)request.Status ?? request.Body}");
        return SplitDetail(detail).Select(one => $"    {ink.Faint(one.TrimEnd())}")
            .Prepend($"  {(request.Status < 400 ? line : ink.Bad($"✗ {line}"))}");
    }

    private static string[] SplitDetail(string? detail) => PlainText.Lines(detail ?? "").Split('\n', StringSplitOptions.RemoveEmptyEntries);

    private IEnumerable<string> FormatScenario(ScenarioReport scenario, string verdict)
    {
        var work = scenario.Measured;
        var mark = work.Ok > 0 && work.Steps.Any(step => step.Http?.Failed > 0) ? ink.Doubtful("!") : ink.Mark(work.Ok > 0);
        yield return $"{mark} {ink.Strong(FitName(scenario.Name))} {(work.Service is null ? "didn't run" : Figures.Time(work.Service.Max))}";

        // Each error appears once: with its request, in the verdict, or else with the first step that it failed.
        var requests = scenario.Transcript.Where(entry => entry is { Kind: TranscriptKind.Request, IsFailed: true });
        List<string> shown = [verdict, .. requests.Select(entry => entry.Text ?? "")];
        foreach (var entry in PutStepsFirst(scenario.Transcript))
        {
            var isFailedStep = entry is { Kind: TranscriptKind.Step, IsFailed: true };
            foreach (var line in FormatEntry(isFailedStep ? entry with { Text = TakeError(entry.Text ?? "", shown) ?? "failed" } : entry))
            {
                yield return line;
            }
        }

        if (scenario.Transcript.Length >= Transcript.MaxEntries)
        {
            yield return $"  The transcript ends after {Figures.Count(Transcript.MaxEntries)} events.";
        }

        foreach (var error in work.Errors.ExceptBy(work.Steps.SelectMany(step => step.Errors).Select(error => error.Kind), error => error.Kind))
        {
            if (TakeError(error.Sample is null ? error.Kind : $"{error.Kind}: {error.Sample}", shown) is { } text)
            {
                yield return $"  {ink.Bad(Column.OneLine(text))}";
            }
        }

        foreach (var metric in work.Metrics)
        {
            var figure = (metric.Last ?? metric.Mean) is { } value ? metric.Format(value) : Figures.Count(metric.Count);
            yield return $"  {FitName(Column.OneLine(metric.Name))} {figure}";
        }
    }

    /// <summary>Returns an error with its kind and adds it to the shown texts, or returns null if one of them reports it.</summary>
    private static string? TakeError(string error, List<string> shown)
    {
        // The line of a request has its status after an arrow.
        var kind = error.Split(':')[0];
        var status = kind.StartsWith(HttpMeasurement.StatusPrefix, StringComparison.Ordinal)
            ? $"→ {kind[HttpMeasurement.StatusPrefix.Length..]}"
            : null;
        if (shown.Exists(text => ErrorText.Quotes(text, status ?? error)))
        {
            return null;
        }

        shown.Add(error);
        return error;
    }

    // A step ends after its requests, but reads better above them.
    private static List<TranscriptEntry> PutStepsFirst(IEnumerable<TranscriptEntry> entries)
    {
        List<TranscriptEntry> ordered = [];
        Dictionary<string, TranscriptEntry> firstRequests = new(StringComparer.Ordinal);
        foreach (var entry in entries)
        {
            if (entry.Kind is TranscriptKind.Request or TranscriptKind.Action)
            {
                firstRequests.TryAdd(entry.Name ?? "", entry);
            }

            var place = entry.Kind == TranscriptKind.Step && firstRequests.Remove(entry.Name ?? "", out var first) ? ordered.FindIndex(other => ReferenceEquals(other, first)) : ordered.Count;
            ordered.Insert(place, entry);
        }

        return ordered;
    }

    private IEnumerable<string> FormatEntry(TranscriptEntry entry)
    {
        var (name, text, time) = (Column.OneLine(entry.Name ?? ""), Column.OneLine(entry.Text ?? ""), Figures.Time(entry.Nanoseconds / 1e6));
        switch (entry.Kind)
        {
            case TranscriptKind.Check:
                return [$"  {ink.Mark(!entry.IsFailed)} {name}"];
            case TranscriptKind.Action:
                return [$"    {ink.Faint(text)}"];
            case TranscriptKind.Step:
                return [$"  {FitName(name)} {time}{(entry.IsFailed ? $"  {ink.Bad(text)}" : "")}"];
            default:
                var indent = name == StepMeasurement.OutsideSteps ? "  " : "    ";
                var detail = entry.IsFailed || isVerbose ? SplitDetail(entry.Detail) : [];
                return [$"{indent}{(entry.IsFailed ? ink.Bad($"✗ {text}") : text)}  {ink.Faint(time)}", .. detail.Select(line => $"{indent}  {ink.Faint(line.TrimEnd())}")];
        }
    }
}
