using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orca.Dashboard.Runs;
using Orca.Hosting;
using Orca.Hosting.Leaders;
using Orca.Runs;

namespace Orca.Dashboard.Starting;

/// <summary>Leads the runs that the dashboard starts or takes over, with the same code as <c>orca run</c>. Thread-safe.</summary>
internal sealed class RunStarter(IOptionsFactory<OrcaOptions> defaults, RunLauncher launcher, SinkFactory sinks, RunBoard board, TimeProvider clock, ILogger<RunStarter> logger)
{
    private const int MostRuns = 20;

    private readonly Lock _lock = new();
    private readonly List<(OrcaRun Run, Task Ended)> _led = [];

    /// <summary>Starts a run, and returns its ID once it's announced.</summary>
    public async Task<Outcome<string>> StartAsync(OrcaOptions options, PreparedRun prepared, string user)
    {
        var id = launcher.CreateRunId();

        // A test that crashes must not end the dashboard.
        options.Isolation ??= TestIsolation.Process;
        OrcaRun run;
        lock (_lock)
        {
            if (_led.Count(led => !led.Ended.IsCompleted) >= MostRuns)
            {
                return new Problem($"The dashboard already leads {MostRuns} runs.") { Advice = "Wait for one to end, or stop one." };
            }

            run = Lead(options, id, new PreparedSource(prepared));
        }

        DashboardLog.Commanded(logger, id, user, $"starts {prepared.Lock.Root}.");
        while (board.Find(id)?.View.Progress is null && !run.Completion.IsCompleted)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(20), clock);
        }

        return run.Completion.IsCompleted && await run.Completion is { Report: null } failed ? failed.Problems : id;
    }

    public void TakeOver(string id) => Lead(defaults.Create(Options.DefaultName), id, tests: null);

    /// <summary>Stops the runs that the dashboard leads, and waits for their reports.</summary>
    public async Task StopAllAsync(CancellationToken ct)
    {
        List<(OrcaRun Run, Task Ended)> all;
        lock (_lock)
        {
            all = [.. _led];
        }

        all.ForEach(led => led.Run.Stop("the dashboard stops"));
        await Task.WhenAll(all.Select(led => led.Ended)).WaitAsync(ct).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        all.ForEach(led => led.Run.Abandon());
    }

    private OrcaRun Lead(OrcaOptions options, string id, ITestSource? tests)
    {
        (options.RunId, options.Mode, options.Console, options.Once) = (id, tests is null ? LeaderMode.Resume : LeaderMode.Start, ConsoleOutput.None, false);
        lock (_lock)
        {
            var run = launcher.Start(options, tests, sinks.Create());
            _led.RemoveAll(led => led.Ended.IsCompleted);
            _led.Add((run, LogProblemsAsync(id, run)));
            return run;
        }
    }

    private async Task LogProblemsAsync(string id, OrcaRun run)
    {
        foreach (var problem in (await run.Completion).Problems)
        {
            DashboardLog.HadProblem(logger, id, problem);
        }
    }
}
