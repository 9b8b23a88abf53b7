using System.Globalization;
using Orca.Hosting;
using Orca.Hosting.Programs;

namespace Orca;

/// <content>What Orca watches inside the target.</content>
public sealed partial class LoadTest
{
    private Action<OrcaOptions>? _watch;

    /// <summary>Watches the target during the run, so that the report says why it is slow.</summary>
    /// <param name="processes">
    /// The IDs or names of .NET processes on this machine. Default: the one that listens on the target's port or, with
    /// <see cref="HttpTransport"/>, this one.
    /// </param>
    public LoadTest Diagnose(params string[] processes) => Watch(processes, options =>
        (options.Diagnose, options.DiagnosesNamed) = (options.Diagnose || processes is [], true));

    /// <summary>
    /// Counts the target's queries, calls, exceptions, and allocations for each request, for thresholds such as
    /// <c>target.queries &lt;= 3</c>.
    /// </summary>
    /// <param name="processes">The same as for <see cref="Diagnose"/>.</param>
    public LoadTest CountWork(params string[] processes) => Watch(processes, options => options.CountWork = true);

    /// <summary>Charts a metric of the target from Prometheus, also for thresholds such as <c>target.queue.max &lt; 9</c>.</summary>
    /// <param name="name">The metric's name.</param>
    /// <param name="query">A PromQL query. <c>--prometheus</c> or <c>Orca:Prometheus:Url</c> names the server.</param>
    public LoadTest TargetMetric(string name, string query) => Plan(plan => plan.TargetMetric(name, query));

    private LoadTest Watch(string[] processes, Action<OrcaOptions> ask)
    {
        ArgumentNullException.ThrowIfNull(processes);
        _watch += ask + (options => Array.ForEach(processes, options.DiagnoseProcesses.Add));
        return this;
    }

    private void ChooseWatched(OrcaOptions options, ProgramRun run)
    {
        _watch?.Invoke(options);
        if (options.FindsListener && _http.Transport is not null && options.DiagnoseRedis is null)
        {
            // No port is involved, and the handler usually leads into this process.
            (options.DiagnosesNamed, options.Diagnose) = (options.Diagnoses, false);
            options.DiagnoseProcesses.Add(Environment.ProcessId.ToString(CultureInfo.InvariantCulture));
        }

        if (run.Lifecycle?.Stop is not null)
        {
            // The setup may not have started the target.
            (options.Diagnose, options.DiagnoseRedis, options.FindsLeaks, options.HasNoTarget) = (false, null, false, true);
            options.DiagnoseProcesses.Clear();
        }
    }
}
