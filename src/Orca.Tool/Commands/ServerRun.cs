using System.Collections.Immutable;
using System.CommandLine;
using System.Text.Json;
using System.Text.Json.Nodes;
using Orca.Hosting.Commands;
using Orca.Hosting.Live;
using Orca.Outputs.Console;
using Orca.Outputs.Files;
using Orca.Results;
using Orca.Swarm;
using Orca.Tool.Servers;

namespace Orca.Tool.Commands;

/// <summary><c>orca run --server</c>: starts a run on a dashboard, follows it, and writes its report here.</summary>
internal sealed class ServerRun(ServerClient server, ServerProgress progress, FilesSink files, TimeProvider clock)
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RenewalPeriod = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan CommandTimeout = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan FollowTimeout = TimeSpan.FromMinutes(5);

    private string? _id;
    private OwnedLoop? _lease;
    private bool _isStopped;

    private string RunPath => $"api/runs/{Uri.EscapeDataString(_id!)}";

    private string Page => $"{server.Address}runs/{Uri.EscapeDataString(_id!)}";

    private string PageNote => $"The run's page is {Page}";

    public static async Task<int> RunAsync(string source, ParseResult parsed, CommandOutput output, CancellationToken ct)
    {
        var clock = TimeProvider.System;
        if (!ServerRequest.Create(source, parsed, Environment.GetEnvironmentVariable).TryGet(out var request, out var problems)
            || !ServerClient.Create(parsed, clock).TryGet(out var created, out problems))
        {
            return output.Problems(problems);
        }

        using var server = created;
        var folder = CommandHost.ReadOutputOptions(parsed).Out;
        if ((string.IsNullOrWhiteSpace(folder) ? new("'--out' names no folder.") : ReportFiles.Check(folder)) is { } unwritable)
        {
            return output.Problem(unwritable);
        }

        TerminalWriter.Install();
        var isQuiet = parsed.Has(RunOptions.Quiet);
        IRunSink view = Terminal.HasEscapes && !isQuiet ? LiveSink.ForTerminal() : ConsoleSink.ForStandardOutput(isQuiet);
        var run = new ServerRun(server, new(view), new(folder), clock);
        var result = await run.RunAsync(request, ct).ConfigureAwait(false);
        await (run._lease?.DisposeAsync() ?? default).ConfigureAwait(false);
        await ((view as LiveSink)?.CloseAsync() ?? Task.CompletedTask).ConfigureAwait(false);
        result.WriteProblems();
        return CommandHost.Show(result, parsed, output).ExitCode;
    }

    // The first Ctrl-C stops the run, and waits for its report. A second one, or SIGTERM, doesn't wait.
    private async Task<LoadTestResult> RunAsync(JsonObject request, CancellationToken ct)
    {
        using var interruption = new Interruption(ct);
        if (await UnlessInterruptedAsync(StartAsync(request, interruption.Token)).ConfigureAwait(false) is { } result)
        {
            return result;
        }

        var exitCode = interruption.MustEnd ? ExitCode.Aborted : ExitCode.Interrupted;
        if (_id is null)
        {
            return new(exitCode, null, [new("The command was interrupted before the server confirmed a run.")]);
        }

        interruption.Renew();
        var stopped = await UnlessInterruptedAsync(StopAsync(isCtrlC: !interruption.MustEnd, interruption.Token)).ConfigureAwait(false)
            ?? Leave([new("The command was interrupted.")]);
        return stopped.ExitCode == ExitCode.Aborted ? stopped with { ExitCode = exitCode } : stopped;
    }

    private static async Task<LoadTestResult?> UnlessInterruptedAsync(Task<LoadTestResult> work)
    {
        try
        {
            return await work.ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            return null;
        }
    }

    private async Task<LoadTestResult> StartAsync(JsonObject request, CancellationToken ct)
    {
        var response = await server.CallAsync("api/runs", request, one => one.IsTransient, CommandTimeout, ct).ConfigureAwait(false);
        if (!response.Problems.IsEmpty)
        {
            return new(response is { IsTransient: true, Status: not 400 } ? ExitCode.Aborted : ExitCode.BadInput, null, response.Problems);
        }

        _id = response.Json.Member("run") is { ValueKind: JsonValueKind.String } id ? id.GetString() : null;
        if (_id is null)
        {
            return new(
                ExitCode.BadInput, null, [new($"{server.Address} named no run.") { Advice = "Give --server a dashboard's address." }]);
        }

        _lease = new(RenewAsync);
        await Console.Error.WriteLineAsync(PageNote).ConfigureAwait(false);
        return await FollowAsync(ct).ConfigureAwait(false);
    }

    // This has a separate loop and a short timeout, so that neither a blocked console nor a frozen replica ends the run.
    private async Task RenewAsync(CancellationToken ct)
    {
        while (true)
        {
            await Task.Delay(RenewalPeriod, clock, ct).ConfigureAwait(false);
            await server.NotifyAsync($"{RunPath}/renew", RenewalPeriod, ct).ConfigureAwait(false);
        }
    }

    // The status is 404 if the run has just ended.
    private async Task<LoadTestResult> StopAsync(bool isCtrlC, CancellationToken ct)
    {
        JsonObject stop = new() { ["reason"] = "the command that started it was interrupted", ["interrupted"] = isCtrlC };
        var response = await server.CallAsync($"{RunPath}/stop", stop, one => one.IsTransient, CommandTimeout, CancellationToken.None)
            .ConfigureAwait(false);
        _isStopped = response.Status is 200 or 404;
        return _isStopped ? await FollowAsync(ct).ConfigureAwait(false) : Leave(response.Problems);
    }

    private async Task<LoadTestResult> FollowAsync(CancellationToken ct)
    {
        while (true)
        {
            // A Redis that has lost its data knows the run again once its leader has restored it.
            var response = await GetAsync($"progress?intervals={progress.NextInterval}", alsoRepeats: 404, ct).ConfigureAwait(false);
            if (!response.Problems.IsEmpty)
            {
                return Leave(response.Problems);
            }

            await progress.ShowAsync(response.Json, CancellationToken.None).ConfigureAwait(false);
            if (response.Json.Member("run") is var run && run.Member("isOver").ValueKind == JsonValueKind.True)
            {
                return await EndAsync(run, ct).ConfigureAwait(false);
            }

            await Task.Delay(Period, clock, ct).ConfigureAwait(false);
        }
    }

    private async Task<LoadTestResult> EndAsync(JsonElement run, CancellationToken ct)
    {
        // Another replica may not know yet that the run is over.
        var response = await GetAsync("report", alsoRepeats: 409, ct).ConfigureAwait(false);
        var read = response.Problems.IsEmpty ? RunReportJson.Read(response.Json.GetRawText()) : response.Problems;
        if (!read.TryGet(out var report, out var problems))
        {
            var code = int.TryParse($"{run.Member("exitCode")}", out var known) ? known : ExitCode.Aborted;
            return new(code, null, [new(PlainText.OneLine($"Run {_id} is over. {run.Member("sentence")}")), .. problems]);
        }

        report = report with { Notes = report.Notes.Add(PageNote) };
        if ((await files.StoreAsync(report, CancellationToken.None).ConfigureAwait(false)).TryGet(out var stored, out problems))
        {
            await files.EndAsync(stored, CancellationToken.None).ConfigureAwait(false);
            (report, problems) = (stored, [.. ((IRunSink)files).Problems]);
        }

        await progress.EndAsync(report, CancellationToken.None).ConfigureAwait(false);
        return new(report.ExitCode, report, problems);
    }

    private Task<ServerResponse> GetAsync(string part, int alsoRepeats, CancellationToken ct) =>
        server.CallAsync($"{RunPath}/{part}", body: null, one => one.IsTransient || one.Status == alsoRepeats, FollowTimeout, ct);

    private LoadTestResult Leave(ImmutableArray<Problem> problems)
    {
        var state = _isStopped ? $"See {Page} for how the run ends." : $"The server stops the run in about a minute. See {Page}.";
        return new(ExitCode.Aborted, null, [.. problems, new(state)]);
    }
}
