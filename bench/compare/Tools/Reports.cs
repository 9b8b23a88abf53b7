using Orca.Results;

namespace Orca.Compare.Tools;

/// <summary>A new folder for the report of one run.</summary>
internal sealed class Reports(Installation orca)
{
    private readonly string _folder = Path.Combine(orca.Folder, Path.GetRandomFileName());

    public string Option => $"--out {_folder}";

    public async Task<RunReport> ReadAsync()
    {
        var read = RunReportJson.Read(await File.ReadAllTextAsync(Path.Combine(Directory.GetDirectories(_folder)[0], "report.json")));
        return read.TryGet(out var report, out var problems) ? report : throw new InvalidOperationException(problems[0].ToString());
    }
}
