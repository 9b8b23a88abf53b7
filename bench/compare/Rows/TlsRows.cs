using System.Text.Json.Nodes;
using Orca.Compare.Tools;
using Subject = (string Name, System.Func<System.Threading.Tasks.Task<Orca.Compare.Reading>> RunAsync);

namespace Orca.Compare.Rows;

/// <summary>The rows on new TLS connections whose certificates each tool validates.</summary>
internal static class TlsRows
{
    private const string K6 = $"{Chain.Trusting} k6 run --no-usage-report --quiet --no-connection-reuse";
    private const string NewConnections = "--set http.connections=perIteration";

    public static async Task<IReadOnlyList<Figure>> ChainsAsync(RowSettings settings)
    {
        List<Figure> figures = [];
        foreach (var isRsa in Yardstick.K6.IsThere ? (bool[])[true, false] : [])
        {
            await using var target = await Nginx.StartAsync(new(isRsa));
            var (row, url) = (isRsa ? "chains.rsa" : "chains.ecdsa", target.NamedTlsUrl);
            var options = $"--seconds 60 --target {url} {NewConnections}";
            var rounds = await RunAsync(
                settings,
                orca => WorkRows.MeasureAsync(target, $"{Chain.Trusting} {orca.Program} {options}"),
                () => WorkRows.MeasureAsync(target, $"{K6} --vus 64 --duration 60s -e URL={url} get.js"));
            figures.AddRange(rounds.Beside(row, "cost", "µs/request", "k6"), rounds.Beside(row, "cost", "µs/request", "before"));
        }

        return figures;
    }

    public static async Task<IReadOnlyList<Figure>> SlowestAsync(RowSettings settings)
    {
        if (!Yardstick.K6.IsThere)
        {
            return [];
        }

        await using var target = await Nginx.StartAsync(new(IsRsa: false));
        var (url, seconds) = (target.NamedTlsUrl, settings.Seconds);
        var rounds = await RunAsync(settings, MeasureOrcaAsync, MeasureK6Async);
        return [rounds.Beside("first-tls", "slowest", "ms", "k6"), rounds.Beside("first-tls", "slowest", "ms", "before")];

        async Task<Reading> MeasureOrcaAsync(Installation orca)
        {
            var reports = new Reports(orca);
            var options = $"--rate 20 --seconds {seconds} --target {url} {NewConnections} {reports.Option}";
            await RunToItsEndAsync($"{Chain.Trusting} {orca.Program} {options}");
            return new() { ["slowest"] = (await reports.ReadAsync()).Totals.Response!.Max };
        }

        // Its http_req_duration leaves out the handshake.
        async Task<Reading> MeasureK6Async()
        {
            await RunToItsEndAsync($"{K6} -e URL={url} -e RATE=20 -e SECONDS={seconds} --summary-export summary.json rate.js");
            var summary = JsonNode.Parse(await File.ReadAllTextAsync($"{target.Folder}/summary.json"))!;
            return new() { ["slowest"] = (double)summary["metrics"]!["iteration_duration"]!["max"]! };
        }

        Task RunToItsEndAsync(string line) => Command.RunAsync($"env --chdir {target.Folder} {line}", Machine.Generator);
    }

    private static async Task<Rounds> RunAsync(RowSettings settings, Func<Installation, Task<Reading>> ofOrca, Func<Task<Reading>> ofK6)
    {
        var (orca, before) = (await settings.InstallAsync(), await settings.InstallBeforeAsync());
        Subject[] ofBefore = before is null ? [] : [("before", () => ofOrca(before))];
        return await Rounds.RunAsync(settings.Rounds, [("orca", () => ofOrca(orca)), ("k6", ofK6), .. ofBefore]);
    }
}
