using System.Net;
using Orca.Runs.Workers.Child;

namespace Orca.Hosting.Services;

/// <summary>One start of a service. Disposing it ends the service, and what its preparation has left running.</summary>
internal sealed class RunningService(ServiceBuild build, ServiceEnvironment environment, TimeProvider clock) : IAsyncDisposable
{
    public const string LogName = "service.log";

    private static readonly TimeSpan ExitTime = TimeSpan.FromSeconds(10);

    private GuardedProcess? _preparation;
    private GuardedProcess? _process;
    private Uri? _address;

    public int ProcessId => _process!.Id;

    /// <summary>Prepares and starts the service, and returns its address once it responds.</summary>
    public async Task<Outcome<Uri>> StartAsync(CancellationToken ct)
    {
        var settings = environment.Settings;
        if (settings.Prepare is { } script && await PrepareAsync(script, ct).ConfigureAwait(false) is { } unprepared)
        {
            return unprepared;
        }

        using var probe = new ServiceProbe(settings.ReadyPath, clock);
        var command = new GuardedCommand(build.Program.Command, [], build.Program.Folder)
        {
            CommandLine = $"{build.Program.Arguments} {environment.Profile.Arguments}".Trim(),
            Variables = environment.ForService(probe.Port),
            IsServer = true,
        };
        if (!(await GuardedProcess.StartAsync(command).ConfigureAwait(false)).TryGet(out _process, out var problems))
        {
            return problems;
        }

        using var timeout = new CancellationTokenSource(settings.Timeout, clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(ct, timeout.Token);
        try
        {
            if (await probe.WaitAsync(_process, either.Token).ConfigureAwait(false) is { } outcome)
            {
                return outcome.TryGet(out _address, out problems) ? _address : problems;
            }
        }
        catch (OperationCanceledException) when (!ct.IsCancellationRequested)
        {
            return _process.Log.Explain($"{build.Title} wasn't ready after {DurationText.Format(settings.Timeout)}: {probe.State}. "
                + "If it needs longer, raise --service-timeout.");
        }

        await _process.DisposeAsync().ConfigureAwait(false);
        return _process.Log.Explain($"{build.Title} exited with code {_process.ExitCode} before it was ready.");
    }

    /// <summary>Waits for the exit of a service that has stopped listening. A short run can end between the two.</summary>
    public async Task AwaitPendingExitAsync()
    {
        var own = new DnsEndPoint(_address!.IdnHost, _address.Port);
        var isListening = PortOwners.ListListeners()?.Any(listener => listener.Port == own.Port)
            ?? await PortOwners.IsOpenAsync(own, clock, CancellationToken.None).ConfigureAwait(false);
        if (!isListening)
        {
            await Task.WhenAny(_process!.Exited, Task.Delay(ExitTime, clock)).ConfigureAwait(false);
        }
    }

    /// <summary>Returns a problem if the service has exited by itself. It quotes no log, as reports contain it. Thread-safe.</summary>
    public Problem? FindExit() => _process?.ExitCode is { } code
        ? new($"{build.Title} exited with code {code} during the test.")
        {
            Advice = $"Read {LogName} beside the report.",
            Code = ProblemCode.ServiceExited,
        }
        : null;

    /// <summary>Creates a problem with the last lines of the log, for a run that has no report.</summary>
    public Problem Explain(string sentence) => _process!.Log.Explain(sentence);

    public async Task<Problem?> SaveLogAsync(string folder)
    {
        try
        {
            await File.WriteAllTextAsync(Path.Combine(folder, LogName), _process!.Log.Text).ConfigureAwait(false);
            return null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return new($"Orca can't write {LogName}: {e.Message}");
        }
    }

    public async ValueTask DisposeAsync()
    {
        await (_process?.DisposeAsync() ?? default).ConfigureAwait(false);
        await (_preparation?.DisposeAsync() ?? default).ConfigureAwait(false);
    }

    private async Task<Problem?> PrepareAsync(string script, CancellationToken ct)
    {
        var shell = OperatingSystem.IsWindows()
            ? new GuardedCommand("cmd.exe", [], build.PrepareFolder) { CommandLine = $"/d /s /c \"{script}\"" }
            : new GuardedCommand("/bin/sh", ["-c", script], build.PrepareFolder);
        var started = await GuardedProcess.StartAsync(shell with { Variables = environment.ForPrepare() }).ConfigureAwait(false);
        if (!started.TryGet(out _preparation, out var problems))
        {
            return problems[0];
        }

        var exitCode = await _preparation.Exited.WaitAsync(ct).ConfigureAwait(false);
        if (exitCode == 0)
        {
            return null;
        }

        await _preparation.DisposeAsync().ConfigureAwait(false);
        return _preparation.Log.Explain($"'--prepare' failed for {build.Title} with exit code {exitCode}, in {build.PrepareFolder}.");
    }
}

/// <summary>A service that is ready to start.</summary>
/// <param name="Title">What messages call it, such as <c>Shop</c> or <c>Shop at 1a2b3c4</c>.</param>
/// <param name="Program">How to start it.</param>
/// <param name="PrepareFolder">The folder in which <c>--prepare</c> runs.</param>
internal sealed record ServiceBuild(string Title, ServiceProgram Program, string PrepareFolder);
