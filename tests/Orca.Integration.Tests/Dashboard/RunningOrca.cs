using System.Collections.Concurrent;
using System.Diagnostics;
using System.Text.RegularExpressions;
using Orca.TestKit;

namespace Orca.Tests.Dashboard;

/// <summary>A process of the orca command that runs beside a test.</summary>
internal sealed partial class RunningOrca : IAsyncDisposable
{
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(3);

    private readonly Process _process;
    private readonly Task<int> _exit;
    private readonly ConcurrentQueue<string> _lines = [];
    private readonly TaskCompletionSource<string> _address = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <param name="folder">The current folder.</param>
    /// <param name="command">The program and its arguments.</param>
    public RunningOrca(string folder, string[] command)
    {
        _process = Process.Start(new ProcessStartInfo(command[0], command[1..]) { WorkingDirectory = folder, RedirectStandardInput = true, RedirectStandardOutput = true, RedirectStandardError = true })!;
        _process.OutputDataReceived += Take;
        _process.ErrorDataReceived += Take;
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
        _exit = ReadExitCodeAsync();
    }

    /// <summary>Gets the tool that was built with the tests.</summary>
    public static string Built => Repository.PathOf("src", "Orca.Tool", "bin", new DirectoryInfo(AppContext.BaseDirectory).Parent!.Name, "net10.0", "Orca.Tool.dll");

    public int Id => _process.Id;

    public string Output => string.Join('\n', _lines);

    /// <summary>Waits for the address of the dashboard or of the live page.</summary>
    public async Task<string> GetAddressAsync()
    {
        await Task.WhenAny(_address.Task, _exit).WaitAsync(Timeout);
        return _address.Task.IsCompleted ? await _address.Task : throw new InvalidOperationException($"Orca ended without an address:\n{Output}");
    }

    public Task<int> ExitAsync(TimeSpan? timeout = null) => _exit.WaitAsync(timeout ?? Timeout);

    public Task KillAsync()
    {
        _process.Kill();
        return ExitAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await KillAsync();
        _process.Dispose();
    }

    [GeneratedRegex(@"(?<=^(Live|Dashboard): )\S+")]
    private static partial Regex Address();

    // A Process isn't thread-safe, and several callers can wait at once.
    private async Task<int> ReadExitCodeAsync()
    {
        await _process.WaitForExitAsync();
        return _process.ExitCode;
    }

    private void Take(object sender, DataReceivedEventArgs line)
    {
        _lines.Enqueue(line.Data ?? "");
        if (Address().Match(line.Data ?? "") is { Success: true } address)
        {
            _address.TrySetResult(address.Value);
        }
    }
}
