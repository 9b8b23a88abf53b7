using System.CommandLine;
using Orca.Hosting.Commands;
using Orca.Outputs.Console;
using Orca.Outputs.Files;
using Orca.Results;
using Orca.Tool.Reports;

namespace Orca.Tool.Commands;

/// <summary><c>orca report</c>: shows a run's report again, and writes report.html if that file is missing.</summary>
internal sealed class ReportCommand : ToolCommand
{
    private readonly Argument<string> _folder = new("folder")
    {
        Description = "A run's ID, its folder, its report.json, or the folder of all runs, to show the latest.",
        DefaultValueFactory = _ => "orca-reports",
    };

    private readonly Option<bool> _exitCode = new("--exit-code") { Description = "End with the exit code of the run's verdict instead of 0." };
    private readonly Option<bool> _rebuild = new("--rebuild")
    {
        Description = "Write report.html, summary.md, junit.xml, and the CSV files again from report.json. "
            + "Default: only if report.html is missing.",
    };

    public ReportCommand()
        : base(
            "report",
            "Shows a run's report as at the end of the run, and writes report.html if that file is missing.",
            "orca report",
            "orca report 20260102-030405-a1b2",
            "orca report orca-reports/20260102-030405-load-a1b2 --json",
            "orca report orca-reports/20260102-030405-load-a1b2 --rebuild",
            "orca report artifacts/report.json --exit-code")
    {
        Arguments.Add(_folder);
        Options.Add(_exitCode);
        Options.Add(_rebuild);
        this.AddOptions(RunOptions.Json);
    }

    protected override async Task<int> InvokeAsync(ParseResult parsed, CancellationToken ct)
    {
        var output = new CommandOutput(parsed.Has(RunOptions.Json));
        if (!ReportSearch.Find(parsed.GetValue(_folder)!, CommandHost.ReadOutputOptions(parsed).Out).TryGet(out var file, out var problems)
            || !(await ReportSearch.ReadAsync(file, ct).ConfigureAwait(false)).TryGet(out var report, out problems))
        {
            return output.Problems(problems);
        }

        var folder = Path.GetDirectoryName(Path.GetFullPath(file))!;
        if (parsed.GetValue(_rebuild))
        {
            if (Path.GetFileName(file) is not (ReportSearch.Name or UnfinishedReport.Name))
            {
                return output.Problem(new($"Can't rebuild the report from '{file}': the file must be named {ReportSearch.Name}.") { Advice = "Pass the run's folder." });
            }

            if (!(await ReportFolder.RenderAsync(report, file, ct).ConfigureAwait(false)).TryGet(out _, out problems))
            {
                return output.Problems(problems);
            }
        }
        else if (!File.Exists(parsed.GetValue(_folder)) && (Path.GetFileName(file) == UnfinishedReport.Name || !File.Exists(Path.Combine(folder, "report.html")))
            && !(await ReportFolder.RenderAsync(report, file, ct).ConfigureAwait(false)).TryGet(out _, out problems))
        {
            // The report can still be shown.
            await Console.Error.WriteLineAsync(problems[0].ToString()).ConfigureAwait(false);
        }

        if (output.Json)
        {
            // A pipe has no length, and can't be read twice.
            using var again = new FileInfo(file) is { Length: > 0, LinkTarget: null, Name: not UnfinishedReport.Name } ? File.OpenText(file) : (TextReader)new StringReader(RunReportJson.Write(report));
            output.Text(again);
        }
        else
        {
            await ConsoleSink.ForStandardOutput().EndAsync(report with { Folder = folder }, ct).ConfigureAwait(false);
        }

        return parsed.GetValue(_exitCode) ? report.ExitCode : ExitCode.Passed;
    }
}
