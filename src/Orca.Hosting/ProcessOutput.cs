using System.Diagnostics;

namespace Orca.Hosting;

/// <summary>The exit code of a process that has ended, and all that it wrote.</summary>
internal sealed record ProcessOutput(int ExitCode, string Text, string Errors)
{
    /// <summary>Runs a process without input. If this is canceled, it kills the process and its children.</summary>
    /// <exception cref="System.ComponentModel.Win32Exception">The program can't be started.</exception>
    public static async Task<ProcessOutput> ReadAsync(ProcessStartInfo start, CancellationToken ct)
    {
        start.RedirectStandardInput = start.RedirectStandardOutput = start.RedirectStandardError = true;
        using var process = Process.Start(start)!;
        process.StandardInput.Close();
        try
        {
            var errors = process.StandardError.ReadToEndAsync(ct);
            var text = await process.StandardOutput.ReadToEndAsync(ct).ConfigureAwait(false);
            await process.WaitForExitAsync(ct).ConfigureAwait(false);
            return new(process.ExitCode, text, await errors.ConfigureAwait(false));
        }
        catch (OperationCanceledException)
        {
            process.Kill(entireProcessTree: true);
            throw;
        }
    }
}
