using System.Globalization;
using System.Text;
using Orca.Results;
using Orca.Results.Series;

namespace Orca.Outputs.Files;

/// <summary>A CSV file with rows for each interval, which grows during the run. Each row begins with its interval.</summary>
internal sealed class IntervalCsv(string name, string[] columns, Func<RunInterval, IEnumerable<IEnumerable<string>>> getRows)
{
    public static IntervalCsv Intervals { get; } = new(ReportFiles.IntervalsName, IntervalsFile.Columns, IntervalsFile.GetRows);

    public static IntervalCsv Series { get; } = new("series.csv", ["group", "name", "owner", "figure", "unit", "kind", "value"],
        interval => interval.GetAllSeries().Select(value => (string[])
        [
            Quoted(value.Group), Quoted(value.Name), Quoted(value.Owner ?? ""), Quoted(value.Figure ?? ""), Quoted(value.Unit),
            value.Kind.ToString().ToLowerInvariant(), value.Value.ToString(CultureInfo.InvariantCulture),
        ]));

    public static IReadOnlyList<IntervalCsv> All { get; } = [Intervals, Series];

    public string Name => name;

    public static string Text(double value) => value.ToString("0.######", CultureInfo.InvariantCulture);

    /// <summary>Quotes a name for CSV. If a spreadsheet would read it as a formula, it gets a leading '.</summary>
    public static string Quoted(string name)
    {
        var text = name.Length > 0 && "=+-@\t\r".Contains(name[0], StringComparison.Ordinal) ? "'" + name : name;
        return text.AsSpan().ContainsAny(",\"\r\n") ? $"\"{text.Replace("\"", "\"\"", StringComparison.Ordinal)}\"" : text;
    }

    public Task WriteAsync(RunReport report, Stream target, CancellationToken ct) =>
        WriteAsync(report.Intervals, target, withHeader: true, ct);

    public async Task AppendAsync(IEnumerable<RunInterval> intervals, string folder, CancellationToken ct)
    {
        await using var file = new FileStream(Path.Combine(folder, name), FileMode.Append, FileAccess.Write, FileShare.Read);
        await WriteAsync(intervals, file, withHeader: file.Position == 0, ct);
    }

    private static string GetMark(RunInterval interval) => interval switch
    {
        { Correction: true } => "correction",
        { Merged: > 0 } => "merged",
        { Wide: true } => "wide",
        { Missing.IsEmpty: false } => "missing",
        _ => "",
    };

    private async Task WriteAsync(IEnumerable<RunInterval> intervals, Stream target, bool withHeader, CancellationToken ct)
    {
        await using var writer = new StreamWriter(target, new UTF8Encoding(encoderShouldEmitUTF8Identifier: false), leaveOpen: true);
        if (withHeader)
        {
            await writer.WriteAsync($"interval,from_s,to_s,mark,{string.Join(',', columns)}\r\n".AsMemory(), ct);
        }

        foreach (var interval in intervals)
        {
            var bounds = $"{Text(interval.Number)},{Text(interval.From.TotalSeconds)},{Text(interval.To.TotalSeconds)},"
                + GetMark(interval);
            foreach (var row in getRows(interval))
            {
                await writer.WriteAsync($"{bounds},{string.Join(',', row)}\r\n".AsMemory(), ct);
            }
        }
    }
}
