using System.Globalization;
using System.Text.Encodings.Web;
using System.Text.Json;
using Orca.Compare.Rows;
using Orca.Compare.Tools;

namespace Orca.Compare;

/// <summary>Runs the selected rows and prints their results.</summary>
internal sealed class Comparison(Options options)
{
    public const string Usage = """
        Usage: bench/compare/run [--rows cost,rate] [--rounds 5] [--seconds 3] [--json results.jsonl]
          --rows     the rows to run, by their names in docs/reference/performance.md. Default: all
          --rounds   how often to run each subject
          --seconds  how long to measure the rows without a target, the soak, and the rows at a fixed rate
          --packages a folder with Orca's packages. Default: packs the repository
          --before   a folder with the packages of another version, to compare with
          --works    for the row change: get, visit, http2 (the default), step, gzip, chunks, length, grpc
          --loads    for the row light: rates, or users. Default: 10,100,1000,users
          --ways     for the row whole: url, file, or drone, each with a rate as in url.100, or endpoints.1000
          --precision for the row day: the digits of histograms. Default: 3
          --openssl  a folder with the libraries of another OpenSSL, for the row openssl
          --json     a file to append each figure to, as a line {"name","figure","unit","yardstick","ratio"}
        """;

    private static readonly JsonSerializerOptions _readable = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    public async Task<int> RunAsync()
    {
        var asked = options.Text("rows").Split(',', StringSplitOptions.RemoveEmptyEntries);
        using var settings = new RowSettings(options);
        Console.WriteLine($"{Machine.Describe()}; {settings.Rounds} rounds");
        Console.WriteLine();
        Console.WriteLine("| figure | median | unit | goal | yardstick | ratio |");
        Console.WriteLine("|---|---|---|---|---|---|");
        var code = 0;
        foreach (var row in Row.All.Where(row => asked.Length == 0 ? !row.IsLong : asked.Contains(row.Name)))
        {
            await Console.Error.WriteLineAsync($"{row.Name}: {row.Work}");
            foreach (var figure in await row.RunAsync(settings))
            {
                Console.WriteLine($"| {figure.Name} | {Short(figure.Value)} | {figure.Unit} | {figure.Goal} | {figure.Yardstick} | {(figure.Ratio is { } ratio ? Short(ratio) : "")} |");
                if (options.Text("json") is { Length: > 0 } file)
                {
                    await File.AppendAllLinesAsync(file, [JsonSerializer.Serialize(figure, _readable)]);
                }

                if (figure.Ratio > figure.MostRatio)
                {
                    await Console.Error.WriteLineAsync($"{figure.Name} costs too much: its ratio is above {figure.MostRatio}.");
                    code = 1;
                }
            }
        }

        return code;
    }

    private static string Short(double value) =>
        value.ToString(Math.Abs(value) switch { >= 1000 => "N0", >= 100 => "F0", >= 10 => "F1", >= 0.1 => "F2", 0 => "F0", _ => "G2" }, CultureInfo.InvariantCulture);
}
