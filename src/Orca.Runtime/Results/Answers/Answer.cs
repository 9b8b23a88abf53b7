using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json.Serialization;
using Orca.Results.Files;
using Orca.Results.Text;
using Orca.Results.Views;

namespace Orca.Results.Answers;

/// <summary>The result of several runs, as the console, <c>summary.md</c>, and the page show it.</summary>
internal abstract class Answer
{
    /// <summary>Gets the result in a word or two.</summary>
    public abstract string Label { get; }

    public abstract Tone Tone { get; }

    public abstract string Sentence { get; }

    public abstract IReadOnlyList<string> Notes { get; }

    /// <summary>Gets a line that says what was run.</summary>
    public abstract string Scope { get; }

    public abstract Table Table { get; }

    /// <summary>Gets whether the console shows the table. It doesn't if the progress has shown the same.</summary>
    public virtual bool ListsOnConsole => true;

    public abstract string JsonName { get; }

    public abstract string ToJson();

    /// <summary>Writes the tables and charts of the page.</summary>
    public abstract void WriteDetails(Markup page);

    public string ToHtml() => AnswerPage.Write(this);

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

    /// <summary>Writes the JSON, the summary, and the page. Returns why that failed, or null.</summary>
    public async Task<Problem?> SaveAsync(string folder, CancellationToken ct)
    {
        try
        {
            foreach (var (name, text) in new[] { (JsonName, ToJson()), (ReportFiles.SummaryName, AnswerText.ToMarkdown(this)), (ReportFiles.PageName, ToHtml()) })
            {
                await ReportFiles.WriteAsync(Path.Combine(folder, name), file => file.WriteAsync(Encoding.UTF8.GetBytes(text), ct).AsTask(), ct);
            }

            return null;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return ReportFiles.Unwritable(folder, error);
        }
    }
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    WriteIndented = true,
    NewLine = "\n",
    Converters = [typeof(MillisecondsConverter), typeof(CamelCaseConverter<Finding>), typeof(CamelCaseConverter<Verdict>), typeof(CamelCaseConverter<CapacityLimit>), typeof(CamelCaseConverter<TrialKind>)])]
[JsonSerializable(typeof(RunComparison))]
[JsonSerializable(typeof(CapacityReport))]
internal sealed partial class AnswerJson : JsonSerializerContext
{
    public static AnswerJson Readable => field ??= new(new(Default.Options) { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping });
}
