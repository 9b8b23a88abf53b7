using System.Globalization;
using System.Text.RegularExpressions;
using Orca.Analysis.Capacity;
using Orca.Analysis.Comparing;
using Orca.Analysis.Leaks;
using Orca.Outputs.Files;
using Orca.Results;
using Orca.Results.Stored;
using Orca.Results.Text;

namespace Orca.Hosting.History;

/// <summary>A comparison, a search, or a test for leaks in the history, with the runs in its folder.</summary>
internal sealed partial class PastExperiment : HistoryEntry
{
    private static readonly string[] AnswerNames = ["comparison.json", "capacity.json", "leaks.json"];

    private readonly DirectoryInfo _directory;
    private readonly Match _name;
    private readonly FileInfo? _file;
    private readonly StoredExperiment? _answer;

    /// <param name="folder">Its folder below that of all reports, with slashes.</param>
    /// <param name="path">The path of that folder.</param>
    /// <param name="runs">Its runs, the latest first.</param>
    /// <param name="known">The same experiment as it was last seen, or null.</param>
    public PastExperiment(string folder, string path, IReadOnlyList<PastRun> runs, PastExperiment? known)
        : base(folder)
    {
        (_directory, _file, Runs) = (new(path), FindAnswer(path), runs);
        _name = FolderName().Match(_directory.Name);
        Head = runs.Select(run => run.Head).FirstOrDefault(head => head is not null);
        _answer = known is not null && known._file?.LastWriteTimeUtc == _file?.LastWriteTimeUtc ? known._answer : ReadAnswer(_file);

        // Each run begins with a new folder, long before it has a report.
        LastWritten = !IsUnfinished ? default : ReportHistory.ListFolders(path).Append(path)
            .Select(inner => new DateTimeOffset(Directory.GetLastWriteTimeUtc(inner))).Append(Head?.EndTime ?? default).Max();
    }

    public IReadOnlyList<PastRun> Runs { get; }

    public string Kind => (_file?.Name ?? _name.Groups["kind"].Value) switch
    {
        "find" or "capacity.json" => "search",
        "leaks" or "leaks.json" => "leak test",
        _ => "comparison",
    };

    /// <summary>Gets the page that was stored with the answer, or null.</summary>
    public FileInfo? Page =>
        new FileInfo(Path.Combine(_directory.FullName, ReportFiles.PageName)) is { Exists: true, LinkTarget: null } page ? page : null;

    public override string Name => Head?.Name ?? _name.Groups["plan"].Value;

    public override bool IsUnfinished => _file is null;

    public override string Word => _answer switch
    {
        { Finding: { } finding } => ComparisonWording.Word(finding),
        { Limit: { } limit } => CapacityExperimentResult.Word(limit, _answer.Rate),
        { Result: { } result } => LeakWording.Word(result),
        _ => IsUnfinished ? "unfinished" : "damaged",
    };

    public override string Tone => _answer switch
    {
        _ when IsUnfinished => "aborted",
        { Finding: Finding.CannotTell } => "aborted",
        { ExitCode: ExitCode.Passed } => "passed",
        { ExitCode: ExitCode.Failed } => "failed",
        _ => "invalid",
    };

    public override string Sentence => _file is null
        ? $"The {Kind} has no answer after {Figures.Count(Runs.Count, "run")}."
        : _answer?.Sentence ?? $"{Folder}: {_file.Name} can't be read.";

    public override DateTimeOffset Time => DateTimeOffset.TryParseExact(
        _name.Groups["time"].Value, "yyyyMMdd-HHmmss", CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var began)
        ? began
        : Head?.EndTime ?? _directory.LastWriteTimeUtc;

    protected override DateTimeOffset LastWritten { get; }

    /// <summary>
    /// Returns whether a folder without a report belongs to an experiment. Until it has its answer, only its name tells.
    /// </summary>
    public static bool IsIn(string path) => FolderName().IsMatch(Path.GetFileName(path)) || FindAnswer(path) is not null;

    public override string GetLink(string root) => Page is null ? GetLinkToRuns(root) : base.GetLink(root);

    public string GetLinkToRuns(string root) => $"{root}?series={Uri.EscapeDataString(Folder)}";

    /// <summary>Returns the part that one of its runs has in it, such as <c>baseline</c>.</summary>
    public string GetPart(PastRun run) => run.Folder[(Folder.Length + 1)..].Split('/')[0];

    private static FileInfo? FindAnswer(string path) =>
        AnswerNames.Select(name => new FileInfo(Path.Combine(path, name)))
            .FirstOrDefault(file => file is { Exists: true, LinkTarget: null });

    private static StoredExperiment? ReadAnswer(FileInfo? file) => file is null ? null : StoredExperiment.Read(file.FullName);

    [GeneratedRegex(@"\A(?<time>\d{8}-\d{6})-(?<plan>.+)-(?<kind>compare|find|leaks)(-\d+)?\z", RegexOptions.ExplicitCapture)]
    private static partial Regex FolderName();
}
