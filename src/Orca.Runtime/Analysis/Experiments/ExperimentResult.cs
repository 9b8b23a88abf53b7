using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json.Serialization;
using Orca.Outputs.Files;
using Orca.Outputs.Views;
using Orca.Results;
using Orca.Results.Text;

namespace Orca.Analysis.Experiments;

/// <summary>The result of several runs, as the console, <c>summary.md</c>, and the page show it.</summary>
internal abstract class ExperimentResult
{
    public const string EvidenceTitle = "The queries and the code";

    /// <summary>Gets the result in a word or two.</summary>
    public abstract string Label { get; }

    /// <summary>Gets the label as the outputs show it. It says whether the result passed, if the label alone doesn't.</summary>
    public virtual string Badge => Label;

    public abstract Tone Tone { get; }

    /// <summary>Gets the tone of the badge. A warning makes a pass doubtful.</summary>
    public Tone BadgeTone => Tone != Tone.Bad && Summary.Warnings.Count > 0 ? Tone.Doubtful : Tone;

    public abstract string Sentence { get; }

    public abstract IReadOnlyList<string> Notes { get; }

    /// <summary>Gets the sentence and the notes, sorted for people.</summary>
    public abstract ResultSummary Summary { get; }

    /// <summary>Gets the rows that failed or changed. They follow the warnings.</summary>
    public virtual Table Highlights => Table with { Rows = [] };

    /// <summary>Gets the queries and the code behind those rows. They are folded, together with the diffs.</summary>
    public virtual IReadOnlyList<string> Evidence => [];

    public virtual IReadOnlyList<TextDiff> Diffs => [];

    /// <summary>Gets a line that says what was run.</summary>
    public abstract string Scope { get; }

    /// <summary>Gets the table with all rows. The console leaves it out.</summary>
    public abstract Table Table { get; }

    public abstract string JsonName { get; }

    /// <summary>Gets what a build server shows as tests: first the whole, and then its parts.</summary>
    public abstract IReadOnlyList<JUnitCase> Cases { get; }

    /// <summary>Gets the name of the plan or the scenario.</summary>
    public abstract string Title { get; }

    public abstract string ToJson();

    /// <summary>Writes the charts and the further tables of the page.</summary>
    public abstract void WriteDetails(Markup page);

    public string ToHtml() => ExperimentPage.Write(this);

    /// <summary>Creates a folder among the reports, named like that of a run.</summary>
    public static Outcome<string> CreateFolder(string root, string name, string kind, TimeProvider clock)
    {
        try
        {
            return ReportFiles.CreateFolder(clock.GetUtcNow(), name, kind, root);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return ReportFiles.Unwritable(root, error);
        }
    }

    /// <summary>Writes the JSON, the summary, the page, and <c>junit.xml</c>. Returns why that failed, or null.</summary>
    public async Task<Problem?> SaveAsync(string folder, DateTimeOffset now, CancellationToken ct)
    {
        try
        {
            foreach (var (name, text) in new[] { (JsonName, ToJson()), (ReportFiles.SummaryName, ExperimentText.ToMarkdown(this)), (ReportFiles.PageName, ToHtml()) })
            {
                await ReportFiles.WriteAsync(Path.Combine(folder, name), file => file.WriteAsync(Encoding.UTF8.GetBytes(text), ct).AsTask(), ct);
            }

            var suite =
                new JUnitSuite(Title, now) { Properties = [("result", Label)], Cases = Cases, Output = [Sentence, Scope, .. Notes] };
            await ReportFiles.WriteAsync(Path.Combine(folder, ReportFiles.JUnitName), file => JUnitFile.WriteAsync(suite, file, ct), ct);
            return null;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return ReportFiles.Unwritable(folder, error);
        }
    }

    /// <summary>Creates the test case that fails exactly if the command does.</summary>
    protected JUnitCase CreateWhole(string name, int exitCode) => new(name)
    {
        Result = exitCode switch { ExitCode.Passed => null, ExitCode.Failed => JUnitCase.Failure, _ => JUnitCase.Error },
        Type = Label,
        Message = Sentence,
        Lines = [Sentence, .. Diffs.SelectMany(diff => diff.Lines.Prepend(diff.Title)), .. Notes],
    };
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    WriteIndented = true,
    NewLine = "\n",
    Converters =
    [
        typeof(MillisecondsConverter), typeof(CamelCaseConverter<Finding>), typeof(CamelCaseConverter<Verdict>),
        typeof(CamelCaseConverter<CapacityLimit>), typeof(CamelCaseConverter<TrialKind>), typeof(CamelCaseConverter<Plans.WorkKind>),
        typeof(CamelCaseConverter<LeakResult>), typeof(CamelCaseConverter<LeakRoundKind>),
    ])]
[JsonSerializable(typeof(RunComparison))]
[JsonSerializable(typeof(CapacityReport))]
[JsonSerializable(typeof(LeakReport))]
internal sealed partial class ExperimentJson : JsonSerializerContext
{
    public static ExperimentJson Readable => field ??= new(new(Default.Options) { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping });
}
